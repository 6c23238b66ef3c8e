/** What users' functions do on every engine. The JavaScript ones need no image but Orrery's. */
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import type { TaskView } from '#protocol/tasks.ts';
import { withEngines } from '../../app/panel/panel-engines.ts';
import { createClusterFiles, engineOf } from '../supervisor/cluster-files.ts';
import { Lab, linesOf, type LabEngine } from './lab.testing.ts';

const COUNT = (guard: string) => `
import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { wordsOf } from './lib/words';
export default async function count(path: string) {
  const text = readFileSync(path, 'utf8');
  writeFileSync(process.env.ORRERY_OUTPUT + '/' + basename(path), text.toUpperCase());
  return { path, words: wordsOf(text)${guard}.length };
}`;

export function testFilesAndRetries(engine: LabEngine): void {
  test('files go in and out, an exception is a result, and a second run continues the first', async () => {
    const texts = { 'texts/a.txt': 'one two', 'texts/b.txt': '', 'texts/c.txt': 'word '.repeat(5_000_000) };
    const lab = new Lab(engine, {
      ...texts,
      'count.ts': COUNT(''),
      'lib/words.ts': 'export const wordsOf = (text: string) => text.match(/\\S+/g);',
    });
    const command = 'run count.ts texts --out results.jsonl --files upper --workers 1';
    const first = await lab.orrery(command);
    expect(first).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringMatching(/^2 done, 1 failed, in .* on 1 worker\.$/m),
    });
    expect(first.err).toContain(
      "texts/b.txt: TypeError: Cannot read properties of null (reading 'length') (count.ts:8)",
    );
    expect(first.err.includes('nothing isolates')).toBe(engine === 'process');
    expect(linesOf(lab.read('results.jsonl'))).toEqual([
      { input: 'texts/a.txt', result: { path: 'texts/a.txt', words: 2 } },
      { input: 'texts/b.txt', error: expect.stringMatching(/^TypeError: .*\n {4}at count \(count\.ts:8:\d+\)$/) },
      { input: 'texts/c.txt', result: { path: 'texts/c.txt', words: 5_000_000 } },
    ]);
    expect(readdirSync(path.join(lab.folder, 'upper'))).toEqual(['a.txt', 'c.txt']);
    expect(lab.read('upper/c.txt') === texts['texts/c.txt'].toUpperCase()).toBe(true);

    lab.write({ 'count.ts': COUNT('?') });
    expect(await lab.orrery(`${command} --retry-failed`)).toMatchObject({
      code: 0,
      err: expect.stringMatching(/^1 done, 2 kept,/m),
    });
    expect(linesOf(lab.read('results.jsonl')).map(({ result }) => result)).toMatchObject([
      { words: 2 },
      {},
      { words: 5_000_000 },
    ]);
    expect(readdirSync(path.join(lab.home, 'clusters'))).toEqual([]);
  });
}

const SLOW_SQUARE = `export default (number) => {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 4);
  return number * number;
}`;

