/**
 * Keeps the halves of the product apart. In every layer, `cluster` and `compose` import only themselves and `shared`,
 * and `shared` only itself. All may call through the contract. Tests, like `app`, assemble what they need.
 */
import path from 'node:path';
import manifest from '../../package.json' with { type: 'json' };

const LAYER_AND_FOLDER = /^(?:src\/(?:core|main|renderer\/src)|containers)\/(?:([^/]+)\/)?/;
const GROUPS = ['app', 'cluster', 'compose', 'shared'];
const TEST = /\.(?:test|testing|cases)\.tsx?$/;
const IMPORT = /\b(?:from |import |import\(\s*)'([.#][^']*)'/g;

/** Null outside the layers. The entry points, which lie beside the groups, belong to `app`. */
function groupOf(file: string): string | null {
  const match = LAYER_AND_FOLDER.exec(file);
  return match && (match[1] ?? 'app');
}

export function resolveImport(importer: string, specifier: string): string {
  for (const [alias, folder] of Object.entries(manifest.imports)) {
    const prefix = alias.replace('*', '');
    if (specifier.startsWith(prefix)) return path.posix.normalize(folder.replace('*', specifier.slice(prefix.length)));
  }
  return path.posix.join(path.posix.dirname(importer), specifier);
}

export function groupComplaints({ name, text }: { name: string; text: string }): string[] {
  const own = groupOf(name);
  if (own === null || own === 'app') return [];
  if (!GROUPS.includes(own)) return [`${name}: belongs in one of ${GROUPS.join(', ')}`];
  if (TEST.test(name)) return [];
  return [...text.matchAll(IMPORT)].flatMap(([, specifier = '']) => {
    const imported = groupOf(resolveImport(name, specifier));
    const isAllowed = imported === null || imported === own || imported === 'shared';
    return isAllowed ? [] : [`${name}: ${own} may not import ${imported} (${specifier})`];
  });
}
