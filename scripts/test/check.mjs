// `npm run check`: everything that needs neither Docker nor a browser. Prints each stage with its time.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { root, underNode24 } from '../launcher/bootstrap.mjs';

if (import.meta.filename === process.argv[1]) await underNode24();
const { runStages, tool } = await import('./stages.mjs');

/** The type check is incremental. */
export const staticStages = [
  { name: 'types', run: tool('tsc', ['-b']) },
  { name: 'lint', run: tool('oxlint', ['--type-aware', '--deny-warnings']) },
  { name: 'format', run: tool('oxfmt', ['--check']) },
  { name: 'unused', run: tool('knip', ['--no-progress']) },
  { name: 'tidy', run: tool('node', ['scripts/test/tidy.ts']) },
  { name: 'docs', run: tool('node', ['scripts/generate/docs.ts', '--check']) },
];
export const unitStage = { name: 'unit', vitest: ['unit', 'unit-window'], workers: 3 };

if (import.meta.filename === process.argv[1]) process.exitCode = await check();

/** Runs the unit tests that reach a change since the last commit at which they passed; the gate runs all. */
async function check() {
  const passedAt = path.join(root, 'node_modules', '.cache', 'orrery', 'unit-passed-at');
  const since = changedOnlySources(passedAt);
  const unit = since === null ? unitStage : { ...unitStage, changedSince: since };
  const code = await runStages([[staticStages, [unit]]]);
  const head = git('rev-parse', 'HEAD');
  if (code === 0 && head !== null && git('status', '--porcelain') === '') {
    mkdirSync(path.dirname(passedAt), { recursive: true });
    writeFileSync(passedAt, head);
  }
  return code;
}

/** The commit at which the tests passed; null if a file changed that tests may read without importing it. */
function changedOnlySources(passedAt) {
  try {
    const commit = readFileSync(passedAt, 'utf8');
    const changed = [git('diff', '--name-only', commit), git('ls-files', '--others', '--exclude-standard')];
    const isSource = (file) => /^(src|containers)\/.*\.tsx?$/.test(file);
    return changed.every((files) => files?.split('\n').filter(Boolean).every(isSource)) ? commit : null;
  } catch {
    return null;
  }
}

function git(...args) {
  try {
    return execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim();
  } catch {
    return null; // A copy without its history.
  }
}
