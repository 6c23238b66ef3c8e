/** Loads a function from a JavaScript or TypeScript file. */
import module from 'node:module';
import { pathToFileURL } from 'node:url';

/** Takes and returns JSON. */
export type Call = (input: string) => Promise<string>;

export async function loadModule(file: string, entry: string): Promise<Call> {
  resolveAsTypeScript();
  const imported: Record<string, unknown> = await import(pathToFileURL(file).href);
  // The exports of a CommonJS file are the properties of its default export.
  const exported = { ...imported, ...(typeof imported['default'] === 'object' && imported['default']) };
  const functions = new Map(Object.entries(exported).filter(([, value]) => typeof value === 'function'));
  const only = functions.size === 1 ? [...functions.values()][0] : undefined;
  const chosen = entry === '' ? (functions.get('default') ?? functions.get('run') ?? only) : functions.get(entry);
  if (typeof chosen === 'function') return async (input) => encode(await chosen(JSON.parse(input)));
  const names = [...functions.keys()];
  const choice = names.length === 0 ? '' : `; choose one as in ${file}:${names[0]}`;
  throw new Error(
    `${file} exports no function ${entry || 'by default'}. It exports: ${names.join(', ') || 'none'}${choice}`,
  );
}

/** TypeScript imports its neighbour `words.ts` as `./words` or `./words.js`, which Node does not find. */
function resolveAsTypeScript(): void {
  module.registerHooks?.({
    resolve(specifier, context, resolve) {
      try {
        return resolve(specifier, context);
      } catch (error) {
        if (!specifier.startsWith('.')) throw error;
        for (const ending of ['.ts', '.js', '/index.ts']) {
          try {
            return resolve(specifier.replace(/(?:\.js)?$/, ending), context);
          } catch {
            // The first error names the import as the user wrote it.
          }
        }
        throw error;
      }
    },
  });
}

/** JSON.stringify alone would turn a Map or a Set into {}, and NaN into null. */
function plain(_: string, value: unknown): unknown {
  if (typeof value === 'number' && !Number.isFinite(value))
    throw new TypeError(`the result holds ${value}, which has no form in JSON`);
  if (typeof value === 'bigint') return (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON(String(value));
  if (value instanceof Map) return Object.fromEntries(value);
  return value instanceof Set ? [...value] : value;
}

const encode = (result: unknown): string => JSON.stringify(result, plain) ?? 'null';
