/** A plugin for the linter: within a layered folder, imports run one way, those of types included. */
import path from 'node:path';
import { resolveImport } from './group-rule.ts';

/** By folder, its layers as patterns, lowest first. A file may import only from its own layer and lower ones. */
const LAYERS: Record<string, string[]> = {
  'containers/cluster': [
    'master/queue',
    'master/workers',
    'master/(balancing|scaling)',
    'master/decisions',
    'master/service',
    'master/api',
    'courses',
    'master/main.ts',
  ],
  // The last pattern puts an unlisted folder on top, where nothing may import it.
  'src/core/compose/resilience': [
    '[^/]+\\.ts',
    'recording',
    'facts',
    'logs',
    'legacy',
    'experiments',
    'advice',
    'claims',
    'texts',
    'planning',
    'result',
    'baseline',
    'formats',
    'runner',
    '[^/]+',
  ],
  // The cases lie below the judge, so no generator can depend on a verdict.
  'src/core/compose/resilience/experiments': ['model', 'noise', 'cases', 'judge', 'waiting', 'report', '[^/]+'],
  'src/core/compose/sandbox': ['host.ts', 'calls', 'journey', 'lab', 'cases', 'noise', 'run', 'simulator'],
  'src/main/compose/sandbox': ['copy', 'host', '[^/]+'],
};

export function importsUpwards(importer: string, specifier: string): boolean {
  if (!/^[.#]/.test(specifier)) return false;
  return Object.entries(LAYERS).some(([folder, layers]) => {
    const layerOf = (file: string): number =>
      layers.findIndex((layer) => new RegExp(`^${folder}/${layer}(/|$)`).test(file));
    return layerOf(importer) !== -1 && layerOf(resolveImport(importer, specifier)) > layerOf(importer);
  });
}

type Import = { source: { value?: string } | null };
type Context = { filename: string; report(problem: { node: Import; message: string }): void };

function create(context: Context): Record<string, (node: Import) => void> {
  const importer = path.relative(path.join(import.meta.dirname, '../..'), context.filename).replaceAll('\\', '/');
  const check = (node: Import): void => {
    if (importsUpwards(importer, node.source?.value ?? ''))
      context.report({ node, message: 'This imports a higher layer. scripts/test/layer-rule.ts has their order.' });
  };
  return {
    ImportDeclaration: check,
    ImportExpression: check,
    TSImportType: check,
    ExportNamedDeclaration: check,
    ExportAllDeclaration: check,
  };
}

export default { meta: { name: 'orrery' }, rules: { layers: { create } } };
