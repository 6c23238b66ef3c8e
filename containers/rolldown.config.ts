/** Bundler configuration for the programs in the container image. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { defineConfig, type Plugin } from 'rolldown';
import { IMAGE_PROGRAMS, sourceOf } from './shared/protocol/roles.ts';

/** Matches `import name, { a, b as c } from "node:http";`. Captures the default import, the list and the module. */
const IMPORT = /^import ([\w$]+)?(?:, )?(?:\{ ([^}]+) \})? from "(node:https?)";$/gm;

/**
 * Plugin that loads node:http and node:https with `require` instead of `import`. With `import`, Node also loads
 * WebSocket and `fetch`, which costs a fifth of a program's startup time.
 */
export const httpAlone: Plugin = {
  name: 'http-alone',
  renderChunk(code) {
    const required = code.replace(IMPORT, (_, defaultImport?: string, namedImports?: string, module?: string) => {
      // `{ a, b as c }` becomes the destructuring pattern `{ a, b: c }`.
      const pattern = namedImports && `{ ${namedImports.replaceAll(' as ', ': ')} }`;
      const bindings = [defaultImport, pattern].filter(Boolean);
      return `const ${bindings.map((binding) => `${binding} = requireOf(import.meta.url)("${module}")`).join(', ')};`;
    });
    if (/^import .* from "node:https?";$/m.test(required)) throw new Error('an import of node:http was not replaced');
    return required === code ? code : `import { createRequire as requireOf } from "node:module";\n${required}`;
  },
};

/** Plugin that leaves out the Unicode tables for the hosts of web addresses. The MongoDB driver parses only its own scheme. */
const withoutIdna: Plugin = {
  name: 'without-idna',
  load: { filter: { id: /node_modules[\\/]tr46[\\/]/ }, handler: () => '' },
};

/** The folder of the npm package that contains a module, relative to `root`; null for our own and virtual modules. */
export function packageFolderOf(id: string, root: string): string | null {
  if (!path.isAbsolute(id)) return null;
  const file = path.relative(root, id).replaceAll('\\', '/');
  return /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? null;
}

/** Plugin that lists a bundle's npm packages in out/.bundled, for scripts/release/licences.ts. */
export const recordPackages = (name: string): Plugin => ({
  name: 'record-packages',
  generateBundle(_, bundle) {
    const ids = Object.values(bundle).flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
    const folders = new Set(ids.flatMap((id) => packageFolderOf(id, process.cwd()) ?? []));
    mkdirSync('out/.bundled', { recursive: true });
    writeFileSync(`out/.bundled/${name}.json`, JSON.stringify([...folders].sort()));
  },
});

/**
 * Builds one self-contained bundle per program. The container image and the local process runtime both use these
 * bundles.
 */
export default defineConfig(
  IMAGE_PROGRAMS.map((program) => ({
    input: sourceOf(program),
    platform: 'node' as const,
    // 200 kB of certificates, which mysql2 loads only for a named TLS profile. The store client names none.
    external: ['aws-ssl-profiles'],
    plugins: [httpAlone, withoutIdna, recordPackages(program)],
    output: {
      file: `out/containers/${program}.mjs`,
      format: 'esm' as const,
      codeSplitting: false,
      // V8 keeps the source in memory, and the installed package has a size limit. Stack traces need the names of functions.
      minify: { mangle: { keepNames: true } },
      // The database libraries are large. Their errors need the classes' names.
      ...(program === 'store-client' && { minify: true, keepNames: true }),
    },
  })),
);
