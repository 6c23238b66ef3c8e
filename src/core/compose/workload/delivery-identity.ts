/** Tells a request that names itself, and so must take effect once however often it is delivered. Pure. */
import { parseJson } from './json-text.ts';
import { isAuthenticated, type Captured } from './learned-requests.ts';

const IDENTITY_HEADER = /idempotency|signature|hmac|delivery|(?:webhook|event)-id/i;
const [IDEMPOTENCY_FIELD, DELIVERY_FIELD] = [/^idempotency_?key$/i, /^(?:webhook|event|delivery)_?id$/i];
/** Shorter ids and numbers more likely name a record, or a call in JSON-RPC. */
const GENERATED_ID = /^(?=.*\d)(?=.*[a-z])[\w-]{12,}$/i;
/** A smoke test may give a webhook a short one, such as `evt_1`. */
const TYPED_ID = /^(?=.*\d)(?=.*[a-z])[\w-]+$/i;

/** An id counts unless one of the `earlier` responses supplied it. */
export function hasOwnIdentity(request: Captured, earlier: readonly Captured[]): boolean {
  const { headers, body, startUs, target } = request;
  if (headers.some(([name]) => IDENTITY_HEADER.test(name))) return true;
  const fields = Object(parseJson(body)) as Record<string, unknown>;
  const isWebhook = /hook/i.test(target);
  const isOwn = (id: unknown): boolean =>
    typeof id === 'string' &&
    (isWebhook ? TYPED_ID : GENERATED_ID).test(id) &&
    !earlier.some((other) => other.startUs < startUs && other.response.body?.includes(id));
  return Object.entries(fields).some(([name, value]) => {
    if (name === 'id') return fields['method'] === undefined && isOwn(value);
    if (IDEMPOTENCY_FIELD.test(name)) return Boolean(value);
    // In a user's request, an event is more likely a concert.
    return DELIVERY_FIELD.test(name) && (isWebhook || !isAuthenticated(request)) && isOwn(value);
  });
}
