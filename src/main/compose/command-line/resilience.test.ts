/** Options and files that are refused before the project is opened. */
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
  [['--baseline', folder], 'it is a folder'],
  [['--baseline', large], 'is larger than 1 MiB'],
  [['--baseline', path.join(folder, 'missing', 'base.json')], 'base.json'],
  [['--baseline', path.join(folder, 'new.json'), '--shard', '1/2'], 'without --shard'],
  [['--shard', '0/2'], 'like 2/4'],
  [['--shard', '3/2'], 'like 2/4'],
  [['--shard', '1/2', '--in-place'], 'tests none'],
  [['--copies', '0'], 'from 1 to 8'],
  [['--reproduce', folder, '--in-place'], 'on a copy'],
  [['--reproduce', large], 'large.json'],
])('%j is bad usage', async (options, reason) => {
  const program = new Command();
  addResilienceCommand(program, async (run) => {
    await run({} as CommandPorts);
  });
  await expect(program.parseAsync(['resilience', 'shop', ...options], { from: 'user' })).rejects.toMatchObject({
    code: 'bad-usage',
    message: expect.stringContaining(reason),
  });
});
