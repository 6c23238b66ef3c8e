import { expect, test } from 'vitest';
import { call } from '../../resilience/experiments/experiments.testing.ts';
import type { Experiment } from '../../resilience/recording/experiment-events.ts';
import type { Context } from '../lab/tester.ts';
import { promptAmong } from './prompt-writes.ts';

const [WRITES, ownCalls] = [[0, 1, 2, 3], [call('INSERT notes')]];
type Gates = { hasWorkedAlone: boolean };

test.each<[string, (write: number, gates: Gates) => Partial<Experiment> | void, number[]]>([
  ['no sign of a job', () => undefined, [3, 2, 1, 0]],
  ['a job during the last wait', (write, gates) => void (gates.hasWorkedAlone = write === 0), []],
  [
    'a job that falls into the next request',
    (write) => (write === 1 ? { calls: [...ownCalls, call('INSERT mails')] } : {}),
    [],
  ],
  [
    'a repeat that is refused',
    (write) => (write === 2 ? { responses: [{ status: 409, isAcknowledged: false }] } : {}),
    [3, 1, 0],
  ],
])('the writes that need no wait, after %s', async (_, during, expected) => {
  const gates = { hasWorkedAlone: false };
  const context = { bench: { gates, blocked: { list: [] }, writes: { learned: WRITES.map(() => ({ ownCalls })) } } };
  const attempt = async ({ write }: { write: number }) =>
    ({ responses: [{ status: 200, isAcknowledged: true }], calls: ownCalls, ...during(write, gates) }) as Experiment;
  expect(await promptAmong(context as unknown as Context, { attempt }, WRITES)).toEqual(expected);
});
