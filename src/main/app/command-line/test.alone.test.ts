import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ScenarioResult } from '#core/shared/scenario/scenario-result.ts';
import { describeExpected, describeActual } from '#core/shared/scenario/result-text.ts';

const root = path.resolve(import.meta.dirname, '../../../..');
const examples = path.join(root, 'examples/scenarios');
/** Covers a worker failure, a headnode failure and a partition. `bench -- scenarios` runs all, and holds them to their times. */
const FILES = ['worker-dies.yaml', 'headnode-lost.yaml', 'partition-linearizable.yaml'];

let home = '';
const running = new Set<ChildProcess>();
beforeAll(() => {
  home = mkdtempSync(path.join(os.tmpdir(), 'orrery-test-'));
});
afterAll(async () => {
  // A test that timed out leaves a panel running, which removes its cluster on SIGTERM.
  await Promise.all([...running].map((child) => (child.kill('SIGTERM'), once(child, 'close'))));
  rmSync(home, { recursive: true, force: true });
});

async function orrery(...args: string[]): Promise<{ code: number | null; out: string; err: string }> {
  const env = { ...process.env, ORRERY_HOME: home };
  const command = path.join(root, 'scripts/orrery.mjs');
  const child = spawn(process.execPath, [command, 'test', ...args], { env, stdio: ['ignore', 'pipe', 'pipe'] });
  running.add(child);
  const said = { out: '', err: '' };
  child.stdout.setEncoding('utf8').on('data', (text: string) => (said.out += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (said.err += text));
  const [code] = (await once(child, 'close')) as [number | null];
  running.delete(child);
  return { code, ...said };
}

test('an error in any file is reported with its position, before anything starts', async () => {
  const file = path.join(home, 'wrong.yaml');
  writeFileSync(file, 'name: x\nsteps:\n  - kil: worker-1\n');
  const { code, err } = await orrery(path.join(examples, 'worker-dies.yaml'), file);
  expect(code).toBe(2);
  expect(err).toMatch(/^bad-scenario: .*wrong\.yaml:3:5: steps #1 kil: is not known here/);
});

test('the example scenarios meet their expectations, apart from limits of time', async () => {
  const written = { junit: path.join(home, 'results.xml'), report: path.join(home, 'results.html') };
  const options = ['--engine', 'process', '--json', '--junit', written.junit, '--report', written.report];
  const { out, err } = await orrery(...FILES.map((file) => path.join(examples, file)), ...options);
  expect(out, err).not.toBe('');
  const results = JSON.parse(out) as (ScenarioResult & { file: string })[];
  expect(results).toHaveLength(FILES.length);
  const html = readFileSync(written.report, 'utf8');
  for (const { name } of results) expect(html).toContain(name);
  expect(html).not.toMatch(/<script|<link|<img|@import|url\(|src=/);
  expect(readFileSync(written.junit, 'utf8').match(/<testsuite /g)).toHaveLength(FILES.length);
  const judged = results.flatMap(({ file, judged: all }) =>
    all.map((one) => ({
      ...one,
      line: `${path.basename(file)}: ${describeExpected(one.expected)}: ${one.verdict}, ${describeActual(one)}`,
    })),
  );
  const lines = (chosen: typeof judged) => chosen.map(({ line }) => line);
  // A late generator can leave the error rate undecided; every other expectation must still hold.
  const errorRates = judged.filter(({ expected }) => expected.kind === 'figure' && expected.figure === 'errors');
  expect(
    errorRates.map(({ verdict }) => verdict === 'fail'),
    lines(errorRates).join(),
  ).toEqual([false, false]);
  const certain = judged.filter(({ expected }) => expected.kind !== 'figure');
  expect(lines(certain.filter(({ verdict }) => verdict !== 'pass'))).toEqual([]);
});
