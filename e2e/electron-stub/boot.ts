/**
 * Runs an application as Electron's executable would: `electron [-r module] [switches] <folder> [arguments]`. With
 * ELECTRON_STUB_RESOURCES, it is the executable of a package whose archive is extracted to `app.asar` in that folder.
 */
import { readFileSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { applyWindowsRules } from './windows-rules.ts';

if (process.env['ELECTRON_STUB_WINDOWS']) applyWindowsRules(process.argv.slice(2));

const NAMES: ReadonlySet<string> = new Set(['electron', 'electron/main', 'electron/common']);
const standIn = pathToFileURL(path.join(import.meta.dirname, 'electron.ts')).href;
registerHooks({
  resolve: (name, context, next) => (NAMES.has(name) ? { url: standIn, shortCircuit: true } : next(name, context)),
});
const { version } = createRequire(import.meta.url)('electron/package.json') as { version: string };
Object.defineProperty(process.versions, 'electron', { value: version });

process.execPath = path.join(import.meta.dirname, 'runtime/electron');
process.argv.splice(0, 2, process.execPath);
const resources = process.env['ELECTRON_STUB_RESOURCES'];
const loader = process.argv[1] === '-r' ? process.argv[2] : undefined;
if (resources !== undefined) Object.defineProperty(process, 'resourcesPath', { value: resources });
// The loader removes itself and everything before the application's folder from `process.argv`.
else if (loader !== undefined) createRequire(import.meta.url)(loader);
else process.argv.splice(1, process.argv.findIndex((argument, index) => index > 0 && !argument.startsWith('-')) - 1);
const folder = resources === undefined ? path.resolve(process.argv[1] ?? '.') : path.join(resources, 'app.asar');
const { launch } = await import('./electron.ts');
const manifest = JSON.parse(readFileSync(path.join(folder, 'package.json'), 'utf8')) as {
  main: string;
  version: string;
};
await launch(folder, manifest.version, () => import(pathToFileURL(path.join(folder, manifest.main)).href));
