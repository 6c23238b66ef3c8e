import { expect, test } from 'vitest';
import { isVerified, type Measure } from '#core/shared/faults/fault.ts';
import { projectResidue } from '../../compose/project/project-faults.ts';
import type { ProjectSession } from '../../compose/project/project-session.ts';
import type { Journal } from '../store/journal.ts';
import { measurePauseState, verifyCleanup } from './verify-cleanup.ts';

const journal = { record: () => undefined } as unknown as Journal;

test.each([
  ['nothing is left', 'running', { own: 0, others: 0 }, { clean: true }],
  ['a rule is left in the kernel', 'running', { own: 1, others: 0 }, { clean: false }],
  ['a container is still paused', 'paused', { own: 0, others: 0 }, { clean: false }],
  ['a tap does not respond', 'running', null, { clean: null, unknown: 'the rules of api could not be read' }],
  ['another process has a fault', 'running', { own: 0, others: 1 }, { clean: null }],
])('the check after healing a project: %s', async (_, state, rules, proof) => {
  const project = {
    refresh: async () => undefined,
    containers: [{ node: 'api', container: { state } }],
    taps: { ruleCounts: async () => [{ node: 'api', rules }] },
  } as unknown as ProjectSession;
  expect(await verifyCleanup(journal, () => projectResidue(project), 0)).toMatchObject(proof);
});

test('an empty list of checks is not reported as clean', async () => {
  expect(await verifyCleanup(journal, async () => [], 0)).toMatchObject({ clean: null });
});

test('a fault is verified only by a measured effect', () => {
  const cut: Measure = { subject: 'a→b', quantity: 'passed', asked: 0, found: 0, ok: true, of: 5 };
  const silent: Measure = { ...cut, found: null, ok: null, of: 0 };
  const uncovered: Measure = { subject: 'a→c', quantity: 'rules', asked: 1, found: 0, ok: null };
  expect(isVerified([cut, silent])).toBe(true);
  for (const measures of [
    [],
    [silent],
    [cut, uncovered],
    [cut, { ...cut, ok: false }],
    [measurePauseState('a', 'exited', 1)],
  ])
    expect(isVerified(measures)).toBe(false);
});
