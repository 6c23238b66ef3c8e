/**
 * Builds a request from curl's options. The arguments are byte strings, with one character per byte (see
 * `shell-words.ts`).
 */
import { throwUsageError } from '../../shared/input/parse-values.ts';
import { bodyOf, repeatableHeaders, type Header, type RequestSpec } from '../../shared/input/request-spec.ts';
import { fromByteString, toByteString } from './shell-words.ts';

/** Reads a file that an option names, as in `-d @order.json`. */
export type ReadFile = (file: string) => Uint8Array;

/** The request as collected from the options so far. `read` returns the content of a file. */
type Draft = {
  urls: string[];
  method: string | null;
  headers: Header[];
  /** Headers that an option implies. An explicit header of the same name overrides them. */
  implied: Map<string, string>;
  data: string[];
  /** Whether some of the data comes from a file. */
  hasFileData: boolean;
  /** `--get`: the data goes into the query string. */
  isDataInQuery: boolean;
  read(file: string): string;
};

type Option = { takesValue: boolean; apply(draft: Draft, value: string): unknown };
const flag = (apply: Option['apply']): Option => ({ takesValue: false, apply });
const withValue = (apply: Option['apply']): Option => ({ takesValue: true, apply });
const impliesHeader = (name: string, format = (value: string): string => value): Option =>
  withValue((draft, value) => draft.implied.set(name, format(value)));

const fileOrText = (draft: Draft, value: string): string =>
  value.startsWith('@') ? draft.read(value.slice(1)) : value;

function dataOf(draft: Draft, value: string): string {
  draft.hasFileData ||= value.startsWith('@');
  return fileOrText(draft, value);
}

/** The supported curl options. Each key lists all spellings of one option, separated by spaces. */
const OPTIONS_BY_NAMES: Record<string, Option> = {
  '--url': withValue((draft, value) => draft.urls.push(value)),
  '-X --request': withValue((draft, value) => (draft.method = value)),
  '-I --head': flag((draft) => (draft.method = 'HEAD')),
  '-G --get': flag((draft) => (draft.isDataInQuery = true)),
  '-H --header': withValue(addHeaders),
  '-b --cookie': withValue((draft, value) =>
    draft.headers.push(['Cookie', value.includes('=') ? value : cookiesInJar(draft.read(value))]),
  ),
  '-A --user-agent': impliesHeader('User-Agent'),
  '-e --referer': impliesHeader('Referer'),
  '-u --user': impliesHeader('Authorization', (credentials) =>
    credentials.includes(':')
      ? `Basic ${btoa(credentials)}`
      : throwUsageError('--user needs a password: user:password'),
  ),
  '--oauth2-bearer': impliesHeader('Authorization', (token) => `Bearer ${token}`),
  '--data-raw': withValue((draft, value) => draft.data.push(value)),
  '--data-binary': withValue((draft, value) => draft.data.push(dataOf(draft, value))),
  // With `--data @file`, curl removes the file's line breaks.
  '-d --data --data-ascii': withValue((draft, value) =>
    draft.data.push(value.startsWith('@') ? dataOf(draft, value).replaceAll(/[\r\n]/g, '') : value),
  ),
  '--data-urlencode': withValue((draft, value) => draft.data.push(urlEncoded(draft, value))),
  '--json': withValue((draft, value) => {
    draft.data.push(dataOf(draft, value).replace(/^\xef\xbb\xbf/, ''));
    draft.implied.set('Content-Type', 'application/json').set('Accept', 'application/json');
  }),
  // Accept and ignore these options: they affect only curl's output or transport.
  ['-s --silent -S --show-error -v --verbose -i --include -k --insecure -L --location -g --globoff -f --fail -N ' +
  '--no-buffer -O -4 -6 -# --fail-with-body --compressed --http1.0 --http1.1 --http2 --no-progress-meter --basic --path-as-is']:
    flag(() => undefined),
  '-o --output -w --write-out -m --max-time --connect-timeout --retry --max-redirs -c --cookie-jar -D --dump-header --cacert':
    withValue(() => undefined),
};
const OPTIONS = new Map(
  Object.entries(OPTIONS_BY_NAMES).flatMap(([names, option]) =>
    names.split(' ').map((name) => [name, option] as const),
  ),
);

function addHeaders(draft: Draft, value: string): void {
  const lines = value.startsWith('@') ? fileOrText(draft, value).split(/\r?\n/).filter(Boolean) : [value];
  for (const line of lines) {
    // curl writes a header with an empty value as `Name;`.
    const [, name, content = ''] = /^(:?[^:;]+)(?::([^]*)|;)$/.exec(line) ?? [];
    if (name === undefined) return throwUsageError('a header has no colon; write it like -H "Accept: text/plain"');
    draft.headers.push([name.trim(), content.replaceAll(/^[ \t]+|[ \t\r]+$/g, '')]);
  }
}

