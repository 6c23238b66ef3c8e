/** `--copies`: opens further copies beside the first one, and divides the writes among them. */
import { messageOf } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import type { ResilienceStart } from '#contract/resilience-schema.ts';
import { COPIES_MAX } from '#core/compose/resilience/experiments/model/shards.ts';
import { withoutNumber } from '#core/compose/resilience/experiments/model/write-row.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import { EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import { hostPanel, withSeparateHome } from '../../shared/command-line/hosted-panel.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { isOriginalDamaged } from '../sandbox/copy/original/original-project.ts';

/** A copy that has learned its writes. `home` is its panel's data folder, and `commandFailure` how its smoke test has failed. */
export type Copy = { client: Client; home: string; name: string; commandFailure: string | undefined };
export type Host = { ports: CommandPorts; client: Client; signal: AbortSignal };
type Use = (copy: Copy) => Promise<ExitCode>;

export type Plan = {
  count: number;
  /** Opens a copy beside these, runs the smoke test on it, calls `use` if that has taught it anything, and deletes it. */
  open(host: Host, beside: readonly Copy[], use: Use): Promise<ExitCode>;
};

/** Throws `bad-usage`. */
export function parseCopies(text: string | undefined): number | undefined {
  if (text === undefined || text.trim() === '') return undefined;
  const count = Number(text);
  return Number.isInteger(count) && count >= 1 && count <= COPIES_MAX
    ? count
    : throwUsageError(`--copies must be a number from 1 to ${COPIES_MAX}`);
}

/** The labels of the writes that have changed something. */
export async function writesOf({ client }: Pick<Copy, 'client'>): Promise<string[]> {
  for await (const seen of client.stream('sandbox.follow', undefined, new AbortController().signal))
    return seen.flatMap(({ label, changed }) => (changed.length > 0 ? label : []));
  return [];
}

/** Null if the smoke test has gone as on the first copy. */
async function whyUnlike(first: Copy, other: Copy): Promise<string | null> {
  if (first.commandFailure !== other.commandFailure)
    return `the command ${other.commandFailure ?? 'succeeded'} this time`;
  const [usual, own] = await Promise.all([first, other].map(writesOf));
  const namesOf = (labels: string[] = []): string => [...new Set(labels.map(withoutNumber))].toSorted().join('\n');
  return namesOf(usual) === namesOf(own) ? null : 'the command has sent other writes this time';
}

/**
 * Runs `test` on as many of the planned copies as work. They open in turn, because each pauses the project and takes its ports.
 * A copy that cannot be used only costs time, unless the project has not come back from it.
 */
export async function withCopies(
  host: Host,
  plan: Plan,
  copies: readonly [Copy, ...Copy[]],
  test: (copies: readonly [Copy, ...Copy[]]) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { ports, signal } = host;
  if (copies.length >= plan.count) return test(copies);
  const which = `copy ${copies.length + 1} of ${plan.count}`;
  ports.stderr(`starting ${which}, which pauses the project and runs the command again; --copies 1 avoids that\n`);
  const quiet = withSeparateHome({ ...ports, stdout: () => undefined, stderr: () => undefined });
  const state: { code?: ExitCode; error?: unknown; unlike?: string | null } = {};
  const use: Use = async (copy) => {
    state.unlike = await whyUnlike(copies[0], copy);
    if (state.unlike !== null) return EXIT.inconclusive;
    return (state.code = await withCopies(host, plan, [...copies, copy], test));
  };
  await hostPanel(quiet, ({ client }) =>
    plan.open({ ports: quiet, client, signal }, copies, use).catch((error: unknown) => void (state.error = error)),
  );
  const { code, error, unlike } = state;
  const isUsed = unlike === null;
  if (error !== undefined && (isUsed || isOriginalDamaged(error))) throw error;
  if (code !== undefined) return code;
  signal.throwIfAborted();
  const reason = error === undefined ? (unlike ?? 'the command has completed no write this time') : messageOf(error);
  ports.stderr(`warning: continuing without ${which}: ${reason}\n`);
  return test(copies);
}

/** Starts the runs of the others, and returns the start of the first, which reports for all. Traffic keeps that one busy enough. */
export async function startOthers(start: ResilienceStart, others: readonly Copy[]): Promise<ResilienceStart> {
  const { sandbox, faults } = start;
  if (sandbox === undefined || others.length === 0) return start;
  const first = faults.length > 0 ? 0 : 1;
  const partOf = (offset: number) => ({ index: first + offset, count: first + others.length });
  for (const [index, { client }] of others.entries())
    await client.call('resilience.start', { ...start, faults: [], sandbox: { ...sandbox, part: partOf(index + 1) } });
  return { ...start, sandbox: { ...sandbox, part: partOf(0), others: others.map(({ home }) => home) } };
}
