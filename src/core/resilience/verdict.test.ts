/** Negative controls: evidence that must not produce a passing cell, each paired with evidence that does. */
import { describe, expect, test } from 'vitest';
import type { TapOutcome } from '#protocol/tap.ts';
import type { ObservedRequest } from '../compose/requests.ts';
import {
  AFTER,
  BEFORE,
  healthyTraffic,
  DURING,
  every,
  evidence,
  kinds,
  READ,
  request,
  SITE,
  textOf,
} from './evidence.testing.ts';
import { RESILIENCE_FAULTS } from './faults.ts';
import { describeOrigins } from './report.ts';
import { joinMessages } from './messages.ts';

const { slow, hung, refused, restarted } = RESILIENCE_FAULTS;
const site = (span: typeof BEFORE, status = 200) =>
  every(100, span, (atMs) => ({ ...request(SITE, atMs, 20), status }));
const reads = (span: typeof BEFORE, tookMs = 10, outcome: TapOutcome = 'answered') =>
  every(100, span, (atMs) => request(READ, atMs + 5, tookMs, outcome));
const healthy = [...site(BEFORE), ...reads(BEFORE)];

describe.each([
  ['slow', slow, reads(DURING, 210)],
  ['hung', hung, reads(DURING, 15, 'gave-up')],
  ['refused', refused, reads(DURING, 0, 'refused')],
] as const)('%s', (_, fault, affected) => {
  const judged = (...requests: ObservedRequest[][]) => fault.evaluate(evidence([...healthy, ...requests.flat()]));
  const verdict = (...requests: Parameters<typeof judged>) => [judged(...requests).state, textOf(judged(...requests))];

  test('passes when the site keeps working during the fault and the calls recover', () => {
    expect(judged(site(DURING), affected, healthyTraffic(AFTER)).state).toBe('fine');
  });

  test('is inconclusive when the fault was not in force', () => {
    expect(judged(site(DURING), reads(DURING), healthyTraffic(AFTER)).state).toBe('unclear');
  });

  test('is inconclusive when no request used the connection', () => {
    expect(verdict(site(DURING), healthyTraffic(AFTER))).toEqual(['unclear', 'no request used the connection']);
  });

  test('is inconclusive when the site got no requests', () => {
    expect(judged(affected, healthyTraffic(AFTER)).state).not.toBe('fine');
  });

  test('is inconclusive when the only request to the site had not finished', () => {
    const late = [request(SITE, DURING.endMs - 10, null, 'waiting')];
    expect(judged(late, affected.slice(0, 1), healthyTraffic(AFTER)).state).toBe('unclear');
  });

  test('is inconclusive when recovery was not seen', () => {
    expect(verdict(site(DURING), affected.slice(0, -5))).toEqual([
      'unclear',
      'no request after the fault showed recovery',
    ]);
  });

  test.each([404, 401, 303])('fails when 200 turns into %i', (status) => {
    const cell = judged(site(DURING, status), affected, healthyTraffic(AFTER));
    expect(cell.operations).toMatchObject([{ state: 'fails', status: { before: 200, during: status } }]);
    expect(textOf(cell)).toContain(`fails: GET /shop (200 → ${status})`);
  });

  test.each([204, 304])('passes when 200 turns into %i', (status) => {
    expect(judged(site(DURING, status), affected, healthyTraffic(AFTER)).state).toBe('fine');
  });

  test('finds a caller that exits, and does not pass one that was restarted', () => {
    const requests = [...healthy, ...site(DURING), ...affected, ...healthyTraffic(AFTER)];
    const exits = [{ service: 'web', exitCode: 1, atMs: DURING.endMs - 1 }];
    expect(kinds(fault.evaluate(evidence(requests, { exits })))).toEqual(['caller-ends']);
    expect(fault.evaluate(evidence(requests, { callerRestarted: true })).state).toBe('broken');
  });
});

test('a fault that misses most requests is reported as not in force', () => {
  expect(
    textOf(refused.evaluate(evidence([...healthy, ...healthyTraffic(DURING), ...healthyTraffic(AFTER)]))),
  ).toContain('not in force');
});

test('constant 404s fail a page that sometimes returned 404, but not one that always did', () => {
  const stateOf = (before: ReturnType<typeof site>) =>
    refused.evaluate(
      evidence([
        ...before,
        ...reads(BEFORE),
        ...site(DURING, 404),
        ...reads(DURING, 0, 'refused'),
        ...healthyTraffic(AFTER),
      ]),
    ).state;
  const mixed = site(BEFORE).map((one, index) => (index % 5 === 0 ? { ...one, status: 404 } : one));
  expect([stateOf(mixed), stateOf(site(BEFORE, 404))]).toEqual(['weak', 'fine']);
});

test('an inconclusive cell does not claim that a request works without the connection', () => {
  const seen = evidence([...healthy, ...site(DURING), ...healthyTraffic(AFTER)]);
  expect(joinMessages(describeOrigins({ origins: [...seen.origins], cells: [refused.evaluate(seen)] }))).toBe(
    'uses it: GET /shop',
  );
});

test('the delay of unfinished requests is a lower bound', () => {
  const open = every(1_000, DURING, (atMs) => request(SITE, atMs, null, 'waiting'));
  // The requests have waited 1 to 10 s when the fault ends.
  const cell = slow.evaluate(evidence([...healthy, ...open, ...reads(DURING, 210), ...healthyTraffic(AFTER)]));
  expect(textOf(cell)).toBe('GET /shop at least +10.0 s');
});

describe('the 33 s threshold for a missing timeout', () => {
  const poller = (endMs: number, tookMs: number | null) =>
    evidence(
      [
        ...reads(BEFORE),
        request(READ, 8_000, tookMs, tookMs === null ? 'waiting' : 'gave-up'),
        request(READ, endMs + 10, 5),
      ],
      {
        origins: [{ name: 'GET /items', from: 'web', to: 'store', share: 1, calls: 1 }],
        during: { startMs: 3_000, endMs },
        after: { startMs: endMs, endMs: endMs + 1_000 },
      },
    );

  test('counts from the request, not from the fault', () => {
    expect([36_000, 41_000].map((endMs) => hung.hasEnoughEvidence(poller(endMs, null)))).toEqual([false, true]);
    expect(hung.evaluate(poller(36_000, null))).toMatchObject({ state: 'unclear', weaknesses: [] });
    expect(kinds(hung.evaluate(poller(41_000, null)))).toEqual(['no-timeout']);
    expect(textOf(hung.evaluate(poller(41_000, 30_000)))).toBe('times out after 30 s');
  });

  test('applies to each request: a timeout on some does not excuse the others', () => {
    const seen = poller(42_000, null);
    const some = [...seen.requests, request({ ...READ, command: 'GET /other' }, 4_000, 1_000, 'gave-up')];
    expect(hung.evaluate({ ...seen, requests: some }).state).toBe('unclear');
    const blocked = request(SITE, 7_995, null, 'waiting');
    expect(kinds(hung.evaluate({ ...seen, requests: [...some, blocked] }))).toEqual(['no-timeout']);
  });
});

test('a caller that only ever sent one request is not blamed for sending no more', () => {
  const judged = (before: ReturnType<typeof reads>) => restarted.evaluate(evidence(before)).state;
  expect([judged(reads(BEFORE).slice(0, 1)), judged(reads(BEFORE))]).toEqual(['unclear', 'weak']);
});
