// Builds the panel and the role bundles into out/, unless they are already built from these very sources.
import { createHash } from 'node:crypto';
import { execFile } from 'node:child_process';
import {
  accessSync,
  constants,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { isClone, root, underNode24 } from './bootstrap.mjs';
import { withLock } from './folder-lock.mjs';
import { addPackages, NODE_PACKAGE } from './install.mjs';

const stampFile = path.join(root, 'out', '.built-from');
const lockFolder = path.join(root, 'out', '.building');
const inputs = ['containers', 'src', 'docs', 'electron.vite.config.ts', 'tsconfig.base.json'];
const manifest = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
/** What the package leaves out is no input of the build. Otherwise an installed package would never match its hash. */
const unpackedFolders = manifest.files.flatMap((entry) => (/^![^*]+$/.test(entry) ? `${entry.slice(1)}/` : []));
const isInput = (file) =>
  !/\.(test|testing|cases)\.tsx?$/.test(file) && !unpackedFolders.some((folder) => file.startsWith(folder));
/** Development dependencies that a package installed from git can skip when it builds itself. */
const TEST_TOOLS =
  /^(@electron\/asar|@playwright\/test|@types\/.*|actionlint|axe-core|electron-builder|fast-check|knip|koffi|kubernetes-models|oxfmt|oxlint.*|typescript|vitest)$/;

function* filesOf(name, isFolder = statSync(path.join(root, name)).isDirectory()) {
  if (!isFolder) yield name;
  else
    for (const entry of readdirSync(path.join(root, name), { withFileTypes: true }))
      yield* filesOf(`${name}/${entry.name}`, entry.isDirectory());
}

/**
 * Hashes the name, size and mtime of every build input; it runs before every command, so it must be fast. npm packs
 * neither mtimes nor the lockfile, so an installed package uses only names and sizes.
 */
function sourceHash({ asPackage }) {
  const hash = createHash('sha256');
  for (const file of [...inputs, ...(asPackage ? [] : ['package-lock.json'])].flatMap((name) => [...filesOf(name)])) {
    if (!isInput(file)) continue;
    const { size, mtimeMs } = statSync(path.join(root, file));
    hash.update(`${file} ${size} ${asPackage ? '' : mtimeMs}\n`);
  }
  return hash.digest('hex');
}

async function run(folder, script, args) {
  const env = { ...process.env, NODE_ENV: 'production' };
  try {
    await promisify(execFile)(process.execPath, [path.join(folder, 'node_modules', script), ...args], {
      cwd: folder,
      env,
    });
  } catch ({ stdout, stderr, message }) {
    process.stderr.write(`${stdout ?? ''}${stderr ?? message}`);
    throw new Error(`build failed: ${script} ${args.join(' ')}`);
  }
}

/**
 * Calls `work` with a build folder: the clone, or a temporary copy of its sources. The copy is needed for an installed
 * package, which lacks the build tools, and for a path with `#` or `?`, where the bundler cuts off file names.
 */
async function inBuildFolder(work) {
  if (isClone && !/[#?]/.test(root)) return work(root);
  const folder = mkdtempSync(path.join(realpathSync(tmpdir()), 'orrery-build-'));
  const copy = (name, from, to) => cpSync(path.join(from, name), path.join(to, name), { recursive: true });
  try {
    for (const name of [...inputs, 'package.json']) copy(name, root, folder);
    if (isClone) symlinkSync(path.join(root, 'node_modules'), path.join(folder, 'node_modules'), 'junction');
    else await addBuildPackages(folder);
    await work(folder);
    copy('out', folder, root);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function addBuildPackages(folder) {
  writeFileSync(
    path.join(folder, 'package.json'),
    JSON.stringify({ ...manifest, dependencies: {}, devDependencies: {} }),
  );
  const packages = Object.entries({ ...manifest.dependencies, ...manifest.devDependencies }).filter(
    ([name]) => name !== NODE_PACKAGE && !TEST_TOOLS.test(name),
  );
  if ((await addPackages(folder, Object.fromEntries(packages))) !== 0)
    throw new Error('the build dependencies could not be installed');
}

/** Whether out/ is up to date. */
export function isBuilt() {
  try {
    const [clone, asPackage] = readFileSync(stampFile, 'utf8').split('\n');
    return sourceHash({ asPackage: !isClone }) === (isClone ? clone : asPackage);
  } catch {
    return false; // Never built.
  }
}

/** Brings out/ up to date; of several commands that start at once, one builds. Throws when a build step fails. */
export async function build() {
  if (isBuilt()) return;
  makeOut();
  await withLock(lockFolder, async () => {
    if (isBuilt()) return;
    process.stderr.write('building (once)\n');
    rmSync(stampFile, { force: true });
    const hashes = [false, true].map((asPackage) => (isClone || asPackage ? sourceHash({ asPackage }) : ''));
    await inBuildFolder((folder) =>
      Promise.all([
        run(folder, 'rolldown/bin/cli.mjs', ['-c', 'containers/rolldown.config.ts']),
        run(folder, 'electron-vite/bin/electron-vite.js', ['build']),
      ]),
    );
    writeFileSync(stampFile, hashes.join('\n'));
  });
}

function makeOut() {
  try {
    mkdirSync(path.dirname(lockFolder), { recursive: true });
    accessSync(path.dirname(lockFolder), constants.W_OK);
  } catch {
    const owner = isClone ? 'its owner' : 'the user who installed it';
    process.stderr.write(
      `orrery is not built yet: run "orrery --version" once as ${owner}, who may write to ${root}\n`,
    );
    process.exit(1);
  }
}

if (fileURLToPath(import.meta.url) === process.argv[1]) {
  await underNode24();
  await build();
}
