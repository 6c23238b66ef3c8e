import { expect, test } from 'vitest';
import { findIn, hasWords } from './find.ts';

test.each([
  ['Réglages', 'reglages', true],
  ['Kill worker-1', 'worker 1', true],
  ['Kill worker-1', 'worker kill', true],
  ['Kill worker-1', 'worker 2', false],
  ['Settings', '', true],
])('%s is found by “%s”: %s', (text, query, expected) => {
  expect(hasWords(text, query)).toBe(expected);
});

test('label matches rank above description matches', () => {
  const groups = [
    { group: 'a', actions: [{ label: 'Stop', description: 'ends the load' }] },
    { group: 'b', actions: [{ label: 'Load' }, { label: 'Tasks' }] },
  ];
  expect(findIn(groups, 'load').map(({ group, actions }) => [group, actions.length])).toEqual([
    ['b', 1],
    ['a', 1],
  ]);
});
