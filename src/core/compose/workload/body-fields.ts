/** Finds the text fields of a JSON, form, multipart or text body, so that one can change while all other bytes stay. Pure. */
import { isKeyName } from '#protocol/store-reading.ts';
import { argumentsIn } from './graphql-document.ts';
import { jsonValuesIn, type JsonValue } from './json-values.ts';

/** `value` is as the body has it, from `start` on. */
export type BodyField = { name: string; value: string; start: number } & Partial<Pick<JsonValue, 'owners'>>;

/** Begins the placeholder for a value from an earlier step. */
export const CARRIED = '{carried-';

const FORM_PAIR = /(?<=^|&)([^&=]+)=([^&]*)/g;
const PART_HEAD = /^\r\n(?:.+\r\n)*?content-disposition: *form-data; *name="?([^";\r]*)"?(.*)\r\n(?:.+\r\n)*\r\n/i;
const JSON_START = /^(?:\xef\xbb\xbf)?\s*(?:\{\s*["}]|\[\s*[[\]{"\d])/;
/** A text file may have a few stray control characters. */
const BINARY = /^(?:[\t-\r -\xff]*[^\t-\r -\xff]){4}|%PDF-/;
const UTF16_FILE = /(?<=(?:^|\r\n\r\n)\xff\xfe)[^]*/;
/** A cell that begins with a letter, with or without quotes. */
const CELL = /(?<=(?:^|[,;\t]) ?")[a-z\x80-\xff][^"]*|(?<=^|[,;\t] ?)[a-z\x80-\xff][^",;\t]*/gi;
const XML_TEXT = /<([\w:-]+)(?:\s[^<>]*)?>([^<]+)(?=<\/\1>)/g;

const boundaryOf = (contentType: string): string | undefined =>
  /^multipart\/form-data.*boundary="?([^";]+)/i.exec(contentType)?.[1];
const shifted = <Field extends BodyField>(fields: Field[], by: number): Field[] =>
  fields.map((field) => ({ ...field, start: field.start + by }));

/** The fields that a pattern finds, whose groups are a name and, at the end of the match, a value. */
export const fieldsMatching = (text: string, pattern: RegExp): BodyField[] =>
  [...text.matchAll(pattern)].map(({ 0: match, 1: name = '', 2: value = '', index }) => ({
    name,
    value,
    start: index + match.length - value.length,
  }));

/** `body` is a byte string. Binary files are left out. */
export function fieldsOf(contentType: string, body: string): BodyField[] {
  const boundary = boundaryOf(contentType);
  if (boundary !== undefined) return partsOf(body, boundary).flatMap(partFields);
  if (JSON_START.test(body)) return jsonFields(body);
  if (!/x-www-form-urlencoded/i.test(contentType)) return fileFields('body', contentType, body);
  return fieldsMatching(body, FORM_PAIR).map((field) => ({
    ...field,
    name: [...new URLSearchParams(field.name).keys()].join(''),
  }));
}

/** With the arguments that stand in a GraphQL document. */
const withArguments = (json: string): JsonValue[] =>
  (JSON_START.test(json) ? jsonValuesIn(json) : []).flatMap((one) =>
    one.name === 'query' ? [one, ...shifted(argumentsIn(one.value), one.start)] : one,
  );

/** The strings, numbers and keywords of a JSON body, or of the JSON parts of a multipart body. */
export function jsonValuesOf(contentType: string, body: string): JsonValue[] {
  const boundary = boundaryOf(contentType);
  if (boundary === undefined) return withArguments(body);
  return partsOf(body, boundary).flatMap(({ value, start }) => shifted(withArguments(value), start));
}

/**
 * Most arrays of strings select from fixed values, such as roles. So only the first item counts, of an array of free text or of
 * the arguments of a remote call, such as `["text"]`.
 */
const jsonFields = (body: string): BodyField[] =>
  withArguments(body).flatMap((one, position) => {
    if (one.type !== 'string') return [];
    if (one.index === undefined || (one.index === 0 && isFreeText(one))) return one;
    return position === 0 && one.index === 0 && one.name === '' ? { ...one, name: '[0]' } : [];
  });

/** `head` has the part's headers, and precedes its value. */
type Part = BodyField & { head: string; isFile: boolean };

function partsOf(body: string, boundary: string): Part[] {
  const delimiter = `--${boundary}`;
  let next = 0;
  return body.split(delimiter).flatMap((part) => {
    const start = next;
    next += part.length + delimiter.length;
    const [head, name = '', parameters = ''] = PART_HEAD.exec(part) ?? [];
    if (head === undefined) return [];
    const value = part.slice(head.length, -2);
    return { name, value, start: start + head.length, head, isFile: /filename/i.test(parameters) };
  });
}

function partFields({ name, value, start, head, isFile }: Part): BodyField[] {
  if (!isFile) return [{ name, value, start }];
  const fileName = fieldsMatching(head, /(filename)="([^".]+)/g);
  return [...shifted(fileFields(name, head, value), start), ...shifted(fileName, start - head.length)];
}