/** Reads the cookie file that `curl --cookie-jar` writes: seven fields per line, ending with name and value. */
function cookiesInJar(jar: string): string {
  const rows = jar.split(/\r?\n/).map((line) => line.replace(/^#HttpOnly_/, '').split('\t'));
  const cookies = rows.flatMap((row) => (row.length === 7 && !row[0]?.startsWith('#') ? `${row[5]}=${row[6]}` : []));
  return cookies.length > 0 ? cookies.join('; ') : throwUsageError('the cookie file has no cookies');
}

/** Encodes the argument of `--data-urlencode`, which has one of three forms: `text`, `name=text` or `name@file`. */
function urlEncoded(draft: Draft, value: string): string {
  const [, name = '', separator, rest = value] =
    /^([^=]*)(=)([^]*)$/.exec(value) ?? /^([^@]*)(@)([^]*)$/.exec(value) ?? [];
  const encoded = (separator === '@' ? draft.read(rest) : rest).replaceAll(/[^\w.~-]/g, (byte) =>
    byte === ' ' ? '+' : `%${byte.charCodeAt(0).toString(16).padStart(2, '0').toUpperCase()}`,
  );
  return name === '' ? encoded : `${name}=${encoded}`;
}

function applyOptions(words: readonly string[], draft: Draft): void {
  const queue = [...words];
  for (let word = queue.shift(); word !== undefined; word = queue.shift()) {
    if (!word.startsWith('-')) {
      draft.urls.push(word);
      continue;
    }
    // A value may be attached (`-XPOST`, `--request=POST`), and short flags may be combined (`-sSL`).
    const [, name = word, attached] = /^(--[^=]+)(?:=([^]*))?$/.exec(word) ?? /^(-[^-])([^]+)?$/.exec(word) ?? [];
    const option = OPTIONS.get(name) ?? refuseOption(name);
    if (option.takesValue) option.apply(draft, attached ?? queue.shift() ?? throwUsageError(`${name} needs a value`));
    else {
      option.apply(draft, '');
      if (attached !== undefined) queue.unshift(`-${attached}`);
    }
  }
}

const refuseOption = (name: string): never =>
  throwUsageError(
    name === '-F' || name === '--form'
      ? `${name} is not supported; copy the request from the browser, which includes the encoded form`
      : `the curl option ${fromByteString(name.slice(0, 30))} is not supported`,
  );

/** A UTF-8 sequence, or else one byte above ASCII. */
const UTF8_OR_BYTE = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|([\x80-\xff])/g;

/** Restores what “Copy as cURL” loses of a body, where the body would otherwise be invalid for its content type. */
function asBrowserSent(body: string, headers: readonly Header[]): string {
  const [, type = ''] = headers.find(([name]) => /^content-type$/i.test(name)) ?? [];
  // The form for cmd.exe has no way to write CR.
  if (/^multipart\//i.test(type)) return body.includes('\r') ? body : body.replaceAll('\n', '\r\n');
  const isUtf8 = /charset=/i.test(type) ? /charset="?utf-8/i.test(type) : /[/+]json\s*(?:;|$)/i.test(type);
  // Safari writes `ë` as `\xeb`, which a shell reads as one byte.
  return isUtf8 ? body.replaceAll(UTF8_OR_BYTE, (whole, byte?: string) => (byte ? toByteString(byte) : whole)) : body;
}

/**
 * Builds a request from the arguments of a curl command. Throws `bad-usage` for an invalid option. The method and the
 * address are not validated here.
 */
export function requestFromOptions(words: readonly string[], readFile: ReadFile): Omit<RequestSpec, 'source'> {
  const read = (file: string): string => toByteString(readFile(fromByteString(file)));
  const draft: Draft = {
    urls: [],
    method: null,
    headers: [],
    implied: new Map(),
    data: [],
    hasFileData: false,
    isDataInQuery: false,
    read,
  };
  applyOptions(words, draft);
  const { urls, headers, implied, isDataInQuery } = draft;
  const [url = throwUsageError('the curl command has no URL')] = urls;
  if (urls.length > 1) throwUsageError('a request has one address; put values that contain spaces in quotes');
  const data = draft.data.length === 0 ? null : draft.data.join('&');
  const body = isDataInQuery ? null : data;
  if (body !== null && !implied.has('Content-Type')) implied.set('Content-Type', 'application/x-www-form-urlencoded');
  const explicit = new Set(headers.map(([name]) => name.toLowerCase()));
  const allHeaders = [...[...implied].filter(([name]) => !explicit.has(name.toLowerCase())), ...headers];
  const query = isDataInQuery && data !== null ? `${url.includes('?') ? '&' : '?'}${data}` : '';
  return {
    method: draft.method ?? (body === null ? 'GET' : 'POST'),
    // Unescape brackets and braces. Browsers escape them in “Copy as cURL”, because curl would read them as URL
    // patterns.
    address: fromByteString(url.replaceAll(/\\([[\]{}])/g, '$1') + query),
    headers: repeatableHeaders(allHeaders.map(([name, value]) => [name, fromByteString(value)])),
    ...bodyOf(body === null || draft.hasFileData ? body : asBrowserSent(body, allHeaders)),
  };
}
