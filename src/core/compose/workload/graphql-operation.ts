/** Names the GraphQL operation of a request's body. Pure. */
import { fieldsOf } from './body-fields.ts';

const NAME_LENGTH_MAX = 80;
const STRING_OR_COMMENT = /"""[^]*?"""|"[^"\\]*(?:\\.[^"\\]*)*"|#.*/g;
const OPERATION = /(?:^|\})\s*(?:(?:query|mutation)\b\s*(\w*)[^{]*)?\{\s*(?:\w+\s*:\s*)?(\w+)/g;

/** The document as the body has it, with its escapes; empty for any other request. */
export const documentOf = (contentType: string, body: string): string =>
  fieldsOf(contentType, body).find(({ name, value }) => name === 'query' && value.includes('{'))?.value ?? '';

/** The operation's own name, if it has one, and its first field. A persisted operation has only its name. */
export function operationNames(contentType: string, body: string): string[] {
  const selected = fieldsOf(contentType, body).find(({ name }) => name === 'operationName')?.value ?? '';
  const outline = documentOf(contentType, body)
    .replaceAll(/\\(.)/g, (_, escaped: string) => ('nrt'.includes(escaped) ? '\n' : escaped))
    .replaceAll(STRING_OR_COMMENT, '')
    .replaceAll(/\([^)]*\)/g, '');
  // A search query may have braces too, and its words must not be shown.
  if (!/^\s*(?:$|\{|(?:query|mutation|fragment)\b)/.test(outline)) return [];
  const operations = [...outline.matchAll(OPERATION)];
  const [, name = '', field = ''] = operations.find(([, own]) => own === selected) ?? operations[0] ?? [];
  return [selected || name, field].filter((one) => /^[a-z_]\w*$/i.test(one) && one.length <= NAME_LENGTH_MAX);
}
