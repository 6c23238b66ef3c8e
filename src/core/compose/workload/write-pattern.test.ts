import { expect, test } from 'vitest';
import { isWritePattern, matchesWrite } from './write-pattern.ts';

test.each([
  [true, 'POST /projects/*/issues', 'POST /projects/demo/issues'],
  [true, ' post  web:80/orders/* ', 'POST /orders/*?draft=…'],
  [true, 'POST http://localhost:8080/sqllab/execute', 'POST /sqllab/execute/'],
  [true, 'POST /café', 'POST /caf%C3%A9'],
  [true, 'POST web:80/graphql?lang=… #0a1b2c', 'POST /graphql?lang=… Pay 0a1b2c'],
  [true, 'POST /graphql', 'POST /graphql Pay'],
  [true, 'POST /graphql Pay', 'POST /graphql Pay'],
  [true, 'mutation pay', 'POST /graphql Pay'],
  [true, '*', 'DELETE /orders/*'],
  [false, 'Pay', 'POST /graphql PayBack'],
  [false, 'POST /graphql #Pay', 'POST /graphql Refund'],
  [false, 'POST /a?do=save', 'POST /a?do=delete'],
  [false, 'POST /projects/*', 'POST /projects/demo/archive'],
  [false, 'POST /issues', 'POST /projects/demo/issues'],
  [false, 'POST api:80/orders', 'POST /orders'],
  [false, 'POST /a.b', 'POST /axb'],
  [false, 'POST /orders/*', 'DELETE /orders/*'],
  [false, 'orders', 'POST /orders'],
])('consent is %s: %s for %s', (isMatch, pattern, request) => {
  const [method = '', target = '', ...names] = request.split(' ');
  expect(isWritePattern(pattern)).toBe(true);
  expect(matchesWrite(pattern, { method, hosts: ['web:80', '127.0.0.1:8080'], target, names })).toBe(isMatch);
});

test('a pattern names a method and a path, or an operation', () => {
  expect(['', 'POST', '/orders', 'POST orders'].filter(isWritePattern)).toEqual([]);
});
