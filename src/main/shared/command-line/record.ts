/**
 * The `record` command: saves a cluster's run to a file for replay. The file holds the updates that the panel sends to
 * its windows, from the start of the run.
 */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Command } from 'commander';
import { recordRun } from '#contract/record-run.ts';
import { writeRecording } from '#contract/recording.ts';
import { withPanel } from './panel-client.ts';
import type { RunAction, CommandPorts } from './ports.ts';
import { checkOutput, withFile } from './user-files.ts';
import { wholeNumber } from './whole-number.ts';

export function addRecordCommand(program: Command, act: RunAction): void {
  program
    .command('record')
    .description('record the running cluster to a file that can be replayed without Docker')
    .argument('<file>', 'output file, such as first-run.orrery')
    .option('--seconds <n>', 'duration (default: until Ctrl-C)', wholeNumber(1, 3_600))
    .action((file: string, options: { seconds?: number }) => act((ports) => record(ports, file, options)));
}

/** Records until a signal, timeout or size limit. Throws no-cluster, panel-absent, or bad-usage (unwritable file). */
async function record(ports: CommandPorts, file: string, { seconds }: { seconds?: number }): Promise<void> {
  checkOutput(file);
  return withPanel(ports.home, async (client) => {
    const ending = new AbortController();
    ports.onSignal(() => ending.abort());
    const timer = seconds === undefined ? undefined : setTimeout(() => ending.abort(), seconds * 1_000);
    ports.stderr(seconds === undefined ? 'recording until Ctrl-C\n' : `recording for ${seconds} s\n`);
    const run = await recordRun(client, {
      ending,
      onFull: () => ports.stderr('the recording has reached its size limit\n'),
      onEstimate: (lastsMs) =>
        ports.stderr(`at this rate the recording stops at its size limit after ${Math.round(lastsMs / 60_000)} min\n`),
    }).finally(() => clearTimeout(timer));
    const name = path.basename(file).replace(/\.[^.]*$/, '');
    const packed = gzipSync(writeRecording({ name, ...run }), { level: 9 });
    withFile(file, () => writeFileSync(file, packed));
    ports.stdout(`${file}: ${run.items.length} items, ${Math.ceil(packed.byteLength / 1_024)} KiB\n`);
  });
}
