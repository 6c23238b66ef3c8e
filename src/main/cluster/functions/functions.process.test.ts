import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { expect, test } from 'vitest';
import { callAt, testFilesAndRetries, testKills, testSaves } from './functions.cases.ts';
import { Lab, linesOf } from './lab.testing.ts';

testFilesAndRetries('process');
testKills('process');
testSaves('process', '1..3', 4);

const MOODY = `import os, subprocess, sys, time
def _crash_once(marker):
    if not os.path.exists(marker):
        open(marker, "w").close()
        os._exit(9)
def moody(mood):
    print('R"printed"')
    subprocess.run(["echo", 'R"echoed"'])
    if mood == "crash": os._exit(3)
    if mood == "flaky": _crash_once("marker")
    if mood == "hang": time.sleep(600)
    if mood == "exit": sys.exit(2)
    return {"huge": "x" * 1000001, "exact": 2**64 + 1, "odd": "\\u2028\\x1f", "nan": float("nan")}.get(mood, mood)
`;

test('a crash, a timeout or a result without JSON costs no other input its result', { tags: ['python'] }, async () => {
  const lab = new Lab('process', { 'moody.py': MOODY });
  const moods = 'a crash b flaky hang c exit huge exact odd nan a'.split(' ');
  const { code, out } = await lab.orrery('run moody.py --inputs - --timeout 2s --workers 1', moods.join('\n'));
  expect([code, linesOf(out).map(({ input }) => input)]).toEqual([1, moods]);
  expect(linesOf(out).map(({ result, error }) => error ?? result)).toEqual([
    'a',
    expect.stringContaining('In 3 attempts, the function ended with exit code 3'),
    'b',
    'flaky',
    'In 3 attempts, the function timed out after 2 s',
    'c',
    expect.stringMatching(/^Traceback .*\n {2}File "moody\.py", line 12, in moody\n.*SystemExit: 2$/s),
    expect.stringContaining('longer than 1000000 characters'),
    2 ** 64,
    '\u2028\u001f',
    expect.stringContaining('ValueError'),
    'a',
  ]);
  expect(out).toContain('"result":18446744073709551617}');
});

test('an executable gets its input as one argument, and its output is the result', async () => {
  const lab = new Lab('process', {
    'greet.sh': '#!/bin/sh\n[ "$1" = no ] && { echo why >&2; exit 4; }\necho "hello $1$ORRERY_SECRET"\n',
  });
  const { out } = await lab.orrery('run greet.sh --inputs -', 'no\n$(id) "; x\n');
  expect(linesOf(out)).toEqual([
    { input: 'no', error: 'greet.sh exited with 4: why' },
    { input: '$(id) "; x', result: 'hello $(id) "; x' },
  ]);
});

test('a function that does not load fails once, with its own error, and leaves earlier results', async () => {
  const lab = new Lab('process', { 'f.mjs': '\nimport "no-such-package";', 'in.txt': 'a\nb', 'out.jsonl': 'earlier' });
  const { code, err } = await lab.orrery('run f.mjs --inputs in.txt --out out.jsonl --workers 2');
  expect([code, err.match(/Cannot find package 'no-such-package' imported from f\.mjs/g)?.length]).toEqual([1, 1]);
  expect([lab.read('out.jsonl'), readdirSync(path.join(lab.home, 'clusters'))]).toEqual(['earlier', []]);
});

test('Ctrl-C ends a run with 1 and all its processes, and keeps its results', { tags: ['procps'] }, async () => {
  const hang =
    'import { writeFileSync } from "node:fs"; export default (file) => { if (file === "a") return 1; writeFileSync(file, `${process.pid}`); for (;;); }';
  const lab = new Lab('process', { 'f.mjs': hang });
  const run = lab.start('run f.mjs --inputs - --workers 1', `a\n${path.join(lab.folder, '.pid')}`);
  await lab.until(({ runs }) => runs[0]?.done === 1);
  await expect.poll(() => lab.read('.pid')).toMatch(/\d/);
  run.child.kill('SIGINT');
  expect(await run.ended).toMatchObject({
    code: 1,
    out: '{"input":"a","result":1}\n',
    err: expect.stringContaining('1 have no result yet'),
  });
  await expect.poll(() => isRunning(Number(lab.read('.pid')))).toBe(false);
  expect((await lab.orrery('run f.mjs --inputs -', 'a')).err).toContain('0 done, 1 kept.');
});

