/** Fills in a guarantee's request templates, and extracts the values from the responses. */
import type { StoreCommand } from '#protocol/store-client.ts';
import type { RequestDescription } from './guarantee.ts';
import type { GuaranteeOutcome } from './operation.ts';
import type { ServiceGuarantee } from './built-in-guarantees.ts';
import { splitCommand } from './redis-command.ts';
import { parameterize, PLACEHOLDER } from './sql-statement.ts';
import type { GuaranteeProtocol } from './target-address.ts';

/** A request that is ready to be sent. `text` is the request as shown in reports. */
export type FilledRequest = { text: string; command: StoreCommand };

/**
 * An interpreted response. `note` is the response as shown in reports, or null if none arrived. `target` is the node or
 * address that was called.
 */
export type ParsedResponse = { outcome: GuaranteeOutcome; note: string | null; target?: string };

/**
 * What a request does: `write` for any write, or the guarantee's kind (such as `set`) for a read. The kind determines
 * how many values the read may return.
 */
export type RequestRole = ServiceGuarantee['kind'] | 'write';

/** Fills in `{key}` and `{value}`. A template is parsed first, so that a value can never change its structure. */
export function fillRequest(
  protocol: GuaranteeProtocol,
  description: RequestDescription,
  key: string,
  value: string | null,
): FilledRequest {
  const fill = (text: string, encode: (word: string) => string = String): string =>
    text.replace(PLACEHOLDER, (_, name: string, base64?: string) => {
      const word = name === 'key' ? key : (value ?? '');
      return encode(base64 === undefined ? word : btoa(word));
    });
  const template = description.request.trim();
  const text = fill(template);
  switch (protocol) {
    case 'redis':
      return { text, command: { system: protocol, words: (splitCommand(template) ?? []).map((word) => fill(word)) } };
    case 'postgres': {
      const { text: statement, parameters } = parameterize(template) ?? { text: template, parameters: [] };
      return { text, command: { system: protocol, text: statement, values: parameters.map((item) => fill(item)) } };
    }
    case 'mongodb': {
      const fillStrings = (_: string, field: unknown) => (typeof field === 'string' ? fill(field) : field);
      return {
        text,
        command: { system: protocol, command: JSON.parse(template, fillStrings) as Record<string, unknown> },
      };
    }
    case 'http': {
      const [, method = '', pathTemplate = ''] = /^(\S+) +(.*)$/s.exec(template) ?? [];
      const path = fill(pathTemplate, encodeURIComponent);
      const body = description.body === undefined ? null : fill(description.body);
      const type = body !== null && /^\s*[[{]/.test(body) ? { 'Content-Type': 'application/json' } : {};
      const command = { system: protocol, method, path, body, headers: { ...type, ...description.headers } };
      return { text: [method, path, ...(body === null ? [] : [body])].join(' '), command };
    }
  }
}

/** A guarantee's two requests. For a queue, `read` removes an element. */
export function requestsOf(guarantee: ServiceGuarantee): { write: RequestDescription; read: RequestDescription } {
  switch (guarantee.kind) {
    case 'register':
      return { write: guarantee.write, read: guarantee.read };
    case 'set':
      return { write: guarantee.add, read: guarantee.read };
    case 'counter':
      return { write: guarantee.increment, read: guarantee.read };
    case 'queue':
      return { write: guarantee.add, read: guarantee.take };
  }
}

/** Statuses with which a read reports that there is no value. */
const ABSENT_STATUSES = [204, 404, 410];

/**
 * Classifies a response by its status, and extracts the values of a read. The description's `done` and `refused` lists
 * override the defaults, 2xx and 4xx. Any other status means an unknown outcome.
 */
export function parseHttpResponse(
  description: RequestDescription,
  kind: RequestRole,
  { status, text }: { status: number; text: string },
): ParsedResponse {
  const { done, refused } = description;
  const isListedAsDone = done?.includes(status) === true;
  const isListed = isListedAsDone || refused?.includes(status) === true;
  if (kind !== 'write' && !isListed && ABSENT_STATUSES.includes(status))
    return { outcome: { kind: 'done', values: [] }, note: `${status}, nothing there` };

  const isRefused = refused?.includes(status) ?? (status >= 400 && status < 500 && !isListedAsDone);
  if (isRefused) return { outcome: { kind: 'refused' }, note: `${status} ${shortened(text)}`.trim() };
  const isAcknowledged = done?.includes(status) ?? (status >= 200 && status < 300);
  if (!isAcknowledged) return { outcome: { kind: 'unknown' }, note: `${status} ${shortened(text)}`.trim() };

  if (kind === 'write') return { outcome: { kind: 'done', values: [] }, note: String(status) };
  const values = valuesIn(description, kind, text);
  if (typeof values === 'string') return { outcome: { kind: 'unknown' }, note: `${status}, but ${values}` };
  if (values.length === 0 && description.value !== undefined)
    return {
      outcome: { kind: 'done', values },
      note: `${status}, nothing at ${description.value}: ${shortened(text)}`,
    };
  return {
    outcome: { kind: 'done', values },
    note: `${status} ${listText(values)}`.trim(),
  };
}

/** Extracts the values from a response body. If they cannot be read, returns the reason as a string. */
export function valuesIn(
  description: RequestDescription,
  kind: ServiceGuarantee['kind'],
  text: string,
): string[] | string {
  const { value: path, encoding } = description;
  const json = parseJson(text);
  if (path !== undefined && json === undefined) return `the response is not JSON: ${shortened(text)}`;
  const wholeBody = json === undefined ? text.trim() : json;
  const candidates = path === undefined ? [wholeBody] : path.split('.').reduce(stepInto, [json]);
  const values = candidates.flat().filter((item) => item !== null && item !== undefined && item !== '');
  if (values.some((item) => typeof item === 'object'))
    return `there is no single value at ${path ?? 'the top of the JSON'}: set \`value\` to its path`;
  if (kind !== 'set' && values.length > 1) return 'there are several values where one was expected';
  const texts = values.flatMap((item) => (encoding === 'base64' ? (fromBase64(String(item)) ?? []) : String(item)));
  if (texts.length < values.length) return `the value is not Base64: ${shortened(values.join(', '))}`;
  return kind === 'counter' && texts.some((item) => !/^-?\d+$/.test(item)) ? `${texts.join()} is not a count` : texts;
}

/** Follows one segment of a JSON path such as `items.*.id`. The segment `*` selects every element of a list. */
function stepInto(candidates: unknown[], name: string): unknown[] {
  if (name === '*') return candidates.flat();
  return candidates.map((item) =>
    typeof item === 'object' && item !== null ? (item as Record<string, unknown>)[name] : undefined,
  );
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function fromBase64(text: string): string | null {
  try {
    return atob(text);
  } catch {
    return null;
  }
}

/** Maximum length of a list in a report. Long enough to show all elements of a set in a violation. */
const LIST_LENGTH_MAX = 1_000;
export const listText = (values: readonly string[]): string => shortened(values.join(', '), LIST_LENGTH_MAX);
export const shortened = (text: string, lengthMax = 100): string =>
  text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
