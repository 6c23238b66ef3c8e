import pg from 'pg';
import { expect, test } from 'vitest';
import { libpqCompatibleUrls } from './postgres-database.ts';

const base = 'postgres://ada:secret@db.example:5432/weather';

test.each([
  ['', [{ rejectUnauthorized: false }, false]],
  ['?sslmode=prefer', [{ rejectUnauthorized: false }, false]],
  ['?application_name=x&sslmode=require', [{ rejectUnauthorized: false }]],
  ['?sslmode=verify-full', [{}]],
  ['?sslmode=disable', [false]],
])('%j selects TLS and certificate verification as psql does', (query, ssl) => {
  const clients = libpqCompatibleUrls(base + query).map((connectionString) => new pg.Client({ connectionString }));
  expect(clients.map((client): unknown => Reflect.get(client, 'ssl'))).toEqual(ssl);
});
