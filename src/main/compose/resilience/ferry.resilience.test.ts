/** A tap that dies during a check. `pilot` really has no timeout, and recovers. */
import { expect, onTestFinished, test } from 'vitest';
import { docker } from '../tap/tapped-project.testing.ts';
import { openWeakProject, RUN_LIMIT_MS, weakSpots } from './weak-project.testing.ts';

test(
  'a check during which a tap died is repeated, and the tap is not blamed on its container',
  { timeout: RUN_LIMIT_MS },
  async () => {
    const ferry = await openWeakProject('ferry');
    onTestFinished(() => ferry.close(), RUN_LIMIT_MS);
    const reporting = ferry.report(['pilot → dock'], ['hung']);
    await expect.poll(() => ferry.client.call('faults.list', undefined)).toHaveLength(1);

    // The pilot's tap is the container that shares its network.
    const pilot = (await docker('inspect', '--format', '{{.Id}}', `${ferry.name}-pilot-1`)).trim();
    const startedAt = await docker('inspect', '--format', '{{.State.StartedAt}}', pilot);
    const running = (await docker('ps', '--quiet')).trim().split('\n');
    for (const container of running) {
      const network = await docker('inspect', '--format', '{{.HostConfig.NetworkMode}}', container).catch(() => '');
      if (network.trim() === `container:${pilot}`) await docker('kill', container);
    }
    const report = await reporting;
    expect(weakSpots(report)).toEqual({ pilot: ['no-timeout'] });
    expect(report.leftWorking).toBe(true);
    expect(await docker('inspect', '--format', '{{.State.StartedAt}}', pilot)).not.toBe(startedAt);
  },
);
