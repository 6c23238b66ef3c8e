import { expect, test } from 'vitest';
import { Values } from '../../resilience/experiments/model/encode.ts';
import { call, inserted } from '../../resilience/experiments/experiments.testing.ts';
import { asOtherRequest, beginsAnew, ownCartsOf, siblingsOf, type FreshCopy } from './fresh-copies.ts';
import { lastWriteOf } from './smoke-test.testing.ts';

/** Each line is a request, its body, and the id in its response. */
const lastOf = (...lines: [string, object, number][]) =>
  lastWriteOf(
    lines.map(([target, body, id]) => ({
      target,
      body,
      response: { status: 201, headers: {}, body: JSON.stringify({ id, ...body }) },
    })),
  );

/** The requests of one copy, whose steps all get the id 9. */
async function requestsOf(copy: FreshCopy): Promise<string[]> {
  const sent: string[] = [];
  const prepared = await copy.prepare('zqmark', async ({ spec }) => {
    sent.push(spec.address);
    return { status: 201, headers: {}, body: '{"id":9}' };
  });
  return [...sent, prepared?.request.spec.address ?? 'none'];
}

test('another client fills a cart of its own, with the same product', async () => {
  const { template } = lastOf(
    ['/carts', {}, 1],
    ['/products', { name: 'Teapot' }, 4],
    ['/carts/1/items', { productId: 4 }, 1],
    ['/carts/1/checkout', {}, 1],
  );
  const copies = ownCartsOf(template.history, template, ({ captured }) => captured.target === '/products');
  expect(await Promise.all(copies.map(requestsOf))).toEqual([
    ['web:80/carts', 'web:80/carts/9/items', 'web:80/carts/9/checkout'],
  ]);
});

test('another member is created for a shared show, although the show came later', async () => {
  const { template } = lastOf(
    ['/members', {}, 5],
    ['/shows', { seats: 8 }, 4],
    ['/shows/4/passes', { memberId: 5 }, 1],
  );
  const copies = ownCartsOf(template.history, template, ({ captured }) => captured.target === '/shows');
  expect(await Promise.all(copies.map(requestsOf))).toEqual([['web:80/members', 'web:80/shows/4/passes']]);
});

test('each named record has a sibling, which comes from the step that created it', async () => {
  const { template } = lastOf(['/users', {}, 5], ['/posts', { userId: 5 }, 4], ['/posts/4/likes', { userId: 5 }, 1]);
  expect(await Promise.all(siblingsOf(template.history, template).flat().map(requestsOf))).toEqual([
    ['web:80/posts', 'web:80/posts/9/likes'],
    ['web:80/users', 'web:80/posts/4/likes'],
  ]);
});

test('a record in the path has no sibling if another named one belongs to it', async () => {
  const { template } = lastOf(['/boards', {}, 5], ['/boards/5/cards', {}, 4], ['/boards/5/cards/4/done', {}, 1]);
  expect(await Promise.all(siblingsOf(template.history, template).flat().map(requestsOf))).toEqual([
    ['web:80/boards/5/cards', 'web:80/boards/5/cards/9/done'],
  ]);
});

test('a record with an id of the client’s is also offered with another one, in the same format', async () => {
  const externalId = '0b9f6c1e-52a7-4c3d-9e10-7a1b2c3d4e5f';
  const { template } = lastOf(['/tickets', { externalId, queueId: 'q1' }, 7], ['/tickets/7/claim', {}, 7]);
  const bodies: unknown[] = [];
  const [copies = []] = siblingsOf(template.history, template);
  for (const [serial, copy] of [...copies, ...copies.slice(-1)].entries())
    await copy.prepare(`zqmark${serial}`, async ({ spec }) => (bodies.push(JSON.parse(atob(spec.body ?? ''))), null));
  const renewed = { externalId: expect.stringMatching(/^0b9f6c1e-52a7-4c3d-9e10-7a1b\d{8}$/), queueId: 'q1' };
  expect(bodies).toEqual([{ externalId, queueId: 'q1' }, renewed, renewed]);
  expect(bodies[1]).not.toEqual(bodies[2]);
});

