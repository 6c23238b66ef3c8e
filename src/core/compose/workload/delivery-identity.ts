/** Tells a request that names itself, and so must take effect once however often it is delivered. Pure. */
import { isKeyName } from '#protocol/store-reading.ts';
import { isToken, replaceFields, type BodyField } from './body-fields.ts';
import { parseJson } from './json-text.ts';
import type { JsonValue } from './json-values.ts';
import { fieldsIn, isAuthenticated, jsonValuesSent, type Captured } from './learned-requests.ts';

const IDENTITY_HEADER = /idempotency|signature|hmac|delivery|(?:webhook|event|svix)-id/i;
const [IDEMPOTENCY_FIELD, DELIVERY_FIELD] = [/^idempotency_?key$/i, /^(?:webhook|event|delivery)_?id$/i];
/** Shorter ids and numbers more likely name a record, or a call in JSON-RPC. */
const GENERATED_ID = /^(?=.*\d)(?=.*[a-z])[\w-]{12,}$/i;
/** A smoke test may give a webhook a short one, such as `evt_1`. */
const TYPED_ID = /^(?=.*\d)(?=.*[a-z])[\w-]+$/i;
const CHOSEN_ID = /^(?=.*\d)[\w@.:-]{8,}$/;

/** One that goes on with an id manages a webhook. */
const RECEIVER_PATH = /^[^?]*(?:web|\/)hooks?(?:\/[a-z_-]*)*(?:\?|$)/i;

const OWN_IDS_MAX = 3;

export const isIdentityHeader = (name: string): boolean => IDENTITY_HEADER.test(name);

const isSupplied = (id: string, { startUs }: Captured, earlier: readonly Captured[]): boolean =>
  earlier.some((other) => other.startUs < startUs && other.response.body?.includes(id));

const isNew = (id: string, request: Captured, earlier: readonly Captured[]): boolean =>
  !isSupplied(id, request, earlier) &&
  earlier.every(({ startUs, body }) => startUs >= request.startUs || !body.includes(id));

/** A webhook may be known by its payment or its message. A request with a URL rather registers a webhook. */
function newRecordsIn(request: Captured, earlier: readonly Captured[]): string[] {
  const fields = fieldsIn(request);
  if (fields.some(({ value }) => /^https?(?::|%3A)/i.test(value))) return [];
  return fields.flatMap(({ name, value }) =>
    isKeyName(name) && TYPED_ID.test(value) && isNew(value, request, earlier) ? value : [],
  );
}

/** As `clientMessageId` does at `/messages`. A `clientSessionId` stays the same from request to request. */
function namesOwnRecord(name: string, target: string): boolean {
  const noun = /^client_?([a-z]{3,}?)_?id$/i.exec(name)?.[1];
  return noun !== undefined && new RegExp(`/${noun}s?/?(?:\\?|$)`, 'i').test(target);
}

/** An id counts unless one of the `earlier` responses supplied it. */
function namingIdsIn(request: Captured, earlier: readonly Captured[]): string[] {
  const { body, target } = request;
  const fields = Object(parseJson(body)) as Record<string, unknown>;
  const isWebhook = /hook/i.test(target);
  const isNaming = (name: string): boolean => {
    if (name === 'id') return fields['method'] === undefined;
    // In a user's request, an event is more likely a concert.
    return namesOwnRecord(name, target) || (DELIVERY_FIELD.test(name) && (isWebhook || !isAuthenticated(request)));
  };
  const isOwn = (id: unknown): id is string =>
    typeof id === 'string' && (isWebhook ? TYPED_ID : GENERATED_ID).test(id) && !isSupplied(id, request, earlier);
  const own = Object.entries(fields).flatMap(([name, value]) => (isNaming(name) && isOwn(value) ? value : []));
  return own.length === 0 && RECEIVER_PATH.test(target) ? newRecordsIn(request, earlier) : own;
}

const isIdempotencyKey = ({ type, name, value }: JsonValue): boolean =>
  IDEMPOTENCY_FIELD.test(name) && (type === 'string' ? value !== '' : Number(value) > 0);

