/** @module-tag slow */
import { expect, test } from 'vitest';
import type { Fault } from './faults.ts';
import { scenarioCases } from './scenario.cases.ts';
import { storeScenario } from './store-scenario.ts';

const kill = (node: string, atMs: number, forMs: number) =>
  ({ kind: 'kill', node, atMs, forMs, isSilent: false, isReported: true }) as const;

scenarioCases(storeScenario, {
  mutants: [
    { sabotage: 'reply-after-majority', faults: null, seedsMax: 5 },
    {
      // The primary of shard 0 and a client are cut off together; the others go on without them.
      sabotage: 'read-without-confirm',
      faults: [{ atMs: 600, forMs: 4_500, kind: 'partition', side: ['datanode-1', 'client-1'] }],
      seedsMax: 30,
    },
    { sabotage: 'add-before-catch-up', faults: null, seedsMax: 10 },
    {
      // The primary restarts without learning that its epoch is over.
      sabotage: 'restart-resumes-epoch',
      faults: [
        { atMs: 600, forMs: 4_500, kind: 'one-way', from: 'headnode', to: 'datanode-1' },
        { ...kill('datanode-1', 1_000, 100), isReported: false },
      ],
      seedsMax: 30,
    },
    { sabotage: 'ack-before-sync', faults: null, seedsMax: 5 },
    { sabotage: 'accepts-old-epochs', faults: null, seedsMax: 60 },
    { sabotage: 'announce-before-sync', faults: null, seedsMax: 5 },
    {
      // The old members and a client are partitioned just before the joining replica is added.
      sabotage: 'confirm-skips-joiner',
      faults: [
        kill('datanode-4', 600, 1_500),
        {
          atMs: 610,
          forMs: 5_000,
          kind: 'partition',
          side: ['datanode-1', 'datanode-5', 'client-1'],
          after: { trigger: 'add', occurrence: 2 },
        },
      ],
      seedsMax: 60,
    },
    {
      // The joining replica is unreachable while the headnode's slow disk persists the view that adds it.
      sabotage: 'joiner-leaves',
      faults: [
        kill('datanode-4', 600, 1_500),
        { atMs: 610, forMs: 400, kind: 'disk-stall', node: 'headnode', after: { trigger: 'add', occurrence: 1 } },
        {
          atMs: 610,
          forMs: 800,
          kind: 'one-way',
          from: 'datanode-1',
          to: 'datanode-3',
          after: { trigger: 'add', occurrence: 1 },
        },
        {
          atMs: 610,
          forMs: 800,
          kind: 'one-way',
          from: 'datanode-3',
          to: 'datanode-1',
          after: { trigger: 'add', occurrence: 1 },
        },
      ],
      seedsMax: 20,
    },
  ],
  busy: ['put ok', 'put info', 'get ok', 'delete ok', 'compare-and-set ok', 'compare-and-set failed', 'faults'],
});

/** Regressions: shrunk schedules that once broke the store. */
test.each<{ name: string; seed: number; faults: readonly Fault[] }>([
  {
    name: 'a node that lost its disk does not become primary without data',
    seed: 520,
    faults: [
      { atMs: 523.8, forMs: 1_946.6, kind: 'pause', node: 'datanode-3' },
      { atMs: 1_412.4, forMs: 1_125, kind: 'suspicion', node: 'datanode-1' },
      { atMs: 1_726.3, forMs: 465.8, kind: 'lost-disk', node: 'datanode-4' },
    ],
  },
  {
    name: 'a peer that closes its second connection is still answered on the first',
    seed: 12,
    faults: [
      { atMs: 987.9, forMs: 3_787.2, kind: 'suspicion', node: 'datanode-1' },
      { atMs: 2_055.4, forMs: 339.6, kind: 'second-dial', dialler: 'datanode-4', to: 'datanode-1' },
      { atMs: 2_171.9, forMs: 569, kind: 'second-dial', dialler: 'datanode-4', to: 'datanode-5' },
    ],
  },
])('regression: $name', ({ seed, faults }) => {
  const { violation } = storeScenario.run({ seed, seconds: 6, sabotage: null, faults, trace: null });
  expect(violation?.message).toBeUndefined();
});
