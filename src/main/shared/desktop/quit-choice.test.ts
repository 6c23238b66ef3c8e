import { expect, test } from 'vitest';
import { EMPTY_SNAPSHOT, type ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { chooseQuit } from './quit-choice.ts';

const running: ClusterSnapshot = { ...EMPTY_SNAPSHOT, phase: 'running', cluster: 'c' };
const named: ClusterSnapshot = { ...running, name: 'lab' };
const open = (before: 'running' | 'stopped' | 'absent'): ClusterSnapshot => ({
  ...running,
  project: { name: 'shop', folder: '/shop', before },
});

test.each([
  ['ask', EMPTY_SNAPSHOT, { do: 'close', keepAs: undefined, project: 'as-before' }],
  ['ask', { ...running, phase: 'stopped' }, { do: 'close', keepAs: undefined, project: 'as-before' }],
  ['keep', { ...named, phase: 'stopping' }, { do: 'close', keepAs: undefined, project: 'as-before' }],
  ['ask', running, { do: 'ask', question: { keepAs: 'orrery-x', nodes: 0 } }],
  ['ask', named, { do: 'close', keepAs: 'lab', project: 'as-before' }],
  ['signal', running, { do: 'close', keepAs: undefined, project: 'as-before' }],
  ['signal', named, { do: 'close', keepAs: 'lab', project: 'as-before' }],
  ['remove', running, { do: 'close', keepAs: null, project: 'as-before' }],
  ['remove', named, { do: 'close', keepAs: null, project: 'as-before' }],
  ['keep', running, { do: 'close', keepAs: 'orrery-x', project: 'as-before' }],
  ['keep', named, { do: 'close', keepAs: 'lab', project: 'as-before' }],
] as const)('quit intent %s', (wish, snapshot, choice) => {
  expect(chooseQuit(wish, snapshot, 'orrery-x')).toEqual(choice);
});

test.each([
  ['ask', 'running', { do: 'close', keepAs: undefined, project: 'as-before' }],
  ['ask', 'absent', { do: 'ask', question: { project: open('absent').project } }],
  ['ask', 'stopped', { do: 'ask', question: { project: open('stopped').project } }],
  ['keep', 'absent', { do: 'close', keepAs: undefined, project: 'leave' }],
  ['remove', 'absent', { do: 'close', keepAs: undefined, project: 'as-before' }],
  ['signal', 'absent', { do: 'close', keepAs: undefined, project: 'as-before' }],
] as const)('quit intent %s with an open project that was %s', (wish, before, choice) => {
  expect(chooseQuit(wish, open(before), 'orrery-x')).toEqual(choice);
});
