/** `--learn` and `--learn-from`: learns the requests of a `resilience` run, and renews their login during it. */
import { createInterface } from 'node:readline';
import type { Client } from '#contract/contract.ts';
import type { ScriptSettings } from '#contract/copy-schema.ts';
import type { LearnedRequest, LearningState } from '#contract/learning-schema.ts';
import { isWritePattern } from '#core/compose/workload/write-pattern.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import { message } from '#core/compose/resilience/message.ts';
import { englishText, joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import { describeChanges } from './open.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { isOriginalDamaged } from '../sandbox/copy/original/original-project.ts';
import { runCommand, type CommandEnd } from './resilience-command-run.ts';

export type LearnOptions = {
  inPlace?: true;
  learn?: true;
  learnFrom?: string;
  write: string[];
  update?: true;
  json?: true;
  rate?: string;
};
type Context = {
  ports: Pick<CommandPorts, 'stdout' | 'stderr' | 'confirm'>;
  client: Client;
  signal: AbortSignal;
  options: LearnOptions;
  /** Whether this command has opened the project. */
  isOwn?: boolean;
  /** Leads the command of `--learn-from` to the copy. */
  script?: ScriptSettings;
};

const JUST_STARTED = 'The copy had just started. If the application reports ready too early, let the command wait.';

const endingOf = (output: string): string => output && `The end of its output:\n${output.replaceAll(/^/gm, '  ')}\n`;

export const learns = ({ learn, learnFrom }: LearnOptions): boolean => learn === true || learnFrom !== undefined;

/** Throws `bad-usage`. */
export function checkLearnOptions({ isInputCutOff }: CommandPorts, options: LearnOptions): void {
  if (options.learn && options.learnFrom !== undefined) throwUsageError('use either --learn or --learn-from');
  if (options.learn && isInputCutOff)
    throwUsageError('--learn cannot read Enter here; use --learn-from, or the window');
  if (options.learnFrom?.trim() === '') throwUsageError('--learn-from needs a command');
  if (!options.write.every(isWritePattern))
    throwUsageError('--write is written like "POST /projects/*/issues", or names an action');
}

/** Learns requests, and runs `test` with them. `preferred` are the requests of the baseline. `test` is told how the command has failed. */
export async function withLearned(
  context: Context,
  preferred: readonly string[],
  test: (commandFailure?: string) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { ports, client, signal, options } = context;
  const ending = new AbortController();
  try {
    // An update may end sessions, so it comes first.
    const { project } = await client.call('cluster.picture', undefined);
    const isFresh = !options.inPlace || (context.isOwn && project?.before !== 'running');
    const opened =
      options.update && !isFresh && project && (await client.call('projects.open', { name: project.name }, { signal }));
    if (opened && opened.changes) ports.stderr(`${describeChanges(opened.changes)}\n`);
    const learned = await learnRequests(context, preferred);
    if (learned === false) return EXIT.inconclusive;
    renewLogins({ ...context, signal: AbortSignal.any([signal, ending.signal]) }).catch(() => undefined);
    return await test(learned.failure ?? undefined);
  } catch (error) {
    if (!signal.aborted || isOriginalDamaged(error)) throw error;
    ports.stderr('Inconclusive: stopped before the first check.\n');
    return EXIT.inconclusive;
  } finally {
    ending.abort();
    // The learned requests hold credentials.
    await client.call('learning.forget', undefined).catch(() => undefined);
  }
}

/** Learns requests. Returns false, and has said why, if the run would test none of what the user asked for. */
async function learnRequests(
  context: Context,
  preferred: readonly string[],
): Promise<false | Pick<CommandEnd, 'failure'>> {
  const { ports, client, signal, options } = context;
  const refuse = (code: string, lines: readonly string[], output = ''): false => {
    ports.stderr(`Inconclusive: ${lines.join('\n')}\n${endingOf(output)}`);
    if (options.json) ports.stdout(`${JSON.stringify({ outcome: 'inconclusive', code, notes: lines })}\n`);
    return false;
  };
  const { failure, output, result } = await whileUsed(context, true, () => {
    // A sandbox chooses among the requests itself.
    if (!options.inPlace) return client.call('learning.end', undefined, { signal });
    ports.stderr('trying the learned reads\n');
    return client.call('learning.propose', { preferred: [...preferred], rate: options.rate }, { signal });
  });
  if (result === null || failure !== null) {
    // This throws the refusal that has ended the command, if any. Its notes name the calls that were blocked.
    const state = result ?? (await client.call('learning.end', undefined, { signal }));
    if (!options.inPlace && state.requests.some(({ isWrite }) => isWrite)) {
      ports.stderr(`warning: the command ${failure}; testing the writes that it completed\n${endingOf(output)}`);
      return { failure };
    }
    const notes = noteLines(state);
    return refuse(
      'learn-failed',
      [`the command ${failure}.`, ...notes, ...(options.inPlace ? [] : [JUST_STARTED])],
      output,
    );
  }
  if (result.requests.length === 0)
    return refuse('nothing-learned', ['no request was learned.', ...noteLines(result)], output);
  if (!options.inPlace) return { failure };
  ports.stderr(`${listLines(result).join('\n')}\n`);
  return result.requests.some(({ isChosen }) => isChosen)
    ? { failure }
    : refuse('nothing-learned', ['no learned read can be repeated and makes one service call another.']);
}

/** Captures while the command runs, or until Enter. `finish` then uses the capture, but after a failed command only on a copy. */
async function whileUsed<Result>(
  { ports, client, signal, options: { learnFrom, inPlace }, script }: Context,
  isFirst: boolean,
  finish: () => Promise<Result>,
): Promise<CommandEnd & { result: Result | null }> {
  const closing = new AbortController();
  const ended = AbortSignal.any([signal, closing.signal]);
  try {
    if (isFirst) ports.stderr('waiting until the application responds\n');
    const capture = client
      .stream('learning.capture', { hasCommand: learnFrom !== undefined }, ended)
      [Symbol.asyncIterator]();
    const started = await capture.next();
    signal.throwIfAborted();
    // The capture fails if another program uses the copy.
    capture.next().catch((error: unknown) => closing.abort(error));
    const addresses = started.done ? '' : started.value.addresses.join(' ');
    let end: CommandEnd = { failure: null, output: '' };
    if (addresses !== '') {
      const use = `use the application, ${inPlace ? '' : 'close its tabs, '}then press Enter`;
      const action = learnFrom === undefined ? use : 'running the command';
      ports.stderr(`learning requests at ${addresses}: ${action}\n`);
      if (isFirst) printAsLearned(ports, client, ended).catch(() => undefined);
      if (learnFrom !== undefined) end = await runCommand(learnFrom, ended, script);
      else await untilEnter(ended);
      if (learnFrom === undefined && !inPlace)
        ports.stderr(`warning: from now on, ${addresses} leads to the real project again\n`);
    }
    ended.throwIfAborted();
    return { ...end, result: end.failure === null || (isFirst && !inPlace) ? await finish() : null };
  } finally {
    closing.abort();
  }
}

async function printAsLearned(ports: Context['ports'], client: Client, signal: AbortSignal): Promise<void> {
  let printed = 0;
  for await (const { requests } of client.stream('learning.follow', undefined, signal)) {
    for (const { label } of requests.slice(printed)) ports.stderr(`  ${label}\n`);
    printed = requests.length;
  }
}

/** Also ends when stdin does. */
function untilEnter(signal: AbortSignal): Promise<void> {
  const input = createInterface({ input: process.stdin, terminal: false, signal });
  return new Promise((resolve) => input.once('line', () => input.close()).once('close', resolve));
}

const noteLines = ({ notes }: LearningState): string[] => notes.map((note) => `${englishText(note)}.`);

/** The chosen reads, the rejected ones, and the writes that a run in place leaves out. */
function listLines(state: LearningState): string[] {
  const { requests } = state;
  const group = (title: string, some: LearnedRequest[], hasReason = true): string[] =>
    some.length === 0
      ? []
      : [title, ...some.map(({ label, said }) => `  ${label}${hasReason ? `: ${joinMessages(said)}` : ''}`)];
  const chosen = requests.filter(({ isChosen }) => isChosen);
  return [
    ...group(`Repeating ${chosen.length} of ${requests.length} learned requests:`, chosen),
    ...group(
      'Cannot be repeated:',
      requests.filter(({ isRejected, isWrite }) => isRejected && !isWrite),
    ),
    ...group(
      'These write, and are tested only without --in-place:',
      requests.filter(({ isWrite }) => isWrite),
      false,
    ),
    ...noteLines(state),
  ];
}

/** Supplies a new login whenever the run needs one, until `signal` aborts. */
async function renewLogins(context: Context): Promise<void> {
  const { ports, client, signal, options } = context;
  const renew = (hasLoggedIn: boolean) => client.call('learning.renew', { hasLoggedIn });
  const logIn = async (): Promise<null> => {
    if (options.learn && ports.confirm === null) return renew(false);
    ports.stderr(`${options.learn ? englishText(message('resilience.learn.needs-login')) : 'renewing the login'}\n`);
    const { failure, output } = await whileUsed(context, false, () => renew(true));
    if (failure === null) return null;
    ports.stderr(`warning: the command ${failure}\n${output.replaceAll(/^/gm, '  ')}\n`);
    return renew(false);
  };
  let handled = 0;
  for await (const { needsLogin, renewals } of client.stream('learning.follow', undefined, signal)) {
    if (!needsLogin || renewals === handled) continue;
    handled = renewals;
    await logIn().catch(() => renew(false));
  }
}
