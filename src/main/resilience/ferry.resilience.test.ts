/**
 * Checks that are easy to misjudge: a caller that loses its connection again right after recovering, and a dead tap.
 */
import { expect, onTestFinished, test } from 'vitest';
import { RESILIENCE_FAULTS } from '#core/resilience/faults.ts';
import { docker } from '../tap/tapped-project.testing.ts';
import { observeNormalTraffic, waitUntilReady } from './observe.ts';
import { planRun } from './plan.ts';
import { ProjectUnderTest } from './project-under-test.ts';
import { runCheck } from './run-check.ts';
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
    const project = new ProjectUnderTest(ferry.client, new AbortController().signal);
    onTestFinished(() => project.close());
    await waitUntilReady(project);
    const { rows, observed } = await planRun(project, await observeNormalTraffic(project), []);
    const connection = rows.find(({ from }) => from === 'pilot');
    if (connection === undefined) throw new Error('the pilot made no call');

    // The pilot's tap is the container that shares its network.
    const pilot = (await docker('inspect', '--format', '{{.Id}}', `${ferry.name}-pilot-1`)).trim();
    const running = (await docker('ps', '--quiet')).trim().split('\n');
    for (const container of running) {
      const network = await docker('inspect', '--format', '{{.HostConfig.NetworkMode}}', container).catch(() => '');
      if (network.trim() === `container:${pilot}`) await docker('kill', container);
    }
    const cell = await runCheck({
      client: ferry.client,
      project,
      connection,
      fault: RESILIENCE_FAULTS.restarted,
      reference: observed,
      longPolls: new Set(),
      inject: (spec) => project.inject(spec),
      defersRecovery: false,
    });
    expect(cell).toMatchObject({ state: 'unclear', weaknesses: [], said: [{ text: 'resilience.note.unobserved' }] });
  },
);
