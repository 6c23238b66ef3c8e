/** Tells a request that names itself, and so must take effect once however often it is delivered. Pure. */
import type { Captured } from './learned-requests.ts';

const IDENTITY_HEADER = /idempotency|signature|hmac|delivery|(?:webhook|event)-id/i;
/** Shorter ids and numbers more likely name a record, or a call in JSON-RPC. */
const GENERATED_ID = /^(?=.*\d)(?=.*[a-z])[\w-]{12,}$/i;

/** An id counts unless one of the `earlier` responses supplied it. */
export function hasOwnIdentity({ headers, body, startUs }: Captured, earlier: readonly Captured[]): boolean {
  if (headers.some(([name]) => IDENTITY_HEADER.test(name))) return true;
  const { id, method } = fieldsOf(body);
  if (typeof id !== 'string' || method !== undefined || !GENERATED_ID.test(id)) return false;
  return !earlier.some((other) => other.startUs < startUs && other.response.body?.includes(id));
}

function fieldsOf(body: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(body)) as Record<string, unknown>;
  } catch {
    return {};
  }
}
