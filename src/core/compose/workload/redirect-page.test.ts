import { expect, test } from 'vitest';
import { responseOf } from './captured.testing.ts';
import { parseRequests } from './parse-requests.ts';
import { pageRequestOf } from './redirect-page.ts';

const pageAt = (location: string) =>
  parseRequests("POST web:80/orders/new -b 'id=1; flash=old' -d a=b").map((form) =>
    pageRequestOf(form, responseOf({ status: 302, location, replyHeaders: { 'set-cookie': ['flash=new; Path=/'] } })),
  )[0];

test('the page after a form is requested with the cookies that the form has set', () => {
  const page = pageAt('7?a=1#top');
  expect(page).toMatchObject({ method: 'GET', address: 'web:80/orders/7?a=1', body: null });
  expect(Object.values(page?.headers ?? {}).flat()).toEqual(['id=1; flash=new']);
});

test.each([
  ['http://127.0.0.1:4000/thanks', 'web:80/thanks'],
  ['https://pay.example.com/thanks', undefined],
  ['/logout', undefined],
])('a redirect to %s leads to %s', (location, address) => {
  expect(pageAt(location)?.address).toBe(address);
});
