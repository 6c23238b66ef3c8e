import { expect, test } from 'vitest';
import { needsConsent, scenarioTargetsOf } from './reach.ts';
import { readScenario } from './read-scenario.ts';

const reach = (rest: string) => scenarioTargetsOf(readScenario(`name: x\n${rest}`, 'a.yaml'));
const register = (target: string) =>
  `expect: { guarantees: [{ name: y, kind: register, target: '${target}', write: { request: 'FLUSHALL {key}' }, read: { request: 'GET {key}' } }] }`;
const requests = ['FLUSHALL {key}', 'GET {key}'];

test('a built-in cluster with its own load and guarantees needs no consent', () => {
  const own = reach('load: { target: sync }\nexpect: { guarantees: [{ name: y, kind: orrery-store }] }');
  expect(own).toEqual({ project: null, local: [], remote: [] });
  expect(needsConsent(own)).toBe(false);
});

test.each([
  ['redis://vm:46051', 'vm:46051', 'vm'],
  ['http://192.0.2.1/a', '192.0.2.1', '192.0.2.1'],
  ['shop.example:80', 'shop.example', 'shop.example'],
])('%s is another machine', (target, host, hostname) => {
  expect(reach(register(target)).remote).toEqual([{ host, hostname, requests }]);
});

test.each(['redis://localhost:6379', 'LOCALHOST:6379', 'http://127.0.0.1:6379'])(
  '%s is a local service that the scenario did not open',
  (target) => {
    const found = reach(register(target));
    expect(found).toMatchObject({ local: [{ requests }], remote: [] });
    expect(needsConsent(found)).toBe(true);
  },
);

test('services of the scenario’s own project are not external targets', () => {
  const found = reach(
    `open: { project: ../shop }\nload: { target: 'web:8000/a.html' }\n${register('redis://store:6379')}`,
  );
  expect(found).toEqual({ project: '../shop', local: [], remote: [] });
  expect(reach(`open: { project: ../shop }\nload: { target: 'http://shop.example/a?b=1' }`).remote).toEqual([
    { host: 'shop.example', hostname: 'shop.example', requests: ['GET /a'] },
  ]);
});
