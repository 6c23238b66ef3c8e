import { expect, test } from 'vitest';
import { findIn, matches } from './find.ts';

test.each([
  ['Réglages', 'reglages', true],
  ['Kill worker-1', 'worker 1', true],
  ['Kill worker-1', 'worker kill', true],
  ['Kill worker-1', 'worker 2', false],
  ['mongodb', 'db', true],
  ['Settings', '', true],
])('%s is found by “%s”: %s', (text, query, expected) => {
  expect(matches(text, query)).toBe(expected);
});

const NODES = ['master', 'worker-5', 'worker-10', 'api-gateway', 'api', 'mongodb', 'db10'];
const groupOf = (labels: string[], acts: boolean) => ({
  group: String(acts),
  acts,
  actions: labels.map((label) => ({ label })),
});
const GROUPS = [
  groupOf([...NODES, 'Load'], false),
  groupOf(['Generate load: 20 requests/s', ...NODES.map((node) => `Kill ${node}`)], true),
];

test.each([
  ['worker-5', ['worker-5']],
  ['master', ['master']],
  ['Load', ['Load']],
  ['generate', ['Generate load: 20 requests/s']],
  ['kill worker 5', ['Kill worker-5']],
  ['kill worker-1', []],
  ['kill db1', []],
  ['kill api', ['Kill api', 'Kill api-gateway']],
  ['kill db', ['Kill db10']],
])('“%s” offers %j', (query, labels) => {
  expect(findIn(GROUPS, query).flatMap(({ actions }) => actions.map(({ label }) => label))).toEqual(labels);
});
