import { expect, test } from 'vitest';
import { captured } from './captured.testing.ts';
import { kindOf } from './learned-requests.ts';
import { PersistedQueries } from './persisted-queries.ts';

const query = 'query Free { free }';
const extensionsOf = (sha256Hash: string) => ({ persistedQuery: { version: 1, sha256Hash } });
const post = (hash: string, fields = {}) =>
  captured('POST /graphql', { body: JSON.stringify({ ...fields, extensions: extensionsOf(hash) }) });

test('a request with only a hash gets the document that was sent with it before', () => {
  const queries = new PersistedQueries();
  queries.complete(post('a', { query }));
  expect(['a', 'b'].map((hash) => kindOf(queries.complete(post(hash))))).toEqual(['read', 'write']);
  const get = captured(`GET /graphql?extensions=${encodeURIComponent(JSON.stringify(extensionsOf('a')))}`);
  expect(URL.parse(queries.complete(get).target, 'http://web')?.searchParams.get('query')).toBe(query);
});
