/** Locates Orrery's own files, whether it runs from a Git clone, from the build output or from a package. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';

/** The path of `name` in the nearest ancestor folder that contains it, or null. */
export function findInAncestors(name: string): string | null {
  for (let folder = import.meta.dirname; ; folder = path.dirname(folder)) {
    if (existsSync(path.join(folder, name))) return path.join(folder, name);
    if (folder === path.dirname(folder)) return null;
  }
}

/**
 * The entry file of a worker thread or child process. `source` is relative to this folder; the build emits it as a
 * separate file next to the main entries.
 */
export function entryFile(source: string): string {
  if (import.meta.url.endsWith('.ts')) return path.resolve(import.meta.dirname, source);
  const built = `${path.basename(source, '.ts')}.js`;
  return findInAncestors(built) ?? built;
}

/** Finds the folder with the bundled container programs: next to the built panel, or `out/containers` in a clone. */
export function findBundlesFolder(): string {
  const worker = findInAncestors('containers/worker.mjs') ?? findInAncestors('out/containers/worker.mjs');
  return worker === null ? path.resolve(import.meta.dirname, '..', 'containers') : path.dirname(worker);
}

/** The containers/ folder with the Dockerfiles, or a nonexistent path if it is missing. */
export const findDockerfilesFolder = (): string =>
  path.dirname(findInAncestors('containers/Dockerfile') ?? 'containers/none');

/** A local Linux Node binary for the offline base image, or null. Electron's binary is not suitable. */
export function findLinuxNode(): string | null {
  if (process.platform !== 'linux') return null;
  if (process.versions['electron'] === undefined) return process.execPath;
  // `ORRERY_NODE_BINARY` is the path of the Node binary that launched Electron. It is unset if the app was launched
  // directly.
  const { ORRERY_NODE_BINARY: nodeBinary } = process.env;
  if (nodeBinary !== undefined && existsSync(nodeBinary)) return nodeBinary;
  return findInstalled(`node-linux-${process.arch}`, 'bin/node');
}

/**
 * Finds the binary of koffi, the FFI library with which the packet-capture sidecars call libc
 * (containers/compose/tap/libc.ts). Null if it is not installed.
 */
export function findKoffi(): string | null {
  return findInstalled(`@koromix/koffi-linux-${process.arch}`, `linux_${process.arch}/koffi.node`);
}

function findInstalled(name: string, file: string): string | null {
  try {
    const resolved = path.join(path.dirname(createRequire(import.meta.url).resolve(`${name}/package.json`)), file);
    return existsSync(resolved) ? resolved : null;
  } catch {
    return null;
  }
}
