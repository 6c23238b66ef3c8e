/** Decides which captured requests can be repeated, and how a learned write is marked. Pure. */
import type { TapExchange } from '#protocol/tap.ts';
import { isLoginLocation } from '../resilience/facts/preflight.ts';
import { fieldsOf, isToken, markableOf, withPlaceholders, type BodyField } from './body-fields.ts';
import { graphQlQuery, isLogout, isStatic } from './har-requests.ts';
import {
  bodyOf,
  hasCredentials,
  repeatableHeaders,
  REQUEST_LIMITS,
  withHeaders,
  type Header,
  type RequestSpec,
} from '../../shared/input/request-spec.ts';
import { fromByteString } from './shell-words.ts';

/** A request as the container `node` received it. It holds secrets, and must stay in memory. */
export type Captured = TapExchange & { node: string };
export type LearnedKind = 'read' | 'write';
export type LeftOut = 'static' | 'stream' | 'login' | 'logout' | 'unsuccessful' | 'excess';

const CREDENTIAL = /^cookie$|auth(?!ority)|token|key|secret|session/i;
const IDEMPOTENCY_KEY = /idempotency/i;
const SESSION_PATH = /\/(?:tokens?|sessions?|refresh)\/?$/i;
const STREAM_PATH = /\/(?:socket\.io|sockjs)\//;
/** How many fields are tried one by one. */
const FIELDS_TRIED = 3;

export const headerOf = ({ headers }: TapExchange, wanted: string): string =>
  headers.find(([name]) => name.toLowerCase() === wanted)?.[1] ?? '';
const fieldsIn = (exchange: TapExchange): BodyField[] => fieldsOf(headerOf(exchange, 'content-type'), exchange.body);
const pathOf = ({ target }: TapExchange): string => target.replace(/\?.*/, '');

/** The method that the application acts on. A form can only POST, and names another in a field or a header. */
export function methodOf(exchange: TapExchange): string {
  const named =
    fieldsIn(exchange).find(({ name }) => name === '_method')?.value ?? headerOf(exchange, 'x-http-method-override');
  return exchange.method === 'POST' && /^(?:put|patch|delete)$/i.test(named) ? named.toUpperCase() : exchange.method;
}

export function kindOf(exchange: TapExchange): LearnedKind | LeftOut {
  const { method, target, status, contentType, location, body } = exchange;
  const path = pathOf(exchange);
  if (status === 101 || contentType.startsWith('text/event-stream') || STREAM_PATH.test(path)) return 'stream';
  const isRead = method === 'GET' || method === 'HEAD' || (method === 'POST' && graphQlQuery(body) !== null);
  if (method === 'OPTIONS' || (isRead && isStatic(contentType, path))) return 'static';
  if (isLogout(target) || (methodOf(exchange) === 'DELETE' && SESSION_PATH.test(path))) return 'logout';
  const hasPassword = fieldsIn(exchange).some(({ name, value }) => /passw(?:or)?d|^pwd$/i.test(name) && value !== '');
  if (isLoginLocation(path) || hasPassword || (!isRead && SESSION_PATH.test(path))) return 'login';
  // A form's success is a redirect.
  if (status >= (isRead && status !== 304 ? 300 : 400) || isLoginLocation(location)) return 'unsuccessful';
  return target.length > REQUEST_LIMITS.addressLength ? 'excess' : isRead ? 'read' : 'write';
}

/** The request to repeat, with `{value}` in the `marked` fields. Throws `bad-usage` if HTTP does not allow its headers. */
export function specOf(captured: Captured, marked: readonly BodyField[] = []): RequestSpec {
  const { node, port, method, target, body } = captured;
  const isRead = kindOf(captured) === 'read';
  // With one key for all copies, the application would serve only the first.
  const headers = captured.headers.map(([name, value]): Header => [
    name,
    !isRead && IDEMPOTENCY_KEY.test(name) ? '{value}' : fromByteString(value),
  ]);
  return {
    method,
    address: `${node}:${port}${fromByteString(target)}`,
    headers: repeatableHeaders(headers),
    ...bodyOf(body === '' ? null : withPlaceholders(body, marked)),
    source: isRead ? 'har' : 'curl',
  };
}

const credentialsOf = ({ headers }: TapExchange): Header[] =>
  headers.flatMap(([name, value]): Header[] =>
    CREDENTIAL.test(name) && !IDEMPOTENCY_KEY.test(name) ? [[name, fromByteString(value)]] : [],
  );

export const isAuthenticated = (exchange: TapExchange): boolean => credentialsOf(exchange).length > 0;

/** Replaces a request's credentials with those of a later one, because the session may have been rotated meanwhile. */
export const withCredentialsOf = (spec: RequestSpec, later: TapExchange | undefined): RequestSpec =>
  later === undefined || !hasCredentials(spec) ? spec : withHeaders(spec, credentialsOf(later));

/** When the first JSON Web Token in the requests' headers expires; Infinity if they have none. */
export function expiryOf(specs: readonly RequestSpec[]): number {
  const values = specs.flatMap(({ headers }) => Object.values(headers).flat()).join(' ');
  const claims = [...values.matchAll(/\beyJ[\w-]+\.(eyJ[\w-]+)\./g)].map(([, payload = '']) =>
    payload.length % 4 === 1 ? '' : atob(payload.replaceAll('-', '+').replaceAll('_', '/')),
  );
  return Math.min(...claims.map((text) => Number(/"exp": *(\d+)/.exec(text)?.[1] ?? Infinity) * 1_000));
}

/** The sets of fields in which to try a mark, in order. All at once suit a write with several unique fields. */
export function markingsOf(exchange: TapExchange): BodyField[][] {
  const fields = markableOf(fieldsIn(exchange));
  const filled = fields.filter(({ value }) => value !== '');
  return [...fields.slice(0, FIELDS_TRIED).map((field) => [field]), ...(filled.length > 1 ? [filled] : []), []];
}

/** The same fields in another capture of the request. */
export const fieldsNamed = (exchange: TapExchange, names: readonly string[]): BodyField[] =>
  markableOf(fieldsIn(exchange)).filter(
    ({ name }, index, all) => names.includes(name) && all.findIndex((one) => one.name === name) === index,
  );

export type Response = { status: number | null; location: string };
export type Rejection = 'no-response' | 'logged-out' | 'session' | 'token' | 'gone' | 'duplicate' | 'status';

/** Why the application did not treat a copy like the original; null if it did. */
export function rejectionOf(
  original: TapExchange,
  { status, location }: Response,
  sawLogout: boolean,
): Rejection | null {
  if (status === null) return 'no-response';
  const isLogin = status === 401 || isLoginLocation(location);
  const classOf = (code: number): number => (code === 304 ? 2 : Math.floor(code / 100));
  if (!isLogin && classOf(status) === classOf(original.status)) return null;
  if (sawLogout && (isLogin || status === 403)) return 'logged-out';
  if (isLogin) return 'session';
  if (status === 404 || status === 410) return 'gone';
  if (status === 409) return 'duplicate';
  const names = [...fieldsIn(original).map(({ name }) => name), ...original.headers.map(([name]) => name)];
  return [400, 403, 419, 422].includes(status) && names.some(isToken) ? 'token' : 'status';
}
