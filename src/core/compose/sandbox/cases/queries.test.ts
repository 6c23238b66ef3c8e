import { expect, test } from 'vitest';
import { call } from '../../resilience/experiments/experiments.testing.ts';
import { onlyReads } from './queries.ts';

const [read, redis] = [call('SELECT products'), { to: 'redis' }];

test.each([
  ['a read in a transaction', [call('BEGIN'), read, call('COMMIT')], true],
  ['a read behind a proxy', [call('POST /find', { from: 'proxy', to: 'api' }), read], true],
  ['a read under a rate limit', [call('INCR', redis), call('EXPIRE', redis), read], true],
  ['a cart in a key that expires', [read, call('SET', redis)], false],
  ['an update to the same value', [read, call('UPDATE products')], false],
  ['a mail', [read, call('POST /send', { to: 'mailer' })], false],
  ['a change in memory', [], false],
])('%s', (_, calls, isQuery) => {
  expect(onlyReads(calls)).toBe(isQuery);
});
