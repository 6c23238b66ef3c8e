import { expect, test } from 'vitest';
import { captured } from './captured.testing.ts';
import type { Captured } from './learned-requests.ts';
import { actionOf, labelWrites } from './write-action.ts';
import { isWritePattern } from './write-pattern.ts';

const form = (body: string, target = '/a'): Captured => captured(`POST ${target}`, { body });
const json = (value: unknown): Captured =>
  captured('POST /a', { body: JSON.stringify(value), type: 'application/json' });
const next = (id: string): Captured => captured('POST /a', { headers: [['Next-Action', id.repeat(21)]], body: '[1]' });
const rpc = (method: string, params = {}): Captured => json({ jsonrpc: '2.0', id: 1, method, params });
const livewire = (name: string, method: string): Captured =>
  json({
    components: [
      {
        snapshot: JSON.stringify({ data: { name: 'Ann' }, memo: { id: 'x', name } }),
        calls: [{ path: '', method, params: [] }],
      },
    ],
  });
const suffixesOf = (requests: Captured[]): string[] =>
  labelWrites(requests.map((one) => ({ address: 'POST /a', action: actionOf(one) }))).map((label) => {
    expect(isWritePattern(label)).toBe(true);
    return label.replace(/^POST \/a ?/, '');
  });

test.each<[string, Captured[], string[]]>([
  ['MediaWiki’s API', [form('action=edit&title=A'), form('action=delete&title=A')], ['#edit', '#delete']],
  ['SvelteKit', [form('a=1', '/a?/create'), form('a=1', '/a?%2Fdelete')], ['#create', '#delete']],
  [
    'WordPress without permalinks',
    ['posts/4', 'posts/5', 'tags/2'].map((path) => form('', `/a?rest_route=/wp/v2/${path}`)),
    ['#posts', '#posts', '#tags'],
  ],
  ['Remix', [form('intent=add'), form('_action=clear-all')], ['#add', '#clear-all']],
  [
    'JSON-RPC',
    [rpc('todo.add'), rpc('todo/list'), rpc('todo.add', { a: 1 })],
    ['#todo.add', '#todo.list', '#todo.add'],
  ],
  [
    'Livewire',
    [livewire('cart', 'save'), livewire('user', 'save'), livewire('cart', '$refresh')],
    ['#cart.save', '#user.save', '#cart.refresh'],
  ],
  ['buttons', [form('id=1&commit=Save+draft'), form('id=1&commit=Delete')], ['#Save_draft', '#Delete']],
  ['fields', [json({ posts: [{ title: 'a' }] }), json({ posts: [{ status: 'b' }] })], ['#title', '#status']],
  ['values', [form('title=a&row[0]=1'), form('row[1]=1&row[2]=1&title=b')], ['', '']],
])('labels the writes of %s', (_, requests, suffixes) => {
  expect(suffixesOf(requests)).toEqual(suffixes);
  expect(suffixesOf(requests.toReversed())).toEqual(suffixes.toReversed());
});

test.each<[string, Captured[]]>([
  ['Next.js actions', [next('4a'), next('4b')]],
  ['a write with some of another’s fields', [json({ id: 1 }), json({ id: 1, title: 'a' }), json({ title: 'a' })]],
  ['fields with one last name', [json({ a: { b: 1 }, c: {} }), json({ a: {}, c: { b: 1 } })]],
])('tells apart %s', (_, requests) => {
  expect(new Set(suffixesOf(requests)).size).toBe(requests.length);
});

test('a label shows no text that a user has typed, and no token', () => {
  const requests = [form('action=call+Ann'), form('op=k3y9z81x'), json({ 'ann@corp.org': 1 }), json({ b: 1 })];
  expect(suffixesOf(requests).join()).not.toMatch(/ann|k3y|corp|org/i);
});
