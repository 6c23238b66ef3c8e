/** Whenever and however a run ends, the smoke test has ended before the original is back, with all that it had in memory. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import { RUN_LIMIT_MS } from '../resilience/weak-project.testing.ts';
import { Notebook, SMOKE_TEST_RUNS } from './notebook.testing.ts';

const SLOW = { timeout: RUN_LIMIT_MS };
const project = new Notebook(await freePort());

beforeAll(() => project.start(), RUN_LIMIT_MS);
afterAll(() => project.remove(), RUN_LIMIT_MS);

/** The line after which the signal is sent. Progress lines can be skipped, so some stages have several. */
const STAGES = {
  'the original is read': /^(?:pausing|copying|resuming)/m,
  'the copy starts': /Start|^waiting until/m,
  'a fault is injected': /^1 of \d+ +refused/m,
  'the copy is deleted': /^deleting the copy/m,
};
const CASES = (['SIGINT', 'SIGHUP', 'SIGKILL'] as const).flatMap((signal) =>
  Object.entries(STAGES).map(([stage, line]) => [signal, stage, line] as const),
);

// A command that fails without a request leads straight to the deletion.
test.for(CASES)('%s while %s', SLOW, ([signal, stage, line]) =>
  project.expectHarmless(signal, line, stage === 'the copy is deleted' ? 'exit 1' : undefined),
);

// The gate sends the other two signals at this stage.
test('SIGHUP while the smoke test runs', SLOW, () =>
  project.expectHarmless('SIGHUP', SMOKE_TEST_RUNS, `${project.smoke} endless`),
);

describe('on two copies', async () => {
  const saved = new Notebook(await freePort());
  beforeAll(() => saved.start('with-backup.yaml'), RUN_LIMIT_MS);
  afterAll(() => saved.remove(), RUN_LIMIT_MS);

  test.for(['SIGINT', 'SIGKILL'] as const)('%s while the smoke test runs on the second', SLOW, async (signal) => {
    const clear = `"${process.execPath}" -e "fetch('http://127.0.0.1:${saved.port}/notes', { method: 'DELETE' })"`;
    const command = `mkdir "${saved.root}/${signal}" && ${saved.smoke} && ${clear} || ${saved.smoke} endless`;
    const { child, until, ended } = saved.run('--learn-from', command, '--faults', 'twice', '--copies', '2');
    await until(/^starting copy 2 of 2/m);
    await expect.poll(() => saved.smokeProcesses().join(), PROGRAM_POLL).toContain('daemon');
    child.kill(signal);
    expect((await ended).code).toBe(signal === 'SIGKILL' ? null : 3);
    await saved.expectUntouched();
  });
});

test('another client ends the run by name, and loses no acknowledged write', SLOW, async () => {
  const { until, ended } = project.run('--learn-from', `${project.smoke} endless`);
  await until(SMOKE_TEST_RUNS);
  expect(await project.send('POST', '?text=mine')).toBe('down');
  const { code, err } = await ended;
  expect([code, err]).toEqual([
    1,
    expect.stringMatching(`sandbox-refused.*\\(process ${process.pid}\\) uses web:8000`),
  ]);
  await project.expectUntouched();
});

test('a script that removes the original is reported', SLOW, async () => {
  const command = `PATH=${process.env['PATH']} docker rm --force ${project.name}-store-1`;
  const { code, err } = await project.run('--learn-from', command).ended;
  expect([code, err]).toEqual([1, expect.stringContaining(`before the test: ${project.name}-store-1 was removed`)]);
  expect(err).not.toContain('runs as before');
});
