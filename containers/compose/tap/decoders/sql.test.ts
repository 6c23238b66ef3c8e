import { expect, test } from 'vitest';
import type { Decoder } from './decoder.ts';
import { mysql } from './mysql.ts';
import { postgres } from './postgres.ts';
import { Query } from './sql.ts';

const bytes = (text: string) => Uint8Array.from(text, (letter) => letter.charCodeAt(0));
const commandsOf = ({ request }: Decoder, text: string) => {
  const seen = request(bytes(text), 0, text.length);
  return typeof seen === 'object' ? seen?.commands : seen;
};

test.each([
  ['select id, name from "orders" where id = 1', 'SELECT orders'],
  ['/* app */ INSERT INTO shop.users (a) VALUES (1)', 'INSERT shop.users'],
  ['-- why\n  update only users set a = 1', 'UPDATE users'],
  ['DELETE FROM `carts`', 'DELETE carts'],
  ['CREATE TABLE IF NOT EXISTS a (id int)', 'CREATE a'],
  ['SELECT "public"."User"."id" FROM "public"."User"', 'SELECT public.User'],
  ['SELECT EXTRACT(YEAR FROM created_at) FROM orders', 'SELECT orders'],
  ["SELECT trim(both ' ' from name), a IS DISTINCT FROM 17 FROM users", 'SELECT users'],
  ["SELECT send('a letter from ada')", 'SELECT'],
  ["CALL send('it\\'s from ada', \"and from bob\", $$from eve$$, 'cut from", 'CALL'],
  ['BEGIN', 'BEGIN'],
  ['', '?'],
])('%j is %s', (query, name) =>
  expect(new Query(bytes(query), query.includes('`') ? 'mysql' : 'postgres').name).toBe(name),
);

test('PostgreSQL: a prepared query keeps its name on every execution', () => {
  const message = (kind: string, content = '') => `${kind}\0\0\0${String.fromCharCode(content.length + 4)}${content}`;
  const run = (name: string) => message('B', `\0${name}\0\0\0`) + message('E', '\0\0\0\0\0');
  const decoder = postgres.decoder();
  const first = message('P', 's1\0SELECT 1 FROM users\0\0\0') + run('s1') + message('S');
  expect(commandsOf(decoder, first)).toEqual(['SELECT users']);
  expect(commandsOf(decoder, run('s1') + run('older') + message('S'))).toEqual(['SELECT users', '?']);
});

test('MySQL: a prepared query keeps its name on every execution', () => {
  const packet = (number: number, content: string) => `${String.fromCharCode(content.length, 0, 0, number)}${content}`;
  const decoder = mysql.decoder();
  const run = packet(0, '\x17\x07\0\0\0\0\x01\0\0\0');
  expect(commandsOf(decoder, packet(0, '\x16SELECT 1 FROM users'))).toEqual(['SELECT users']);
  expect(commandsOf(mysql.decoder(), run)).toEqual(['EXECUTE']);
  const prepared = packet(1, '\0\x07\0\0\0\x01\0\0\0\0\0\0');
  commandsOf(decoder, packet(0, '\x16SELECT 1 FROM users'));
  decoder.response(bytes(prepared), 0, prepared.length);
  expect(commandsOf(decoder, run + packet(0, '\x0e'))).toEqual(['SELECT users', 'PING']);
});

const COLUMNS = Array.from({ length: 40 }, (_, index) => `"public"."order_items"."column_${index}"`).join(', ');

test.each([
  ['DELETE orders', 'WITH x AS (SELECT max(id) FROM items) DELETE FROM orders'],
  ['INSERT log', 'with a(n) as (select 1), b as (delete from items returning *) insert into log select * from b'],
  ['SELECT items', 'WITH RECURSIVE x AS (SELECT id FROM items) SELECT * FROM x'],
  ['SELECT orders', 'WITH i AS (SELECT id FROM items), o AS (INSERT INTO orders TABLE i RETURNING id) SELECT * FROM o'],
  ['UPDATE my-shop.order-items', 'UPDATE "my-shop"."order-items" SET n = n-1'],
  ['WITH items', 'WITH x AS (SELECT id FROM items WHERE'],
  ['SELECT bücher', 'SELECT * FROM bücher'],
  ['SELECT 注文', 'SELECT * FROM "注文"'],
  ['SELECT order_items', `SELECT ${COLUMNS} FROM order_items`],
])('a UTF-8 query is named %s', (name, query) => {
  const encoded = Buffer.from(query);
  expect(new Query(encoded, 'postgres').name).toBe(name);
});

test.each([
  [
    'select 1 from "public"."a" t inner join "b" on t.id = b.id left join (c join d using (id)) on true',
    'public.a b c d',
  ],
  ['select 1 from a where exists (select 1 from b) order by x, y', 'a b'],
  ['select 1 from a as x, b y, c where 1 = 1', 'a b c'],
  ['with recent as (select * from a) select * from recent, b', 'a b'],
  ['select * from (select id from a) s, lateral unnest(s.tags)', 'a'],
  ['update a set n = extract(year from at) from b', 'b'],
  ["insert into a values ('from secret')", ''],
])('%s takes rows from: %s', (sql, sources) => {
  expect(new Query(bytes(sql), 'postgres').sources.join(' ')).toBe(sources);
});
