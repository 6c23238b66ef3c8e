/**
 * Test entry point: opens a copy, writes to it at the original's port and closes it, but kills itself at the first progress line that matches.
 * Arguments: data folder, project folder, pattern, and optionally `without-watchdog`. The line `written` follows the write.
 */
import type { LearningState } from '#contract/learning-schema.ts';
import { createPanel } from '../../../app/panel/panel.ts';
import { localClient } from '../../../shared/command-line/panel-client.ts';
import { HELD } from '../../../shared/faults/pause-lease.ts';

const [home = '', folder = '', stage = '', mode] = process.argv.slice(2);
const reach = (line: string): void => {
  if (new RegExp(stage).test(line)) process.kill(process.pid, 'SIGKILL');
};
const watchdog = mode === 'without-watchdog' ? { watchdog: [process.execPath, '-e', `console.log('${HELD}')`] } : {};
const client = localClient((await createPanel({ home, host: 'web', ...watchdog })).handlers);

async function followProgress(): Promise<void> {
  for await (const state of client.stream('cluster.progress', undefined, new AbortController().signal))
    reach(state?.text ?? '');
}

followProgress().catch(() => undefined);
await client.call('copy.open', { project: { path: folder } });
const capture = client.stream('learning.capture', undefined, new AbortController().signal);
const { value } = await capture[Symbol.asyncIterator]().next();
await fetch(`${(value as LearningState).addresses[0]}/killed`, { method: 'POST' });
reach('written');
await client.call('copy.close', undefined);
process.exit();
