/** Every way in which a cluster ends without the user being asked. */
import { rmSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { generateName } from '#contract/names.ts';
import { fakePorts, RunningCommand } from '../../app/command-line/command-line.testing.ts';
import { bodies, snapshotOf, PanelBench, ready, start, until } from '../../app/panel/panel.testing.ts';
import type { Panel } from '../../app/panel/panel.ts';

const GENERATED = /^orrery-\d{8}(-\d+)?$/;
let bench: PanelBench;
beforeEach(() => {
  bench = new PanelBench({ readyTimeoutMs: 60_000 });
});
afterEach(async () => {
  await bench.close();
  rmSync(bench.home, { recursive: true, force: true });
});

const volumes = async (): Promise<number> => (await bench.fake.engine.leftovers()).volumes;
const kept = (panel: Panel) => panel.handlers['cluster.kept'](undefined);

async function running(options: object = {}): Promise<Panel> {
  const panel = await bench.open();
  await start(panel, options);
  await ready(panel);
  return panel;
}

/** Ways to end a cluster. Each resolves with an open panel. */
const ENDINGS = {
  async exit(panel: Panel) {
    await panel.close('exit');
    return bench.open();
  },
  async replacement(panel: Panel) {
    await panel.handlers['cluster.stop']({});
    return panel;
  },
  async 'quit in line mode'(panel: Panel) {
    bench.fake.say('master', { type: 'stop-requested', peer: 'client' });
    await until(panel, ({ phase }) => phase === 'stopped');
    return panel;
  },
  async reboot(panel: Panel) {
    await panel.close('leave');
    for (const node of await bench.fake.engine.list()) bench.fake.engine.crash(node, 137);
    return bench.open();
  },
};

describe.each(Object.entries(ENDINGS))('%s', (ending, end) => {
  test.each(['records', 'tasks'] as const)(
    'keeps %s under a generated name, and the cluster can start again',
    async (data) => {
      bench.fake[data].push('greeting');
      const first = await running();
      const { cluster } = await snapshotOf(first);
      const panel = await end(first);
      const { name, interrupted = false } = (await kept(panel))[0] ?? { name: '' };
      expect(name).toMatch(GENERATED);
      expect(interrupted).toBe(ending === 'exit' || ending === 'reboot');
      expect(await bench.fake.engine.leftovers()).toEqual({ nodes: 0, networks: 0, volumes: 4 });
      expect(await bodies(panel, 'cluster-kept')).toEqual([{ type: 'cluster-kept', name }]);
      expect(await start(panel, { name })).toEqual({ cluster });
    },
  );

  test('deletes an empty cluster, unless it cannot be queried', async () => {
    await end(await running());
    expect(await volumes()).toBe(ending === 'reboot' ? 4 : 0);
  });

  test("deletes a scenario's cluster", async () => {
    bench.fake.records.push('greeting');
    await end(await running({ disposable: 'always' }));
    expect(await volumes()).toBe(0);
  });

  test('deletes the cluster of an unnamed `up` only at its exit', async () => {
    bench.fake.records.push('greeting');
    await end(await running({ disposable: 'on-exit' }));
    expect(await volumes()).toBe(ending === 'exit' ? 0 : 4);
  });
});

test('a master that does not respond may hold tasks', async () => {
  const panel = await running();
  await panel.handlers['nodes.hold-down']({ node: 'master', held: true });
  await panel.handlers['nodes.kill']({ nodes: ['master'] });
  await until(panel, ({ monitors }) => !monitors.master);
  await panel.close('exit');
  expect(await volumes()).toBe(4);
});

test('a deletion that the user asked for is completed after a crash', async () => {
  bench.fake.records.push('greeting');
  const panel = await running();
  const { engine } = bench.fake;
  const removeCluster = engine.removeCluster.bind(engine);
  engine.removeCluster = () => Promise.reject(new Error('interrupted'));
  await expect(panel.handlers['cluster.stop']({ keepAs: null })).rejects.toThrow('interrupted');
  await panel.close('leave');
  engine.removeCluster = removeCluster;
  expect(await kept(await bench.open())).toEqual([]);
  expect(await volumes()).toBe(0);
});

test('the cluster of a crashed `up` is no longer disposable once the window has taken it over', async () => {
  bench.fake.records.push('greeting');
  await (await running({ disposable: 'on-exit' })).close('leave');
  await (await running()).close('exit');
  expect(await volumes()).toBe(4);
});

test('the cluster of a crashed `up` is kept by a command that adopts it and exits without starting one', async () => {
  bench.fake.records.push('greeting');
  await (await running({ disposable: 'on-exit' })).close('leave');
  await (await bench.open()).close('exit');
  expect(await volumes()).toBe(4);
});

test('generated names do not collide, and only the latest cluster counts as interrupted', async () => {
  bench.fake.records.push('greeting');
  await (await running()).close('exit');
  await (await running()).close('exit');
  const [first, second] = await kept(await bench.open());
  expect(first?.name).not.toBe(second?.name);
  expect([first?.interrupted, second?.interrupted]).toEqual([undefined, true]);
  const nowMs = new Date(2026, 10, 26).getTime();
  expect(generateName(nowMs, [])).toBe('orrery-20261126');
  expect(generateName(nowMs, ['orrery-20261126', 'orrery-20261126-2'])).toBe('orrery-20261126-3');
});

test('a kept cluster is deleted by name, a running one is not', async () => {
  const panel = await running({ name: 'lab' });
  const remove = () => panel.handlers['cluster.delete-kept']({ name: 'lab' });
  await expect(remove()).rejects.toMatchObject({ code: 'conflict' });
  await panel.handlers['cluster.stop']({});
  const deleting = remove();
  await expect(start(panel, { name: 'lab' })).rejects.toMatchObject({ code: 'conflict' });
  await deleting;
  expect([await kept(panel), await volumes()]).toEqual([[], 0]);
  await expect(remove()).rejects.toMatchObject({ code: 'not-found' });
});

describe('the command line', () => {
  const command = (line: string, ports: object = {}) =>
    new RunningCommand(line.split(' '), { ...fakePorts(bench.home), openPanel: () => bench.open(), ...ports });

  test('serve says how to get the data back; kept lists it, and deletes it only when confirmed', async () => {
    bench.fake.records.push('greeting');
    const serve = command('serve');
    await serve.printed('err', /the cluster is ready/);
    const [, name = ''] = /orrery up --name ([\w-]+)/.exec((await serve.stop()).err) ?? [];
    expect(name).toMatch(GENERATED);
    const listed = JSON.parse((await command('kept --json').ended).out) as unknown;
    expect(listed).toEqual([{ name, engine: 'fake', workers: 3, datanodes: 4, bytes: 0 }]);
    expect((await command('kept').ended).out).toContain(`${name}  fake`);
    expect(await command(`kept delete ${name}`).ended).toMatchObject({ code: 1, err: 'nothing was deleted\n' });
    for (const line of [`kept delete ${name}`, 'clean'])
      expect(await command(line, { isInputCutOff: true }).ended).toMatchObject({
        code: 2,
        err: expect.stringContaining('--yes'),
      });
    expect(await volumes()).toBe(6);
    expect(await command(`kept delete ${name} --yes`).ended).toMatchObject({ code: 0, out: `deleted ${name}\n` });
    expect(await volumes()).toBe(0);
  });

  test('serve resumes the cluster that it kept, every time', async () => {
    bench.fake.records.push('greeting');
    const resumed: (string | undefined)[] = [];
    for (let time = 0; time < 3; time += 1) {
      const serve = command('serve');
      await serve.printed('err', /the cluster is ready/);
      resumed.push(/resuming the kept cluster (\S+)/.exec((await serve.stop()).err)?.[1]);
    }
    const [only, ...others] = await kept(await bench.open());
    expect(others).toEqual([]);
    expect(resumed).toEqual([undefined, only?.name, only?.name]);
  });

  test('up cleans up its own cluster when interrupted, but not one of the same size that a crash left', async () => {
    bench.fake.records.push('greeting');
    const crashed = await running();
    const { cluster } = await snapshotOf(crashed);
    await crashed.close('leave');
    const up = command('up --workers 2 --datanodes 2');
    await up.printed();
    expect(up.err).toContain('orrery up --name orrery-');
    expect(await volumes()).toBe(8);
    await up.stop();
    expect([await volumes(), (await bench.fake.engine.leftovers(cluster ?? '')).volumes]).toEqual([4, 4]);
  });
});
