/** Finds the text fields of a JSON, form or multipart body, so that one can change while all other bytes stay. Pure. */

/** `value` is as the body has it, from `start` on. */
export type BodyField = { name: string; value: string; start: number };

const JSON_STRING = /"([^"\\]*(?:\\.[^"\\]*)*)"(?:(\s*:\s*")([^"\\]*(?:\\.[^"\\]*)*)")?/g;
const FORM_PAIR = /(?<=^|&)([^&=]+)=([^&]*)/g;
const PART_HEAD = /^\r\n(?:.+\r\n)*?content-disposition: *form-data; *name="([^"]*)"\r\n(?:.+\r\n)*\r\n/i;

/** `body` is a byte string. Files and arrays of strings are left out. */
export function fieldsOf(contentType: string, body: string): BodyField[] {
  const boundary = /^multipart\/form-data.*boundary="?([^";]+)/i.exec(contentType)?.[1];
  if (boundary !== undefined) return partsOf(body, `--${boundary}`);
  if (/^\s*[[{]/.test(body))
    return [...body.matchAll(JSON_STRING)].flatMap(({ 1: name = '', 2: colon, 3: value = '', index }) =>
      colon === undefined ? [] : { name, value, start: index + name.length + 2 + colon.length },
    );
  if (!/x-www-form-urlencoded/i.test(contentType)) return [];
  return [...body.matchAll(FORM_PAIR)].map(({ 1: name = '', 2: value = '', index }) => ({
    name: [...new URLSearchParams(name).keys()].join(''),
    value,
    start: index + name.length + 1,
  }));
}

function partsOf(body: string, delimiter: string): BodyField[] {
  let next = 0;
  return body.split(delimiter).flatMap((part) => {
    const start = next;
    next += part.length + delimiter.length;
    const [head, name = ''] = PART_HEAD.exec(part) ?? [];
    return head === undefined ? [] : { name, value: part.slice(head.length, -2), start: start + head.length };
  });
}

/** Names of fields that usually hold free text, the likeliest first. */
const FREE_TEXT = [
  /(?:^|[_[.-])(?:title|subject)s?\]?$/i,
  /(?:note|text|comment|message|content|body|description|name)s?\]?$/i,
];
const TOKEN = /csrf|xsrf|nonce|token/i;
/** Fields that select what the request does, or whose change could lock the user out. */
const CONTROL = /^_|pass|secret|(?:^|[_[.-])ids?\]?(?:\[\])?$|^(?:action|commit|utf8|query|operationName|op|method)$/i;
/** Numbers, dates, UUIDs, booleans and addresses. */
const NOT_TEXT = /^(?:[\d.:+TZ-]+|[\da-f-]{32,}|true|false|null|on|off|(?:https?|\/|%2F).*)$/i;

export const isToken = (name: string): boolean => TOKEN.test(name);

/** The fields that may take a mark, the likeliest first. An empty field counts only if its name suggests free text. */
export function markableOf(fields: readonly BodyField[]): BodyField[] {
  const kindOf = ({ name }: BodyField): number => [...FREE_TEXT, /^/].findIndex((pattern) => pattern.test(name));
  const rankOf = (field: BodyField): number => kindOf(field) + (field.value === '' ? FREE_TEXT.length + 1 : 0);
  return fields
    .filter(({ name, value }) => !isToken(name) && !CONTROL.test(name) && !NOT_TEXT.test(value))
    .filter((field) => field.value !== '' || kindOf(field) < FREE_TEXT.length)
    .toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Puts `{value}` into the fields. An e-mail address gets a domain that receives no mail. */
export const withPlaceholders = (body: string, fields: readonly BodyField[]): string =>
  fields
    .toSorted((a, b) => b.start - a.start)
    .reduce((text, { value, start }) => {
      const at = /^[\w.+-]+(@|%40)[\w.-]+$/.exec(value)?.[1];
      return `${text.slice(0, start)}{value}${at === undefined ? '' : `${at}example.com`}${text.slice(start + value.length)}`;
    }, body);
