/** How long a caller may take to recover, and when its requests cannot. */
import { expect, test } from 'vitest';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import {
  connection,
  every,
  factsOf,
  messages,
  POLLS,
  query,
  RARE_POLLS,
  REFUSED,
  request,
  RESET,
  started,
  usually,
  VISITS,
  type Check,
} from '../facts/traffic.testing.ts';
import type { FaultName } from '../recording/events.ts';
import { hasHadItsTime, lostLoginsOf, noRecovery } from './no-recovery.ts';
import { keyOf } from './result.testing.ts';

const ASTRAY = { ...REFUSED, isAstray: true } as const;

test.each<[string, Check, number]>([
  ['after any fault', {}, 35_000],
  ['if it is known not to recover', { known: ['no-recovery'] }, 8_000],
  ['if it is known to leak', { known: ['pool-leak'] }, 8_000],
  ['at an old address', { fault: 'restarted', traffic: query(6_000, 1, ASTRAY) }, 45_000],
  ['at one that no restart made old', { traffic: query(6_000, 1, ASTRAY) }, 35_000],
  [
    'since the callee last refused it',
    { traffic: [query(6_000, 1, REFUSED), query(7_000, 1, REFUSED), query(8_000, 1, RESET)] },
    37_000,
  ],
  [
    'since the callee last responded with 500',
    { traffic: [query(7_000, 1, { status: 500 }), query(8_000, 1, { outcome: 'error', status: 499 })] },
    37_000,
  ],
  ['unless it had served a call by then', { traffic: [query(6_000), query(7_000, 1, REFUSED)] }, 35_000],
  ['on that port', { traffic: [query(6_000, 1, { port: 1 }), query(7_000, 1, REFUSED)] }, 37_000],
  [
    'if its backoff has grown to 20 s',
    { faultMs: 30_000, traffic: [query(9_000, 1, REFUSED), query(29_000, 1, REFUSED)] },
    59_000,
  ],
  ['since its own restart', { traffic: started(9_000) }, 39_000],
  ['as a poller', { normal: RARE_POLLS }, 55_000],
  [
    'as a subscriber with few messages',
    { normal: [VISITS, usually((atMs) => messages('pushed', atMs), 6_000)] },
    47_000,
  ],
  ['on an idle connection', { fault: 'restarted', normal: connection() }, 35_000],
])('the time that a caller gets %s', (_, check, allowedMs) => {
  const afterMs = [allowedMs - 1, allowedMs];
  expect(afterMs.map((ms) => hasHadItsTime(factsOf({ ...check, afterMs: ms })))).toEqual([false, true]);
});

test('a caller whose attempts end well before the outage does has given up', () => {
  const triesUntil = (endMs: number) =>
    noRecovery.evaluate(
      factsOf({
        normal: POLLS,
        faultMs: 30_000,
        afterMs: 36_000,
        traffic: every(2_000, 0, endMs, (atMs) => query(atMs, 1, REFUSED)),
      }),
    );
  expect([triesUntil(21_000), triesUntil(30_000)]).toMatchObject([
    { description: { text: 'resilience.weak.no-recovery.gives-up', values: { time: '20 s' } } },
    { description: { text: 'resilience.weak.no-recovery.silent' } },
  ]);
});

test('a callee gets a minute to start, and no time passes during the fault', () => {
  const refusedUntil = (atMs: number) => factsOf({ traffic: query(atMs, 1, REFUSED), afterMs: 61_000 });
  expect([refusedUntil(64_999), refusedUntil(65_000), factsOf({ faultMs: 90_000 })].map(hasHadItsTime)).toEqual([
    false,
    true,
    false,
  ]);
});

test('a session is lost if a request from outside that succeeded is denied or redirected after a restart', () => {
  const note = (status: number, fault: FaultName = 'restarted', usual = 200, from = OUTSIDE) => {
    const normal = usually((atMs) => request(atMs, 20, { from, status: usual }));
    const facts = factsOf({
      fault: 'restarted',
      normal: [normal, POLLS],
      traffic: request(6_000, 20, { from, status }),
    });
    const lostLogins = lostLoginsOf(
      { timeline: facts.timeline, normal: facts.normal, fault },
      { startMs: 5_000, endMs: 9_000 },
    );
    return lostLogins && keyOf(lostLogins);
  };
  expect([note(302), note(401, 'stop'), note(403, 'start')]).toEqual(
    [302, 401, 403].map((status) => `note.logged-out(GET / (200 → ${status}))`),
  );
  expect([note(404), note(401, 'refused'), note(302, 'stop', 300), note(401, 'stop', 200, 'web')]).toEqual([
    null,
    null,
    null,
    null,
  ]);
});
