/** The example scenarios against their own limits of latency and recovery, which hold only on an idle machine. */
import { execFile } from 'node:child_process';
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { describeActual, describeExpected } from '#core/shared/scenario/result-text.ts';
import type { ScenarioResult } from '#core/shared/scenario/scenario-result.ts';
import type { Figures, Options } from './measure.ts';

const ROOT = path.resolve(import.meta.dirname, '..');
const QUICK = '{worker-dies,headnode-lost,partition-linearizable}';

export async function run({ quick, say }: Options): Promise<Figures> {
  const files = globSync(`examples/scenarios/${quick ? QUICK : '*'}.yaml`, { cwd: ROOT });
  const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-bench-'));
  const args = ['scripts/orrery.mjs', 'test', ...files, '--engine', 'process', '--json'];
  const options = { cwd: ROOT, env: { ...process.env, ORRERY_HOME: home }, maxBuffer: Infinity };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args, options)
    .catch((failed: unknown) => failed as { stdout: string; stderr: string })
    .finally(() => rmSync(home, { recursive: true, force: true }));
  if (stdout === '') throw new Error(stderr);
  const results = JSON.parse(stdout) as ScenarioResult[];
  for (const { name, judged } of results)
    for (const check of judged)
      say(`${check.verdict}: ${name}: ${describeExpected(check.expected)}, ${describeActual(check)}`);
  const missed = results.filter(({ verdict }) => verdict !== 'pass').map(({ name }) => name);
  if (missed.length > 0) throw new Error(`these scenarios did not pass: ${missed.join('; ')}`);
  return { scenarios_passed: results.length };
}
