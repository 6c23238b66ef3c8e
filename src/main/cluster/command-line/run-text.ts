/** What `orrery run` shows on stderr: its progress, and its summary. */
import { hasEnded, type RunResult, type RunState } from '#contract/function-schema.ts';
import { headlineOf, shownInput } from '#core/cluster/functions/traceback.ts';
import { formatElapsed } from '#core/shared/format.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { NOT_ISOLATED } from './function-options.ts';

export const FAILURES_SHOWN = 10;
const BAR_WIDTH = 24;
/** Without a terminal, the progress is a line in a log. */
const LINE_EVERY_MS = 2_000;

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

export function progressOf({ total, done, failed, kept, leftMs }: RunState): string {
  const finished = done + failed + kept;
  const bar = '█'.repeat(Math.floor((BAR_WIDTH * finished) / total)).padEnd(BAR_WIDTH, '░');
  const parts = [
    `${finished} of ${total}`,
    failed > 0 && `${failed} failed`,
    leftMs !== null && `${formatElapsed(leftMs)} left`,
  ];
  return `${bar} ${parts.filter(Boolean).join(', ')}`;
}

/** Empty for a run that failed before any work. */
export function describeRun(state: RunState, failures: readonly RunResult[]): string {
  const { phase, total, done, failed, kept, workers, moved, tookMs } = state;
  if (phase !== 'done' && done + failed === 0) return phase === 'stopped' ? 'Stopped.\n' : '';
  const counts = [`${done} done`, failed > 0 && `${failed} failed`, kept > 0 && `${kept} kept`];
  const effort = workers > 0 && `in ${formatElapsed(tookMs)} on ${counted(workers, 'worker')}`;
  const sentences = [
    `${[...counts, effort].filter(Boolean).join(', ')}.`,
    ...Object.entries(moved).map(([worker, count]) => `${counted(count, 'task')} moved when ${worker} died.`),
    phase === 'done' &&
      workers === 0 &&
      done === 0 &&
      `Nothing has changed; ${failed > 0 ? '--retry-failed or ' : ''}--fresh runs inputs again.`,
    phase !== 'done' && `${total - done - failed - kept} have no result yet; the same command continues.`,
  ];
  const lines = [
    sentences.filter(Boolean).join(' '),
    ...failures.map(({ input, value }) => `${shownInput(input).slice(0, 80)}: ${headlineOf(value).slice(0, 300)}`),
    failed > failures.length && `… and ${failed - failures.length} more, each with its traceback in the results`,
    state.hasDiscardedFiles && 'warning: the function wrote files into $ORRERY_OUTPUT; they are only kept with --files',
  ];
  return `${lines.filter(Boolean).join('\n')}\n`;
}

function notesOf({ changed, skippedRows, isIsolated }: RunState): string[] {
  const names = `${changed.slice(0, 3).join(', ')}${changed.length > 3 ? ', …' : ''}`;
  return [
    skippedRows > 0 && `skipped ${counted(skippedRows, 'row')} above the header\n`,
    changed.length > 0 && `the function has changed (${names}), so its inputs run again\n`,
    !isIsolated && NOT_ISOLATED,
  ].filter((note) => note !== false);
}

/** Keeps the progress bar below everything else that is printed. */
export class RunDisplay {
  readonly #ports: CommandPorts;
  readonly #noted = new Set<string>();
  #step: string | null = null;
  #lineAtMs = 0;

  constructor(ports: CommandPorts) {
    this.#ports = ports;
  }

  readonly print = (text: string): void => {
    this.#ports.status?.('');
    this.#ports.stdout(text);
  };

  readonly note = (text: string): void => {
    this.#ports.status?.('');
    this.#ports.stderr(text);
  };

  show(state: RunState): void {
    const { phase, step, tookMs } = state;
    for (const note of notesOf(state)) if (this.#noted.size < this.#noted.add(note).size) this.note(note);
    if (step !== null && step !== this.#step) {
      if (this.#step === null) this.note('preparing what the function runs in, once\n');
      this.#ports.status?.(step);
      this.#step = step;
    }
    if (phase !== 'running') this.#lineAtMs = tookMs;
    if (hasEnded(state)) this.#ports.status?.('');
    else if (phase === 'running' && this.#ports.status !== undefined) this.#ports.status(progressOf(state));
    else if (phase === 'running' && tookMs - this.#lineAtMs >= LINE_EVERY_MS) {
      this.#lineAtMs = tookMs;
      this.note(`${progressOf(state)}\n`);
    }
  }
}
