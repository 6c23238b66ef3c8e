import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { Command } from 'commander';
import { expect, onTestFinished, test } from 'vitest';
import { initialDesired } from '#core/cluster/reconcile/desired.ts';
import { createClusterFiles } from '../supervisor/cluster-files.ts';
import { clusterOptionsOf, restoreKeptSize, withClusterOptions } from './cluster-options.ts';

test.each([
  { args: ['--name', 'lab'], workers: 2, datanodes: 3 },
  { args: ['--name', 'lab', '--datanodes', '4'], workers: 2, datanodes: 4 },
  { args: ['--name', 'other'], workers: 3, datanodes: 4 },
  { args: [], workers: 3, datanodes: 4 },
])('up $args: $workers workers, $datanodes datanodes', ({ args, workers, datanodes }) => {
  const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-kept-'));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  mkdirSync(path.join(home, 'clusters'));
  createClusterFiles(path.join(home, 'clusters')).save({
    cluster: 'a',
    run: 'r',
    name: 'lab',
    secret: 'x'.repeat(32),
    engine: 'fake',
    running: false,
    ports: { master: 1, headnode: 2 },
    coursePorts: [],
    desired: initialDesired({ worker: 2, datanode: 3 }),
  });
  const command = withClusterOptions(new Command('up')).parse(args, { from: 'user' });
  expect(restoreKeptSize(home, clusterOptionsOf(command.opts()), command)).toMatchObject({ workers, datanodes });
});
