import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fakePorts, RunningCommand } from './command-line.testing.ts';
import { withPanel } from '../../shared/command-line/panel-client.ts';

let home = '';
let running: RunningCommand[] = [];
beforeEach(() => {
  home = mkdtempSync(path.join(os.tmpdir(), 'orrery-cli-'));
  running = [];
});
afterEach(async () => {
  await Promise.all(running.map((command) => command.stop()));
  rmSync(home, { recursive: true, force: true });
});

function start(args: string[]): RunningCommand {
  const command = new RunningCommand(args, fakePorts(home));
  running.push(command);
  return command;
}

test('scenarios interrupted by a signal are inconclusive', async () => {
  const file = path.join(home, 'long.yaml');
  writeFileSync(file, 'name: long\nsteps:\n  - wait: worker-1 is dead\n');
  const junit = path.join(home, 'results.xml');
  const testing = start(['test', file, file, '--junit', junit]);
  await testing.printed('err', /wait until worker-1 is dead/);
  expect(await testing.stop()).toMatchObject({
    code: 3,
    out: '',
    err: expect.stringContaining('2 of 2 scenarios did not finish'),
  });
  expect(readFileSync(junit, 'utf8').match(/<error type="inconclusive" message="the run ended early"/g)).toHaveLength(
    2,
  );
});

test('a scenario that checks nothing is inconclusive, and prints its coverage', async () => {
  const file = path.join(home, 'empty.yaml');
  writeFileSync(file, 'name: x\nopen: { workers: 1, datanodes: 1 }\nsteps: [{ kill: worker-1 }]');
  const { code, out } = await start(['test', file]).ended;
  expect(code).toBe(3);
  expect(out).toMatch(
    /nothing was checked.*\n +coverage +0 of 0 checks decided; 1 of 1 faults confirmed\nINCONCLUSIVE/,
  );
});

test('a file above the size limit is rejected', async () => {
  const file = path.join(home, 'large.yaml');
  writeFileSync(file, 'name: x');
  truncateSync(file, 100_000_000);
  expect(await start(['test', file]).ended).toMatchObject({
    code: 2,
    err: expect.stringContaining('larger than 1 MB'),
  });
});

const OWN = 'name: x\nopen: { workers: 1, datanodes: 1 }\nsteps: [{ wait: all nodes are ready }]';

test('a scenario started in the window replaces the cluster of `up`, and the panel keeps running', async () => {
  const up = start(['up', '--workers', '1', '--datanodes', '1']);
  await up.printed();
  await withPanel(home, async (client) => {
    const { cluster } = await client.call('cluster.picture', undefined);
    const closes = { cluster: cluster ?? '', keepAs: null };
    await client.call('scenarios.start', { file: 'a.yaml', path: null, text: OWN, closes, allowRemote: [] });
    for await (const state of client.stream('scenarios.follow', undefined, new AbortController().signal)) {
      if (state?.phase !== 'over') continue;
      expect(state.result?.verdict).toBe('pass');
      break;
    }
    expect(await client.call('cluster.picture', undefined)).toMatchObject({ phase: 'stopped' });
  });
  await up.printed('err', /a scenario replaced it; Orrery keeps running until Ctrl-C/);
  expect((await up.stop()).code).toBe(0);
});

test('several test commands can run concurrently', async () => {
  const file = path.join(home, 'own.yaml');
  writeFileSync(file, OWN);
  const both = [start(['test', file]), start(['test', file])];
  const ended = await Promise.all(both.map((command) => command.ended));
  expect(ended.map(({ code, err }) => [code, err.includes('panel-running')])).toEqual([
    [0, false],
    [0, false],
  ]);
});

test('test asks before it starts a project or sends requests to an external service', async () => {
  const file = path.join(home, 'shop.yaml');
  const guarantee =
    "{ name: y, kind: register, target: 'redis://localhost:1', write: { request: 'SET {key} {value}' }, read: { request: 'GET {key}' } }";
  writeFileSync(file, `name: x\nopen: { project: ./absent }\nexpect: { guarantees: [${guarantee}] }`);
  const command = start(['test', file]);
  const { code, err } = await command.ended;
  expect({ code, asked: command.asked }).toEqual({ code: 3, asked: ['Run it?'] });
  expect(err.split('\n').slice(0, 2)).toEqual([
    `${file} starts the containers of the Compose project ./absent`,
    `${file} sends SET {key} {value}, GET {key} to localhost:1, which it does not start itself`,
  ]);
  const agreed = start(['test', '--yes', file]);
  await agreed.ended;
  expect(agreed.asked).toEqual([]);
  expect(agreed.out).toContain('fake cannot run Compose projects');
  expect(agreed.out).toContain('INCONCLUSIVE');
});
