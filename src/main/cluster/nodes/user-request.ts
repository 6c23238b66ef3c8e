/** Sends a request for the user, measures it, and turns any outcome into an entry for the journal. */
import { randomUUID } from 'node:crypto';
import { toOrreryError } from '#protocol/errors.ts';
import { TRACEPARENT_HEADER } from '#protocol/traces.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';
import { clientContext } from './client-trace.ts';
import { exchange, type NodeResponse, type NodeCall, errorFromResponse } from '../../shared/system/node-http.ts';

/** Quotes an argument for a POSIX shell, if necessary. */
export function shellQuoted(word: string): string {
  if (/^[A-Za-z0-9_@%+=:,./-]+$/.test(word)) return word;
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Builds the equivalent `curl` command. It uses `-i`, because headers carry a record's version and replicas. */
export function curlLine(request: {
  method: string;
  url: string;
  headers?: Record<string, string>;
  body?: string | Uint8Array;
}): string {
  const words = ['curl', '-i'];
  // Keep curl from normalising the path, because `..` is a valid record key.
  if (/\/\.\.?(?:\/|$)/.test(request.url)) words.push('--path-as-is');
  if (request.method !== 'GET') words.push('-X', request.method);
  words.push(request.url);
  for (const [name, value] of Object.entries(request.headers ?? {})) words.push('-H', `${name}: ${value}`);
  if (typeof request.body === 'string') words.push('--data-raw', request.body);
  // Binary data cannot go on a command line, so refer to a file.
  else if (request.body !== undefined) words.push('--data-binary', '@value');
  return words.map(shellQuoted).join(' ');
}

const TIMEOUT_MS = 15_000;

export type UserRequestSpec = Omit<NodeCall, 'timeoutMs'> &
  Pick<UserRequest, 'kind' | 'subject'> & { timeoutMs?: number };
export type UserRequestResult = Pick<UserRequest, 'answer'> & Partial<Pick<UserRequest, 'worker' | 'replicas'>>;

/** Records a request in the journal when it completes. */
export type RecordRequest = <Request extends UserRequest>(sent: Promise<Request>) => Promise<Request>;

/** The request was accepted and processed, but its task failed. */
export class WorkFailed extends Error {
  readonly worker: string | null;
  constructor(reason: string, worker: string | null) {
    super(reason);
    this.worker = worker;
  }
}

/**
 * Sends a request. Never rejects: a failed request has the outcome `error` if it definitely had no effect, and
 * `unknown` otherwise.
 */
export async function sendUserRequest(
  spec: UserRequestSpec,
  read: (response: NodeResponse) => UserRequestResult,
  onErrorResponse: (response: NodeResponse) => void = () => undefined,
): Promise<UserRequest> {
  const { kind, subject, base, path } = spec;
  const curl = curlLine({ ...spec, url: base + path });
  const id = randomUUID();
  const headers = { ...spec.headers, [TRACEPARENT_HEADER]: clientContext(id) };
  const common = { id, kind, subject, worker: null, replicas: [], curl };
  const sentMs = performance.now();
  try {
    const response = await exchange({ timeoutMs: TIMEOUT_MS, ...spec, headers });
    if (response.status >= 400) {
      onErrorResponse(response);
      throw errorFromResponse(response, base);
    }
    return { ...common, ...read(response), outcome: 'ok', tookMs: performance.now() - sentMs };
  } catch (cause) {
    const tookMs = performance.now() - sentMs;
    if (cause instanceof WorkFailed)
      return { ...common, answer: cause.message, worker: cause.worker, outcome: 'error', tookMs };
    const error = toOrreryError(cause, base);
    const outcome = error.definite ? 'error' : 'unknown';
    return { ...common, answer: error.message, code: error.code, outcome, tookMs };
  }
}
