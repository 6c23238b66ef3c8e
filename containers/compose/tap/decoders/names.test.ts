import { expect, test } from 'vitest';
import { createRandom } from '../../../shared/algorithms/seeded-random.ts';
import { requestName, subject } from './names.ts';

test.each([
  ['/users/17/orders', '/users/*/orders'],
  ['/stock/sku-3', '/stock/*'],
  ['/users/ada@example.com', '/users/*'],
  ['/users/ada%40example.com/orders', '/users/*/orders'],
  ['/users/ada', '/users/*'],
  ['/user/settings', '/user/settings'],
  ['/user/starred/7/8', '/user/starred/*/*'],
  ['/users/mildred/followers', '/users/*/followers'],
  ['/admin/orders/7/fulfillments', '/admin/orders/*/fulfillments'],
  ['/Ticket/Modify.html', '/Ticket/Modify.html'],
  ['/apis/v1beta1/oauth2/s3/getHTTPStatus', '/apis/v1beta1/oauth2/s3/getHTTPStatus'],
  ['/users/search', '/users/search'],
  ['/reset/correct-horse-battery', '/reset/*'],
  ['/reset/kJhGfDsAqWeRtYuI', '/reset/*'],
  ['/files/kJhGfDsAqWeRtYuI', '/files/*'],
  ['/files/qwzxkvbnmtrwlpas', '/files/*'],
  ['/files/YWRhOnNlY3JldA==', '/files/*'],
  ['/orders;jsessionid=abc?token=def', '/orders'],
  ['/api/v1/getUserById', '/api/v1/getUserById'],
  ['/authentication/order-items', '/authentication/order-items'],
  ['/grpc.health.v1.Health/Check', '/grpc.health.v1.Health/Check'],
  ['/order_service.OrderService/PlaceOrder', '/order_service.OrderService/PlaceOrder'],
  ['/static/index.html', '/static/index.html'],
])('%s is shown as %s', (path, shown) => expect(requestName('GET', path)).toBe(`GET ${shown}`));

test('topics and channels are masked like paths', () => {
  expect(subject('users.ada.logged_in', '.')).toBe('users.*.logged_in');
  expect(subject('session:abcdef:events', ':')).toBe('session:*:events');
  expect(subject('chat:users.ada/typing', ':')).toBe('chat:users.*/typing');
  expect(subject('rooms/12/temperature', '/')).toBe('rooms/*/temperature');
});

test.each(
  'checkout graphql healthz readyz dashboard length objects workflows bookmarks background webhooks thumbnails quizzes getDashboard'.split(
    ' ',
  ),
)('the ordinary word %s is shown', (word) => expect(subject(`/api/${word}`, '/')).toBe(`/api/${word}`));

test.each(['/files/checkoutqzxkvb', '/files/xkqzgraphql', '/reset/checkout', '/users/dashboard'])(
  'a known word does not reveal %s',
  (path) => expect(subject(path, '/')).toMatch(/\/\*$/),
);

test('an email address in a channel name is masked whole', () => {
  expect(subject('inbox:ada.lovelace@example.org:unread', ':')).toBe('inbox:*:unread');
  expect(subject('ada.lovelace%40example.org', '.')).toBe('*');
});

const LOWER = 'abcdefghijklmnopqrstuvwxyz';
const BASE62 = `${LOWER}${LOWER.toUpperCase()}0123456789`;

test.each([
  ['base62', BASE62, 0.003],
  ['base64url', `${BASE62}-_`, 0.015],
  ['base36', `${LOWER}0123456789`, 0.01],
  ['hexadecimal', '0123456789abcdef', 0.003],
  // Some random letters form a pronounceable word, which no rule can tell from a real one.
  ['lower-case', LOWER, 0.05],
])('few random %s tokens of 8 characters are shown', (_, alphabet, ratioMax) => {
  const random = createRandom(1);
  const tokenOf = (): string =>
    Array.from({ length: 8 }, () => alphabet[Math.floor(random.next() * alphabet.length)]).join('');
  const shown = Array.from({ length: 5_000 }, tokenOf).filter((token) => subject(token, '/') !== '*');
  expect(shown.length / 5_000).toBeLessThan(ratioMax);
});