/** Where a text file can change and stay valid. `description` has its type or name. No field is named by the content. */
function fileFields(name: string, description: string, content: string): BodyField[] {
  if (BINARY.test(content)) return [];
  if (JSON_START.test(content)) return jsonFields(content);
  if (/^(?:\xef\xbb\xbf)?\s*</.test(content))
    return fieldsMatching(content, XML_TEXT).filter(({ value }) => value.trim() !== '');
  const text = content.replace(/(?<![\t-\r ,;])[\t-\r ,;]+$/, '');
  // The first line may be a header.
  const start = Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r')) + 1;
  const line = text.slice(start);
  if (!/\b[ct]sv\b|tab-separated/i.test(description))
    return line === '' ? [] : [{ name: `${name}.content`, value: line, start }];
  return [...line.matchAll(CELL)].map(({ 0: value, index }, cell) => ({
    name: `${name}.${cell + 1}.text`,
    value,
    start: start + index,
  }));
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

/** JSON within a field, which a mark in its place would break. */
const EMBEDDED_JSON = /^(?:(?:\[|%5B)*(?:\{|%7B)(?:\\?"|%22|\}|%7D)|\[\]$|%5B%5D$)/i;
/** The server rejects embedded JSON with such a member if any byte of it has changed. */
const SIGNATURE = /\\"(?:checksum|signature|hmac)\\":/i;
const PATH = /^(\/|%2F)[\w-]+(?:\/|%2F)?$/i;

const MAIL_ADDRESS = /^[\w.+%-]+(@|%40)[\w.-]+$/;
/** The domain of a mail address, but not the rest of `logo@2x.png`, or a host after a URL's password. */
const MAIL_DOMAIN =
  /(@|%40|\\u0040)(?<=[\w\x80-\xff+-]\1)(?<!:\/\/[\w.:%-]{1,99}\1)(?!\dx\.)(?:(?:[a-z\d\x80-\xff-]|%[89a-f][\da-f]|\\u[\da-f]{4}){1,63}\.)+[a-z][a-z\d-]+/gi;
/** Reserved by RFC 2606, and without a mail server. */
const SAFE_DOMAIN = 'example.com';

export const isMailAddress = ({ value }: BodyField): boolean => MAIL_ADDRESS.test(value);
export const isPath = ({ name, value }: BodyField): boolean => PATH.test(value) && !CONTROL.test(name);
const signedFieldsIn = (body: string): BodyField[] =>
  SIGNATURE.test(body) && JSON_START.test(body) ? jsonFields(body).filter(({ value }) => SIGNATURE.test(value)) : [];
export const isFreeText = ({ name }: BodyField): boolean => FREE_TEXT.some((pattern) => pattern.test(name));
/** A form may nest the name, as in `issue[tracker_id]`. */
export const isIdField = (name: string): boolean => isKeyName(name.replace(/.*\[(\w+)\]$/, '$1'));
export const isToken = (name: string): boolean => TOKEN.test(name);

/** The fields that may take a mark, the likeliest first. An empty field counts only if its name suggests free text. */
export function markableOf(fields: readonly BodyField[]): BodyField[] {
  const kindOf = ({ name }: BodyField): number => [...FREE_TEXT, /^/].findIndex((pattern) => pattern.test(name));
  const rankOf = (field: BodyField): number => kindOf(field) + (field.value === '' ? FREE_TEXT.length + 1 : 0);
  return fields
    .filter(({ name, value }) => !isToken(name) && !CONTROL.test(name) && !NOT_TEXT.test(value))
    .filter(({ name, value }) => !/[a-z]I[dD]s?$/.test(name) && !value.includes(CARRIED) && !EMBEDDED_JSON.test(value))
    .filter((field) => field.value !== '' || kindOf(field) < FREE_TEXT.length)
    .toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** The first text of each list in a JSON body, such as a tag, if it may take a mark and `fieldsOf` leaves it out. */
export const listItemsOf = (body: string): BodyField[] =>
  markableOf(
    withArguments(body).filter((one) => one.type === 'string' && one.index === 0 && one.name && !isFreeText(one)),
  );

/** The fields must not overlap. */
export const replaceFields = (text: string, fields: readonly BodyField[], by: (field: BodyField) => string): string =>
  fields
    .toSorted((a, b) => b.start - a.start)
    .reduce((all, field) => all.slice(0, field.start) + by(field) + all.slice(field.start + field.value.length), text);

/** Puts `{value}` into the fields. A mail address stays one, and so does a path. */
export const withPlaceholders = (body: string, fields: readonly BodyField[]): string =>
  replaceFields(body, fields, ({ value }) => {
    const at = MAIL_ADDRESS.exec(value)?.[1];
    return at === undefined ? `${PATH.exec(value)?.[1] ?? ''}{value}` : `{value}${at}${SAFE_DOMAIN}`;
  });

/** Gives every mail address in a body or a URL a domain that receives no mail. Binary files and signed fields stay as they are. */
export function withoutRecipients(text: string, contentType = ''): string {
  const signed = signedFieldsIn(text);
  const boundary = boundaryOf(contentType);
  const redirect = (domain: string, at: string): string =>
    /^example\.(?:com|org|net)$/i.test(domain.slice(at.length)) ? domain : at + SAFE_DOMAIN;
  const redirectUnsigned = (domain: string, at: string, offset: number): string =>
    signed.some(({ start, value }) => offset >= start && offset < start + value.length) ? domain : redirect(domain, at);
  const inUtf16 = (file: string): string =>
    file.replaceAll(/(?:[\w@.+-][^\t-\xff])+/g, (word) => {
      const narrow = word.replaceAll('\0', '');
      const safe = narrow.replaceAll(MAIL_DOMAIN, redirect);
      return safe === narrow ? word : safe.replaceAll(/./g, '$&\0');
    });
  return (boundary === undefined ? [text] : text.split(`--${boundary}`))
    .map((part) =>
      BINARY.test(part) ? part.replace(UTF16_FILE, inUtf16) : part.replaceAll(MAIL_DOMAIN, redirectUnsigned),
    )
    .join(`--${boundary}`);
}
