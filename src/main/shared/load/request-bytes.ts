/** Serialises HTTP requests, with the values of their placeholders. */
import { isUtf8 } from 'node:buffer';
import { OrreryError } from '#protocol/errors.ts';
import { LOAD_HEADER } from '#protocol/balancing.ts';
import type { HttpHeaders, RequestBody } from '#core/shared/load/load-plan.ts';
import {
  compileTemplate,
  fillTemplate,
  isFixed,
  keepingPlaceholders,
  NOT_IN_HEADER,
  placeholderNames,
  RequestInputs,
  type RequestValues,
  type Template,
  type TemplateContext,
} from '#core/shared/load/request-template.ts';

export type HttpRequest = RequestBody & { method: string; url: string; headers: HttpHeaders };
/** `isFixed` is true if the request has no placeholder. */
export type CompiledRequest = { isFixed: boolean; bytes(values: RequestValues): Buffer };

const TOKEN = /^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/;

const refusal = (reason: string): OrreryError => new OrreryError('bad-request', { reason });

function checkToken(name: string): void {
  if (!TOKEN.test(name)) throw refusal(`${JSON.stringify(name)} cannot be sent`);
}

/**
 * Validates headers and returns one name-value pair per header line. Throws `bad-request` for names and values that
 * HTTP does not allow.
 */
export function checkedHeaders(headers: HttpHeaders): [name: string, value: string][] {
  return Object.entries(headers).flatMap(([name, values]) =>
    [values].flat().map((value): [string, string] => {
      checkToken(name);
      if (NOT_IN_HEADER.test(value)) throw refusal(`the value of ${name} has a line break or control character`);
      return [name, value];
    }),
  );
}

/** Decodes a request body. Throws bad-request for invalid Base64, which Node would silently decode wrongly. */
export function bodyBytes({ body, bodyEncoding }: RequestBody): Buffer | null {
  if (body === null) return null;
  if (bodyEncoding === undefined) return Buffer.from(body);
  const bytes = Buffer.from(body, 'base64');
  const withoutPadding = (text: string): string => text.replaceAll(/[\s=]/g, '');
  if (withoutPadding(bytes.toString('base64')) !== withoutPadding(body)) throw refusal('the body is not valid Base64');
  return bytes;
}

/** A text with one character for each byte of its UTF-8, so that its length is its size. */
const asBytes = (text: string): string => Buffer.from(text).toString('latin1');

/** `inputs` are JSON texts. Throws `bad-request` for a request that cannot be sent, or that does not use its inputs. */
export function compileRequest(request: HttpRequest, inputTexts: readonly string[] = []): CompiledRequest {
  const { method, url } = request;
  checkToken(method);
  const inputs = new RequestInputs(inputTexts);
  const compile = (text: string, context: TemplateContext): Template => compileTemplate(text, context, inputs, asBytes);
  if (/[{}]/.test(new URL(url).host)) throw refusal('the host of a URL cannot vary');
  const pathOf = (text: string): string => new URL(text).pathname + new URL(text).search;
  const bytes = bodyBytes(request);
  const headers = headersOf(request, bytes);
  const linesOf = (some: typeof headers): Template =>
    some.flatMap(([name, value]) => [`${name}: `, ...compile(value, 'header'), '\r\n']);
  const path = compile(keepingPlaceholders(url, pathOf, placeholderNames(inputs)), 'url');
  // Content-Length follows the first two headers.
  const start = joinFixedParts([`${method} `, ...path, ' HTTP/1.1\r\n', ...linesOf(headers.slice(0, 2))]);
  const rest = joinFixedParts([...linesOf(headers.slice(2)), '\r\n']);
  const type = valueOf(headers, 'content-type') ?? '';
  const context = /json/i.test(type) ? 'json' : /urlencoded/i.test(type) ? 'url' : 'text';
  const body = bytes !== null && isUtf8(bytes) ? compile(bytes.toString(), context) : [bytes?.toString('latin1') ?? ''];
  if (inputTexts.length > 0 && !inputs.isUsed)
    throw refusal(`the request uses none of the inputs: put {${inputs.names.join('} or {')}} into it`);
  const needsLength =
    (bytes !== null || !['GET', 'HEAD', 'DELETE'].includes(method)) && valueOf(headers, 'content-length') === undefined;
  return {
    isFixed: [start, rest, body].every(isFixed),
    bytes(values) {
      const content = fillTemplate(body, values);
      const length = needsLength ? `Content-Length: ${content.length}\r\n` : '';
      return Buffer.from(fillTemplate(start, values) + length + fillTemplate(rest, values) + content, 'latin1');
    },
  };
}

function joinFixedParts(template: Template): Template {
  const parts: Template[number][] = [];
  for (const part of template) {
    const last = parts.at(-1);
    if (typeof part === 'string' && typeof last === 'string') parts[parts.length - 1] = last + part;
    else parts.push(part);
  }
  return parts;
}

const valueOf = (headers: readonly [string, string][], name: string): string | undefined =>
  headers.find(([given]) => given.toLowerCase() === name.toLowerCase())?.[1];

function headersOf({ url, headers }: HttpRequest, body: Buffer | null): [string, string][] {
  const { host, username, password } = new URL(url);
  const userHeaders = checkedHeaders(headers);
  // LOAD_HEADER marks load test traffic. The master never forwards such requests to the public weather API.
  const defaults: [string, string][] = [
    ['Host', host],
    [LOAD_HEADER, '1'],
  ];
  if (body !== null && isUtf8(body) && /^\s*[[{]/.test(body.toString()))
    defaults.push(['Content-Type', 'application/json']);
  if (username !== '' || password !== '') defaults.push(['Authorization', basicCredentials(username, password)]);
  return [...defaults.filter(([name]) => valueOf(userHeaders, name) === undefined), ...userHeaders];
}

/** Basic authentication (RFC 7617) from a URL's percent-encoded user info. */
function basicCredentials(username: string, password: string): string {
  const decoded = (part: string): string => {
    try {
      return decodeURIComponent(part);
    } catch {
      return part;
    }
  };
  return `Basic ${Buffer.from(`${decoded(username)}:${decoded(password)}`).toString('base64')}`;
}
