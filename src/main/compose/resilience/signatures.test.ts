import { createHmac } from 'node:crypto';
import { expect, test } from 'vitest';
import { specOf, type Captured } from '#core/compose/workload/learned-requests.ts';
import { bodyOf } from '#core/shared/input/request-spec.ts';
import { signerOf } from './signatures.ts';

const captured = (headers: Record<string, string>, body: string) =>
  ({ node: 'api', port: 80, method: 'POST', target: '/hook', headers: Object.entries(headers), body }) as Captured;
const hmac = (
  text: string,
  encoding: 'hex' | 'base64' = 'hex',
  algorithm = 'sha256',
  key: string | Buffer = 'whsec_c2VjcmV0',
) => createHmac(algorithm, key).update(text).digest(encoding);

const SENDERS: Record<string, (time: number, body: string) => Record<string, string>> = {
  GitHub: (_, body) => ({
    'X-Hub-Signature': `sha1=${hmac(body, 'hex', 'sha1')}`,
    'X-Hub-Signature-256': `sha256=${hmac(body)}`,
  }),
  Shopify: (_, body) => ({ 'X-Shopify-Hmac-Sha256': hmac(body, 'base64'), 'X-Timestamp': '1700000000' }),
  Stripe: (time, body) => ({ 'Stripe-Signature': `t=${time},v1=${hmac(`${time}.${body}`)},v0=${'0'.repeat(64)}` }),
  Paddle: (time, body) => ({ 'Paddle-Signature': `ts=${time};h1=${hmac(`${time}:${body}`)}` }),
  Slack: (time, body) => ({
    'X-Slack-Signature': `v0=${hmac(`v0:${time}:${body}`)}`,
    'X-Slack-Request-Timestamp': `${time}`,
  }),
  'Standard Webhooks': (time, body) => ({
    'webhook-id': `msg_${body.length}`,
    'webhook-timestamp': `${time}`,
    'webhook-signature': `v1,${hmac(`msg_${body.length}.${time}.${body}`, 'base64', 'sha256', Buffer.from('secret'))}`,
  }),
  'a sender that counts milliseconds': (time, body) => ({
    'X-Signature': hmac(`${time}000.${body}`, 'hex', 'sha512'),
    'X-Timestamp': `${time}000`,
  }),
};

test.each(Object.entries(SENDERS))('signs another body at a later time as %s does', (_, headersOf) => {
  const [body, other] = ['{"name":"Zoë"}', '{"name":"Chloë"}'];
  const bytes = (text: string) => Buffer.from(text).toString('latin1');
  const sent = captured(headersOf(1_798_966_800, body), bytes(body));
  const sign = signerOf(sent, ['postgres://db', 'whsec_c2VjcmV0'], () => 1_798_970_400_000);
  const expected = headersOf(1_798_970_400, other);
  const spec = specOf({ kind: 'write', captured: sent });
  const headers = { ...spec.headers, ...(expected['webhook-id'] && { 'webhook-id': expected['webhook-id'] }) };
  const signed = sign?.({ ...spec, headers, ...bodyOf(bytes(other)) });
  expect(Object.entries(signed?.headers ?? {}).map(String)).toEqual(Object.entries(expected).map(String));
});

test.each([
  [
    "It's a Secret to Everybody",
    { 'X-Hub-Signature-256': 'sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17' },
    'Hello, World!',
  ],
  [
    'whsec_plJ3nmyCDGBKInavdOK15jsl',
    {
      'svix-id': 'msg_loFOjxBNrRLzqYUf',
      'svix-timestamp': '1731705121',
      'svix-signature': 'v1,rAvfW3dJ/X/qxhsaXPOyyCGmRKsaKWcsNccKXlIktD0=',
    },
    '{"event_type":"ping","data":{"success":true}}',
  ],
])("recognizes a sender's published example by %s, and by no other secret", (secret, headers, body) => {
  expect(signerOf(captured(headers, body), [secret])).toBeDefined();
  expect(signerOf(captured(headers, body), [`x${secret.slice(1)}`, ''])).toBeUndefined();
});
