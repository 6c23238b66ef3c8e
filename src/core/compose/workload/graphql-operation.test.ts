import { expect, test } from 'vitest';
import { fieldsOf, jsonValuesOf, markableOf, withPlaceholders } from './body-fields.ts';
import { captured } from './captured.testing.ts';
import { operationNames } from './graphql-operation.ts';
import { kindOf } from './learned-requests.ts';
import { toByteString } from './shell-words.ts';

test.each([
  [{ query: 'mutation Pay($a: In = {b: 1}) {\n  addPayment(a: $a) { id } }' }, ['Pay', 'addPayment']],
  [{ query: '# {x}\nmutation { paid: addPayment(note: ") } {secret") { id } }' }, ['addPayment']],
  [{ query: 'fragment F on Order { id } { orders { ...F } }' }, ['orders']],
  [{ query: 'mutation { __typename ...F } fragment F on Mutation { ...F ... on Mutation { p: pay } }' }, ['pay']],
  [{ query: 'query A { a } mutation B { b }', operationName: 'B' }, ['B', 'b']],
  [{ query: 'query A { x { y } }, mutation B @live { b }', operationName: 'B' }, ['B', 'b']],
  [{ query: 'mutation { pay(id: {carried-0}, n: {value}) {value} }' }, ['pay']],
  [{ operationName: 'Pay', extensions: {} }, ['Pay']],
  [{ query: 'lamps' }, []],
  [{ query: '{lamps} under 5' }, []],
])('names the operation of %j', (body, names) => {
  expect(operationNames('application/json', JSON.stringify(body))).toEqual(names);
});

test.each([
  [{ query: '# no mutation\n{ genes(kind: "mutation") { mutation } }' }, 'read'],
  [{ query: 'query A { a } mutation B { b }', operationName: 'A' }, 'read'],
  [{ query: 'query A { a } mutation B { b }', operationName: 'B' }, 'write'],
  [{ query: 'query A { a } mutation B { b }' }, 'write'],
  [[{ query: '{ a }' }, { query: 'mutation { b }' }], 'write'],
  [{ query: 'fragment F on Query { a }' }, 'write'],
  [{ query: '{ DELETE FROM orders; }' }, 'write'],
])('%j is a %s', (body, kind) => {
  expect(kindOf(captured('POST /graphql', { type: 'application/json', body: JSON.stringify(body) }))).toBe(kind);
});

test('marks the arguments of a document, whatever escapes precede them', () => {
  const bodyOf = (title: string, text: string): string => {
    const query = `# name: "é"\nmutation {\n\tadd(post: {title: "${title}", text: """${text}"""}, ids: [4], n: 2) { id } }`;
    return toByteString(JSON.stringify({ query }).replace('add', '\\u0061dd'));
  };
  const body = bodyOf('a \\"ü\\"', 'b\n"c" d');
  expect(withPlaceholders(body, markableOf(fieldsOf('', body)))).toBe(bodyOf('{value}', '{value}'));
  expect(jsonValuesOf('', body).slice(-2)).toMatchObject([
    { name: 'ids', value: '4', index: 0 },
    { name: 'n', value: '2', start: body.indexOf('2)') },
  ]);
});
