/** Baseline files that are refused before the project is opened. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { Command } from 'commander';
import { afterAll, expect, test } from 'vitest';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { addResilienceCommand } from './resilience.ts';

const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-baseline-'));
afterAll(() => rmSync(folder, { recursive: true }));
const large = path.join(folder, 'large.json');
writeFileSync(large, ' '.repeat(2 ** 20 + 1));

test.each([
  ['a folder', folder, 'it is a folder'],
  ['a file above the limit', large, 'is larger than 1 MiB'],
  ['a file in a missing folder', path.join(folder, 'missing', 'base.json'), 'base.json'],
])('%s is bad usage', async (_, file, reason) => {
  const program = new Command();
  addResilienceCommand(program, async (run) => {
    await run({} as CommandPorts);
  });
  await expect(program.parseAsync(['resilience', 'shop', '--baseline', file], { from: 'user' })).rejects.toMatchObject({
    code: 'bad-usage',
    message: expect.stringContaining(reason),
  });
});
