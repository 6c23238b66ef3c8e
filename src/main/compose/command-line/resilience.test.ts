/** Runs that end before the project is opened. */
import { linkSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import { fakePorts, RunningCommand } from '../../app/command-line/command-line.testing.ts';

const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-baseline-'));
afterAll(() => rmSync(folder, { recursive: true }));
const inFolder = (name: string): string => path.join(folder, name);
const [large, recording, missing] = [inFolder('large.json'), inFolder('run.jsonl.gz'), inFolder('new.json')];
writeFileSync(large, ' '.repeat(2 ** 20 + 1));
writeFileSync(recording, 'recorded');
linkSync(recording, inFolder('hard-link'));
symlinkSync(folder, inFolder('here'), 'junction');

test.each([
  [['shop', '--baseline', folder], 'it is a folder'],
  [['shop', '--baseline', large], 'is larger than 1 MiB'],
  [['shop', '--baseline', path.join(folder, 'missing', 'base.json')], 'base.json'],
  [['shop', '--baseline', missing, '--shard', '1/2'], 'without --shard'],
  [['shop', '--shard', '0/2'], 'like 2/4'],
  [['shop', '--shard', '3/2'], 'like 2/4'],
  [['shop', '--shard', '1/2', '--in-place'], 'tests none'],
  [['shop', '--copies', '0'], 'from 1 to 8'],
  [['shop', '--reproduce', folder, '--in-place'], 'on a copy'],
  [['shop', '--reproduce', large], 'large.json'],
  [['--replay', recording, '--report', recording], '--report would replace'],
  [['--replay', recording, '--junit', inFolder('hard-link')], '--junit would replace'],
  [['shop', '--baseline', missing, '--junit', inFolder('here/new.json')], '--junit would replace'],
  [['shop', '--save', missing, '--report', missing], '--report would replace'],
  [['shop', '--learn-from', recording, '--save', recording], '--save would replace'],
])('%j is bad usage', async (options, reason) => {
  const { ended } = new RunningCommand(['resilience', ...options], fakePorts(inFolder('home')));
  expect(await ended).toEqual({ code: 2, out: '', err: expect.stringContaining(reason) });
});

test.each([
  ['resilience', 3],
  ['failover', 3],
  ['open', 1],
])('if Docker does not respond, %s exits with %i', async (command, code) => {
  const silence = new OrreryError('engine-unavailable', { reason: 'no answer in 30 s' });
  const ports = { ...fakePorts(inFolder('home')), openPanel: () => Promise.reject(silence) };
  const { ended } = new RunningCommand([command, 'shop'], ports);
  expect(await ended).toMatchObject({ code, err: expect.stringContaining('no answer in 30 s') });
});
