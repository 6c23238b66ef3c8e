/** Decides which captured requests can be repeated, and how a learned write is marked. Pure. */
import { z } from 'zod';
import type { TapExchange } from '#protocol/tap.ts';
import { isLoginLocation, staysInSection } from '../resilience/facts/preflight.ts';
import { compareResponse, isThrottled, type HttpResponse } from '../resilience/recording/response-classifier.ts';
import { shapeOf } from '../resilience/recording/response-shape.ts';
import { operationNames, runsOnlyQueries } from './graphql-operation.ts';
import {
  CARRIED,
  fieldsOf,
  isFreeText,
  isMailAddress,
  isPath,
  isToken,
  jsonValuesOf,
  withoutRecipients,
  markableOf,
  withPlaceholders,
  type BodyField,
} from './body-fields.ts';
import { isLogout, isStatic } from './har-requests.ts';
import { parseJson } from './json-text.ts';
import type { JsonValue } from './json-values.ts';
import {
  learnedBodyOf,
  hasCredentials,
  repeatableHeaders,
  REQUEST_LIMITS,
  withHeaders,
  type Header,
  type RequestSpec,
} from '../../shared/input/request-spec.ts';
import { credentialsIn, valuesIn } from './response-values.ts';
import { fromByteString } from './shell-words.ts';
import { actionOf } from './write-action.ts';

/** A request as the container `node` received it. It holds secrets, and must stay in memory. */
export type Captured = Omit<TapExchange, 'response'> &
  Pick<RequestSpec, 'sign'> & { node: string; response: HttpResponse };
export type LearnedKind = 'read' | 'write';
export type LeftOut = 'static' | 'stream' | 'login' | 'logout' | 'unsuccessful' | 'excess';
type StoredRecord = { place: string; id: string };
/** The rows that a write has added, and those to which the foreign keys of its rows refer. */
export type StoredRecords = { created: StoredRecord[]; referenced: (StoredRecord & { column: string })[] };
/** `label` is the same for requests that differ only in ids, tokens and query values. Only a sandbox knows the `records`. */
export type Noted = {
  label: string;
  kind: LearnedKind | LeftOut;
  captured: Captured;
  records?: StoredRecords | undefined;
};

const CREDENTIAL = /^cookie$|auth(?!ority)|token|key|secret|session/i;
const IDEMPOTENCY_KEY = /idempotency/i;
const SESSION_PATH = /\/(?:tokens?|sessions?|refresh)\/?$/i;
const LOGIN =
  /(?:log|sign)[-_]?(?:in|on)(?![a-z])|\b(?:oauth\d?|openid|sso|saml|authenticate)\b|refresh[-_]?token|token[-_]?refresh/i;
/** These words mean a login only if no resource precedes them, as one does in `/payments/7/authorize`. */
const LOGIN_PATH =
  /(?:^(?:\/(?:api|rest|v\d+|users?|accounts?|admin|security|jwt))*|\/auth)(?:\/(?:auth|authorize|tokens?|sessions?|refresh))+(?:\/new)?\/?$/i;
/** `catalog-offers` is no logout, and a record that is signed off is approved. A GET is left out on less evidence. */
const LOGOUT_WORD =
  /logo(?:ut|ff)|signout|(?:log|sign) out\b|log off\b|(?<!s\/(?:\d{1,20}|[\w ]{20,40})\/)sign ?off(?![ a-z])/i;
/** Unlike a path, an action such as `join` or `unregister` may only be confirmed by its password. */
const SIGN_UP_ACTION = /(?:^|\.)(?:register|sign[-_]?up|create_?(?:user|account))$/i;
const SIGN_UP =
  /regist|sign[-_]?up|join|enrol|create_?(?:user|account|customer|admin)|(?:user|account|customer)Create|\/(?:user|account|customer|member)s?(?:\/(?:add|new|create))?\/?$/i;
const PASSWORD = /passw(?:or)?d|^pwd$/i;
export const TOKEN = /^[\w+/=.|-]{16,}$/;
const STREAM_PATH = /\/(?:socket\.io|sockjs)\//;
/** How many fields are tried one by one. */
const FIELDS_TRIED = 3;

export const headerOf = ({ headers }: Captured, wanted: string): string =>
  headers.find(([name]) => name.toLowerCase() === wanted)?.[1] ?? '';
export const fieldsIn = (exchange: Captured): BodyField[] =>
  fieldsOf(headerOf(exchange, 'content-type'), exchange.body);
