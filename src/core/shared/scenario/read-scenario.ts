/** Parses and validates a scenario's YAML. Errors include the line and column. */
import { isMap, isNode, isScalar, Lexer, LineCounter, parseDocument, Parser, visit, type Document } from 'yaml';
import type { z } from 'zod';
import { OrreryError, messageOf } from '#protocol/errors.ts';
import { firstIssue, typeIssue } from '#protocol/schema-issues.ts';
import { scenarioSchema, type Scenario } from './scenario-schema.ts';

export const SCENARIO_BYTES_MAX = 1_000_000;

export const scenarioTooLarge = (file: string): OrreryError =>
  new OrreryError('bad-scenario', { place: file, reason: 'the file is larger than 1 MB, the limit for a scenario' });

/** Normalises non-breaking spaces and CR line endings from editors and web pages. Preserves offsets. */
const normaliseWhitespace = (text: string): string =>
  text
    .replace(/\r(?!\n)/g, '\n')
    .replace(/\u00a0(?<=(?:^[\s-]{0,200}|:|- )\u00a0)/gm, ' ')
    // Blank out the Markdown code fence if it was pasted along with the scenario.
    .replace(/^```.*$/gm, (fence) => (text.trimStart().startsWith('```') ? ' '.repeat(fence.length) : fence));

/**
 * Parses and validates a scenario. Throws `bad-scenario` if it is invalid. `file` is the name used in error messages.
 */
export function readScenario(text: string, file: string): Scenario {
  if (text.length > SCENARIO_BYTES_MAX) throw scenarioTooLarge(file);
  const lines = new LineCounter();
  const place = (offset: number) => {
    const { line, col } = lines.linePos(offset);
    return `${file}:${line}:${col}`;
  };
  const source = normaliseWhitespace(text);
  rejectDeepNesting(source, file);
  // Turn off the parser's check for duplicate keys, which takes quadratic time. `rejectDuplicateKeys` checks them
  // below.
  const document = parseDocument(source, { lineCounter: lines, prettyErrors: false, merge: true, uniqueKeys: false });
  const [error] = document.errors;
  if (error !== undefined) {
    const reason =
      error.code === 'MULTIPLE_DOCS' ? 'a second document begins here (---); a file holds one scenario' : error.message;
    throw new OrreryError('bad-scenario', { place: place(error.pos[0]), reason });
  }
  rejectDuplicateKeys(document, place);
  const parsed = scenarioSchema.safeParse(valueOf(document, place));
  if (parsed.success) return parsed.data;
  const { path, message } = describeIssue(parsed.error.issues);
  throw new OrreryError('bad-scenario', { place: place(offsetOf(document, path)), reason: issueText(path, message) });
}

const DEPTH_MAX = 100;

/** Rejects deeply nested input before it can overflow the stack in the recursive parts of the parser. */
function rejectDeepNesting(text: string, file: string): void {
  const parser = new Parser();
  for (const lexeme of new Lexer().lex(text)) {
    Array.from(parser.next(lexeme));
    if (parser.stack.length <= DEPTH_MAX) continue;
    const line = text.slice(0, parser.offset).split('\n').length;
    const reason = `lists and maps are nested more than ${DEPTH_MAX} levels deep`;
    throw new OrreryError('bad-scenario', { place: `${file}:${line}`, reason });
  }
}

function rejectDuplicateKeys(document: Document.Parsed, place: (offset: number) => string): void {
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        if (seen.has(key.value))
          throw new OrreryError('bad-scenario', {
            place: place(key.range?.[0] ?? 0),
            reason: `${String(key.value)} is given twice`,
          });
        seen.add(key.value);
      }
    },
  });
}

/**
 * Converts the document to a plain value, and reports the position of an unresolved alias. This is an easy mistake,
 * because YAML reads any unquoted value that starts with `*` as an alias.
 */
function valueOf(document: Document.Parsed, place: (offset: number) => string): unknown {
  try {
    return document.toJS() ?? {};
  } catch (error) {
    let offset = 0;
    visit(document, {
      Alias(_, alias) {
        if (alias.resolve(document) !== undefined) return undefined;
        offset = alias.range?.[0] ?? 0;
        return visit.BREAK;
      },
    });
    const reason = messageOf(error);
    throw new OrreryError('bad-scenario', { place: place(offset), reason });
  }
}

function describeIssue(issues: readonly z.core.$ZodIssue[]): { path: PropertyKey[]; message: string } {
  const first = firstIssue(issues);
  if (first === null) return { path: [], message: '' };
  const { path, issue } = first;
  if (issue.code === 'unrecognized_keys')
    return { path: [...path, ...issue.keys.slice(0, 1)], message: 'is not known here' };
  return { path, message: typeIssue(issue) ?? issue.message.replace('Invalid input: ', '') };
}

function issueText(path: readonly PropertyKey[], message: string): string {
  const location = path.map((key) => (typeof key === 'number' ? `#${key + 1}` : String(key))).join(' ');
  const problem = message.replace(/\.$/, '');
  return location === '' ? problem : `${location}: ${problem}`;
}

/**
 * Returns the text offset of the key or list item at `path`. If it does not exist, returns the offset of its nearest
 * ancestor that does.
 */
function offsetOf(document: Document.Parsed, path: readonly PropertyKey[]): number {
  for (let length = path.length; length > 0; length -= 1) {
    const parent: unknown = document.getIn(path.slice(0, length - 1), true) ?? document.contents;
    const last = path[length - 1];
    const pair = isMap(parent) ? parent.items.find(({ key }) => isScalar(key) && key.value === last) : undefined;
    const yamlNode: unknown = pair?.key ?? document.getIn(path.slice(0, length), true);
    if (isNode(yamlNode) && yamlNode.range) return yamlNode.range[0];
  }
  return 0;
}
