/**
 * Lists the contents of the offline base image, on which the nodes' image is built. It holds little more than this
 * machine's Node binary, its shared libraries, and an empty /data folder owned by the node user. Building it needs no
 * registry, but does need a Linux Node binary for the engine's architecture.
 */
import { execFile } from 'node:child_process';
import { createHash, hash as hashOf, randomUUID } from 'node:crypto';
import { access, mkdir, open, readdir, readFile, realpath, rename, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { crc32 } from 'node:zlib';
import { messageOf } from '#protocol/errors.ts';
import { findKoffi } from '../../own-files.ts';
import type { TarEntry } from './tar-entries.ts';

const run = promisify(execFile);

/** The uid that nodes run as. */
const NODE_USER = 10_001;
/** Version of the image's file layout. Increment it when `layout()` changes, to invalidate existing base images. */
const LAYOUT = '2';
const NODE = 'usr/local/bin/node';
/** A second name of the image's Node, for containers in which the host's /usr hides the first. */
export const UNHIDDEN_NODE = '/orrery/node';
const CERTIFICATES = ['/etc/ssl/certs/ca-certificates.crt', '/etc/pki/tls/certs/ca-bundle.crt', '/etc/ssl/cert.pem'];
const BUSYBOX = ['/bin/busybox', '/usr/bin/busybox', '/bin/busybox.static'];
const APPLETS = 'sh ls cat ps top ip ping wget nslookup hostname env id df du grep head tail sleep kill netstat'.split(
  ' ',
);
/** Name resolution libraries, loaded with dlopen and so not listed by `ldd`. Newer versions of libc have them built in. */
const NAME_SERVICE = ['libnss_dns.so.2', 'libnss_files.so.2', 'libresolv.so.2'];

/**
 * Cache of `ldd` output by binary path. The panel checks for the image repeatedly, and each check needs this output.
 */
const librariesOf = new Map<string, Promise<string>>();

export type OfflineBase = {
  /** Content hash. */
  hash: string;
  nodeBinary: string;
  entries: TarEntry[];
};

/**
 * Lists the files of the offline base.
 * @param etcFolder path of containers/base/etc, which holds files such as `passwd`
 * @returns the base, or the reason why there is none
 */
export async function planOfflineBase(options: {
  nodeBinary: string;
  etcFolder: string;
  cacheFolder: string;
  /** Omits busybox, so that release packages contain no GPL program. */
  withoutShell?: boolean;
}): Promise<OfflineBase | string> {
  const { nodeBinary } = options;
  if (process.platform !== 'linux') return `this machine runs ${process.platform}, not Linux`;
  const sources = new Map([[NODE, nodeBinary]]);
  try {
    const libraries = await neededLibraries(nodeBinary);
    for (const [target, library] of placeLibraries(libraries)) sources.set(target, await realpath(library));
  } catch (error) {
    return `the libraries that Node needs cannot be found (${messageOf(error)})`;
  }
  // koffi is the native FFI addon.
  const koffi = findKoffi();
  if (koffi !== null) sources.set('usr/local/lib/orrery/koffi.node', koffi);
  for (const name of await readdir(options.etcFolder)) sources.set(`etc/${name}`, path.join(options.etcFolder, name));
  const certificates = await firstExisting(CERTIFICATES);
  if (certificates !== null) sources.set('etc/ssl/certs/ca-certificates.crt', certificates);
  const busybox = options.withoutShell ? null : await firstExisting(BUSYBOX);
  const hasShell = busybox !== null && (await isStatic(busybox));
  if (busybox !== null && hasShell) sources.set('bin/busybox', busybox);
  const hash = await contentHash(sources, `${LAYOUT} ${hasShell}`, options.cacheFolder);
  return { hash, nodeBinary, entries: layout(sources, hasShell) };
}

/**
 * Hashes the files' content together with `layoutKey`, which identifies the rest of the image. The hash is cached, and
 * reused as long as the files' paths, sizes and modification times are unchanged.
 */
async function contentHash(sources: Map<string, string>, layoutKey: string, cacheFolder: string): Promise<string> {
  const cache = path.join(cacheFolder, 'base-hash');
  const stamps = [...sources].map(async ([target, source]) => {
    const { size, mtimeMs } = await stat(source);
    return [target, source, size, mtimeMs].join(' ');
  });
  const fingerprint = hashOf('sha256', [layoutKey, ...(await Promise.all(stamps))].join('\n'));
  const [cachedFingerprint, cachedHash = ''] = (await readFile(cache, 'utf8').catch(() => '')).split(' ');
  // Both are SHA-256 digests, so a different length means that the cache file is truncated or corrupt.
  const isCacheIntact = cachedHash.length === fingerprint.length;
  if (cachedFingerprint === fingerprint && isCacheIntact) return cachedHash;
  const content = createHash('sha256').update(layoutKey);
  // Reuse one buffer: allocating one per chunk takes longer than hashing.
  const buffer = Buffer.allocUnsafe(1_048_576);
  for (const [target, source] of sources) {
    content.update(`\n${target}\n`);
    await using file = await open(source);
    for (let bytes = -1; bytes !== 0;) {
      ({ bytesRead: bytes } = await file.read(buffer));
      // The hash only has to change with this machine's own files, and SHA-256 of Node's binary can take a second.
      content.update(`${bytes} ${crc32(buffer.subarray(0, bytes))} `);
    }
  }
  const hash = content.digest('hex');
  // Ignore write errors: without the cache, the hash is just computed again next time.
  await mkdir(cacheFolder, { recursive: true }).catch(() => undefined);
  await writeFile(cache, `${fingerprint} ${hash}`).catch(() => undefined);
  return hash;
}

/**
 * Returns the base with a stripped Node binary, which is about one seventh smaller. The stripped binary is cached on
 * disk.
 */
export async function stripped(base: OfflineBase, cacheFolder: string): Promise<OfflineBase> {
  const strippedBinary = path.join(cacheFolder, `node-${base.hash.slice(0, 12)}`);
  if ((await firstExisting([strippedBinary])) === null) {
    await mkdir(cacheFolder, { recursive: true });
    for (const old of await readdir(cacheFolder)) {
      if (/^node-[0-9a-f]{12}$/.test(old)) await rm(path.join(cacheFolder, old), { force: true });
    }
    // Write to a unique temporary name, because two builds may run concurrently.
    const temporary = `${strippedBinary}.${randomUUID()}`;
    try {
      await run('strip', ['-s', '-o', temporary, base.nodeBinary]);
    } catch {
      // If `strip` is missing or fails, use the unstripped binary. The image is just larger.
      return base;
    }
    await rename(temporary, strippedBinary);
  }
  const entries = base.entries.map((entry) =>
    entry.kind === 'file' && entry.source === base.nodeBinary ? { ...entry, source: strippedBinary } : entry,
  );
  return { ...base, entries };
}

/** Lists the image's tar entries. `sources` maps each file's path in the image to its path on this machine. */
function layout(sources: Map<string, string>, hasShell: boolean): TarEntry[] {
  const folders = new Set<string>();
  for (const target of sources.keys()) {
    for (let parent = path.posix.dirname(target); parent !== '.'; parent = path.posix.dirname(parent))
      folders.add(parent);
  }
  return [
    ...[...folders].sort().map((folder) => ({ kind: 'folder' as const, path: folder, mode: 0o755 })),
    { kind: 'folder', path: 'tmp', mode: 0o1777 },
    { kind: 'folder', path: 'data', mode: 0o755, owner: NODE_USER },
    ...[...sources].map(([target, source]) => ({
      kind: 'file' as const,
      path: target,
      mode: target.startsWith('etc/') ? 0o644 : 0o755,
      source,
    })),
    { kind: 'folder', path: 'orrery', mode: 0o755 },
    { kind: 'hard-link', path: UNHIDDEN_NODE.slice(1), mode: 0o755, to: NODE },
    ...(hasShell ? APPLETS : []).map((applet) => ({
      kind: 'link' as const,
      path: `bin/${applet}`,
      mode: 0o777,
      to: 'busybox',
    })),
  ];
}

/**
 * Maps each library's path in the image to its path on this machine. All libraries go into the C library's folder,
 * which the dynamic loader always searches. This includes libraries that this machine finds through `ld.so.conf` or an
 * rpath. The loader itself keeps its original path.
 */
export function placeLibraries(libraries: readonly string[]): Map<string, string> {
  const libc = libraries.find((library) => /\/libc\.so\.\d+$/.test(library));
  const isLoader = (library: string) => /\/ld[^/]*\.so\.\d+$/.test(library);
  return new Map(
    libraries.map((library) => {
      const folder = path.posix.dirname(libc === undefined || isLoader(library) ? library : libc);
      return [path.posix.join(folder, path.posix.basename(library)).slice(1), library];
    }),
  );
}

/**
 * Runs `ldd` on a binary. Omits the user's LD_LIBRARY_PATH, LD_PRELOAD and similar variables (conda and MATLAB set
 * them), because they will not be set inside the image either.
 */
function ldd(binary: string): Promise<string> {
  const cached = librariesOf.get(binary);
  if (cached !== undefined) return cached;
  const output = run('ldd', [binary], { env: { PATH: process.env['PATH'], LC_ALL: 'C' } }).then(({ stdout }) => stdout);
  librariesOf.set(binary, output);
  // Keep a failure cached if `ldd` exited with a nonzero code. If `ldd` could not be started, drop the entry so that
  // the next call retries.
  output.catch(({ code }: { code?: unknown }) => {
    const isExitCode = typeof code === 'number';
    if (!isExitCode) librariesOf.delete(binary);
  });
  return output;
}

/** Returns the paths of a binary's dynamic loader and shared libraries. Rejects if one of them cannot be found. */
async function neededLibraries(binary: string): Promise<string[]> {
  const stdout = await ldd(binary);
  const missing = /(\S+) => not found/.exec(stdout)?.[1];
  if (missing !== undefined) throw new Error(`${missing} is not in the system's library folders`);
  const libraryPaths = stdout.split('\n').flatMap((line) => /(?:=> |^\s+)(\/\S+) \(0x/.exec(line)?.[1] ?? []);
  const folders = new Set(libraryPaths.map((library) => path.dirname(library)));
  for (const name of NAME_SERVICE) {
    const file = await firstExisting([...folders].map((folder) => path.join(folder, name)));
    if (file !== null) libraryPaths.push(file);
  }
  return [...new Set(libraryPaths)].sort();
}

async function isStatic(binary: string): Promise<boolean> {
  // `ldd` fails on a static executable, so a failure counts as static.
  return !(await ldd(binary).catch(() => '')).includes('=>');
}

async function firstExisting(files: string[]): Promise<string | null> {
  for (const file of files) {
    try {
      await access(file);
      return file;
    } catch {
      // The file does not exist: try the next one.
    }
  }
  return null;
}
