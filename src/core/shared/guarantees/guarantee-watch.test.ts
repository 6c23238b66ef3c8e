import { describe, expect, test } from 'vitest';
import { createRandom } from '#algorithms/seeded-random.ts';
import { GuaranteeWatch } from './guarantee-watch.ts';
import type { ServiceGuarantee } from './built-in-guarantees.ts';
import {
  BROKEN_SERVICES,
  GUARANTEES,
  runWatch,
  type SimulatedService,
  correctService,
} from './simulated-service.testing.ts';

const seeds = (count: number) => Array.from({ length: count }, (_, seed) => seed);

test.each(GUARANTEES)(
  'a hundred runs against a correct $kind report no violation, although responses are lost',
  (guarantee) => {
    const results = seeds(100).map((seed) => runWatch(guarantee, seed, correctService(guarantee.kind), 5_000));
    expect(results.filter(({ verdict }) => verdict !== 'kept')).toEqual([]);
    expect(results.filter(({ unknownOutcomes }) => unknownOutcomes === 0)).toEqual([]);
  },
);

test('the verdict is unknown if the service is down before any acknowledged write is read', () => {
  const [guarantee] = GUARANTEES;
  if (guarantee === undefined) throw new Error('there is no guarantee');
  const watch = new GuaranteeWatch({ guarantee, random: createRandom(1), run: 1 });
  const response = { outcome: { kind: 'done', values: [] }, note: '200' } as const;
  let nowMs = 0;
  for (let isWrite = false; !isWrite;) {
    const asked = watch.next('client 1', (nowMs += 1));
    if (asked === null) throw new Error('nothing is under way, so something can be asked');
    watch.ended(asked, response, (nowMs += 1));
    isWrite = asked.operation.written !== null;
  }
  watch.finish();
  expect(watch.result()).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringMatching(/^No read returned a written value/),
  });
});

test.each([
  ['with {key}', '{key}', 0, 'broken'],
  ['without {key}', 'jobs', 0, 'unknown'],
  ['that is down during the final read', '{key}', 200, 'unknown'],
])('failed dequeues do not excuse the lost backlog of a queue %s', (_, key, failedFinalReads, verdict) => {
  const queue = GUARANTEES.find(({ kind }) => kind === 'queue') ?? expect.fail('no queue');
  const guarantee = JSON.parse(JSON.stringify(queue).replaceAll('{key}', key));
  const watch = new GuaranteeWatch({ guarantee, random: createRandom(1), run: 1 });
  let nowMs = 0;
  let service = correctService('queue');
  const send = (respond: (key: string, written: string | null) => string[] | null): void => {
    const pending = watch.next('client 1', (nowMs += 100));
    if (pending === null) return;
    const values = respond(pending.slot.key, pending.operation.written);
    const outcome = values === null ? ({ kind: 'unknown' } as const) : ({ kind: 'done', values } as const);
    watch.ended(pending, { outcome, note: null }, (nowMs += 1));
  };
  let backlog = 0;
  const work = (key: string, written: string | null) => {
    const values = service(key, written, nowMs);
    backlog += written === null ? -values.length : 1;
    return values;
  };
  for (let n = 0; n < 100 || backlog < 5; n += 1) send(work);
  // The queue restarts empty after an outage in which every request had an unknown outcome.
  for (let n = 0; n < 500; n += 1) send(() => null);
  service = correctService('queue');
  watch.finish();
  for (let n = 0; n < failedFinalReads; n += 1) send(() => null);
  for (let n = 0; n < 500; n += 1) send(work);
  expect(watch.result()).toMatchObject({ verdict, reason: expect.stringContaining('acknowledged') });
});

/** Expected messages; the capture group, if any, is the value of the offending write. */
const EXPECTED: [keyof typeof BROKEN_SERVICES, string, RegExp][] = [
  [
    'acknowledges before replicating',
    'set',
    /did not find (\d+) after (adding it had been acknowledged|client \d had)/,
  ],
  ['acknowledges before replicating', 'counter', /read \d+ after client \d had read \d+/],
  ['acknowledges before replicating', 'queue', /^Adding (\d+) was acknowledged, but it was never delivered/],
  ['reads stale values after a pause', 'register', /read \d+ after (writing (\d+) had been|client \d had read \d+)/],
  ['reads stale values after a pause', 'set', /did not find (\d+) after/],
  ['does a task twice', 'queue', /^(\d+) was added once, but delivered to client \d and to client \d\.$/],
  ['does a task twice', 'counter', /read \d+ after client \d had read \d+, with \d+ increments? that may have/],
  ['forgets a write', 'counter', /read \d+ after client \d had read \d+ and \d+ increments? had been acknowledged/],
  ['forgets a write', 'queue', /^Adding (\d+) was acknowledged, but it was never delivered and the queue is empty\.$/],
];

