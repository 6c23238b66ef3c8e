/** The watchdog of a restart that takes several calls to the engine. */
import { spawn } from 'node:child_process';
import { expect, onTestFinished, test } from 'vitest';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import { dockerTestEngine } from '../shared/engine/docker/docker-engine.testing.ts';
import { docker, TappedProject } from '../compose/tap/tapped-project.testing.ts';
import { createLeaseHolder } from '../shared/faults/pause-lease.ts';

test('a container that was stopped for a restart is started when the panel is killed', async () => {
  const own = await dockerTestEngine();
  const project = new TappedProject(own.image, own.unique);
  const idle = ['-e', 'setInterval(Date, 1e9)'];
  const panel = spawn(process.execPath, idle);
  onTestFinished(async () => {
    panel.kill();
    await project.end();
    await own.end();
  });
  await project.start();
  const id = await docker('inspect', '--format', '{{.Id}}', await project.run(['--init'], idle));
  const leases = createLeaseHolder(own.home);
  const stopped = { panelPid: panel.pid ?? 0, containers: [id] };
  await leases.hold('restart', { engine: 'docker', home: own.home, nodes: [], stopped });
  leases.setEnd('restart', Date.now() + 600_000);
  await docker('stop', id);
  const state = () => docker('inspect', '--format', '{{.State.Status}}', id);
  expect(await state()).toBe('exited');

  panel.kill('SIGKILL');
  await expect.poll(state, PROGRAM_POLL).toBe('running');
});
