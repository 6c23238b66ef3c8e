/** A site that retries refused calls while it serves several requests concurrently. */
import { expect, test } from 'vitest';
import { AFTER, BEFORE, every, evidence, kinds, READ, request, SITE } from './evidence.testing.ts';
import { RESILIENCE_FAULTS } from './faults.ts';

const { refused } = RESILIENCE_FAULTS;
const ATTEMPT_MS = 1;

/** @param pausesMs the backoff before each retry */
function retrying(perS: number, pausesMs: number[], forMs = 8_000) {
  const during = { startMs: BEFORE.endMs, endMs: BEFORE.endMs + forMs };
  const paceMs = 1_000 / perS;
  const healthyTraffic = [BEFORE, AFTER].flatMap((span) => [
    ...every(paceMs, span, (atMs) => request(SITE, atMs, 20)),
    ...every(paceMs, span, (atMs) => request(READ, atMs + 5, 10)),
  ]);
  const offsetsMs = pausesMs.reduce((all, pauseMs) => [...all, (all.at(-1) ?? 0) + ATTEMPT_MS + pauseMs], [1]);
  const asked = every(paceMs, during, (atMs) => request(SITE, atMs, (offsetsMs.at(-1) ?? 0) + ATTEMPT_MS, 'error'));
  const attempts = asked.flatMap(({ askedUs }) =>
    offsetsMs.map((offsetMs) => request({ ...READ, command: null }, askedUs / 1_000 + offsetMs, ATTEMPT_MS, 'refused')),
  );
  const longPolls = [1, 2, 3].map((atMs) => request({ ...SITE, command: 'GET /events' }, -atMs, null, 'waiting'));
  return evidence([...healthyTraffic, ...asked, ...attempts, ...longPolls], { during });
}

const times = (count: number, pauseMs: number) => Array.from({ length: count }, () => pauseMs);
const RATES = [2, 5, 23, 60];

test.each(RATES)('at %i requests a second, attempts of other requests do not hide the backoff', (perS) => {
  const growing = [100, 200, 400, 800, 800, 800, 800, 800, 800, 800];
  for (const pausesMs of [times(9, 130), times(19, 470), growing])
    expect(kinds(refused.evaluate(retrying(perS, pausesMs))), pausesMs.join()).toEqual([]);
});

test.each(RATES)('at %i requests a second, many retries without backoff are a storm, and a few are not', (perS) => {
  for (const pausesMs of [times(6, 0), times(19, 3), times(19, 40), times(200, 10)])
    expect(kinds(refused.evaluate(retrying(perS, pausesMs))), pausesMs.join()).toEqual(['retry-storm']);
  expect(kinds(refused.evaluate(retrying(perS, times(3, 0))))).toEqual([]);
});

test('on an overloaded machine, an apparent backoff is inconclusive, and a storm is still reported', () => {
  const stateOf = (pausesMs: number[], isMachineOverloaded: boolean) =>
    refused.evaluate({ ...retrying(2, pausesMs), isMachineOverloaded }).state;
  const callers = [[], times(19, 130), times(19, 3)];
  expect(callers.map((pausesMs) => stateOf(pausesMs, false))).toEqual(['broken', 'broken', 'weak']);
  expect(callers.map((pausesMs) => stateOf(pausesMs, true))).toEqual(['broken', 'unclear', 'weak']);
});

test('a retrying caller is observed for the full duration, unless a storm is already certain', () => {
  const isSeen = (pausesMs: number[]) => refused.hasEnoughEvidence(retrying(2, pausesMs, refused.minDurationMs));
  expect([[], times(3, 0), times(19, 130), times(19, 3)].map(isSeen)).toEqual([true, false, false, true]);
});
