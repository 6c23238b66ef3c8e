/** Tells a request that names itself, and so must take effect once however often it is delivered. Pure. */
import { isKeyName } from '#protocol/store-reading.ts';
import { isToken, replaceFields, type BodyField } from './body-fields.ts';
import { parseJson } from './json-text.ts';
import { fieldsIn, isAuthenticated, type Captured } from './learned-requests.ts';

const IDENTITY_HEADER = /idempotency|signature|hmac|delivery|(?:webhook|event|svix)-id/i;
const [IDEMPOTENCY_FIELD, DELIVERY_FIELD] = [/^idempotency_?key$/i, /^(?:webhook|event|delivery)_?id$/i];
const IDEMPOTENCY_ENTRY = /"idempotency_?key"\s*:\s*(?:"[^"]|[1-9])/i;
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

/** A webhook may be known by its payment or its message. A request with a URL rather registers a webhook. */
function namesNewRecord(request: Captured, earlier: readonly Captured[]): boolean {
  const fields = fieldsIn(request);
  const isNew = (id: string): boolean =>
    !isSupplied(id, request, earlier) &&
    earlier.every(({ startUs, body }) => startUs >= request.startUs || !body.includes(id));
  return (
    fields.every(({ value }) => !/^https?(?::|%3A)/i.test(value)) &&
    fields.some(({ name, value }) => isKeyName(name) && TYPED_ID.test(value) && isNew(value))
  );
}

/** As `clientMessageId` does at `/messages`. A `clientSessionId` stays the same from request to request. */
function namesOwnRecord(name: string, target: string): boolean {
  const noun = /^client_?([a-z]{3,}?)_?id$/i.exec(name)?.[1];
  return noun !== undefined && new RegExp(`/${noun}s?/?(?:\\?|$)`, 'i').test(target);
}

/** An id counts unless one of the `earlier` responses supplied it. */
export function hasOwnIdentity(request: Captured, earlier: readonly Captured[]): boolean {
  const { headers, body, target } = request;
  if (headers.some(([name]) => isIdentityHeader(name))) return true;
  const fields = Object(parseJson(body)) as Record<string, unknown>;
  // GraphQL and other RPC interfaces nest their arguments.
  if (IDEMPOTENCY_ENTRY.test(body)) return true;
  const isWebhook = /hook/i.test(target);
  const isOwn = (id: unknown): boolean =>
    typeof id === 'string' && (isWebhook ? TYPED_ID : GENERATED_ID).test(id) && !isSupplied(id, request, earlier);
  if (RECEIVER_PATH.test(target) && namesNewRecord(request, earlier)) return true;
  return Object.entries(fields).some(([name, value]) => {
    if (name === 'id') return fields['method'] === undefined && isOwn(value);
    if (namesOwnRecord(name, target)) return isOwn(value);
    // In a user's request, an event is more likely a concert.
    return DELIVERY_FIELD.test(name) && (isWebhook || !isAuthenticated(request)) && isOwn(value);
  });
}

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
export function withOtherIdentity(request: Captured, fields: readonly BodyField[], digits: string): Captured {
  const renew = (id: string): string => (GENERATED_ID.test(id) ? id.slice(0, -digits.length) : id) + digits;
  return {
    ...request,
    headers: request.headers.map(([name, value]) => [name, isIdHeader(name) ? renew(value) : value]),
    body: replaceFields(request.body, fields, ({ value }) => renew(value)),
  };
}
