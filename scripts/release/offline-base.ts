/**
 * Builds the base image that ships in the packages (src/main/shared/engine/docker/bundled-base.ts) from this machine's
 * Node and C library. Linux only. Writes build/base/linux-<processor>.tar.zst with its hash and licence notice. Usage:
 * `offline-base.ts [level]`, where `level` is the zstd level, 1 to 19.
 */
import { spawnSync } from 'node:child_process';
import { createWriteStream } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { constants, createZstdCompress } from 'node:zlib';
import { bundledBaseName } from '#main/shared/engine/docker/bundled-base.ts';
import { planOfflineBase, stripped } from '#main/shared/engine/docker/docker-base.ts';
import { tarOf } from '#main/shared/engine/docker/tar-entries.ts';
import { baseNotice } from './base-notice.ts';

/** Maps Node's architecture names to Docker's. */
const ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64', arm64: 'arm64' };

const root = path.resolve(import.meta.dirname, '../..');
const folder = path.join(root, 'build/base');
const cacheFolder = path.join(root, 'node_modules/.cache/orrery/base');
const level = Number(process.argv[2] ?? 19);
const architecture = ARCHITECTURES[process.arch];
if (architecture === undefined) throw new Error(`no base is made for ${process.arch}`);

const etcFolder = path.join(root, 'containers/base/etc');
const plan = await planOfflineBase({ nodeBinary: process.execPath, etcFolder, cacheFolder, withoutShell: true });
if (typeof plan === 'string') throw new Error(`no base can be made here: ${plan}`);
const { hash, entries } = await stripped(plan, cacheFolder);
await mkdir(folder, { recursive: true });
const file = path.join(folder, bundledBaseName(architecture));
const params = { [constants.ZSTD_c_compressionLevel]: level };
const tar = tarOf(entries);
let bytes = 0;
tar.on('data', (chunk: Buffer) => (bytes += chunk.length));
await pipeline(tar, createZstdCompress({ params }), createWriteStream(file));
await writeFile(file.replace(/\.tar\.zst$/, '.json'), `${JSON.stringify({ hash, bytes })}\n`);
const query = ['--show', '--showformat=${source:Package}/${source:Version}\n', 'libc6', 'libstdc++6'];
const dpkg = spawnSync('dpkg-query', query, { encoding: 'utf8' });
const sources = dpkg.status === 0 ? [...new Set(dpkg.stdout.trim().split('\n'))] : [];
const notice = baseNotice(architecture, await readFile('/etc/os-release', 'utf8'), sources);
await writeFile(file.replace(/\.tar\.zst$/, '.txt'), notice);
console.log(`${file}: ${(bytes / 1e6).toFixed(0)} MB unpacked`);
