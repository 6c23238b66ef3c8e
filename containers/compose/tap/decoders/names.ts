/**
 * Normalizes paths, topics and channels into request names. Masks variable parts and anything secret or personal,
 * because names appear in the window and in shared recordings. Pure.
 */
import { isCommonWord } from './common-words.ts';

const NAME_MAX = 60;
const SEGMENT_MAX = 40;
const WORD_MAX = 15;

/**
 * Matches segments that vary between requests: numbers, numeric suffixes (`sku-3`), and anything with three or more
 * digits (dates, generated ids).
 */
const VARIABLE = /^\d+$|[-_]\d+$|(\d\D*){3}/;
/** Characters allowed in a displayed segment. Excludes email addresses, percent-encoded text and base64. */
const PLAIN = /^[\w.:$-]*$/;
/**
 * Matches an email address. It is masked before a topic is split at its dots, because its pieces would look like
 * harmless words.
 */
const EMAIL = /(?<![^:/])[^:/]*(?:@|%40)[^:/]*/g;
/** Separates the pieces of a segment such as `order-items` or `v1.Health`. */
const PIECE_SEPARATOR = /[_.:$-]/;
/** Splits a piece such as `getUserByID` into words and numbers. */
const WORDS = /[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g;
/** Versions (`v1beta2`), and abbreviations with a digit (`s3`, `k8s`, `i18n`, `2fa`). */
const WITH_DIGITS = /^(?:v\d+(?:(?:alpha|beta)\d*)?|[a-z]\d{1,2}[a-z]?|[23][a-z]{1,2})$/;
/** Abbreviations and short words that are allowed in a camel-case name. Any other short word suggests random text. */
const SHORT_WORDS = new Set(
  'as at by db do fs id if in io ip is me ms my no of ok on or to tx ui up v amqp cpu css csv dns faq grpc html http ids json jwt pdf rpc sms sql ssh ssl tcp tls url urls uuid xml'.split(
    ' ',
  ),
);
/**
 * Letter pairs that are rare in English, French and Spanish identifiers, but occur in almost every random string. Each
 * group below is a first letter and its rare successors: `nxz` stands for `nx` and `nz`.
 */
const RARE_PAIRS = new Set(
  (
    'aahoq bfghjknqvwxz cbfgjnqvwxz dcfhjkqwxz e fbcdghjkmnpqvwxz gbcdfjkpqtvwxy hbcdfghjkqvxz ihijwy jbcfghijklmnpqrtvwxyz kcfghjkmopqrtvwxyz lhjmnqrwxz mcfghjknqrtvwxyz ' +
    'nxz ohqz pbfgjknqvwxz qabcdefghijklmnopqrstvwxyz rhjqxz sbgjvxz tjkqvxz uhkquwz vbcdfghjklmnpqrstuvwxyz wbcdfgjkmpqtuvwxyz xdfghjklmnoqrsuvwxyz yghjkqruvwxyz zbcdfghjkmnpqrstuvwxyz'
  )
    .split(' ')
    .flatMap(([first = '', ...next]) => next.map((second) => first + second)),
);
/**
 * A piece with at most this many letters, all in the same case, counts as an abbreviation (`tx`, `jwt`) rather than a
 * secret.
 */
const ABBREVIATION_MAX = 4;

/** Matches path segments that usually precede a secret, as in `/reset/<token>`. The next segment is masked. */
const BEFORE_SECRET =
  /^(reset|verify|verification|confirm|confirmation|activate|activation|invite|invitations?|unsubscribe|magic|tokens?|keys?|secrets?|passwords?|sessions?|share|shared|callback|webhooks?|hooks?)$/i;
/**
 * Path segments that precede a person's identifier. The following segment is masked unless it is a common action or
 * page name.
 */
const BEFORE_USER_NAME =
  /^(users?|accounts?|members?|customers?|clients?|profiles?|people|persons?|patients?|students?|emails?|e-?mail)$/i;
const ACTION =
  /^(me|self|all|new|search|list|find|count|login|logout|log-?in|log-?out|sign-?in|sign-?up|register|create|update|delete|edit|add|get|status|health|ping|settings|preferences|profile|password|avatar|info|current|orders|repos|orgs|roles|groups|events|notifications|sessions|tokens|keys|emails|export|import|stats|verify|activate|sign_?(in|up|out)|(forgot|reset|change)[-_]password)$/i;

/**
 * Names an HTTP request, without its query string and variable parts. For example, `GET /users/17?full=1` becomes `GET
 * /users/*`.
 */
export const requestName = (method: string, path: string): string => requestLineName(`${method} ${path}`);

/** The same for a method and a target, as they start an HTTP/1 request. */
export function requestLineName(request: string): string {
  const cached = nameCache.get(request);
  if (cached !== undefined) return cached;
  const [, method = '', path = ''] = /^([^ ]*) (?:https?:\/\/[^/]+)?(.*)/s.exec(request) ?? [];
  const name = `${method || '?'} ${path === '' ? '?' : subject(path.replace(/[?;#].*/, ''), '/')}`;
  if (nameCache.size >= NAME_CACHE_MAX) nameCache.clear();
  nameCache.set(request, name);
  return name;
}

/** Caches request names, because the same requests recur. */
const nameCache = new Map<string, string>();
const NAME_CACHE_MAX = 500;

/**
 * Matches one segment of a URL path. Unlike in a topic, dots do not separate segments, so `/shop.users.UserService/Get`
 * has two.
 */
const PATH_SEGMENT = /[^/]+/g;
const TOPIC_SEGMENT = /[^.:/]+/g;

/** Replaces each variable or sensitive segment of a path, topic or channel with `*`. */
export const subject = (text: string, separator: '.' | '/' | ':'): string => mask(text, separator).slice(0, NAME_MAX);

/** The words of a long path that its `subject` lacks, or shows only in part. */
export const cutOffWords = (path: string): string[] =>
  [...mask(path, '/').matchAll(PATH_SEGMENT)].flatMap(({ 0: word, index }) =>
    word !== '*' && index + word.length > NAME_MAX ? word : [],
  );

function mask(text: string, separator: '.' | '/' | ':'): string {
  // A NATS reply subject, which is unique to a client or request.
  if (/^_INBOX\b/.test(text)) return '_INBOX';
  let previous = '';
  const withoutEmails = text.includes('@') || text.includes('%40') ? text.replaceAll(EMAIL, '*') : text;
  return withoutEmails.replaceAll(separator === '/' ? PATH_SEGMENT : TOPIC_SEGMENT, (segment) => {
    const isVisible = isSafeToShow(segment, previous);
    previous = segment;
    return isVisible ? segment : '*';
  });
}

function isSafeToShow(segment: string, previous: string): boolean {
  if (segment === '' || segment === '*') return true;
  if (segment.length > SEGMENT_MAX || VARIABLE.test(segment)) return false;
  const cacheKey = `${previous}/${segment}`;
  const cached = visibilityCache.get(cacheKey);
  if (cached !== undefined) return cached;
  if (visibilityCache.size >= VISIBILITY_CACHE_MAX) visibilityCache.clear();
  const isSecret =
    BEFORE_SECRET.test(previous) || (BEFORE_USER_NAME.test(previous) && !ACTION.test(segment) && !isRelation(segment));
  const isHarmless = !isSecret && consistsOfWords(segment);
  visibilityCache.set(cacheKey, isHarmless);
  return isHarmless;
}

/** Caches the results of `isSafeToShow`, keyed by a segment and its predecessor. */
const visibilityCache = new Map<string, boolean>();
const VISIBILITY_CACHE_MAX = 1_000;

function consistsOfWords(segment: string): boolean {
  if (!PLAIN.test(segment)) return false;
  return segment.split(PIECE_SEPARATOR).every((piece) => {
    if (WITH_DIGITS.test(piece)) return true;
    // Otherwise, digits are allowed only at the end, as in `oauth2`.
    const letters = piece.replace(/\d{1,2}$/, '');
    if (/\d/.test(letters)) return false;
    const words = letters.match(WORDS) ?? [];
    if (words.length <= 1) return letters.length <= ABBREVIATION_MAX || isWord(letters);
    return words.every(isCamelCaseWord);
  });
}

/** A suffix makes a rare pair with many ordinary stems, as in `fulfillment` and `modify`. */
const isWord = (word: string): boolean =>
  isPronounceable(word.replace(/(?<=.{3})(?:ments?|ify|ness|ly)$/, '')) || isCommonWord(word.toLowerCase());

/** A common word in such a form is no one's name, as in `/user/starred`. */
const isRelation = (segment: string): boolean => /(?:ed|ing|ers|tions)$/.test(segment) && isCommonWord(segment);

/**
 * Whether a word is plausible in a camel-case name. Random mixed-case text splits mostly into short words and runs of
 * capitals, so these are accepted only if they are known words.
 */
function isCamelCaseWord(word: string): boolean {
  const lowerCase = word.toLowerCase();
  if (SHORT_WORDS.has(lowerCase) || isCommonWord(lowerCase)) return true;
  return word.length > 2 && word !== word.toUpperCase() && /[aeiouy]/.test(lowerCase) && isPronounceable(word);
}

function isPronounceable(word: string): boolean {
  const letters = word.toLowerCase();
  for (let at = 1; at < letters.length; at += 1) if (RARE_PAIRS.has(letters.slice(at - 1, at + 1))) return false;
  return letters.length <= WORD_MAX;
}
