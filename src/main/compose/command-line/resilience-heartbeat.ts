/** Prints a line whenever the `resilience` command has been silent for a while, so that a long step does not look like a hang. */
import os from 'node:os';
import { formatRoundedMs } from '#core/compose/resilience/message.ts';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { MAX_LOAD_PER_CORE } from '../resilience/run-resilience.ts';

const SILENCE_MS = 10_000;

export class Heartbeat {
  /** Every line that the command prints must go through these. */
  readonly ports: CommandPorts;
  readonly #startMs = Date.now();
  readonly #timer = setInterval(() => this.#beat(), SILENCE_MS).unref();
  #isUsersTurn: boolean;
  #hasWarned = false;
  #step = '';
  #endMs: number | null = null;

  /** With `waitsForUser`, it is silent until the run begins. */
  constructor(ports: CommandPorts, waitsForUser: boolean) {
    const { confirm } = ports;
    this.#isUsersTurn = waitsForUser;
    this.ports = {
      ...ports,
      stderr: (text) => {
        this.#timer.refresh();
        ports.stderr(text);
      },
      confirm:
        confirm &&
        ((question) => {
          this.#isUsersTurn = true;
          return confirm(question).finally(() => (this.#isUsersTurn = waitsForUser));
        }),
    };
  }

  /** `limitMs` is when the run will be stopped. */
  follow(progress: ResilienceProgress | null, limitMs: number): void {
    const { trial = null, done = 0, of = 0, leftMs = 0 } = progress ?? {};
    this.#isUsersTurn = false;
    this.#step = trial === null ? '' : ` on ${trial.edge}, ${trial.fault}; ${done} of ${of} checks done`;
    this.#endMs = trial === null ? null : Math.min(Date.now() + leftMs, limitMs);
  }

  #beat(): void {
    if (this.#isUsersTurn) return;
    const leftMs = (this.#endMs ?? 0) - Date.now();
    const left = leftMs > 0 ? `, about ${formatRoundedMs(leftMs)} left` : '';
    this.ports.stderr(`  still working${this.#step} (${formatRoundedMs(Date.now() - this.#startMs)} so far${left})\n`);
    this.#warnOfLoad();
  }

  #warnOfLoad(): void {
    const [load = 0, cores] = [os.loadavg()[0], os.availableParallelism()];
    if (this.#hasWarned || load <= MAX_LOAD_PER_CORE * cores) return;
    this.#hasWarned = true;
    this.ports.stderr(
      `  the machine is overloaded (load ${Math.round(load)} on ${cores} cores), so the smoke test may time out, and checks may be inconclusive\n`,
    );
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
