/** Editor help: the allowed keys and values at a cursor position in a scenario, with their descriptions. */
import { z } from 'zod';
import { scenarioSchema } from './scenario-schema.ts';

type Schema = {
  description?: string;
  properties?: Record<string, Schema>;
  anyOf?: Schema[];
  oneOf?: Schema[];
  items?: Schema;
  enum?: unknown[];
  const?: unknown;
  default?: unknown;
};

/**
 * Help for one cursor position. `path` lists the enclosing keys. `keys` lists the keys that are allowed here, each with
 * its enumerated `values`, if any, and its default (`defaultValue`).
 */
export type SchemaHelp = {
  path: string[];
  about: string;
  keys: { name: string; about: string; values: string[]; defaultValue: string | null }[];
};

let root: Schema | null = null;

export function helpAt(text: string, offset: number): SchemaHelp {
  root ??= z.toJSONSchema(scenarioSchema, { io: 'input' }) as Schema;
  let candidates = branchesOf(root);
  const path: string[] = [];
  for (const key of keysAround(text, offset)) {
    const next = candidates.flatMap(({ properties }) => branchesOf(properties?.[key]));
    if (next.length === 0) break;
    candidates = next;
    path.push(key);
  }
  const keys = new Map<string, Schema[]>();
  for (const { properties = {} } of candidates)
    for (const [name, schema] of Object.entries(properties)) keys.set(name, [...(keys.get(name) ?? []), schema]);
  return {
    path,
    about: aboutOf(candidates),
    keys: [...keys].map(([name, schemas]) => {
      const branches = schemas.flatMap(branchesOf);
      const defaultValue = schemas.find((schema) => schema.default !== undefined)?.default;
      return {
        name,
        about: aboutOf([...schemas, ...branches]),
        values: [
          ...new Set(
            branches.flatMap((branch) => branch.enum ?? (branch.const === undefined ? [] : [branch.const])).map(String),
          ),
        ],
        defaultValue: defaultValue === undefined || typeof defaultValue === 'object' ? null : String(defaultValue),
      };
    }),
  };
}

const aboutOf = (schemas: readonly Schema[]): string =>
  schemas.find(({ description }) => description !== undefined)?.description ?? '';

/** Flattens unions into their alternatives, and arrays into their item schemas. */
function branchesOf(schema: Schema | undefined): Schema[] {
  if (schema === undefined) return [];
  const inner = [
    ...(schema.anyOf ?? []),
    ...(schema.oneOf ?? []),
    ...(schema.items === undefined ? [] : [schema.items]),
  ];
  return inner.length === 0 ? [schema] : inner.flatMap(branchesOf);
}

/**
 * Returns the keys that enclose the cursor, outermost first. They are derived from the indentation of the lines above,
 * and then from the braces on the cursor's line. The text is not parsed, because it is rarely valid YAML while it is
 * being edited.
 */
export function keysAround(text: string, offset: number): string[] {
  const lines = text.slice(0, offset).split('\n');
  const current = lines.pop() ?? '';
  let indent = indentOf(current);
  const keys: string[] = [];
  for (const line of lines.toReversed()) {
    const key = /^[\s-]*([\w-]+):/.exec(line)?.[1];
    if (key === undefined || line.trimStart().startsWith('#')) continue;
    // YAML lets list items start in the same column as their key. Such a key still encloses the cursor, although it is
    // not indented less.
    const isListOfKey = /^\s*-/.test(current) && indent - 2 === indentOf(line) && line.trimEnd().endsWith(':');
    if (indentOf(line) >= indent && !isListOfKey) continue;
    indent = indentOf(line);
    keys.unshift(key);
    if (indent === 0) break;
  }
  return [...keys, ...keysOfBraces(current)];
}

/** Column of the first key in a line, after the dashes of a list. */
const indentOf = (line: string): number => /^[\s-]*/.exec(line)?.[0].length ?? 0;

/** The keys whose braces or brackets are still open at the end of the line. */
function keysOfBraces(line: string): string[] {
  const open: string[] = [];
  for (const [, key = '', bracket = ''] of line.matchAll(/(?:([\w-]+):\s*)?([{}[\]])/g)) {
    if (bracket === '{' || bracket === '[') open.push(key);
    else open.pop();
  }
  return open.filter((key) => key !== '');
}