export const jsonValuesSent = (exchange: Captured): JsonValue[] =>
  jsonValuesOf(headerOf(exchange, 'content-type'), exchange.body);
/** The JSON numbers, or keywords, that have a name of their own. */
export const literalsIn = (exchange: Captured, type: 'number' | 'keyword'): BodyField[] =>
  jsonValuesSent(exchange).filter((one) => one.type === type && one.index === undefined);
export const pathOf = ({ target }: Captured): string => target.replace(/\?.*/, '');

/** The method that the application acts on. A form can only POST, and names another in a field or a header. */
export function methodOf(exchange: Captured): string {
  const named =
    fieldsIn(exchange).find(({ name }) => name === '_method')?.value ?? headerOf(exchange, 'x-http-method-override');
  return exchange.method === 'POST' && /^(?:put|patch|delete)$/i.test(named) ? named.toUpperCase() : exchange.method;
}

export const operationsOf = (exchange: Captured): string[] =>
  operationNames(headerOf(exchange, 'content-type'), exchange.body);

const namesLogout = (name: string): boolean => LOGOUT_WORD.test(name.replaceAll(/[-_]|(?<=[a-z])(?=[A-Z])/g, ' '));
const isLoginPath = (path: string): boolean => LOGIN.test(path) || LOGIN_PATH.test(path);
const leadsToLogin = (location: string): boolean => isLoginPath(URL.parse(location, 'http://host')?.pathname ?? '');
/** Anywhere but at a login, a `pass` may be a ticket. */
const isPassword = (name: string, exchange: Captured): boolean =>
  PASSWORD.test(name) || (/^_?pass$/i.test(name) && namesLogin(exchange));
export const passwordsIn = (exchange: Captured): BodyField[] =>
  fieldsIn(exchange).filter(({ name, value }) => isPassword(name, exchange) && value !== '');

const namesOf = (exchange: Captured): string[] => [pathOf(exchange), ...actionOf(exchange).names];
export const isOldPassword = ({ name }: BodyField): boolean => /old|current/i.test(name);
const changesPassword = (exchange: Captured): boolean =>
  namesOf(exchange).some((name) => PASSWORD.test(name)) || passwordsIn(exchange).some(isOldPassword);

export const mayBeginSession = ({ response }: Captured): boolean =>
  credentialsIn(response.headers).length > 0 ||
  valuesIn(response).some(({ path, value }) => path[0] === 'body' && TOKEN.test(value));

/** A page with several forms names the action in a field, as in `action=login`. */
const namesLogin = (exchange: Captured): boolean =>
  namesOf(exchange).some(isLoginPath) || fieldsIn(exchange).some(({ value }) => /^(?:log|sign)[-_+]?in$/i.test(value));

/** Whether it has succeeded, and only its password makes it look like a login. */
export const mayBeLoginByPassword = (exchange: Captured): boolean =>
  kindOf(exchange) === 'login' && !hasFailed(exchange) && !namesLogin(exchange);

/**
 * Whether it only resembles a login: it redeems a token, resets a password, or is confirmed by one. A login exchanges a password
 * for a cookie or a token. Outside a sandbox these must not be repeated either, because they could lock a user out.
 */
export function isCredentialWrite(exchange: Captured): boolean {
  if (kindOf(exchange) !== 'login' || hasFailed(exchange)) return false;
  if (passwordsIn(exchange).length === 0) return true;
  if (namesLogin(exchange)) return false;
  return changesPassword(exchange) || methodOf(exchange) !== 'POST' || !mayBeginSession(exchange);
}

/** A request with a password is a login or a change of that password, unless it shows that it creates an account. */
export function isSignUp(exchange: Captured): boolean {
  const [names, passwords] = [namesOf(exchange), passwordsIn(exchange)];
  if (passwords.length === 0 || methodOf(exchange) !== 'POST' || changesPassword(exchange)) return false;
  if (actionOf(exchange).names.some((name) => LOGIN.test(name) && !SIGN_UP.test(name))) return false;
  const isNew = exchange.status === 201 || (passwords.length > 1 && markableOf(fieldsIn(exchange)).length > 0);
  return (
    names.some((name) => SIGN_UP_ACTION.test(name)) ||
    [pathOf(exchange), ...operationsOf(exchange)].some((name) => SIGN_UP.test(name)) ||
    (isNew && !names.some((name) => isLoginPath(name) || SESSION_PATH.test(name)))
  );
}