test('a cart with a name is also offered under another name', async () => {
  const { template } = lastOf(['/lists', { name: 'Wishes' }, 7], ['/lists/7/entries', { text: 'A shelf' }, 3]);
  const bodies: unknown[] = [];
  for (const copy of ownCartsOf(template.history, template, () => false))
    await copy.prepare('zqmark', async ({ spec }) => (bodies.push(atob(spec.body ?? '')), null));
  expect(bodies).toEqual(['{"name":"Wishes"}', expect.stringContaining('zqmark')]);
});

test('fresh texts are tried before the steps, which start from their own state', () => {
  const write = lastOf(['/lists', { name: 'Wishes' }, 7], ['/lists/7/entries', { text: 'A shelf' }, 3]);
  const copies = [...write.freshCopies()];
  expect(copies.map(({ state, steps }) => [state, steps.length])).toEqual([
    [1, 0],
    [0, 1],
    [0, 1],
  ]);
});

test.each([
  ['the id of a webhook', '/webhooks/mail', 'id', true],
  ['an idempotency key', '/orders', 'idempotencyKey', true],
  ['the id of a product', '/orders', 'productId', false],
])('whether another client changes %s', async (_, path, name, isRenamed) => {
  const { template } = lastOf(['/carts', {}, 7], [path, { [name]: 'ab12', cartId: 7, note: 'ab123' }, 3]);
  const [copy] = ownCartsOf(template.history, template, () => false);
  const prepared = await copy?.prepare('zqmark', async () => ({ status: 201, headers: {}, body: '{"id":9}' }));
  const id = isRenamed ? expect.stringMatching(/^ab12\d{8}$/) : 'ab12';
  expect(JSON.parse(atob(prepared?.request.spec.body ?? ''))).toEqual({ [name]: id, cartId: 9, note: 'ab123' });
});

test('a variant gets another delivery id, unless its signature cannot be renewed', () => {
  const idsOf = (headers: Record<string, string>) => {
    const response = { status: 200, headers: {}, body: '{}' };
    const { template } = lastWriteOf([{ target: '/hooks/pay', body: { id: 'evt_1' }, headers, response }]);
    const variant = asOtherRequest(template.history, template, template.noted.captured);
    return [JSON.parse(variant.body).id, new Map(variant.headers).get('x-delivery')];
  };
  const [id, delivery] = idsOf({ 'x-delivery': 'evt_1' });
  expect([id, delivery]).toEqual([expect.stringMatching(/^evt_1\d{8}$/), id]);
  expect(idsOf({ 'x-delivery': 'evt_1', 'x-signature': 'abc' })).toEqual(['evt_1', 'evt_1']);
});

test('a cart in a session is first filled again without the steps that came before that session', async () => {
  const ok = (body: object, headers = {}) => ({ status: 200, headers, body: JSON.stringify(body) });
  const headers = { cookie: 'cart=0123456789abcdef' };
  const write = lastWriteOf([
    { target: '/products', body: {}, response: ok({ id: 41 }) },
    { target: '/cart/items', body: { productId: 41 }, response: ok({}, { 'set-cookie': headers.cookie }) },
    { target: '/cart/pay', body: {}, headers, response: ok({}) },
  ]);
  const [first] = write.freshCopies();
  expect([first?.state, first && (await requestsOf(first))]).toEqual([1, ['web:80/cart/items', 'web:80/cart/pay']]);
  expect([...write.freshCopies()].map(({ state }) => state)).toContain(0);
});

const [INSERT, UPDATE] = [call('INSERT orders'), call('UPDATE orders')];

test.each([
  ['creates the order that the smoke test has changed', [], UPDATE, INSERT, true],
  ['creates one, as the smoke test has', ['db: orders'], INSERT, INSERT, false],
  ['has an upsert that now finds no row', [], INSERT, INSERT, false],
  ['has a job that creates one', [], UPDATE, { ...INSERT, isJob: true as const }, false],
])('whether a repeat begins anew if it %s', (_, appended, original, repeated, expected) => {
  const repeat = { calls: [repeated], changes: new Values().encode([inserted('orders', { id: 2 })]) };
  expect(beginsAnew({ changed: ['db: orders'], appended, ownCalls: [original] }, repeat)).toBe(expected);
});
