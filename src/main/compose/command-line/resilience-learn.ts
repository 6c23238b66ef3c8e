/** `--learn` and `--learn-from`: learns the requests of a `resilience` run, and renews their login during it. */
import { createInterface } from 'node:readline';
import type { Client } from '#contract/contract.ts';
import type { LearnedRequest, LearningState } from '#contract/learning-schema.ts';
import type { ResilienceStart } from '#contract/resilience-schema.ts';
import { isWritePattern } from '#core/compose/workload/write-pattern.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import { message } from '#core/compose/resilience/message.ts';
import { englishText, joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import { describeChanges } from './open.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { runCommand, type CommandEnd } from './resilience-command-run.ts';
import { outsidePolicyOf } from './resilience-outside.ts';

export type LearnOptions = {
  sandbox?: true;
  learn?: true;
  learnFrom?: string;
  write: string[];
  update?: true;
  json?: true;
  rate?: string;
} & Parameters<typeof outsidePolicyOf>[1];
type Context = {
  ports: Pick<CommandPorts, 'stdout' | 'stderr' | 'confirm'>;
  client: Client;
  signal: AbortSignal;
  options: LearnOptions;
  storeLogin: ResilienceStart['storeLogin'];
  /** Whether this command has opened the project. */
  isOwn?: boolean;
  /** For the command of `--learn-from`, if it is not Orrery's own. */
  environment?: NodeJS.ProcessEnv;
};

const JUST_STARTED = 'The copy had just started. If the application reports ready too early, let the command wait.';

export const learns = ({ learn, learnFrom }: LearnOptions): boolean => learn === true || learnFrom !== undefined;

/** Throws `bad-usage`. */
export function checkLearnOptions({ isInputCutOff }: CommandPorts, options: LearnOptions): void {
  if (options.learn && options.learnFrom !== undefined) throwUsageError('use either --learn or --learn-from');
  if (options.learn && isInputCutOff)
    throwUsageError('--learn cannot read Enter here; use --learn-from, or the window');
  if (options.learnFrom?.trim() === '') throwUsageError('--learn-from needs a command');
  if (options.write.length > 0 && !learns(options) && !options.sandbox)
    throwUsageError('--write needs --learn or --learn-from');
  if (!options.write.every(isWritePattern))
    throwUsageError('--write is written like "POST /projects/*/issues", or names an action');
}

/** Learns requests, and runs `test` with them. `preferred` are the requests of the baseline. */
export async function withLearned(
  context: Context,
  preferred: readonly string[],
  test: () => Promise<ExitCode>,
): Promise<ExitCode> {
  const { ports, client, signal, options } = context;
  const ending = new AbortController();
  try {
    // An update may end sessions, so it comes first.
    const { project } = await client.call('cluster.picture', undefined);
    const isFresh = options.sandbox || (context.isOwn && project?.before !== 'running');
    const opened =
      options.update && !isFresh && project && (await client.call('projects.open', { name: project.name }, { signal }));
    if (opened && opened.changes) ports.stderr(`${describeChanges(opened.changes)}\n`);
    const lacking = await learnRequests(context, preferred);
    if (lacking === null) return EXIT.inconclusive;
    renewLogins({ ...context, signal: AbortSignal.any([signal, ending.signal]) }).catch(() => undefined);
    const code = await test();
    if (lacking.length === 0 || code !== EXIT.done) return code;
    ports.stderr(`Inconclusive: ${describeLacking(lacking)}\n`);
    return EXIT.inconclusive;
  } catch (error) {
    if (!signal.aborted) throw error;
    ports.stderr('Inconclusive: stopped before the first check.\n');
    return EXIT.inconclusive;
  } finally {
    ending.abort();
    // The consent to a write was for this run only.
    await client.call('learning.forget', undefined).catch(() => undefined);
  }
}

const describeLacking = (patterns: readonly string[]): string =>
  `no learned write that can be repeated matches ${patterns.join(', ')}.`;

/**
 * Learns and chooses requests, and returns the patterns of `--write` for which nothing can be repeated. Returns null, and
 * has said why, if the run would test none of what the user asked for.
 */
async function learnRequests(context: Context, preferred: readonly string[]): Promise<string[] | null> {
  const { ports, client, signal, options } = context;
  const refuse = (code: string, lines: readonly string[], output = ''): null => {
    const ending = output === '' ? [] : ['The end of its output:', output.replaceAll(/^/gm, '  ')];
    ports.stderr(`${[`Inconclusive: ${lines.join('\n')}`, ...ending].join('\n')}\n`);
    if (options.json) ports.stdout(`${JSON.stringify({ outcome: 'inconclusive', code, notes: lines })}\n`);
    return null;
  };
  const { failure, output, result } = await whileUsed(context, true, () => {
    // A sandbox needs no consent, and chooses among the requests itself.
    if (options.sandbox) return client.call('learning.end', undefined, { signal });
    ports.stderr('trying the learned reads\n');
    return client.call('learning.propose', { preferred: [...preferred], rate: options.rate }, { signal });
  });
  if (result === null)
    return refuse('learn-failed', [`the command ${failure}.`, ...(options.sandbox ? [JUST_STARTED] : [])], output);
  if (result.requests.length === 0)
    return refuse('nothing-learned', ['no request was learned.', ...noteLines(result)], output);
  if (options.sandbox) return [];
  const { labels: named, state: matched } = await client.call('learning.match', { patterns: options.write });
  const state = await chooseWrites(context, matched, named.flat());
  ports.stderr(`${listLines(state, named.flat()).join('\n')}\n`);
  const lacking = options.write.filter(
    (_, index) =>
      !state.requests.some(({ label, isChosen, isStep }) => (isChosen || isStep) && named[index]?.includes(label)),
  );
  if (lacking.length > 0 && lacking.length === options.write.length)
    return refuse('write-not-learned', [describeLacking(lacking)]);
  if (!state.requests.some(({ isChosen }) => isChosen))
    return refuse('nothing-learned', ['no learned request can be repeated and makes one service call another.']);
  return lacking;
}

/** Captures while the command runs, or until Enter. Unless the command failed, `finish` then uses the capture. */
async function whileUsed<Result>(
  { ports, client, signal, options: { learnFrom }, environment }: Context,
  isFirst: boolean,
  finish: () => Promise<Result>,
): Promise<CommandEnd & { result: Result | null }> {
  const closing = new AbortController();
  const ended = AbortSignal.any([signal, closing.signal]);
  try {
    if (isFirst) ports.stderr('waiting until the application responds\n');
    const started = await client.stream('learning.capture', undefined, ended)[Symbol.asyncIterator]().next();
    signal.throwIfAborted();
    const addresses = started.done ? '' : started.value.addresses.join(' ');
    let end: CommandEnd = { failure: null, output: '' };
    if (addresses !== '') {
      const action = learnFrom === undefined ? 'use the application, then press Enter' : 'running the command';
      ports.stderr(`learning requests at ${addresses}: ${action}\n`);
      if (isFirst) printAsLearned(ports, client, ended).catch(() => undefined);
      if (learnFrom === undefined) await untilEnter(signal);
      else end = await runCommand(learnFrom, signal, environment);
    }
    signal.throwIfAborted();
    return { ...end, result: end.failure === null ? await finish() : null };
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

/** A write needs a `--write` that names it, and so does each step that writes. Only `--learn` without any asks instead. */
async function chooseWrites(
  { ports, client, signal, options, storeLogin }: Context,
  learned: LearningState,
  named: string[],
): Promise<LearningState> {
  const ask = options.learn && options.write.length === 0 ? ports.confirm : null;
  const settings = { isChosen: true, storeLogin, rate: options.rate, outside: outsidePolicyOf(ports, options) };
  let state = learned;
  // The last comes first, because earlier ones may turn out to be its steps.
  for (const { label } of learned.requests.filter(({ isWrite }) => isWrite).toReversed()) {
    const current = () => state.requests.find((one) => one.label === label) as LearnedRequest;
    const choose = async (steps: string[]): Promise<void> => {
      ports.stderr(`trying ${label}${current().isRejected ? '' : `: ${joinMessages(current().said)}`}\n`);
      state = await client.call('learning.choose', { ...settings, label, steps }, { signal });
    };
    if (current().isStep) continue;
    if (named.includes(label)) await choose(named);
    if (ask === null) continue;
    // A rejection may suggest further steps.
    for (let asked = -1; !current().isChosen && writeSteps(current()).length > asked;) {
      const steps = writeSteps(current());
      asked = steps.length;
      const question = `Repeat it hundreds of times${steps.length === 0 ? '' : ', with these steps if it needs them'}?`;
      if (await ask([...requestLines(current(), state), question].join('\n'))) await choose(steps);
    }
  }
  return state;
}

const noteLines = ({ notes }: LearningState): string[] => notes.map((note) => `${englishText(note)}.`);
const writeSteps = ({ steps }: LearnedRequest): string[] =>
  steps.flatMap(({ label, isWrite }) => (isWrite ? label : []));
const optionFor = (label: string): string => `--write "${label.replaceAll('$', '*')}"`;

function requestLines({ label, said, steps, isChosen }: LearnedRequest, { requests }: LearningState): string[] {
  const warningOf = (step: string): string =>
    !isChosen && requests.some((one) => one.label === step && one.overwrites) ? ' (overwrites data)' : '';
  return [
    `  ${label}: ${joinMessages(said)}`,
    ...steps.map((step) => `    after ${step.label}${warningOf(step.label)}`),
  ];
}

/** The chosen requests, the rejected ones, and the options that would allow the other writes. */
function listLines(state: LearningState, named: readonly string[]): string[] {
  const requests = state.requests.filter(({ isStep }) => !isStep);
  const group = (title: string, lines: string[]): string[] => (lines.length === 0 ? [] : [title, ...lines]);
  const [chosen, rejected] = [requests.filter((one) => one.isChosen), requests.filter((one) => one.isRejected)];
  const offered = requests.filter(({ isWrite, isChosen, isRejected }) => isWrite && !isChosen && !isRejected);
  const rejectionLines = (one: LearnedRequest): string[] => {
    const lacking = [...new Set(writeSteps(one))].filter((label) => !named.includes(label));
    if (lacking.length === 0) return requestLines(one, state);
    return [
      ...requestLines({ ...one, steps: [] }, state),
      `    Add the steps that it needs: ${lacking.map(optionFor).join(' ')}`,
    ];
  };
  const offerLine = ({ label, said }: LearnedRequest): string => {
    const warnings = said.filter(({ text }) => text !== 'resilience.learn.write');
    return `  ${optionFor(label)}${warnings.length === 0 ? '' : `  # ${joinMessages(warnings)}`}`;
  };
  return [
    ...group(
      `Repeating ${chosen.length} of ${requests.length} learned requests:`,
      chosen.flatMap((one) => requestLines(one, state)),
    ),
    ...group('Cannot be repeated:', rejected.flatMap(rejectionLines)),
    ...group(
      'Writes are repeated only if you name them, because every copy changes data. --sandbox tests all on a copy:',
      offered.map(offerLine),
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