describe('a service that', () => {
  test.each(EXPECTED)('%s is caught as a %s', (fault, kind, sentence) => {
    const guarantee = GUARANTEES.find((one) => one.kind === kind);
    if (guarantee === undefined) throw new Error(`there is no ${kind}`);
    for (const seed of seeds(5)) {
      const { violation } = runWatch(guarantee, seed, BROKEN_SERVICES[fault](guarantee.kind));
      expect(violation?.sentence).toMatch(sentence);
      expect(violation?.atMs).toBeGreaterThan(5_000);
      expect(violation?.operations.length).toBeLessThan(20);
    }
  });
});

/** Long enough for a register, the slowest kind, to retire a key. */
const LONG_MS = 100_000;

/**
 * Corrupts the first key just as the run ends, long after that key was retired. A queue redelivers a message; the other
 * kinds lose the key's data.
 */
function corruptsFirstKey(kind: ServiceGuarantee['kind']): SimulatedService {
  const service = correctService(kind);
  let delivered: string[] = [];
  return (key, written, nowMs) => {
    const values = service(key, written, nowMs);
    if (key !== 'orrery-1-1') return values;
    if (nowMs >= LONG_MS) return kind === 'queue' ? delivered : [];
    if (values.length > 0) delivered = values;
    return values;
  };
}

describe.each(GUARANTEES)('a long run on a $kind', { tags: ['slow'] }, (guarantee) => {
  const { kind } = guarantee;

  test.each([100, 0])('finds a violation in a retired key, with %i keys kept in detail', (detailedKeys) => {
    const sound = runWatch(guarantee, 1, correctService(kind), LONG_MS, { detailedKeys });
    expect(sound.verdict).toBe('kept');
    expect(sound.coverage.keys).toBeGreaterThan(guarantee.keys);
    expect(sound.coverage.keysReadAtEnd).toBe(sound.coverage.keys);
    const broken = runWatch(guarantee, 1, corruptsFirstKey(kind), LONG_MS, { detailedKeys });
    expect(broken).toMatchObject({ verdict: 'broken', violation: { key: 'orrery-1-1' } });
  });

  test('stops writing at the memory limit, with an unknown verdict', () => {
    const { verdict, reason, coverage } = runWatch(guarantee, 1, correctService(kind), LONG_MS, { retiredKeys: 1 });
    expect([verdict, reason]).toEqual(['unknown', expect.stringContaining('Writes stopped at the limit of 1 keys')]);
    expect(coverage.keys).toBeLessThanOrEqual(guarantee.keys + 1);
  });
});

test('an abandoned linearizability search gives an unknown verdict', () => {
  const results = GUARANTEES.filter(({ kind }) => kind === 'register').map((register) =>
    runWatch(register, 1, correctService('register'), 500, { searchSteps: 2 }),
  );
  expect(results).toMatchObject([{ verdict: 'unknown', reason: expect.stringContaining('search was abandoned') }]);
});

describe.each(GUARANTEES.filter(({ kind }) => kind !== 'register'))('lost writes of a $kind', (guarantee) => {
  test.each(seeds(5))('are all counted, with seed %i', (seed) => {
    const service = correctService(guarantee.kind);
    let dropped = 0;
    // The simulated network loses nothing in the first three seconds, so each dropped write was acknowledged.
    const lossy: SimulatedService = (key, written, nowMs) => {
      if (written === null || nowMs < 1_000 || nowMs > 2_000) return service(key, written, nowMs);
      dropped += 1;
      return [];
    };
    const { verdict, counts } = runWatch(guarantee, seed, lossy, 2_200);
    expect(dropped).toBeGreaterThan(10);
    expect({ verdict, lost: counts.lost }).toEqual({ verdict: 'broken', lost: dropped });
  });
});

test('stale reads are violations, but not lost writes', () => {
  const sets = GUARANTEES.filter(({ kind }) => kind === 'set').map((set) => {
    const [current, stale] = [correctService('set'), correctService('set')];
    const service: SimulatedService = (key, written, nowMs) =>
      (written === null && nowMs > 1_000 && nowMs < 2_000 ? stale : current)(key, written, nowMs);
    return runWatch(set, 1, service, 2_500);
  });
  expect(sets).toMatchObject([{ verdict: 'broken', counts: { lost: 0 } }]);
  expect(sets[0]?.counts.violations).toBeGreaterThan(1);
});
