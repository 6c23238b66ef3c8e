// Runs a TypeScript program after a build, or a development tool by name, on Node 24:
// node scripts/launcher/run.mjs bench/bench.ts …
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { become } from './become.mjs';
import { root, toolEnvironment, underNode24 } from './bootstrap.mjs';

await underNode24();
const [, , program, ...rest] = process.argv;
if (program.endsWith('.ts')) {
  const { build } = await import('./build.mjs');
  await build();
  process.env.PATH = toolEnvironment.PATH;
  process.argv = [process.argv[0], path.resolve(program), ...rest];
  await import(pathToFileURL(path.resolve(program)).href);
} else process.exitCode = await become(process.execPath, [toolScript(program), ...rest], { env: toolEnvironment });

/** The tool's own script: its wrapper in node_modules/.bin needs a shell on Windows, which would split arguments. */
function toolScript(name) {
  const folder = path.join(root, 'node_modules', name === 'tsc' ? 'typescript' : name);
  return path.join(folder, JSON.parse(readFileSync(path.join(folder, 'package.json'), 'utf8')).bin[name]);
}
