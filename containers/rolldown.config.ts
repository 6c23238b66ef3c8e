import { defineConfig, type Plugin } from 'rolldown';
import { IMAGE_PROGRAMS } from './protocol/roles.ts';

const IMPORT = /^import ([\w$]+)?(?:, )?(?:\{ ([^}]+) \})? from "(node:https?)";$/gm;

/** Taken by `import`, Node's HTTP brings its WebSocket and `fetch` along: a fifth of the work of a program's start. */
export const httpAlone: Plugin = {
  name: 'http-alone',
  renderChunk(code) {
    const required = code.replace(IMPORT, (_, all?: string, some?: string, module?: string) => {
      const names = [all, some && `{ ${some.replaceAll(' as ', ': ')} }`].filter(Boolean);
      return `const ${names.map((name) => `${name} = requireOf(import.meta.url)("${module}")`).join(', ')};`;
    });
    if (/^import .* from "node:https?";$/m.test(required)) throw new Error('an import of node:http was not replaced');
    return required === code ? code : `import { createRequire as requireOf } from "node:module";\n${required}`;
  },
};

/** One self-contained file a role, and the tap: what the image holds and what the process engine starts. */
export default defineConfig(
  IMAGE_PROGRAMS.map((program) => ({
    input: `containers/${program}/main.ts`,
    platform: 'node' as const,
    plugins: [httpAlone],
    output: { file: `out/containers/${program}.mjs`, format: 'esm' as const, codeSplitting: false },
  })),
);