export const isReadRequest = ({ method, body }: Captured): boolean =>
  method === 'GET' || method === 'HEAD' || (method === 'POST' && runsOnlyQueries(body));

export const hasRecipient = (exchange: Captured): boolean =>
  [exchange.target, exchange.body].some((text) => withoutRecipients(text, headerOf(exchange, 'content-type')) !== text);

/** A form's success is a redirect. */
function hasFailed(exchange: Captured): boolean {
  const { status, response } = exchange;
  return status >= (isReadRequest(exchange) && status !== 304 ? 300 : 400) || shapeOf(response.body ?? '').isError;
}

export function kindOf(exchange: Captured): LearnedKind | LeftOut {
  const { method, target, status, contentType, location } = exchange;
  const path = pathOf(exchange);
  if (status === 101 || contentType.startsWith('text/event-stream') || STREAM_PATH.test(path)) return 'stream';
  const isRead = isReadRequest(exchange);
  if (method === 'OPTIONS' || (isRead && isStatic(contentType, path))) return 'static';
  const operations = isRead ? [] : operationsOf(exchange);
  const callsLogout = fieldsIn(exchange).some(({ name, value }) => name === 'method' && /(?:^|\.)logout$/i.test(value));
  if (
    callsLogout ||
    [target, ...operations].some(isRead ? isLogout : namesLogout) ||
    (methodOf(exchange) === 'DELETE' && SESSION_PATH.test(path))
  )
    return 'logout';
  if (!isSignUp(exchange)) {
    const isLogin = isRead ? isLoginLocation(path) : [path, ...operations].some(isLoginPath);
    if (isLogin || passwordsIn(exchange).length > 0) return 'login';
    if (leadsToLogin(location)) return 'unsuccessful';
  }
  if (hasFailed(exchange)) return 'unsuccessful';
  return target.length > REQUEST_LIMITS.addressLength ? 'excess' : isRead ? 'read' : 'write';
}

/**
 * The request to repeat, with `{value}` in the `marked` fields. `keySuffix` tells apart the idempotency keys of one copy's
 * steps. Throws `bad-usage` if HTTP does not allow its headers.
 */
export function specOf(
  { kind, captured }: Omit<Noted, 'label'>,
  marked: readonly BodyField[] = [],
  { keySuffix = '', keepsRecipients = false } = {},
): RequestSpec {
  const { node, port, method, target, body, sign } = captured;
  const isRead = kind !== 'write';
  const safe = (text: string): string =>
    isRead || keepsRecipients ? text : withoutRecipients(text, headerOf(captured, 'content-type'));
  // With one key for all copies, the application would serve only the first.
  const headers = captured.headers.map(([name, value]): Header => [
    name,
    !isRead && IDEMPOTENCY_KEY.test(name) && !value.includes(CARRIED) ? `{value}${keySuffix}` : fromByteString(value),
  ]);
  return {
    method,
    address: `${node}:${port}${fromByteString(safe(target))}`,
    headers: repeatableHeaders(headers),
    ...learnedBodyOf(body === '' ? null : safe(withPlaceholders(body, marked))),
    source: isRead ? 'har' : 'curl',
    sign,
  };
}

export const credentialsOf = ({ headers }: Captured): Header[] =>
  headers.flatMap(([name, value]): Header[] =>
    CREDENTIAL.test(name) && !IDEMPOTENCY_KEY.test(name) ? [[name, fromByteString(value)]] : [],
  );

export const isAuthenticated = (exchange: Captured): boolean => credentialsOf(exchange).length > 0;

/** Replaces a request's credentials with those of a later one, because the session may have been rotated meanwhile. */
export const withCredentialsOf = (spec: RequestSpec, later: Captured | undefined): RequestSpec =>
  later === undefined || !hasCredentials(spec)
    ? spec
    : withHeaders(
        spec,
        credentialsOf(later).filter(([name]) => !String(spec.headers[name]).includes(CARRIED)),
      );

const expiringToken = z.object({ exp: z.number() });

/** When the first JSON Web Token in the requests' headers expires; Infinity if they have none. */
export function expiryOf(specs: readonly RequestSpec[]): number {
  const values = specs.flatMap(({ headers }) => Object.values(headers).flat()).join(' ');
  const claims = [...values.matchAll(/\beyJ[\w-]+\.(eyJ[\w-]+)\./g)].map(([, payload = '']) =>
    payload.length % 4 === 1 ? '' : atob(payload.replaceAll('-', '+').replaceAll('_', '/')),
  );
  return Math.min(...claims.map((text) => (expiringToken.safeParse(parseJson(text)).data?.exp ?? Infinity) * 1_000));
}

