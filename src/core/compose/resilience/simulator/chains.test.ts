/** A proxy in front of an application whose database hangs. */
import { expect, test } from 'vitest';
import { checksOf, weaknessesOf } from '../result/report.ts';
import type { ServiceModel, Step } from './model.testing.ts';
import { simulate } from './simulate.testing.ts';

type Chain = { call?: Partial<Step>; proxy?: ServiceModel; queryTimeoutMs?: number };

/** The callers that lack a timeout, and the proxy's own check. */
function hang({ call, proxy, queryTimeoutMs = Infinity }: Chain = {}) {
  const forward: Step = { to: 'api', command: 'GET /', timeoutMs: Infinity, ...call };
  const services: Record<string, ServiceModel> = {
    proxy: { routes: { 'GET /': [forward] }, ...proxy },
    api: { routes: { 'GET /': [{ to: 'db', command: 'SELECT products', timeoutMs: queryTimeoutMs }] } },
    db: { protocol: 'postgres' },
  };
  const requests = [{ to: 'proxy', command: 'GET /', everyMs: 350 }];
  const { report } = simulate({ services, requests }, { faults: ['hung'] });
  const { exposure, patience } = checksOf(report).find(({ edge }) => edge.from === 'proxy')?.cell ?? {};
  return {
    lacking: weaknessesOf(report)
      .flatMap(({ kind, edge }) => (kind === 'no-timeout' ? edge.from : []))
      .toSorted(),
    isShort: (exposure?.outageMs ?? Infinity) < 15_000,
    waitedMs: patience?.longestWaitMs,
  };
}

test('a proxy that has outwaited the hang of the database is hung only briefly, and reported with that wait', () => {
  const { lacking, isShort, waitedMs } = hang();
  expect([lacking, isShort]).toEqual([['api', 'proxy'], true]);
  expect(waitedMs).toBeGreaterThanOrEqual(33_000);
});

test.each<[string, Chain, string[]]>([
  ['has a timeout of 30 s', { call: { timeoutMs: 30_000 } }, ['api']],
  ['times out and leaves its socket open', { call: { timeoutMs: 20_000, abandons: true } }, ['api']],
  ['has never had to wait', { queryTimeoutMs: 2_000 }, ['proxy']],
  ['has a health check', { proxy: { healthCheck: 'dependencies' } }, ['api', 'proxy']],
  [
    'probes the application',
    { proxy: { jobs: [{ everyMs: 1_000, steps: [{ to: 'api', command: 'GET /health', timeoutMs: 500 }] }] } },
    ['api', 'proxy'],
  ],
])('a proxy that %s gets the whole hang', (_, chain, lacking) => {
  expect(hang(chain)).toMatchObject({ lacking, isShort: false });
});
