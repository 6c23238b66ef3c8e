/** The `--request` and `--header` options of `resilience`. */
import { isIP } from 'node:net';
import { ensureString } from 'ensure-string';
import { subject } from '#containers/compose/tap/decoders/names.ts';
import { checkRequestFileSize, parseHar } from '#core/compose/workload/har-requests.ts';
import { markHint } from '#core/compose/workload/marked-request.ts';
import { parseRequests, refuseCount } from '#core/compose/workload/parse-requests.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import {
  REQUEST_LIMITS,
  splitAddress,
  withHeaders,
  type Header,
  type RequestSpec,
} from '#core/shared/input/request-spec.ts';
import { isLocalAddress } from '#core/shared/input/request-targets.ts';

import { describeSkipped } from '#core/compose/resilience/facts/preflight.ts';
import { readBody } from '../../shared/command-line/request-body.ts';
import { readAtMost, withFile } from '../../shared/command-line/user-files.ts';

/**
 * Parses the values of `--request` and `--header` into requests. The returned `notes` describe entries of HAR files
 * that were skipped. Throws `bad-usage`.
 */
export function readRequestOptions(
  values: readonly string[],
  headerLines: readonly string[],
): { requests: RequestSpec[]; notes: string[] } {
  const results = values.map(readRequestOption);
  const requests = results.flatMap((result) => result.requests);
  if (requests.filter(({ source }) => source !== 'har').length > REQUEST_LIMITS.count) refuseCount();
  if (headerLines.length > 0 && requests.length === 0) throwUsageError('--header needs a --request');
  const headers = headerLines.map(parseHeaderLine);
  return {
    requests: requests.map((request) => withHeaders(request, headers)),
    notes: [...results.flatMap(({ note }) => note ?? []), ...new Set(requests.flatMap((one) => markHint(one) ?? []))],
  };
}

function parseHeaderLine(line: string): Header {
  const [, name, value = ''] = /^([^:]+):([^]*)$/.exec(line) ?? [];
  return name === undefined ? throwUsageError('--header is written like "Cookie: id=1"') : [name.trim(), value.trim()];
}

/**
 * Parses one `--request` value: a request written inline, `@file` with requests or HAR content, or a HAR file's name.
 */
function readRequestOption(value: string): { requests: RequestSpec[]; note: string | null } {
  const file = fileNamedBy(value);
  const text = file === null ? value : readText(file);
  if (file !== null && isHar(file, text)) {
    const { requests, skipped } = parseHar(text, file);
    const note = describeSkipped(skipped);
    if (requests.length === 0) throwUsageError([`${file} has no request to repeat`, note ?? []].flat().join('. '));
    return { requests, note };
  }
  const requests = parseRequests(text, (name) => withFile(name, () => readBody(name)));
  if (requests.length === 0)
    throwUsageError(`${file ?? '--request'} is empty; write a request like GET web:8000/orders`);
  return { requests, note: null };
}

/** The file that a `--request` value names; null if the value is an inline request. */
function fileNamedBy(value: string): string | null {
  if (value.startsWith('@')) return value.slice(1);
  // An inline request may end in `.har` too. It starts with `curl` or an HTTP method, or contains a port or a scheme.
  const looksLikeRequest = /^(?:curl|[A-Z]+) |:\d+\/|:\/\//.test(value);
  return /\.har$/i.test(value) && !looksLikeRequest ? value : null;
}

export const filesNamedBy = (values: readonly string[]): string[] =>
  values.flatMap((value) => fileNamedBy(value) ?? []);

/** Whether a file is an HTTP Archive (HAR), a browser's JSON log of requests: by its name, or by its opening brace. */
function isHar(file: string, text: string): boolean {
  return /\.har$/i.test(file) || /^\s*\{/.test(text);
}

function readText(file: string): string {
  const bytes = withFile(file, () => readAtMost(file, REQUEST_LIMITS.fileBytes + 1));
  checkRequestFileSize(bytes.length, file);
  return ensureString(bytes);
}

/**
 * Returns the service names in the requests' addresses. They are checked before the project is started, to catch typos
 * early. Only an address of the form `service:port` names a service; URLs and IP addresses do not.
 */
export const servicesNamedIn = (requests: readonly RequestSpec[]): string[] => [
  ...new Set(
    requests
      .map(({ address }) => splitAddress(address))
      .flatMap(({ scheme, host, port }) => (scheme === null && port !== null && isServiceName(host) ? host : [])),
  ),
];

const isServiceName = (host: string): boolean => !isLocalAddress(host) && !host.startsWith('[') && isIP(host) === 0;

/** Whether a `--request` value can be printed: it names a file, or has only a path that a report would not mask, and a mark. */
export function isPrintable(value: string): boolean {
  if (/^@[\w./\\:-]+$/.test(value)) return true;
  const match = /^(?:[A-Z]+ )?(?:https?:\/\/)?[\w.-]+(?::\d+)?(\/[a-z./_-]*)?(?:(?:\?[a-z_]+=)?\{value\})?$/.exec(
    value,
  );
  const path = match?.[1] ?? '';
  return match !== null && (fileNamedBy(value) !== null || subject(path, '/') === path);
}
