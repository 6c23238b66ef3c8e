/** Reads a GraphQL document that stands in a JSON string. Pure. */
import type { ArgumentNode, DocumentNode, ObjectFieldNode } from 'graphql';
// The package's index would also load its validator and executor.
import { parse } from 'graphql/language/parser.js';
import { visit } from 'graphql/language/visitor.js';
import { parseJson } from './json-text.ts';
import type { JsonValue } from './json-values.ts';

/** One that stands for an argument's value. Elsewhere, `{value}` selects a field. */
const PLACEHOLDER = /\{(?<=[:[,]\s*\{)(?:value|carried-\d+)\}/g;
const JSON_ESCAPE = /\\(?:u....|.)/g;
const TYPES: Record<string, JsonValue['type']> = { StringValue: 'string', IntValue: 'number', FloatValue: 'number' };

/** `escaped` is as the body has it. Null if it is no GraphQL, as a search query is not. */
export function parseDocument(escaped: string): DocumentNode | null {
  if (!escaped.includes('{')) return null;
  const text = (parseJson(`"${escaped}"`) as string | undefined) ?? escaped;
  try {
    // A number of the same length keeps all offsets.
    return parse(text.replaceAll(PLACEHOLDER, (placeholder) => '1'.repeat(placeholder.length)));
  } catch {
    return null;
  }
}

/** The strings and numbers that a document gives as arguments, with their offsets in `escaped`. */
export function argumentsIn(escaped: string): JsonValue[] {
  const document = parseDocument(escaped);
  if (document === null) return [];
  const escapes = [...escaped.matchAll(JSON_ESCAPE)];
  const inEscaped = (offset: number): number =>
    escapes.reduce((at, { 0: escape, index }) => (index < at ? at + escape.length - 1 : at), offset);
  const values: JsonValue[] = [];
  const add = ({ name, value: given }: ArgumentNode | ObjectFieldNode): void => {
    for (const [index, node] of ('values' in given ? given.values : [given]).entries()) {
      const type = TYPES[node.kind];
      if (type === undefined || node.loc === undefined) continue;
      const quotes = type !== 'string' ? 0 : 'block' in node && node.block ? 3 : 1;
      const start = inEscaped(node.loc.start + quotes);
      const value = escaped.slice(start, inEscaped(node.loc.end - quotes));
      values.push({ type, name: name.value, value, start, owners: [], ...(node !== given && { index }) });
    }
  };
  visit(document, { Argument: add, ObjectField: add });
  return values;
}
