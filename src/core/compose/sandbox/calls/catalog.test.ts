import { expect, test } from 'vitest';
import { call, inserted } from '../../resilience/experiments/experiments.testing.ts';
import { Catalog } from './catalog.ts';
import { lastWriteOf } from '../journey/smoke-test.testing.ts';

const NAMES = ['Order', 'items', 'users', 'auth.users', 'club.votes', 'north.sales', 'south.sales'];

function catalogOf(references: Record<string, string> = {}): Catalog {
  const catalog = new Catalog(
    ['db'],
    NAMES.map((table) => ({ store: 'db', table, references })),
  );
  catalog.addChanges(['users', 'south.sales', 'later'].map((table) => inserted(table, { id: 1 })));
  return catalog;
}

test.each([
  ['SELECT public.Order', [], { command: 'SELECT Order' }],
  ['INSERT ITEMS', [], { command: 'INSERT items' }],
  ['SELECT shop.items', ['shop.items'], { command: 'SELECT items' }],
  ['SELECT votes', [], { command: 'SELECT club.votes' }],
  ['SELECT auth.users', [], { command: 'SELECT auth.users' }],
  ['SELECT public.users', [], { command: 'SELECT users' }],
  ['SELECT sales', [], { command: 'SELECT south.sales' }],
  ['SELECT later', [], { command: 'SELECT later' }],
  ['SELECT users', ['users', 'public.Order'], { command: 'SELECT users', joins: ['Order'] }],
  ['SELECT a_view', ['a_view'], { command: 'SELECT a_view', joins: ['*'] }],
  ['COMMIT', [], { command: 'COMMIT' }],
])('%s, joined with %j, is %j', (command, joined, resolved) => {
  expect(catalogOf().resolve(call(command), joined)).toEqual(resolved);
});

test('an encrypted call may use any table, and a call to another service none', () => {
  expect(catalogOf().resolve(call('', { command: null }))).toEqual({ command: null, joins: ['*'] });
  expect(catalogOf().resolve(call('POST /items', { to: 'files' }))).toEqual({ command: 'POST /items' });
});

test.each([
  ['a field whose column refers to the new user', { author: 1 }, { author_id: 'users' }, ['/users']],
  ['a column that refers to another table', { author: 1 }, { author_id: 'items' }, []],
  ['a column without a foreign key', { author: 1 }, {}, []],
  ['a number that only equals the id', { quantity: 1 }, { author_id: 'users' }, []],
])('the source of an id, for %s', (_, body, references, sources) => {
  const catalog = catalogOf(references);
  const step = (target: string, sent: object, row: ReturnType<typeof inserted>) => ({
    target,
    body: sent,
    response: { status: 201, headers: {}, body: JSON.stringify({ id: row.after?.['id'] }) },
    records: catalog.recordsIn([row]),
  });
  const { template } = lastWriteOf([
    step('/users', { name: 'Ada' }, inserted('users', { id: 1 })),
    step('/orders', body, inserted('Order', { id: 7, author_id: 1, quantity: 1 })),
  ]);
  expect(template.carried.map(({ source }) => source.captured.target)).toEqual(sources);
});
