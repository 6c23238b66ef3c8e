/** Docker as Docker Desktop provides it: behind a socket proxy, with its own clock and its own stop timeout. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { findingsOf } from '#core/compose/resilience/result/findings.ts';
import { startSocketProxy } from '../../shared/engine/docker/socket-proxy.testing.ts';
import { docker } from '../tap/tapped-project.testing.ts';
import { openWeakProject, RUN_LIMIT_MS, weakSpots } from './weak-project.testing.ts';

/** Sets this process's clock ahead of Docker's by the returned object's `aheadMs`. */
function shiftClock(aheadMs: number): { aheadMs: number } {
  const [realNow, shift] = [Date.now, { aheadMs }];
  Date.now = () => realNow() + shift.aheadMs;
  onTestFinished(() => void (Date.now = realNow));
  return shift;
}

test('finds the same weak spots, with their log lines', { timeout: RUN_LIMIT_MS }, async () => {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-proxy-'));
  const proxy = await startSocketProxy(folder);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    proxy.close();
    rmSync(folder, { recursive: true, force: true });
  });
  vi.stubEnv('DOCKER_HOST', `unix://${proxy.socketPath}`);
  const shift = shiftClock(6_000);
  cpSync('examples/tickets', path.join(folder, 'tickets'), { recursive: true });
  const source = path.join(folder, 'tickets', 'api.mjs');
  writeFileSync(
    source,
    readFileSync(source, 'utf8').replace(
      'send(response, 502, { error: error.message })',
      'throw new Error(error.message)',
    ),
  );
  const tickets = await openWeakProject('tickets', folder);
  onTestFinished(() => tickets.close(), RUN_LIMIT_MS);
  const report = await tickets.report(['api → seats'], ['hung', 'refused'], {
    // The offset changes once the run has begun.
    onProgress: () => void (shift.aheadMs = 6_500),
  });
  expect(weakSpots(report)).toEqual({ api: ['caller-ends', 'no-timeout'] });
  expect(findingsOf(report).find(({ kind }) => kind === 'caller-ends')?.log).toContainEqual(
    expect.objectContaining({ service: 'api', source: expect.stringMatching(/api\.mjs:\d+$/) }),
  );

  expect(await docker('inspect', '--format', '{{.Config.StopTimeout}}', `${tickets.name}-web-1`)).toBe('1');
  const { nodes } = await tickets.client.call('cluster.picture', undefined);
  expect(new Set(nodes.map(({ service }) => service?.lifecycle?.graceMs))).toEqual(new Set([10_000]));
});
