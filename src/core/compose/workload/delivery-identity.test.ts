import { expect, test } from 'vitest';
import { hasOwnIdentity, identityFieldsOf, hasExpiringSignature, withOtherIdentity } from './delivery-identity.ts';
import type { Captured } from './learned-requests.ts';

const request = (body: unknown, headers: [string, string][] = [], more = {}) =>
  ({ body: JSON.stringify(body), headers, startUs: 2, ...more }) as Captured;
const ID = 'evt_1a2b3c4d5e6f';

test.each([
  ['a signature', request({}, [['Stripe-Signature', 't=1']]), true],
  ['an idempotency key', request({}, [['Idempotency-Key', '1']]), true],
  ['an id of its own', request({ id: ID }), true],
  ['the id of its event', request({ event_id: ID }), true],
  ['an event for which a user books', request({ eventId: ID }, [['Authorization', 'Bearer a']]), false],
  ['an idempotency key in its body', request({ idempotencyKey: '1' }), true],
  ['an idempotency key in its variables', request({ variables: { input: { idempotencyKey: 'a' } } }), true],
  ['an empty idempotency key', request({ idempotency_key: '', input: { idempotencyKey: null } }), false],
  ['a short id', request({ id: 'sku_1' }), false],
  ['a short id, to a webhook', request({ id: 'evt_1' }, [], { target: '/stripe/webhook' }), true],
  [
    'an event’s id and a cookie, to a webhook',
    request({ event_id: ID }, [['Cookie', 'a=b']], { target: '/hooks' }),
    true,
  ],
  ['a payment’s id, to a webhook', request({ data: { payment_id: 'pi_1' } }, [], { target: '/webhooks/pay' }), true],
  [
    'a URL for a new webhook',
    request({ shop_id: 'shop_1', url: 'https://a.test' }, [], { target: '/webhooks' }),
    false,
  ],
  ['an id, to test a webhook', request({ shop_id: 'shop_1' }, [], { target: '/webhooks/3/test' }), false],
  ['the client’s id for its record', request({ clientMessageId: ID }, [], { target: '/rooms/1/messages' }), true],
  ['the client’s id for something else', request({ client_room_id: ID }, [], { target: '/rooms/1/messages' }), false],
  ['a number', request({ id: 7 }), false],
  ['the id of a JSON-RPC call', request({ id: ID, method: 'add' }), false],
  ['no JSON object', request(null), false],
])('a request with %s', (_, captured, expected) => {
  expect(hasOwnIdentity(captured, [])).toBe(expected);
});

test('an id that an earlier response supplied names a record', () => {
  const earlier = request({}, [], { startUs: 1, response: { body: `{"id":"${ID}"}` } });
  expect(hasOwnIdentity(request({ id: ID }), [earlier])).toBe(false);
});

test('another identity keeps the format of a long id, and the ids that responses have supplied', () => {
  const sent = request({ id: ID, order: 'ord_7', charge: 'ch_1' }, [['X-Signature', 'a1']]);
  const earlier = request({}, [], { startUs: 1, response: { body: '{"id":"ord_7"}' } });
  const others = identityFieldsOf(sent, [earlier]).map((fields) => withOtherIdentity(sent, fields, '99'));
  expect(others.map(({ body }) => Object.values(JSON.parse(body)).join(' '))).toEqual([
    'evt_1a2b3c4d5e99 ord_7 ch_1',
    `${ID} ord_7 ch_199`,
    'evt_1a2b3c4d5e99 ord_7 ch_199',
  ]);
  expect(others[0]?.headers).toEqual(sent.headers);
});

test.each([
  [{ 'Stripe-Signature': 't=1798966800,v1=5257a869' }, true],
  [{ 'webhook-signature': 'v1,g0hM9SsE', 'webhook-timestamp': '1798966800' }, true],
  [{ 'X-Hub-Signature-256': 'sha256=1798966800ab' }, false],
  [{ 'X-Timestamp': '1798966800' }, false],
])('the signature in %j expires: %s', (headers, expires) => {
  expect(hasExpiringSignature(request({}, Object.entries(headers)))).toBe(expires);
});
