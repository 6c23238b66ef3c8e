/**
 * Workers that take the jobs of the user's writes from a queue.
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import { coverageOf } from '../result/coverage.ts';
import { englishText } from '../texts/texts.ts';
import { CALM, kindsIn, worker } from './cases.testing.ts';
import type { ProjectModel, QueueConsumer, Step } from './model.testing.ts';
import { needlessRepairs, simulate } from './simulate.testing.ts';

const insert = (table: string): Step => ({ to: 'db', command: `INSERT ${table}`, write: 'once', timeoutMs: 1_000 });
const ENQUEUE: Step = { to: 'redis', command: 'LPUSH', timeoutMs: 1_000, enqueues: 'mail' };

const receipts = (consumer: Partial<QueueConsumer> = {}, enqueue = ENQUEUE): ProjectModel => ({
  services: {
    api: { routes: { 'POST /orders': [insert('orders'), enqueue] } },
    worker: { consumer: { to: 'redis', queue: 'mail', steps: [insert('receipts')], ...consumer } },
    redis: { protocol: 'redis' },
    db: { protocol: 'postgres' },
  },
  requests: [{ to: 'api', command: 'POST /orders', everyMs: 200 }],
  sendsWrites: true,
});

test('a check that passes claims nothing about the data, and the report says that it was not tested', () => {
  const model = receipts({}, { ...ENQUEUE, onError: 'ignore' });
  const { report } = simulate(model, { faults: ['refused', 'twice', 'kill'], only: ['api -> redis'] });
  expect(report.faults).toEqual(['refused']);
  const [cell] = report.rows.flatMap(({ cells }) => cells);
  expect(cell).toMatchObject({ state: 'fine', held: expect.not.arrayContaining(['false-success', 'lost-work']) });
  expect(report.notes.map(englishText)).toContainEqual(expect.stringMatching(/^Not tested: what POST \/orders stored/));
});

test('a run without writes has no such note', () => {
  expect(simulate(worker({})(CALM), { faults: ['slow'] }).report.notes).toEqual([]);
});

/** With this seed, the scheduler's first call falls into the observation. */
const SEEN = { seed: 2 };

test('the five checks of a scheduler that calls once a minute run beside the others', () => {
  const plain = receipts();
  const tick: Step = { to: 'redis', command: 'LPUSH', write: 'once', timeoutMs: 5_000 };
  const services = { ...plain.services, beat: { jobs: [{ everyMs: 60_000, steps: [tick] }] } };
  const [without, withBeat] = [simulate(plain, SEEN).report, simulate({ ...plain, services }, SEEN).report];
  expect(coverageOf(withBeat)).toMatchObject({ judged: coverageOf(without).judged + 5, inconclusive: 0 });
  expect(withBeat.tookMs - without.tookMs).toBeLessThan(3 * 60_000);
});

test.each([
  ['each back off in a long outage', { retryMs: 1_000 }, 'worker -> db', 1],
  ['are still a backlog from the previous fault', { retryMs: 2_000, batch: 8 }, 'worker', 2],
])('a worker whose jobs %s makes no retry storm', (_, consumer, only, judged) => {
  const { report } = simulate(receipts(consumer), { faults: ['refused'], only: [only] });
  expect([kindsIn(report), coverageOf(report).judged]).toEqual([[], judged]);
});

test('a worker that is slower than the writes is neither accused nor restarted', () => {
  const model = receipts({ batch: 1 });
  model.services['redis'] = { protocol: 'redis', workMs: 500 };
  const { report, events } = simulate(model, { faults: ['refused', 'stop'], only: ['worker'] });
  expect([kindsIn(report), needlessRepairs(events), report.leftWorking]).toEqual([[], [], true]);
});

test('a fault in front of an outbox does not leave the worker without jobs', () => {
  const { services, ...rest } = receipts({ steps: [{ ...insert('receipts'), to: 'archive' }] });
  const model: ProjectModel = {
    ...rest,
    services: {
      ...services,
      web: { routes: { 'POST /orders': [{ to: 'api', command: 'POST /orders', timeoutMs: 3_000 }] } },
      api: { routes: { 'POST /orders': [{ ...insert('outbox'), enqueues: 'outbox' }] } },
      relay: { consumer: { to: 'db', queue: 'outbox', steps: [ENQUEUE] } },
      archive: { protocol: 'postgres' },
    },
    requests: [{ to: 'web', command: 'POST /orders', everyMs: 200 }],
  };
  const together = new Set<string>();
  simulate(model, {
    faults: ['hung'],
    onEffect(action, { faults }) {
      if (action.type !== 'inject' || action.spec.kind !== 'link') return;
      for (const { spec } of [...faults.values()].flat()) together.add(`${spec.from} with ${action.spec.from}`);
    },
  });
  expect([...together]).toEqual([]);
});
