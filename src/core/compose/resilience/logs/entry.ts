/** Reads one log entry, in plain text, logfmt or JSON: its message, its level, and where in the code it comes from. Pure. */
import type { LogPattern } from '../recording/log-events.ts';
import { frameAt, framesOf, isPythonFrame, type Frame } from './frames.ts';

export type Entry = Pick<LogPattern, 'level' | 'code' | 'isShutdown'> & {
  /** One line without control characters. */
  message: string;
  /** Its stack trace, the innermost frame first. */
  frames: Frame[];
  /** The statement that logged it. */
  caller: Frame | null;
};

/** Node.js's own code for an `error` event without a listener. */
export const UNHANDLED_EVENT = 'ERR_UNHANDLED_ERROR';

const MESSAGE_MAX = 200;
/** Bounds the time that the patterns take. */
const SCANNED_MAX = 600;

const TIMESTAMP =
  /(?:\b(?:time|ts)=)?["[]?\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| ?[+-]\d\d:?\d\d| UTC)?["\]]?:?/;
const CALLER =
  /(?:^|[\s[(]|\b(?:caller|source)=)([\w@./+-]+\.(?:go|py|[cm]?[jt]s|rb|php|java|kt|cs|rs|exs?)):(\d+)(?::\d+|:[\w.()*]+\(\)|:in [`'][^']*')?[\]):]?/;
const EXCEPTION = /^\s*(?:Unhandled exception\. )?[\w.$:\\]*(?:error|exception)(?: [[(]\w+[\])])?: .*[^,{]$/i;
const LEVEL =
  /\[([TDIWEFC])\]|\b(TRACE|DEBUG|INFO|WARN(?:ING)?|ERROR|FATAL|CRITICAL)\b|\blevel=(\w+)|^(info|warn|fail|crit):/;
const TROUBLE =
  /error|exception|fatal|panic|fail|refused|\breset\b|timed? ?out|broken|terminated|unexpected|\blost\b|cannot|could ?n.t|unable|giving up|\bEOF\b/i;
/** Only these reach files, so the pattern must not match a secret. */
const CODE =
  /\b(?:E(?:CONN(?:REFUSED|RESET|ABORTED)|PIPE|TIMEDOUT|NOTFOUND|AI_AGAIN|HOSTUNREACH)|NOSCRIPT|NOGROUP|READONLY|SQLSTATE(?: [\dA-Z]{5}\b|\[[\dA-Z]{5}\]))/;
const SHUTDOWN = /\bSIG(?:TERM|INT|QUIT)\b|shut(?:ting)? ?down|\bgraceful|\bstopping\b|\bdraining\b/i;

type Parts = { message: string; level: string | undefined; trace: string[]; caller: string };

export function readEntry(lines: readonly string[]): Entry {
  const { message, level, trace, caller } = jsonParts(lines) ?? plainParts(lines.map(scanned));
  const frames = framesOf(trace);
  const [, file, line] = CALLER.exec(caller) ?? [];
  const isUnhandled = trace.some((text) => text.includes("Unhandled 'error' event"));
  const code = isUnhandled ? UNHANDLED_EVENT : CODE.exec(message)?.[0];
  return {
    message: printable(message),
    level: frames.length > 0 ? 'error' : levelOf(level, message),
    frames,
    caller: file === undefined ? null : frameAt(file.replace(/^\.{3}[^/]*\//, ''), Number(line)),
    ...(code && { code }),
    ...(SHUTDOWN.test(message) && { isShutdown: true }),
  };
}

const WORD = /[\p{L}\p{N}_.-]+/gu;
const masked = (word: string): string => (/\d|^[a-f]{6,}$|^[^.]{21,}$/.test(word) ? '#' : word);

/** One text stands for all entries of a pattern, so it ends at the first word that `other` does not share. */
export function sharedStartOf(text: string, other: string): string {
  // The last word of a long message may have been cut.
  const words = [...other.matchAll(WORD)].slice(0, other.endsWith('…') ? -1 : undefined);
  const own = [...text.matchAll(WORD)].slice(0, text.endsWith('…') ? -1 : undefined);
  const differing = own.find(([word], index) => words[index] && masked(words[index][0]) !== masked(word));
  return differing ? `${text.slice(0, differing.index)}…` : text;
}

/** Equal for entries that differ only in their numbers and ids. */
export function patternKey({ message, level, frames, caller }: Entry): string {
  const origin = frames.find(({ library }) => library === null) ?? caller;
  const words = message.replaceAll(WORD, masked);
  // Numbers of different lengths move the point at which a long message was cut.
  return `${level} ${origin?.file}:${origin?.line} ${words.slice(0, MESSAGE_MAX / 2)}`;
}

const scanned = (text: string): string => text.slice(0, SCANNED_MAX);

function levelOf(level: string | undefined, message: string): Entry['level'] {
  if (level === undefined) return TROUBLE.test(message) ? 'error' : 'info';
  // Pino and Bunyan number their levels.
  if (/^(?:[efcps]|[56]0$)/i.test(level)) return 'error';
  return /^(?:w|40$)/i.test(level) ? 'warning' : 'info';
}

/** Control characters are spelled out, so that a terminal shows them and does not act on them. */
function printable(text: string): string {
  const line = text
    .replaceAll(/\s+/g, ' ')
    .trim()
    .replaceAll(/[\p{Cc}\p{Bidi_Control}]/gu, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`);
  return line.length > MESSAGE_MAX ? `${line.slice(0, MESSAGE_MAX).toWellFormed()}…` : line;
}

function exceptionIn(lines: readonly string[]): string | undefined {
  const lastFrame = lines.findLastIndex(isPythonFrame);
  return lastFrame < 0
    ? lines.find((line) => EXCEPTION.test(line))
    : lines.slice(lastFrame).find((line) => /^\S/.test(line));
}

function plainParts(lines: string[]): Parts {
  const [head = '', next = ''] = lines;
  const [, letter, word, field, dotnet] = LEVEL.exec(head) ?? [];
  // .NET puts the category on the first line, and the message on the second.
  const own =
    dotnet && /\[\d+\]$/.test(head)
      ? next
      : head
          .replace(TIMESTAMP, '')
          .replace(CALLER, ' ')
          .replace(/^\s*\[[A-Z]\]/, '');
  return { message: exceptionIn(lines) ?? own, level: letter ?? word ?? field ?? dotnet, trace: lines, caller: head };
}

type Field = { name: string; value: string };

/** The scalar fields of an object, the outer ones first, by their names in lower case. */
function fieldsOf(object: object, depth = 3): Field[] {
  const entries = Object.entries(object as Record<string, unknown>);
  const own = entries.flatMap(([name, value]) => {
    const scalars = [value].flat().filter((one) => typeof one === 'string' || typeof one === 'number');
    return scalars.length === 0 ? [] : { name: name.toLowerCase().replace(/^.*\./, ''), value: scalars.join('\n') };
  });
  const nested = entries.flatMap(([, value]) =>
    depth > 1 && value instanceof Object ? fieldsOf(value, depth - 1) : [],
  );
  return [...own, ...nested];
}

function jsonParts(lines: readonly string[]): Parts | null {
  if (!lines[0]?.startsWith('{')) return null;
  let fields: Field[];
  try {
    fields = fieldsOf(JSON.parse(lines.join('\n')) as object);
  } catch {
    return null;
  }
  const all = (names: RegExp): string[] => fields.flatMap(({ name, value }) => (names.test(name) ? value : []));
  const trace = fields.flatMap(({ value }) => (value.includes('\n') ? value.split(/\r?\n/).map(scanned) : []));
  const texts = [
    ...all(/^(?:msg|message|event|@mt?)$/),
    ...all(/^(?:err|error|reason)$/),
    exceptionIn(trace) ?? '',
  ].map((text) => scanned(text).split('\n', 1)[0] ?? '');
  const distinct = [...new Set(texts)].filter((text) => !texts.some((other) => other !== text && other.includes(text)));
  const [file = '', line] = [all(/^(?:caller|source|file|pathname|filename)$/)[0], all(/^line(?:no|_number)?$/)[0]];
  return {
    message: distinct.join(': ') || scanned(lines.join(' ')),
    level: all(/^level_?name$/)[0] ?? all(/^(?:(?:log)?level|lvl|severity|@l)$/)[0],
    trace,
    caller: scanned(line === undefined ? file : `${file}:${line}`),
  };
}
