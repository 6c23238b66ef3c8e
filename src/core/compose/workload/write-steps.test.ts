import { expect, test } from 'vitest';
import { FORM, noted, responseOf } from './captured.testing.ts';
import type { Noted } from './learned-requests.ts';
import { ChainCopy, chainOf, chainsOf, markStep, type ChainScope, type MarkedStep } from './write-steps.ts';

const [OLD, NEW] = ['0ld+t0ken/0123456789=', 'n3w+t0ken/9876543210='];
const chain = (history: Noted[], scope: ChainScope = 'values', allowed: (label: string) => boolean = () => true) =>
  chainOf(history, history.at(-1) as Noted, scope, ({ label }) => allowed(label)).map((step) => markStep(step, []));
const labels = (...args: Parameters<typeof chain>) => chain(...args).map((step) => step.noted.label);

/** The last request of a copy whose first step gets this response. */
function copyAfter(history: Noted[], response: Parameters<typeof responseOf>[0]) {
  const steps = chain(history);
  const copy = new ChainCopy(steps, 'M');
  if (!copy.receive(steps[0] as MarkedStep, responseOf(response))) return null;
  const request = copy.request(steps.at(-1) as MarkedStep);
  return { ...request, body: atob(request.body ?? '') };
}

test('carries a short id only to where the names agree', () => {
  const history = [
    noted('POST /shops/1/carts', { reply: { user: { id: 1 }, id: 1 } }),
    noted('POST /shops/1/carts/1/pay?page=1', { body: '{"cartId":1,"productId":"1","quantity":1}' }),
  ];
  expect(copyAfter(history, { reply: '{"user":{"id":1},"id":12345678901234567891}' })).toMatchObject({
    address: 'web:80/shops/1/carts/12345678901234567891/pay?page=1',
    body: '{"cartId":12345678901234567891,"productId":"1","quantity":1}',
  });
  expect(copyAfter(history, { reply: {} })).toBeNull();
});

test('carries the id of a Location, and that of a GraphQL result', () => {
  const form = [noted('POST /drafts/new', { status: 303, location: '/drafts/7' }), noted('POST /drafts/7/publish')];
  expect(copyAfter(form, { location: '/drafts/8' })?.address).toBe('web:80/drafts/8/publish');
  const created = (id: string) => ({ reply: { data: { createDraft: { id } } } });
  const body = (id: string) => JSON.stringify({ query: `mutation { publish(id: "${id}") { id } }` });
  expect(copyAfter([noted('POST /q', created('7')), noted('POST /q', { body: body('7') })], created('8'))?.body).toBe(
    body('8'),
  );
});

test('carries a hidden input and a cookie, each in its encoding', () => {
  const page = (token: string) => ({
    reply: `<input value="${token.replace('+', '&#x2B;')}" type=hidden name="nonce">`,
    replyHeaders: { 'set-cookie': [`XSRF=c${encodeURIComponent(token.toUpperCase())}; Path=/`] },
  });
  const headers = { 'Content-Type': FORM, Cookie: 'lang=en; XSRF=old', 'X-XSRF': `c${OLD.toUpperCase()}` };
  const post = noted('POST /votes', { body: `nonce=${encodeURIComponent(OLD)}`, headers: Object.entries(headers) });
  expect(copyAfter([noted('GET /form', page(OLD)), post], page(NEW))).toMatchObject({
    body: `nonce=${encodeURIComponent(NEW)}`,
    headers: {
      Cookie: [`lang=en; XSRF=c${encodeURIComponent(NEW.toUpperCase())}`],
      'X-XSRF': [`c${NEW.toUpperCase()}`],
    },
  });
});

const bearer = { headers: Object.entries({ Authorization: `Bearer ${OLD}` }) };
const issues = { replyHeaders: { 'auth-token': OLD } };
const CHECKOUT = [
  noted('POST /items', issues),
  noted('POST /newsletter'),
  noted('GET /rates', bearer),
  noted('POST /address', { ...bearer, ...issues }),
  noted('POST /pay', bearer),
];

test('includes the writes that use the same value, and others only in the widest scope', () => {
  expect(labels(CHECKOUT, 'tokens')).toEqual(['POST /pay']);
  expect(labels(CHECKOUT)).toEqual(['POST /items', 'POST /address', 'POST /pay']);
  expect(labels(CHECKOUT, 'session')).toEqual(['POST /items', 'POST /newsletter', 'POST /address', 'POST /pay']);
});

test('tries the fewest writes of a session first', () => {
  const allowed = ['POST /profile', 'POST /basket', 'POST /buy'];
  const history = allowed.map((line) => noted(line));
  const chains = [...chainsOf(history, history[2] as Noted, allowed)];
  expect(chains.map(({ steps }) => steps.map((step) => step.noted.label))).toEqual([allowed.slice(1), allowed]);
});

test('uses no write without consent, and nothing from before a login', () => {
  expect(labels(CHECKOUT, 'session', (label) => label === 'POST /address')).toEqual(['POST /address', 'POST /pay']);
  expect(labels(CHECKOUT.toSpliced(4, 0, noted('POST /login')), 'session')).toEqual(['POST /pay']);
});

test.each(['7', '0123456789abcdef'])('never follows the id %s to existing data', (id) => {
  const sources = [
    noted('GET /items', { reply: [{ id }] }),
    noted('GET /items/latest', { reply: { id } }),
    noted('GET /', { reply: `<input type="hidden" name="id" value="${id}">` }),
    noted('POST /items', { reply: [{ id }, { id: 'other' }] }),
  ];
  expect(chain([...sources, noted(`DELETE /items/${id}`)], 'session').at(-1)?.carried).toEqual([]);
});
