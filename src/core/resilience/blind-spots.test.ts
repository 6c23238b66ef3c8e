/** Failures that the traffic on the tested connection does not show, each paired with a case that passes. */
import { expect, test } from 'vitest';
import type { ObservedRequest } from '../compose/requests.ts';
import { TOLERANCES } from '../statistics.ts';
import type { Evidence, TimeRange } from './evidence.ts';
import {
  AFTER,
  BEFORE,
  DURING,
  every,
  evidence,
  healthyTraffic,
  kinds,
  READ,
  request,
  SITE,
  textOf,
} from './evidence.testing.ts';
import { RESILIENCE_FAULTS } from './faults.ts';
import { NormalTraffic } from './steady-state.ts';

const { hung, refused, restarted } = RESILIENCE_FAULTS;
const healthy = [...healthyTraffic(), ...healthyTraffic(AFTER)];
const refusedCalls = every(100, DURING, (atMs) => request(READ, atMs + 5, 0, 'refused'));
const timedOutCalls = every(100, DURING, (atMs) => request(READ, atMs + 5, 2_000, 'gave-up'));
const pages = (durationMs: number | null, outcome: ObservedRequest['outcome']) =>
  every(100, DURING, (atMs) => request(SITE, atMs, durationMs, outcome));

test('encrypted responses do not prove that a site works without its dependency', () => {
  const requests = [...healthy, ...refusedCalls, ...pages(20, 'answered')];
  const encrypted = requests.map((one) =>
    one.to === 'web' ? { ...one, protocol: 'tls' as const, command: null } : one,
  );
  const origins = [{ name: 'tls', from: SITE.from, to: 'web', share: 1, calls: 1 }];
  expect(refused.evaluate(evidence(requests)).state).toBe('fine');
  expect(textOf(refused.evaluate(evidence(encrypted, { origins })))).toContain('encrypted');
});

test('a failing caller is inconclusive if the health checks could not run', () => {
  const stateWith = (healthChecks: Evidence['healthChecks']) =>
    refused.evaluate(evidence([...healthy, ...refusedCalls, ...pages(20, 'error')], { healthChecks })).state;
  expect([stateWith(new Map([['web', false]])), stateWith(null)]).toEqual(['broken', 'unclear']);
});

test('a health check may pass while the caller falls back after a timeout, but not while it hangs', () => {
  const kindsWith = (inbound: ObservedRequest[]) =>
    kinds(
      hung.evaluate(evidence([...healthy, ...timedOutCalls, ...inbound], { healthChecks: new Map([['web', true]]) })),
    );
  expect([kindsWith(pages(2_020, 'answered')), kindsWith(pages(null, 'waiting'))]).toEqual([[], ['health-check-lies']]);
});

test('one slow success does not excuse a passing health check of a caller that hangs', () => {
  const inbound = [request(SITE, DURING.startMs, 4_000), ...pages(null, 'waiting').slice(1)];
  const healthChecks = new Map([['web', true]]);
  const cell = hung.evaluate(evidence([...healthy, ...timedOutCalls, ...inbound], { healthChecks }));
  expect(kinds(cell)).toEqual(['health-check-lies']);
});

test('background calls that block all workers of the caller do not pass a hang', () => {
  const origins = [{ name: READ.command, from: 'web', to: 'store', share: 1, calls: 1 }];
  const stateWith = (inbound: ObservedRequest[]) =>
    hung.evaluate(evidence([...healthy, ...timedOutCalls, ...inbound], { origins })).state;
  expect([stateWith(pages(20, 'answered')), stateWith(pages(null, 'waiting'))]).toEqual(['fine', 'broken']);
});

test('a poller that gets another status after a restart has not shown its recovery', () => {
  const poll = (atMs: number, status: number) => ({ ...request(READ, atMs, 5), status });
  const stateWith = (status: number) =>
    restarted.evaluate(
      evidence([poll(1_000, 200), poll(19_000, status)], { traffic: { flows: ['calls'], intervalMs: 18_000 } }),
    ).state;
  expect([stateWith(200), stateWith(401)]).toEqual(['fine', 'unclear']);
});

test('one dead endpoint among many is not a steady state', () => {
  const traffic = (range: TimeRange, durationMs: number | null, outcome: ObservedRequest['outcome']) => {
    const rarely = every(1_500, range, (atMs) =>
      request({ ...SITE, command: 'GET /report' }, atMs, durationMs, outcome),
    );
    return { range, requests: [...healthyTraffic(range), ...rarely], messages: [] };
  };
  const normal = new NormalTraffic(traffic(BEFORE, 20, 'answered'));
  const later = [traffic(AFTER, 20, 'answered'), traffic(AFTER, 20, 'error'), traffic(AFTER, null, 'waiting')];
  expect(later.map((sample) => normal.abnormalIn(sample, TOLERANCES.notSettled).length)).toEqual([0, 1, 1]);
});
