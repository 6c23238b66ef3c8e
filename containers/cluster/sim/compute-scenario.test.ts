/** @module-tag slow */
import { computeScenario } from './compute-scenario.ts';
import { scenarioCases } from './scenario.cases.ts';

scenarioCases(computeScenario, {
  mutants: [
    { sabotage: 'ack-before-sync', faults: null, seedsMax: 20 },
    { sabotage: 'forgets-results', faults: null, seedsMax: 10 },
    { sabotage: 'accepts-stale-tokens', faults: null, seedsMax: 40 },
    { sabotage: 'one-epoch', faults: null, seedsMax: 10 },
    { sabotage: 'retries-for-ever', faults: [], seedsMax: 5 },
    { sabotage: 'answers-twice', faults: [], seedsMax: 3 },
    { sabotage: 'does-twice', faults: null, seedsMax: 20 },
    { sabotage: 'forgets-batches', faults: null, seedsMax: 5 },
    { sabotage: 'ends-batches-again', faults: null, seedsMax: 5 },
    {
      // Batches finish while the disk is stalled, and the master is killed before it resumes.
      sabotage: 'tells-ends-early',
      faults: [
        { atMs: 2_000, forMs: 600, kind: 'disk-stall', node: 'master' },
        { atMs: 2_500, forMs: 100, kind: 'kill', node: 'master', isSilent: false, isReported: false },
      ],
      seedsMax: 6,
    },
    { sabotage: 'writes-half-batches', faults: null, seedsMax: 5 },
    { sabotage: 'forgets-keys', faults: null, seedsMax: 20 },
    {
      // Declared dead behind a partition, a worker comes back as the same incarnation.
      sabotage: 'revives-the-dead',
      faults: [
        { atMs: 1_000, forMs: 3_000, kind: 'partition', side: ['worker-1'] },
        { atMs: 1_010, forMs: 1, kind: 'break', one: 'master', other: 'worker-1' },
      ],
      seedsMax: 3,
    },
    { sabotage: 'revises-outcomes', faults: [], seedsMax: 3 },
    { sabotage: 'ignores-deadlines', faults: [], seedsMax: 3 },
    { sabotage: 'ignores-ejections', faults: null, seedsMax: 10 },
    { sabotage: 'retries-without-budget', faults: [], seedsMax: 10 },
    { sabotage: 'drops-tasks', faults: [], seedsMax: 3 },
  ],
  busy: [
    'submitted',
    'accepted',
    'finished',
    'refused',
    'unknown',
    'conflicts',
    'reads',
    'faults',
    'batches',
    'redrives',
    'settings',
    'batchRetries',
    'batchConflicts',
  ],
});
