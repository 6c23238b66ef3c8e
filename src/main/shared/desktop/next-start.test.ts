import { expect, test } from 'vitest';
import type { KeptCluster } from '#contract/contract.ts';
import { readClusterOptions } from '../../cluster/command-line/cluster-options.ts';
import { resumeKeptCluster } from './next-start.ts';

const kept: KeptCluster[] = [
  { name: 'older', engine: 'docker', workers: 1, datanodes: 1 },
  { name: 'orrery-20261222', engine: 'docker', workers: 2, datanodes: 3 },
];
const start = (args: string[], name: unknown = 'orrery-20261222') =>
  resumeKeptCluster(readClusterOptions(args), name, kept);

test('a default start resumes the cluster kept at the last quit', () => {
  expect(start([])).toMatchObject({ name: 'orrery-20261222', workers: 2, datanodes: 3 });
  expect(start(['--engine', 'docker'])).toMatchObject({ name: 'orrery-20261222' });
});

test.each([
  ['another size', ['--workers', '1']],
  ['another name', ['--name', 'lab']],
  ['another engine than it is kept on', ['--engine', 'process']],
])('a start that requests %s does not resume the kept cluster', (_, args) => {
  expect(start(args)).toEqual(readClusterOptions(args));
});

test('a cluster interrupted by a logout takes precedence over one kept by an earlier quit', () => {
  const interrupted: KeptCluster = { name: 'newer', engine: 'docker', workers: 1, datanodes: 2, interrupted: true };
  expect(resumeKeptCluster(readClusterOptions([]), 'older', [interrupted, ...kept])).toMatchObject({ name: 'newer' });
});

test('reads options after the `--` that the `orrery` script passes', () => {
  expect(start(['--', 'desktop', '--workers', '1'])).toMatchObject({ name: null, workers: 1 });
});

test.each([null, 'gone'])('without a kept cluster a new one starts (%s)', (name) => {
  expect(start([], name)).toEqual(readClusterOptions([]));
});
