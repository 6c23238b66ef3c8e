/**
 * Checks that are easy to misjudge: a caller that loses its connection again right after recovering, and a dead tap.
 */
import { expect, onTestFinished, test } from 'vitest';
import { docker } from '../tap/tapped-project.testing.ts';
import { openWeakProject, RUN_LIMIT_MS, statesOf, weakSpots } from './weak-project.testing.ts';

test('a caller that reconnects only once has not recovered', { tags: ['slow'], timeout: RUN_LIMIT_MS }, async () => {
  const ferry = await openWeakProject('ferry');
  onTestFinished(() => ferry.close(), RUN_LIMIT_MS);
  const report = await ferry.report([], ['restarted']);
  expect(weakSpots(report)).toEqual({ ferry: ['no-recovery'], barge: ['caller-ends'] });
  expect([statesOf(report, 'pilot'), report.leftWorking]).toEqual([{ restarted: 'fine' }, true]);
});

test(
  'a tap that dies is not reported as a weak spot of its container',
  { tags: ['slow'], timeout: RUN_LIMIT_MS },
  async () => {
    const ferry = await openWeakProject('ferry');
    onTestFinished(() => ferry.close(), RUN_LIMIT_MS);
    const reporting = ferry.report(['pilot → dock'], ['hung']);
    await expect.poll(() => ferry.client.call('faults.list', undefined)).toHaveLength(1);

    // The pilot's tap is the container that shares its network.
    const pilot = (await docker('inspect', '--format', '{{.Id}}', `${ferry.name}-pilot-1`)).trim();
    const running = (await docker('ps', '--quiet')).trim().split('\n');
    for (const container of running) {
      const network = await docker('inspect', '--format', '{{.HostConfig.NetworkMode}}', container).catch(() => '');
      if (network.trim() === `container:${pilot}`) await docker('kill', container);
    }
    const { rows } = await reporting;
    expect(rows[0]?.cells).toMatchObject([
      { state: 'unclear', weaknesses: [], said: [{ text: 'resilience.said.gap' }] },
    ]);
  },
);