test('a run on a running cluster has workers of its own, which the autoscaler adds and which then leave', async () => {
  const lab = new Lab('process', {
    // Real time: the autoscaler needs a backlog.
    'work.mjs': 'export default (n) => new Promise((done) => setTimeout(done, 100, n))',
  });
  await lab.up('--workers 1');
  const { code, err } = await lab.orrery('run work.mjs --inputs - --workers 1..3', 'x\n'.repeat(150));
  expect([code, err]).toEqual([0, expect.stringMatching(/150 done, in .* on 3 workers/)]);
  await expect
    .poll(async () => (await lab.snapshot()).nodes.map(({ node }) => node))
    .toEqual(['master', 'worker-1', 'headnode']);
  expect((await lab.use((client) => client.call('autoscaler.set', {}))).settings).toMatchObject({
    enabled: false,
    minimum: 1,
  });
});

test('a request can name a loaded function, but not bring one, and a load test counts its exceptions', async () => {
  const lab = new Lab('process', {
    'half.mjs':
      'export default (n) => { console.log("halving"); if (n % 2) throw new Error("odd"); return { half: n / 2, status: "done" }; }',
  });
  const { master } = await lab.up('--function half.mjs --workers 1');
  expect(await callAt(master, 'half', 4)).toMatchObject({ status: 'done', payload: 4, result: { half: 2 } });
  expect(await callAt(master, 'half', 3)).toMatchObject({
    status: 'failed',
    attempts: 1,
    error: expect.stringContaining('half.mjs:1'),
  });
  expect(await callAt(master, 'calculator', '6 * 7')).toMatchObject({ result: '42' });
  const log = await lab.use((client) =>
    Array.fromAsync(
      client.stream('nodes.logs', { node: 'worker-1', tailLines: 50, follow: false }, new AbortController().signal),
    ),
  );
  expect(log.map(({ text }) => text)).toContainEqual(expect.stringMatching(/ halving input=3$/));

  for (const kind of ['other', 'half@1']) expect(await callAt(master, kind, 1)).toMatchObject({ code: 'bad-request' });
  for (const route of ['functions', 'runs/x'])
    expect((await fetch(`${master}/control/${route}`, { method: 'POST' })).status).toBe(401);
  const tunnel = connect(Number(new URL(master).port), '127.0.0.1').resume();
  tunnel.write('CONNECT worker:0 HTTP/1.1\r\nHost: localhost\r\n\r\n');
  await once(tunnel, 'close');
  expect(tunnel.bytesRead).toBe(0);

  const load = (payload: number) =>
    lab.orrery(
      `load --target ${master}/submit-task?wait=5s --body {"kind":"half","payload":${payload}} --users 1 --duration 1s --threshold errors=0`,
    );
  expect([(await load(2)).code === 1, (await load(1)).code]).toEqual([false, 1]);
  const run = await lab.orrery('run half.mjs --inputs - --workers 3', '2\n4');
  expect(linesOf(run.out).map(({ result }) => result)).toMatchObject([{ half: 1 }, { half: 2 }]);
  await expect.poll(async () => (await lab.snapshot()).nodes.filter((node) => node.function === 'half').length).toBe(1);
  expect((await lab.orrery('spawn worker')).code).toBe(0);
  expect((await lab.orrery('ps')).out).toMatch(/(?:worker-\d +worker +ready +runs half\n[^]*){2}/);
});

/** A process that has ended may stay a zombie where nothing reaps orphans. */
const isRunning = (pid: number): boolean =>
  /^[^Z\s]/.test(
    spawnSync('ps', ['-o', 'stat=', '-p', `${pid}`])
      .stdout.toString()
      .trim(),
  );
