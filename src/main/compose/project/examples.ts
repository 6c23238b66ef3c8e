/** The example Compose projects that ship with Orrery. */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { OrreryError } from '#protocol/errors.ts';
import { findInAncestors } from '../../shared/own-files.ts';

/** Matches paths inside an installation of Orrery: Electron's archive or `node_modules`. */
const INSTALLED = /\.asar(\.unpacked)?[/\\]|[/\\]node_modules[/\\]/;

function shippedFolder(): string | null {
  const scenarios = findInAncestors('examples/scenarios');
  return scenarios === null ? null : path.dirname(scenarios);
}

export function exampleNames(shipped: string | null = shippedFolder()): string[] {
  if (shipped === null) return [];
  return readdirSync(shipped)
    .filter((name) => existsSync(path.join(shipped, name, 'compose.yaml')))
    .sort();
}

/**
 * Returns a folder with the example that Docker can mount. Docker cannot mount from an archive, and Docker Desktop does
 * not share installation folders, so an installed example is copied to `<home>/examples` once. The user may edit the
 * copy, so it is never overwritten. Throws `not-found`.
 */
export function exampleFolder(name: string, home: string, shipped: string | null = shippedFolder()): string {
  if (shipped === null || !exampleNames(shipped).includes(name))
    throw new OrreryError('not-found', { what: `The example ${name}` });
  const source = path.join(shipped, name);
  if (!INSTALLED.test(source)) return source;
  const copy = path.join(home, 'examples', name);
  if (existsSync(copy)) return copy;
  mkdirSync(path.dirname(copy), { recursive: true, mode: 0o700 });
  const partial = `${copy}.${process.pid}.partial`;
  copyFolder(source, partial);
  renameSync(partial, copy);
  return copy;
}

/** Resolves a path from the manual, such as `examples/shop`, to the example's real location. Null for other paths. */
export function examplePath(typed: string, home: string, shipped: string | null = shippedFolder()): string | null {
  const [first, name = '', ...rest] = path.posix.normalize(typed.replaceAll('\\', '/')).split('/');
  if (first !== 'examples' || !exampleNames(shipped).includes(name)) return null;
  return path.join(exampleFolder(name, home, shipped), ...rest);
}

/**
 * Copies a folder recursively; `cpSync` cannot read Electron's archive. The copy is world-readable, because containers
 * run as other users.
 */
function copyFolder(source: string, target: string): void {
  mkdirSync(target, { recursive: true });
  chmodSync(target, 0o755);
  for (const name of readdirSync(source)) {
    const [from, to] = [path.join(source, name), path.join(target, name)];
    if (statSync(from).isDirectory()) copyFolder(from, to);
    else {
      writeFileSync(to, readFileSync(from));
      chmodSync(to, 0o644);
    }
  }
}
