import { expect, test } from 'vitest';
import type { Captured } from './learned-requests.ts';
import { redeemsToken } from './redeemed-tokens.ts';

const ACCESS = '0123456789abcdef0123';
let clockUs = 0;

function exchange(line: string, body: object, response: object = {}, authorization = ''): Captured {
  const [method, target] = line.split(' ');
  const headers = [['content-type', 'application/json'], ...(authorization ? [['authorization', authorization]] : [])];
  const place = { node: 'web', port: 80, contentType: '', location: '', startUs: (clockUs += 1), endUs: clockUs };
  const received = { status: 200, headers: {}, body: JSON.stringify(response) };
  return { ...place, method, target, headers, body: JSON.stringify(body), status: 200, response: received } as Captured;
}
const login = exchange('POST /login', { password: 'first' });
const use = exchange('GET /me', {}, {}, `Bearer ${ACCESS}`);

test.each([
  ['a reset', true, exchange('POST /recover', { token: 'a', password: 'second' })],
  ['an authorization code', true, exchange('POST /oauth/token', { code: 'a' }, { access: 'f'.repeat(20) })],
  ['a link whose session is used', true, exchange('POST /links/open', { token: 'a' }, { access: ACCESS })],
  ['a cancellation that returns an id', false, exchange('POST /orders/7/cancel', {}, { id: 'f'.repeat(20) })],
  ['a request within that session', false, exchange('POST /orders/7/cancel', {}, { access: ACCESS }, ACCESS)],
  ['a change of the password', false, exchange('POST /password', { old_password: 'x', new_password: 'y' })],
  ['a write that the password confirms', false, exchange('POST /account/close', { password: 'first' })],
  ['a deletion', false, exchange('DELETE /account', { password: 'other' })],
  ['a setting of OAuth', false, exchange('POST /oauth/clients/7/disable', {})],
])('%s redeems a token: %s', (_, expected, request) => {
  expect(redeemsToken(request, [login, request, use])).toBe(expected);
});
