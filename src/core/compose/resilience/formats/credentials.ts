/** Takes the credentials out of a request as the user typed it, so that a terminal can show the rest. Pure. */
import { fromByteString, splitCommand, toByteString } from '../../workload/shell-words.ts';

export const GAP = '…';

/** Notes what was taken out, and returns what stands in its place. `isGuess`: the value only looks generated. */
export type Hide = (what: string, value: string, isGuess?: boolean) => string;

const SECRET_NAME =
  /pass(?!enger)|pwd|secret|token|auth(?!ors?(?![a-z]))|session|credential|signature|[cx]srf|nonce|jwt|(?:api|access|private).?key|(?<![a-z])(?:key|sig|sid|pin|otp|pw|cv[cv])(?![a-z])/i;
const HARMLESS_HEADER =
  /^(?:content-(?:type|length)|accept(?:-\w+)?|host|origin|user-agent|connection|cache-control|pragma|priority|prefer|dnt|upgrade-insecure-requests|x-requested-with|sec-(?:ch|fetch)-[\w-]+)$/i;
/** A field of JSON, of a query or of a form: what precedes its value, its name, and the value. */
const FIELDS = [/("([^"]{1,80})"\s*:\s*")((?:[^"\\]|\\.)*)/g, /((?:^|[?&])([\w.[\]%-]{1,80})=)([^&]*)/g];
/** What looks generated may be a key, wherever it stands. */
const isGenerated = (word: string): boolean => word.length >= 16 && (word.match(/\d+|[a-z][A-Z]/g) ?? []).length >= 4;

export const isHarmlessHeader = (name: string): boolean => HARMLESS_HEADER.test(name);

export function withoutHeaderSecret(line: string, hide: Hide): string {
  const [, name, value = ''] = /^\s*([\w-]+)\s*:(.*)$/s.exec(line) ?? [];
  if (name === undefined) return hide('a header', line);
  return isHarmlessHeader(name) || value.trim() === '{value}' ? line : `${name}: ${hide(`the ${name} header`, value)}`;
}

function withoutSecretFields(text: string, hide: Hide): string {
  const masked = FIELDS.reduce(
    (rest, pattern) =>
      rest.replaceAll(pattern, (whole, start: string, name: string, value: string) =>
        SECRET_NAME.test(name) && value !== '{value}' ? start + hide(`the value of ${name}`, value) : whole,
      ),
    text,
  );
  return masked.replaceAll(/[\w+=-]+/g, (word) =>
    word.replace(/[^=]+=*$/, (value) => (isGenerated(value) ? hide('a key or id', value, true) : value)),
  );
}

export function withoutBodySecrets(body: string, hide: Hide): string {
  if (body.startsWith('@')) return body;
  // A secret's name may also stand in XML, GraphQL, a multipart form or nested JSON, where its value is not found.
  const rest = withoutSecretFields(body, () => GAP).replaceAll(/[\w.[\]%-]{1,80}(?:"\s*:\s*"|=)(?:…|\{value\})/g, '');
  return SECRET_NAME.test(rest) ? hide('the body', body) : withoutSecretFields(body, hide);
}

export const withoutAddressSecrets = (address: string, hide: Hide): string =>
  withoutSecretFields(
    address.replace(/^(\w+:\/\/)?[^/?]*@/, (login, scheme = '') => `${scheme}${hide('user:password', login)}@`),
    hide,
  );

/** The options of curl whose values can hold credentials. A short one may follow flags, and precede its value directly. */
const OPTIONS: [RegExp, (value: string, hide: Hide) => string][] = [
  [/^(?:-[sSvikLgfNGI]*u|--user(?:=|$))/, (value, hide) => hide('user:password', value)],
  [
    /^(?:-[sSvikLgfNGI]*b|--cookie(?:=|$))/,
    (value, hide) => (value.includes('=') ? hide('the cookies', value) : value),
  ],
  [/^--oauth2-bearer=?/, (value, hide) => hide('the token', value)],
  [/^(?:-[sSvikLgfNGI]*H|--header=?)/, withoutHeaderSecret],
  [/^(?:-[sSvikLgfNGI]*[dF]|--(?:data[a-z-]*|json|form[a-z-]*)=?)/, withoutBodySecrets],
];

/** The words of a single command; null for anything else. */
function wordsOf(text: string): string[] | null {
  try {
    const { words, rest } = splitCommand(toByteString(text.trim()));
    return rest.trim() === '' ? words.map(fromByteString) : null;
  } catch {
    return null;
  }
}

/** A request without credentials is returned as it was typed. */
export function withoutCredentials(request: string, hide: Hide): string {
  const words = wordsOf(request);
  if (words === null || words.some((word) => /[^\P{Cc}\n\t]|\uFFFD/u.test(word))) return hide('the request', request);
  const shown = words.map((word, index) => {
    for (const [pattern, mask] of OPTIONS) {
      const [previous, attached] = [words[index - 1] ?? '', pattern.exec(word)?.[0]];
      if (pattern.exec(previous)?.[0] === previous) return mask(word, hide);
      if (attached !== undefined && attached !== word) return attached + mask(word.slice(attached.length), hide);
    }
    return withoutAddressSecrets(word, hide);
  });
  if (shown.every((word, index) => word === words[index])) return request;
  // JSON needs no quotes in a request.
  const isBare = (word: string): boolean => /^[\w@%+=:,./?&*{}…-]+(?<!&)$|^\{".*\}$/.test(word);
  return shown.map((word) => (isBare(word) ? word : `"${word.replaceAll(/["$`\\]/g, '\\$&')}"`)).join(' ');
}
