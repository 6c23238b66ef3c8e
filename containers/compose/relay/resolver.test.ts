import { expect, test } from 'vitest';
import { lookupIn } from '../tap/decoders/dns.ts';
import { Resolver } from './resolver.ts';

function ask(resolver: Resolver, name: string, type = 1) {
  const labels = name.split('.').map((label) => Buffer.from([label.length, ...Buffer.from(label)]));
  const query = Buffer.concat([
    Buffer.from([7, 7, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0]),
    ...labels,
    Buffer.from([0, 0, type, 0, 1]),
  ]);
  const { response, host } = resolver.answer(query);
  const { isFound, addresses } = (response && lookupIn(response, 0, response.length)) ?? expect.unreachable();
  return [host, isFound, addresses.map((address) => address.join('.'))];
}

test('each host outside the project gets an address of its own, and a service that is down gets none', () => {
  const resolver = new Resolver({ ownNames: ['db', 'db.local'], hasNeighbours: false });
  expect(
    ['pay.example', 'Mail.example', 'pay.example', 'db', 'db.local', 'tracing'].map((name) => ask(resolver, name)),
  ).toEqual([
    ['pay.example', true, ['198.18.0.1']],
    ['mail.example', true, ['198.18.0.2']],
    ['pay.example', true, ['198.18.0.1']],
    [null, false, []],
    [null, false, []],
    [null, false, []],
  ]);
  expect(ask(resolver, 'pay.example', 28)).toEqual([null, true, []]);
});

test('a name without a dot may be a container in a shared network', () => {
  expect(ask(new Resolver({ ownNames: [], hasNeighbours: true }), 'mail')).toEqual(['mail', true, ['198.18.0.1']]);
});
