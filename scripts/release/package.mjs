// `npm run package -- --linux deb`: builds, generates the other files of an installer, and runs electron-builder.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { root, underNode24 } from '../launcher/bootstrap.mjs';

await underNode24();
const { build } = await import('../launcher/build.mjs');

function run(script, args) {
  const { status } = spawnSync(process.execPath, [path.join(root, script), ...args], { cwd: root, stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}

await build();
mkdirSync(path.join(root, 'dist'), { recursive: true });
const changelog = gzipSync(readFileSync(path.join(root, 'docs/changelog.md')), { level: 9 });
// Reproducible output: byte 9 of the gzip header names the operating system.
changelog[9] = 3;
writeFileSync(path.join(root, 'dist/changelog.gz'), changelog);
// The package's scripts are electron-builder's, except that /usr/bin/orrery links to build/linux/orrery.
const template = (name) =>
  readFileSync(path.join(root, 'node_modules/app-builder-lib/templates/linux', name), 'utf8').replaceAll(
    '${sanitizedProductName}/${executable}',
    '${sanitizedProductName}/bin/${executable}',
  );
writeFileSync(path.join(root, 'dist/after-install.tpl'), template('after-install.tpl'));
const purge = readFileSync(path.join(root, 'build/linux/after-remove.sh'), 'utf8');
writeFileSync(path.join(root, 'dist/after-remove.tpl'), `${template('after-remove.tpl')}\n${purge}`);
// Only Linux can make the base image; the release workflow copies it to the other systems.
if (process.platform === 'linux') run('scripts/release/offline-base.ts', [process.env.ORRERY_BASE_LEVEL ?? '19']);
else if (!existsSync(path.join(root, 'build/base')))
  process.stderr.write('build/base is missing: the first start of this package will pull its base image.\n');
run('scripts/release/licences.ts', ['dist/licences.txt']);
run('node_modules/electron-builder/out/cli/cli.js', [
  '--config',
  'build/electron-builder.mjs',
  '--publish',
  'never',
  ...process.argv.slice(2),
]);
