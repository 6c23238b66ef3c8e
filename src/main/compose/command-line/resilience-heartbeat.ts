/** Prints a line whenever the `resilience` command has been silent for a while, so that a long step does not look like a hang. */
import { formatRoundedMs } from '#core/compose/resilience/message.ts';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';

const SILENCE_MS = 10_000;

export class Heartbeat {
  /** Every line that the command prints must go through these. */
  readonly ports: CommandPorts;
  readonly #startMs = Date.now();
  readonly #timer = setInterval(() => this.#beat(), SILENCE_MS).unref();
  #isUsersTurn: boolean;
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
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