export function testKills(engine: LabEngine): void {
  test('10,000 inputs have one right result each after workers, the master and Orrery were killed', async () => {
    const numbers = Array.from({ length: 10_000 }, (_, at) => at % 9_000);
    const lab = new Lab(engine, { 'square.mjs': SLOW_SQUARE, 'numbers.jsonl': numbers.join('\n') });
    const command = 'run square.mjs --inputs numbers.jsonl --out results.jsonl --workers 2';
    const reached = (count: number) =>
      lab.until(({ runs: [run] }) => run !== undefined && run.done + run.kept >= count);
    /** Behind Orrery's back, as `docker kill` would. */
    const kill = (...nodes: string[]) =>
      withEngines(lab.home, async (engineFor) => {
        const [file] = createClusterFiles(path.join(lab.home, 'clusters')).all();
        const own = await engineFor(file === undefined ? engine : engineOf(file));
        const listed = await own.list();
        for (const node of listed)
          if (node.cluster === file?.cluster && nodes.includes(node.node)) await own.kill(node);
      });

    const first = lab.start(command);
    await reached(1_000);
    await kill('worker-1');
    const {
      runs: [moved],
    } = await lab.until(({ runs: [run] }) => run?.moved['worker-1'] !== undefined);
    await kill('master');
    const {
      runs: [resumed],
    } = await reached((moved?.done ?? 0) + 1_000);
    await lab.use((client) => client.call('nodes.kill', { nodes: ['worker-1', 'worker-2'] }));
    const {
      runs: [last],
    } = await reached((resumed?.done ?? 0) + 1_000);
    first.child.kill('SIGKILL');
    await first.ended;
    expect(existsSync(path.join(lab.folder, 'results.jsonl'))).toBe(false);

    const { code, err } = await lab.orrery(command);
    expect(code, err).toBe(0);
    expect(Number(/ (\d+) kept/.exec(err)?.[1])).toBeGreaterThanOrEqual(last?.done ?? NaN);
    expect(linesOf(lab.read('results.jsonl'))).toEqual(numbers.map((input) => ({ input, result: input * input })));
    expect([readdirSync(lab.folder), readdirSync(path.join(lab.home, 'clusters'))]).toEqual([
      ['numbers.jsonl', 'results.jsonl', 'square.mjs'],
      [],
    ]);
  });
}

export async function callAt(master: string, kind: string, payload: unknown): Promise<TaskView> {
  const response = await fetch(`${master}/submit-task?wait=60s`, {
    method: 'POST',
    body: JSON.stringify({ kind, payload }),
  });
  return (await response.json()) as TaskView;
}

const versioned = (version: number) => ({
  // Real time: calls must be in flight when a worker is replaced.
  'tag.mjs': `export default async (input) => { await new Promise((done) => setTimeout(done, 10)); return [${version}, input]; }`,
});

export function testSaves(engine: LabEngine, workers: string, saves: number): void {
  test(`${saves} saves under load fail no request on ${workers} workers, and a broken one changes nothing`, async () => {
    const lab = new Lab(engine, versioned(0));
    const up = await lab.up(`--function tag.mjs --workers ${workers}`);
    const [seen, failures] = [new Set<unknown>(), [] as unknown[]];
    const stop = new AbortController();
    const clients = [1, 2, 3].map(async (client) => {
      while (!stop.signal.aborted) {
        const task = await callAt(up.master, 'tag', { client }).catch((error: unknown) => ({ result: error }));
        const [version, input] = Array.isArray(task.result) ? task.result : [];
        if (input?.client === client) seen.add(version);
        else failures.push(task);
      }
    });
    for (let version = 1; version <= saves; version++) {
      lab.write(versioned(version));
      // Every other save interrupts the replacement for the one before.
      if (version % 2 === 0) await expect.poll(() => seen.has(version)).toBe(true);
      else await lab.until(({ functions: [tag] }) => tag?.phase === 'replacing');
    }
    await lab.until(({ functions: [tag] }) => tag?.phase === 'ready');
    lab.write({ 'tag.mjs': 'throw new Error("not today")' });
    await expect
      .poll(() => up.printed.err)
      .toContain('tag does not load, so its workers stay as they are:\nError: not today');
    await lab.until(({ functions: [tag] }) => tag?.phase === 'ready');
    stop.abort();
    await Promise.all(clients);
    expect(failures).toEqual([]);
    const latest = await Promise.all([1, 2, 3, 4].map((input) => callAt(up.master, 'tag', input)));
    expect(latest.map(({ result }) => result)).toEqual([1, 2, 3, 4].map((input) => [saves, input]));
    const serving = async () =>
      (await lab.snapshot()).nodes.filter((node) => node.function === 'tag' && node.state === 'ready');
    await expect.poll(async () => (await serving()).length).toBeGreaterThanOrEqual(parseInt(workers));
    await expect.poll(async () => (await serving()).length).toBeLessThanOrEqual(Number(workers.at(-1)));
  });
}
