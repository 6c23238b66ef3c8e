/** Finds the text fields of a JSON, form, multipart or text body, so that one can change while all other bytes stay. Pure. */
import { isKeyName } from '#protocol/store-reading.ts';

/** `value` is as the body has it, from `start` on. */
export type BodyField = { name: string; value: string; start: number };

/** Begins the placeholder for a value from an earlier step. */
export const CARRIED = '{carried-';

const JSON_STRING = /"([^"\\]*(?:\\.[^"\\]*)*)"(?:(\s*:\s*")([^"\\]*(?:\\.[^"\\]*)*)")?/g;
const FORM_PAIR = /(?<=^|&)([^&=]+)=([^&]*)/g;
const PART_HEAD = /^\r\n(?:.+\r\n)*?content-disposition: *form-data; *name="?([^";\r]*)"?(.*)\r\n(?:.+\r\n)*\r\n/i;
const GRAPHQL_ARGUMENT = /\b(\w+)\s*:\s*\\"([^"\\]*)(?=\\")/g;
/** The arguments of a remote call, such as `["text"]`. */
const FIRST_ELEMENT = /^\s*\[\s*"([^"\\]*(?:\\.[^"\\]*)*)(?=")/;
const JSON_START = /^(?:\xef\xbb\xbf)?\s*(?:\{\s*["}]|\[\s*[[\]{"\d])/;
/** A text file may have a few stray control characters. */
const BINARY = /^(?:[\t-\r -\xff]*[^\t-\r -\xff]){4}|%PDF-/;
const UTF16_FILE = /(?<=(?:^|\r\n\r\n)\xff\xfe)[^]*/;
/** A cell that begins with a letter, with or without quotes. */
const CELL = /(?<=(?:^|[,;\t]) ?")[a-z\x80-\xff][^"]*|(?<=^|[,;\t] ?)[a-z\x80-\xff][^",;\t]*/gi;
const XML_TEXT = /<([\w:-]+)(?:\s[^<>]*)?>([^<]+)(?=<\/\1>)/g;

const boundaryOf = (contentType: string): string | undefined =>
  /^multipart\/form-data.*boundary="?([^";]+)/i.exec(contentType)?.[1];
const shifted = (fields: BodyField[], by: number): BodyField[] =>
  fields.map((field) => ({ ...field, start: field.start + by }));

/** The fields that a pattern finds, whose groups are a name and, at the end of the match, a value. */
export const fieldsMatching = (text: string, pattern: RegExp): BodyField[] =>
  [...text.matchAll(pattern)].map(({ 0: match, 1: name = '', 2: value = '', index }) => ({
    name,
    value,
    start: index + match.length - value.length,
  }));

/** `body` is a byte string. Binary files and arrays of strings are left out. */
export function fieldsOf(contentType: string, body: string): BodyField[] {
  const boundary = boundaryOf(contentType);
  if (boundary !== undefined) return partsOf(body, `--${boundary}`);
  if (JSON_START.test(body)) return jsonFields(body);
  if (!/x-www-form-urlencoded/i.test(contentType)) return fileFields('body', contentType, body);
  return fieldsMatching(body, FORM_PAIR).map((field) => ({
    ...field,
    name: [...new URLSearchParams(field.name).keys()].join(''),
  }));
}

function jsonFields(body: string): BodyField[] {
  const named = [...body.matchAll(JSON_STRING)].flatMap(({ 1: name = '', 2: colon, 3: value = '', index }) => {
    if (colon === undefined) return [];
    const start = index + name.length + 2 + colon.length;
    const inline = name === 'query' ? fieldsMatching(value, GRAPHQL_ARGUMENT) : [];
    return [{ name, value, start }, ...shifted(inline, start)];
  });
  const [match, value = ''] = FIRST_ELEMENT.exec(body) ?? [];
  return match === undefined ? named : [{ name: '[0]', value, start: match.length - value.length }, ...named];
}

function partsOf(body: string, delimiter: string): BodyField[] {
  let next = 0;
  return body.split(delimiter).flatMap((part) => {
    const start = next;
    next += part.length + delimiter.length;
    const [head, name = '', parameters = ''] = PART_HEAD.exec(part) ?? [];
    if (head === undefined) return [];
    const value = part.slice(head.length, -2);
    if (!/filename/i.test(parameters)) return { name, value, start: start + head.length };
    const fileName = fieldsMatching(head, /(filename)="([^".]+)/g);
    return [...shifted(fileFields(name, head, value), start + head.length), ...shifted(fileName, start)];
  });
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

const FIRST_ITEM = /"([\w-]+)"\s*:\s*\[\s*"([^"\\]+)(?=")/g;

/** The first text of each list in a JSON body, such as a tag, if it may take a mark. */
export const listItemsOf = (body: string): BodyField[] =>
  JSON_START.test(body) ? markableOf(fieldsMatching(body, FIRST_ITEM)) : [];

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