/** GraphQL and other RPC interfaces nest their arguments, so an idempotency key may be anywhere in the body. */
export const hasOwnIdentity = (request: Captured, earlier: readonly Captured[]): boolean =>
  request.headers.some(([name]) => isIdentityHeader(name)) ||
  jsonValuesSent(request).some(isIdempotencyKey) ||
  namingIdsIn(request, earlier).length > 0;

const UNIX_TIME = /\b[12]\d{9}(?:\d{3})?\b/;

export const isSignatureHeader = (name: string): boolean => /signature|hmac/i.test(name);

export const signingTimeOf = ({ headers }: Captured): string | undefined =>
  headers.flatMap(([name, value]) => (/signature|timestamp/i.test(name) && UNIX_TIME.exec(value)) || [])[0];

/** Whether it has a signature with a time, which Orrery cannot renew. Receivers accept that only for a few minutes. */
export const hasExpiringSignature = (request: Captured): boolean =>
  !request.sign && request.headers.some(([name]) => isSignatureHeader(name)) && signingTimeOf(request) !== undefined;

const isIdHeader = (name: string): boolean => isIdentityHeader(name) && !isSignatureHeader(name);

/**
 * The sets of fields that may tell this request from another of its kind, beside its headers. An id that no response has supplied
 * may also name a record of the seed data, so each is tried alone too. A form gets its key from its page.
 */
export function identityFieldsOf(request: Captured, earlier: readonly Captured[]): BodyField[][] {
  const isOwn = ({ name, value }: BodyField): boolean =>
    IDEMPOTENCY_FIELD.test(name) || (TYPED_ID.test(value) && !isToken(name) && !isSupplied(value, request, earlier));
  const own = fieldsIn(request).filter(isOwn).slice(0, OWN_IDS_MAX);
  return [
    ...(request.headers.some(([name]) => isIdHeader(name)) ? [[]] : []),
    ...own.map((field) => [field]),
    ...(own.length > 1 ? [own] : []),
  ];
}

/** The ids that the client has chosen, such as an `externalId`. A short one rather names a record of the seed data. */
export const ownIdsOf = (request: Captured, earlier: readonly Captured[]): BodyField[] =>
  fieldsIn(request).filter(
    ({ name, value }) => isKeyName(name) && CHOSEN_ID.test(value) && !isSupplied(value, request, earlier),
  );

/** A long id keeps its format, as a UUID must. */
const otherIdOf = (id: string, digits: string): string =>
  (GENERATED_ID.test(id) ? id.slice(0, -digits.length) : id) + digits;

/**
 * By each id with which this request names itself, that of another client's request. The application would take the same one for a
 * repeat. Empty if a signature forbids any change.
 */
export function renamedIdsOf(request: Captured, earlier: readonly Captured[], digits: string): [string, string][] {
  if (!request.sign && request.headers.some(([name]) => isSignatureHeader(name))) return [];
  return [
    ...request.headers.flatMap(([name, value]) => (isIdHeader(name) ? value : [])),
    ...fieldsIn(request).flatMap(({ name, value }) => (IDEMPOTENCY_FIELD.test(name) ? value : [])),
    ...namingIdsIn(request, earlier),
  ]
    .filter((id) => (TYPED_ID.test(id) || CHOSEN_ID.test(id)) && isNew(id, request, earlier))
    .map((id) => [id, otherIdOf(id, digits)]);
}

export const renameIn = (text: string, renamed: ReadonlyMap<string, string>): string =>
  renamed.size === 0 ? text : text.replaceAll(/[\w@.:-]+/g, (word) => renamed.get(word) ?? word);

export function withOtherIdentity(request: Captured, fields: readonly BodyField[], digits: string): Captured {
  const renew = (id: string): string => otherIdOf(id, digits);
  return {
    ...request,
    headers: request.headers.map(([name, value]) => [name, isIdHeader(name) ? renew(value) : value]),
    body: replaceFields(request.body, fields, ({ value }) => renew(value)),
  };
}