/** Equal for a title and its slug. */
export const slugOf = (text: string): string => text.toLowerCase().replaceAll(/%[\da-f]{2}|[^a-z\d]/g, '');

/**
 * The sets of fields in which to try a mark, in order. Several at once suit a write with unique fields. `isCautious`
 * prefers no mark to one outside free text, where a step may accept it and a later one fail.
 */
export function markingsOf(exchange: Captured, isCautious = false): BodyField[][] {
  const fields = markableOf(fieldsIn(exchange));
  const filled = fields.filter(({ value }) => value !== '');
  const [texts, addresses] = [filled.filter(isFreeText), filled.filter(isMailAddress)];
  const slugs = filled.filter((field) => texts.some((text) => slugOf(text.value) === slugOf(field.value)));
  const identity = [...new Set([...texts, ...slugs, ...addresses])];
  const paths = fieldsIn(exchange).filter(isPath).slice(0, 1);
  const singles = fields.slice(0, FIELDS_TRIED).map((field) => [field]);
  // A sign-up may hide that an address is taken, and respond as if it had worked.
  const marked = isSignUp(exchange) ? [identity, addresses, ...singles] : [...singles, identity];
  const markings = isCautious
    ? [[...new Set([...texts.slice(0, 1), ...addresses])], identity, addresses, [], filled]
    : [...[...marked, filled].filter((some) => some.length > 0), [], ...(paths.length > 0 ? [paths] : [])];
  return [
    ...new Map(
      markings.map((some) => [
        some
          .map(({ start }) => start)
          .toSorted((a, b) => a - b)
          .join(),
        some,
      ]),
    ).values(),
  ];
}

/** The same fields in another capture of the request. */
export const fieldsNamed = (exchange: Captured, names: readonly string[]): BodyField[] =>
  [...markableOf(fieldsIn(exchange)), ...fieldsIn(exchange).filter(isPath)].filter(
    ({ name }, index, all) => names.includes(name) && all.findIndex((one) => one.name === name) === index,
  );

export type Rejection =
  | 'no-response'
  | 'logged-out'
  | 'session'
  | 'token'
  | 'gone'
  | 'duplicate'
  | 'status'
  | 'throttled'
  | 'body'
  | 'redirect';

const depthOf = (location: string): number => URL.parse(location, 'http://host')?.pathname.split('/').length ?? 0;

const hasEmptyResult = ({ body }: HttpResponse): boolean =>
  shapeOf(body ?? '').parts.some(({ level, fields }) => level === '.data' && fields.size === 0);

/** Without a fault, a GraphQL result that has become empty is a rejection too. */
const bodyRejects = ({ kind, captured }: Omit<Noted, 'label'>, copy: HttpResponse): boolean =>
  kind === 'write'
    ? compareResponse(copy, [captured.response]) === 'failed' ||
      (hasEmptyResult(copy) && !hasEmptyResult(captured.response))
    : shapeOf(copy.body ?? '').isError;

/** Why the application did not treat a copy like the original; null if it did. */
export function rejectionOf(
  noted: Omit<Noted, 'label'>,
  response: HttpResponse | null,
  sawLogout: boolean,
): Rejection | null {
  if (response === null) return 'no-response';
  if (isThrottled(response)) return 'throttled';
  const [original, { status }, location] = [noted.captured, response, String(response.headers['location'] ?? '')];
  const isForLogin = (target: string): boolean => isLoginLocation(target) && !staysInSection(target, original.target);
  const isLogin = status === 401 || (isForLogin(location) && !isForLogin(original.location));
  const classOf = (code: number): number => (code === 304 ? 2 : Math.floor(code / 100));
  if (!isLogin && classOf(status) === classOf(original.status)) {
    // Ids and slugs vary from copy to copy, but the number of segments does not.
    if (classOf(status) === 3 && depthOf(location) !== depthOf(original.location)) return 'redirect';
    return bodyRejects(noted, response) ? 'body' : null;
  }
  if (sawLogout && (isLogin || status === 403)) return 'logged-out';
  if (isLogin) return 'session';
  if (status === 404 || status === 410) return 'gone';
  if (status === 409) return 'duplicate';
  const names = [...fieldsIn(original).map(({ name }) => name), ...original.headers.map(([name]) => name)];
  return [400, 403, 419, 422].includes(status) && names.some(isToken) ? 'token' : 'status';
}
