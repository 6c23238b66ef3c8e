/** The `--reproduce` option: a script for each finding. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { messageOf } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import type { Reproduction } from '#contract/sandbox-schema.ts';
import { message } from '#core/compose/resilience/message.ts';
import { scriptNameOf } from '#core/compose/resilience/result/finding.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { findingsOf } from '#core/compose/resilience/result/findings.ts';
import { englishText } from '#core/compose/resilience/texts/texts.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { checkOutput, withFile } from '../../shared/command-line/user-files.ts';

const NOT_RUN = message('resilience.script.not-run');

/** Before the run, so that its scripts are not lost. Throws `bad-usage`. */
export function createScriptFolder(folder: string | undefined): void {
  if (folder === undefined) return;
  withFile(folder, () => mkdirSync(folder, { recursive: true }));
  checkOutput(path.join(folder, 'script.sh'));
}

/** Only a copy that has seen the finding can try its script. */
async function reproduce(clients: readonly Client[], key: string, signal: AbortSignal): Promise<Reproduction> {
  let reason = NOT_RUN;
  for (const client of clients) {
    const result = await client.call('sandbox.reproduce', { key }, { signal });
    if ('script' in result) return result;
    if (reason.text === NOT_RUN.text) reason = result.reason;
  }
  return { reason };
}

/** Never replaces a file, which the user may have edited. Never rejects: the exit code is that of the report. */
export async function writeScripts(
  { stderr }: CommandPorts,
  { clients, signal }: { clients: readonly Client[]; signal: AbortSignal },
  report: ResilienceReport,
  folder: string,
): Promise<void> {
  for (const [index, finding] of findingsOf(report).entries()) {
    if (!finding.writes) continue;
    const file = path.join(folder, scriptNameOf(finding));
    try {
      if (existsSync(file)) {
        stderr(`finding ${index + 1}: kept ${file}; delete it to get a new one\n`);
        continue;
      }
      if (signal.aborted) throw new Error('the run was stopped; add --reproduce to the finding’s Check command');
      const result = await reproduce(clients, finding.key, signal);
      if ('reason' in result) throw new Error(englishText(result.reason));
      writeFileSync(file, result.script, { mode: 0o755, flag: 'wx' });
      stderr(`finding ${index + 1}: wrote ${file}, which fails on the copy and passes without its fault\n`);
    } catch (error) {
      stderr(`finding ${index + 1}: no script: ${messageOf(error)}\n`);
    }
  }
}
