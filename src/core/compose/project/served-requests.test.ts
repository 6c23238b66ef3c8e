import { expect, test } from 'vitest';
import type { TapReport } from '#protocol/tap.ts';
import { ServedRequests } from './served-requests.ts';

type Traffic = (second: number) => Record<string, number>;

/** `before` and `during` give a server's requests by command for each second. The test lasts for 20 s. */
function servedBy(
  before: Traffic,
  during: Traffic,
  { load = 'GET /', idleS = 10, sampledOneIn = 1, node = 'web-1' } = {},
) {
  const served = new ServedRequests();
  const report = (to: string, peer: string, counts: Record<string, number>, second: number): void => {
    const commands = Object.entries(counts).flatMap(([name, requests]) => (name === '' ? [] : { name, requests }));
    const requests = Object.values(counts).reduce((sum, count) => sum + count, 0);
    const flows = [{ direction: 'in', peer, requests, pushed: 0, commands }];
    served.add(
      to,
      { flows, sampledOneIn, missed: 0 } as unknown as TapReport,
      (address) => (address === 'host' ? null : address),
      1_000 * second,
    );
  };
  for (let second = -idleS; second < 0; second++) report('web-1', 'proxy', before(second), second);
  served.begin(0);
  for (let second = 0; second < 20; second++) {
    report('proxy', 'host', { [load]: 5 }, second);
    report(node, 'proxy', during(second), second);
  }
  return served.end(['proxy'], (name) => name.replace(/-\d$/, ''), 20_000).get(node);
}

const exact = (requests: number) => ({ requests, isEstimate: false });
const checks: Traffic = () => ({ 'GET /health': 1 });

test('a health check with its own path is left out, even if it was never seen before', () => {
  expect(servedBy(checks, () => ({ 'GET /': 5, 'GET /health': 1 }), { idleS: 0 })).toEqual(exact(100));
});

test('behind a rewritten path, it is left out by its rhythm, also on a new replica', () => {
  const during = () => ({ 'GET /v2/': 5, 'GET /health': 1 });
  expect(servedBy(checks, during)).toEqual(exact(100));
  expect(servedBy(checks, during, { node: 'web-4' })).toEqual(exact(100));
});

test("a health check on the load's own path is subtracted, as an estimate", () => {
  expect(
    servedBy(
      () => ({ 'GET /': 1 }),
      () => ({ 'GET /': 6 }),
    ),
  ).toEqual({ requests: 100, isEstimate: true });
});

test('a replica that gets only health checks has served nothing', () => {
  expect(
    servedBy(
      () => ({ 'GET /': 1 }),
      () => ({ 'GET /': 1 }),
    ),
  ).toBeUndefined();
});

test.each<[string, Traffic]>([
  ['irregular requests', (second) => ({ 'GET /': Number([-10, -9, -8, -1].includes(second)) })],
  ['an earlier load that has ended', (second) => ({ 'GET /': second < -4 ? 50 : 0 })],
])('%s before the test are no health checks', (_, before) => {
  expect(servedBy(before, () => ({ 'GET /': 5 }))).toEqual(exact(100));
});

test('requests whose paths are too many to be named all count', () => {
  expect(servedBy(checks, () => ({ 'GET /a': 1, '': 4, 'GET /health': 1 }), { load: '' })).toEqual(exact(100));
});

test('a sampled count is an estimate', () => {
  expect(servedBy(checks, () => ({ 'GET /': 4 }), { sampledOneIn: 4 })).toEqual({ requests: 80, isEstimate: true });
});
