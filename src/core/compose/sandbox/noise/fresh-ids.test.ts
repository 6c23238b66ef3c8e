import { expect, test } from 'vitest';
import { call, inserted, Notes } from '../../resilience/experiments/experiments.testing.ts';
import type { ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import { FreshIds } from './fresh-ids.ts';
import type { Context, Tester } from '../lab/tester.ts';
import { Writes } from '../journey/writes.ts';
import { systemClock } from '#main/compose/sandbox/host/system-clock.ts';

const [store, publish] = [call('INSERT shipments'), call('PUB booked', { to: 'nats', write: 'once' })];
const charge = call('INSERT entries', { from: 'billing', isJob: true });
const rows = [inserted('shipments', { id: 1 })];

/** `follows` says whether the job comes, given whether ids are skipped and whether the earlier steps are repeated. */
async function search(follows: (skips: boolean, hasSteps: boolean) => boolean, sent: ExperimentCall = publish) {
  const notes = new Notes([{ request: 'POST /shipments', appended: [] }]).learn(0, { rows, calls: [store, sent] });
  const freshCopies = () => [{ state: 0, steps: [{}] }].values();
  const writes = new Writes(
    { clock: systemClock() } as never,
    [{ sentMs: 1, state: 1, original: null, freshCopies }] as never,
  );
  const way = () => [writes.idsToSkip([0]) > 0, writes.freshCopyOf(0) !== undefined] as const;
  const attempt: Tester['attempt'] = async (plan) =>
    new Notes([]).run(plan, { rows, calls: [store, sent, ...(follows(...way()) ? [charge] : [])] });
  const bench = {
    writes,
    setting: notes.experiments.setting,
    late: { jobs: [{ call: charge, atMs: 500 }], polls: new Map() },
    gates: { background: new Set() },
  };
  const ids = new FreshIds({ bench, experiments: notes.experiments } as unknown as Context, { attempt });
  return [await ids.bringJobBack(0, notes.experiments.normalOf(0)), ...way()];
}

test.each<[string, Parameters<typeof search>[0], boolean[]]>([
  ['its new row', (skips) => skips, [true, true, false]],
  ['the record of an earlier step', (skips, hasSteps) => skips && hasSteps, [true, true, true]],
  ['something else', () => false, [false, false, false]],
])('the way to a job whose message is named after %s', async (_, follows, expected) => {
  expect(await search(follows)).toEqual(expected);
});

test('a write that calls no broker keeps its ids', async () => {
  expect(await search(() => true, { ...publish, isHttp: true })).toEqual([false, false, false]);
});
