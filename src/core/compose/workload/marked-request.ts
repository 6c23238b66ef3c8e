/** Puts a mark into a request wherever the user wrote `{value}`, and says which requests write. Pure. */
import { inEnglish, type Text, type Translate } from '../../shared/texts.ts';
import { learnedBodyOf, splitAddress, type RequestSpec } from '../../shared/input/request-spec.ts';
import { graphQlQuery } from './har-requests.ts';
import { fromByteString, toByteString } from './shell-words.ts';

/** Also as curl's `--data-urlencode` and a browser's address bar encode it. */
const PLACEHOLDER = /(?:\{|%7B)value(?:\}|%7D)/gi;

export const bytesOf = ({ body, bodyEncoding }: RequestSpec): string | null =>
  body === null ? null : bodyEncoding === 'base64' ? atob(body) : toByteString(body);

const hasMarkedContent = (request: RequestSpec): boolean =>
  [request.address, bytesOf(request) ?? ''].some((text) => text.search(PLACEHOLDER) !== -1);

/** An idempotency key is rarely stored with its write. */
export const isMarked = (request: RequestSpec): boolean =>
  hasMarkedContent(request) ||
  Object.entries(request.headers).some(
    ([name, value]) => !/idempotency/i.test(name) && String(value).search(PLACEHOLDER) !== -1,
  );

/** A HAR file contributes only reads. */
export const isWrite = (request: RequestSpec): boolean =>
  request.source !== 'har' &&
  (hasMarkedContent(request) ||
    (!/^(?:GET|HEAD|OPTIONS|TRACE|QUERY|SEARCH|REPORT|PROPFIND)$/.test(request.method) &&
      graphQlQuery(bytesOf(request) ?? '') === null));

/** A header may hold the mark too, as an idempotency key does. */
export function withMark(request: RequestSpec, mark: string): RequestSpec {
  const fill = (text: string): string => text.replaceAll(PLACEHOLDER, mark);
  const headers = Object.entries(request.headers).map(
    ([name, value]) => [name, typeof value === 'string' ? fill(value) : value.map(fill)] as const,
  );
  const bytes = bytesOf(request);
  return {
    ...request,
    address: fill(request.address),
    headers: Object.fromEntries(headers),
    ...(bytes !== null && bytes.search(PLACEHOLDER) !== -1 && learnedBodyOf(fill(bytes))),
  };
}

/** Names of fields that usually hold free text. */
const FREE_TEXT = /(?:^|[_[.-])(?:title|subject|note|text|comment|message|content|body|description|name)s?\]?$/i;

const HINTS = {
  unmarked: [
    '{method} to {host} has no {mark}, so its writes can be counted only in total.',
    '{method} vers {host} n’a pas de {mark} : ses écritures ne peuvent être comptées qu’au total.',
    '{method} a {host} no tiene {mark}, así que sus escrituras solo se pueden contar en total.',
  ],
  anyField: [
    'Put {mark} into one of its text fields.',
    'Mettez {mark} dans l’un de ses champs de texte.',
    'Ponga {mark} en uno de sus campos de texto.',
  ],
  field: [
    'Mark each with {example} in its body.',
    'Marquez chacune avec {example} dans son corps.',
    'Marque cada una con {example} en su cuerpo.',
  ],
} satisfies Record<string, Text>;

/**
 * Advice for a write without `{value}`. Where a body has one text field, or one whose name suggests free text, it names
 * that field. It never quotes a value.
 */
export function markHint(request: RequestSpec, t: Translate = inEnglish): string | null {
  if (!isWrite(request) || isMarked(request)) return null;
  const { fields, isJson } = textFieldsOf(fromByteString(bytesOf(request) ?? ''));
  const likely = fields.length === 1 ? fields : fields.filter((field) => FREE_TEXT.test(field));
  const [field = ''] = likely;
  const example = isJson ? `"${field}":"{value}"` : `${field}={value}`;
  const values = { method: request.method, host: splitAddress(request.address).host, mark: '{value}', example };
  const isPlain = likely.length === 1 && /^[\w.[\]-]{1,40}$/.test(field);
  return `${t(HINTS.unmarked, values)} ${t(isPlain ? HINTS.field : HINTS.anyField, values)}`;
}

function textFieldsOf(body: string): { fields: string[]; isJson: boolean } {
  const fields: string[] = [];
  try {
    JSON.parse(body, (name, value: unknown) => {
      if (typeof value === 'string') fields.push(name);
    });
    return { fields, isJson: true };
  } catch {
    const pairs = /^[^=\s]+=/.test(body) ? [...new URLSearchParams(body)] : [];
    return { fields: pairs.flatMap(([name, value]) => (Number.isNaN(Number(value)) ? name : [])), isJson: false };
  }
}
