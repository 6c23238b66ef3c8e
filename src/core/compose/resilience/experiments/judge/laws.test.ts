/** The four laws of verdicts, on generated writes with flags, states, JSON, unrelated tables and outside calls. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import type { ExperimentCall } from '../../recording/experiment-events.ts';
import { at, call, deleted, inserted, Notes, updated } from '../experiments.testing.ts';
import { writeRowsOf } from '../report/write-results.ts';

/** `unrelated` happens only under the fault. The states of `marked` and `flag` are others unless they take effect once. */
const OPS = ['insert', 'add', 'delete', 'marked', 'flag', 'json', 'charge', 'unrelated'] as const;
/** `times` is how often the change takes effect under the fault: 1 is normal. */
const step = fc.record({ op: fc.constantFrom(...OPS), times: fc.constantFrom(1, 1, 0, 2) });
const write = fc.record({ steps: fc.array(step, { minLength: 1, maxLength: 5 }), status: fc.constantFrom(200, 503) });
type Step = { op: (typeof OPS)[number]; times: number };
type Write = { steps: Step[]; status: number; calls?: ExperimentCall[] };
type Names = (index: number) => string;

function rowsOf({ op, times }: Step, table: string, column: string): RowChange[] {
  if (op === 'insert') return Array.from({ length: times }, (_, copy) => inserted(table, { id: 100 + copy }));
  if (op === 'unrelated') return times === 2 ? [updated(table, { id: 1, [column]: 5 }, { [column]: 9 })] : [];
  if (times === 0 || op === 'charge') return [];
  if (op === 'delete') return [deleted(table, { id: 1 })];
  if (op === 'add') return [updated(table, { id: 1, [column]: 5 }, { [column]: 5 + times })];
  const value = {
    marked: times === 1 ? 'paid' : 'open',
    flag: times === 1,
    json: JSON.stringify({ total: 50 * times }),
  };
  return [inserted(table, { id: 100, [column]: value[op] })];
}

function seenOf({ steps, calls = [] }: Write, nameOf: Names, receipt?: number) {
  const own = steps.map((one) => (receipt === undefined ? one : { ...one, times: 1 }));
  const charges = own.flatMap(({ op, times }, index) =>
    Array.from({ length: op === 'charge' ? times : 0 }, () =>
      call('POST /charges', { to: `to-${nameOf(index)}`, write: 'once', receipt: receipt ?? 0 }),
    ),
  );
  const rows = own.flatMap((one, index) => rowsOf(one, nameOf(index), nameOf(index + 1)));
  return { rows, calls: [...calls, ...charges] };
}

const STATES = ['fine', 'review', 'weak'];

/** `later` are further outcomes of the same cut, after the finding was confirmed. */
function rankOf(generated: Write, nameOf: Names = (index) => `t${index}`, later: Write[] = []): number {
  const background = generated.calls?.filter(({ isJob }) => isJob) ?? [];
  const notes = new Notes([{ request: 'POST /', appended: [] }], { background });
  notes.learn(0, seenOf(generated, nameOf, 1), seenOf(generated, nameOf, 2));
  const cut = (one: Write) =>
    notes.run(
      { write: 0, sent: [0], action: at('cut-before', call('COMMIT')) },
      {
        ...seenOf({ ...one, calls: [...(one.calls ?? []), call('COMMIT', { isUnserved: true })] }, nameOf),
        statuses: [one.status],
      },
    );
  [generated, generated].forEach(cut);
  notes.run({ write: 0, sent: [0] }, seenOf(generated, nameOf, 3));
  later.forEach(cut);
  notes.record({ type: 'write-tested', atMs: 0, write: 0, fault: 'cut' });
  const rank = STATES.indexOf(writeRowsOf(notes.experiments, 0)[0]?.cells[0]?.state ?? '');
  expect(rank).not.toBe(-1);
  return rank;
}

const isNormal = ({ op, times }: Step) => (op === 'unrelated' ? times < 2 : op === 'delete' ? times > 0 : times === 1);
const isAbsent = ({ op, times }: Step) => (op === 'unrelated' ? times < 2 : times === 0);

test('a write passes exactly if it leaves everything, or fails and leaves nothing', () => {
  fc.assert(
    fc.property(write, (one) => {
      // After a charge, only the retry of a failed request can earn a pass.
      const awaitsRetry = one.status === 503 && one.steps.some(({ op }) => op === 'charge');
      const isAllowed =
        (one.steps.every(isNormal) && !awaitsRetry) || (one.status === 503 && one.steps.every(isAbsent));
      expect(rankOf(one) === 0).toBe(isAllowed);
    }),
    { numRuns: 500 },
  );
});

test('a worse defect never gets a better verdict', () => {
  fc.assert(
    fc.property(write, fc.nat(), fc.constantFrom(0, 2), (generated, pick, times) => {
      const one = { ...generated, status: 200 };
      const steps = one.steps.map((old, index) =>
        index === pick % one.steps.length && old.times === 1 ? { ...old, times } : old,
      );
      expect(rankOf({ ...one, steps })).toBeGreaterThanOrEqual(rankOf(one));
    }),
  );
});

test('renaming a table, a column or a service changes no verdict', () => {
  const all = ['audit_log', 'cache', 'sessions', 'jobs', 'version', 'attempts', 'password', 'tmp'];
  fc.assert(
    fc.property(write, fc.shuffledSubarray(all, { minLength: 6 }), (one, names) => {
      expect(rankOf(one, (index) => names[index] ?? '')).toBe(rankOf(one));
    }),
  );
});

test('evidence is never erased', () => {
  fc.assert(
    fc.property(write, (one) => {
      const right = { status: 200, steps: one.steps.map(({ op }) => ({ op, times: 1 })) };
      expect(rankOf(one, undefined, [right, right])).toBe(rankOf(one));
    }),
  );
});

test('seeing more never removes a finding', () => {
  fc.assert(
    fc.property(write, step, (one, more) => {
      const after = rankOf({ ...one, steps: [...one.steps, more] });
      // A marked row may hold an amount, so it can turn that finding into one to review.
      const mayHold = one.status === 503 && more.times === 2 && ['marked', 'flag'].includes(more.op);
      expect(after).toBeGreaterThanOrEqual(Math.min(rankOf(one), mayHold ? 1 : 2));
    }),
    { numRuns: 500 },
  );
});

test('a cleanup that deletes nothing changes no verdict', () => {
  fc.assert(
    fc.property(write, (one) => {
      const calls = one.steps.flatMap((_, index) => [
        call(`INSERT t${index}`),
        call(`DELETE t${index}`, { from: 'cron', isJob: true, connection: 1 }),
      ]);
      const inserts = { ...one, steps: one.steps.map(({ times }) => ({ op: 'insert' as const, times })) };
      expect(rankOf({ ...inserts, calls })).toBe(rankOf(inserts));
    }),
  );
});
