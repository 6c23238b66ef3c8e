// `npm test`, with `--gate` or `--full` a larger suite (see suites.mjs). Paths limit `--full` to the tests in them.
// It installs and builds what it needs. Tests that this machine cannot run are reported as skipped, with the remedy.
import { existsSync } from 'node:fs';
import path from 'node:path';
import { root, underNode24 } from '../launcher/bootstrap.mjs';

const [flag = '', ...given] = process.argv.slice(2);
const name = { '': 'quick', '--gate': 'gate', '--full': 'full' }[flag];
if (name === undefined || (given.length > 0 && name !== 'full'))
  refuse('usage: npm test [-- --gate]\n       npm run test:full [-- folder or file…]');
const paths = given.map((entry) => path.relative(root, path.resolve(entry)).replaceAll('\\', '/'));
for (const entry of paths) if (!existsSync(path.join(root, entry))) refuse(`There is no folder or file ${entry}.`);

await underNode24();
const { build } = await import('../launcher/build.mjs');
const { findChromium } = await import('./chromium.mjs');
const { missingRequirements, REQUIREMENTS } = await import('./requirements.mjs');
const { runStages } = await import('./stages.mjs');
const { SUITES } = await import('./suites.mjs');

const { needs, phases, notRun } = SUITES[name];
const chromium = await findChromium();
if (chromium) process.env.ORRERY_CHROMIUM = chromium;
const missing = missingRequirements(needs);
for (const tag of missing) process.stdout.write(`Missing ${tag}: ${REQUIREMENTS[tag].remedy}.\n`);

await build();
const isLimited = paths.length > 0;
/** The given paths that overlap with a stage's own `folder`, each narrowed to the overlap. */
const pathsOf = ({ folder = '' }) =>
  (isLimited ? paths : ['']).flatMap((entry) =>
    entry.startsWith(folder) ? entry : folder.startsWith(entry) ? folder : [],
  );
const configure = (track) =>
  track
    .filter((stage) => (!isLimited || stage.run === undefined) && pathsOf(stage).length > 0)
    .map((stage) => ({ ...stage, missing, paths: pathsOf(stage).filter(Boolean) }));
process.exitCode = await runStages(
  phases.map((tracks) => tracks.map(configure)),
  isLimited ? [`static checks, and tests outside ${paths.join(', ')}`, ...notRun] : notRun,
);

function refuse(message) {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}
