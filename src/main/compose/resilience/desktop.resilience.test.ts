/** Docker as Docker Desktop provides it: behind a socket proxy, with its own clock and its own stop timeout. */
import { mkdtempSync, rmSync } from 'node:fs';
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

test(
  'finds the same weak spots, with their calls and log lines',
  { tags: ['slow'], timeout: RUN_LIMIT_MS },
  async () => {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-proxy-'));
    const proxy = await startSocketProxy(folder);
    onTestFinished(() => {
      vi.unstubAllEnvs();
      proxy.close();
      rmSync(folder, { recursive: true, force: true });
    });
    vi.stubEnv('DOCKER_HOST', `unix://${proxy.socketPath}`);
    const shift = shiftClock(6_000);
    const tickets = await openWeakProject('tickets', path.resolve('examples'));
    onTestFinished(() => tickets.close(), RUN_LIMIT_MS);
    const report = await tickets.report(['web → api', 'api → seats'], ['cut', 'hung'], {
      requests: ['POST web:8000/buy?name={value}'],
      reads: ['GET web:8000/bookings?name={value}'],
      // The offset changes once the run has begun.
      onProgress: () => void (shift.aheadMs = 6_500),
    });
    expect(weakSpots(report)).toEqual({ web: ['repeated-write'], api: ['no-timeout'] });
    expect(findingsOf(report).find(({ kind }) => kind === 'repeated-write')).toMatchObject({
      log: [{ service: 'web', source: expect.stringMatching(/web\.mjs:\d+$/) }],
      weaknesses: [{ circumstances: { cuts: [{ name: 'POST /bookings', lost: 'response' }] } }],
    });

    expect(await docker('inspect', '--format', '{{.Config.StopTimeout}}', `${tickets.name}-web-1`)).toBe('1');
    const { nodes } = await tickets.client.call('cluster.picture', undefined);
    expect(new Set(nodes.map(({ service }) => service?.lifecycle?.graceMs))).toEqual(new Set([10_000]));
  },
);
