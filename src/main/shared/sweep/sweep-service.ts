/** Runs one sweep at a time. It belongs to the panel, so that the system is restored even if its caller is gone. */
import { randomUUID } from 'node:crypto';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { HandlersOf } from '#contract/contract.ts';
import { gatherRun } from '#core/shared/load/gather-run.ts';
import { total } from '#core/shared/load/load-second.ts';
import { checkSweptPlan, planOfStep, stepName, type Sweep, type SweepState } from '#core/shared/sweep/sweep.ts';
import { Latest } from '../latest.ts';
import { readLoadInputs } from '../load/load-inputs.ts';
import type { LoadRunner, LoadStart } from '../load/load-runner.ts';
import type { Control } from './controls.ts';

export type SweepPorts = {
  runner: LoadRunner;
  controlOf(sweep: Sweep, plan: LoadStart['plan']): Promise<Control>;
  /** The id of the open cluster or project; null if none is running. */
  system(): string | null;
};

export class SweepService {
  readonly #ports: SweepPorts;
  readonly #state = new Latest<SweepState | null>(null);
  #running: { stop: AbortController; done: Promise<void> } | null = null;

  constructor(ports: SweepPorts) {
    this.#ports = ports;
  }

  readonly handlers: HandlersOf<'sweep'> = {
    'sweep.start': async ({ sweep, ...start }, context) => ({
      id: await this.start(sweep, { ...start, by: context?.actor ?? 'user' }),
    }),
    'sweep.stop': async () => this.stop(),
    'sweep.follow': (_, signal) => this.#state.follow(signal),
  };

  get isRunning(): boolean {
    return this.#running !== null;
  }

  /** Refuses before it changes anything, as `load.start` does, and with `bad-usage`. */
  async start(sweep: Sweep, request: LoadStart): Promise<string> {
    const { runner, controlOf } = this.#ports;
    checkSweptPlan(request.plan, sweep);
    const start = { ...request, inputs: await readLoadInputs(request.plan) };
    runner.check(start);
    const control = await controlOf(sweep, request.plan);
    if (this.isRunning || runner.isRunning) throw new OrreryError('load-running');
    const state: SweepState = { id: randomUUID(), sweep, phase: 'preparing', index: 0, runs: [], failure: null };
    this.#state.set(state);
    const stop = new AbortController();
    this.#running = { stop, done: this.#run(state, start, control, stop.signal) };
    return state.id;
  }

  /** Ends the step in progress. The system is restored afterwards. */
  stop(): null {
    if (this.#running === null) throw new OrreryError('no-load');
    this.#running.stop.abort();
    if (this.#ports.runner.isRunning) this.#ports.runner.stop();
    return null;
  }

  /** Resolves when the system is restored. */
  async close(): Promise<void> {
    const running = this.#running;
    if (running !== null) this.stop();
    await running?.done;
  }

  async #run({ id, sweep }: SweepState, start: LoadStart, control: Control, signal: AbortSignal): Promise<void> {
    const { runner, system } = this.#ports;
    const swept = system();
    const failures: string[] = [];
    try {
      let sent = 0;
      for (let index = 0; index < sweep.values.length && system() === swept; index += 1) {
        this.#update({ phase: 'preparing', index });
        await control.prepare(index, signal);
        signal.throwIfAborted();
        const step = { id, sweep, index };
        const name = [start.name, stepName(step)].filter(Boolean).join(' ');
        const run = runner.start({ ...start, plan: planOfStep(start.plan, step, sent), name, step });
        this.#update({ phase: 'measuring', runs: [...(this.#state.value?.runs ?? []), run] });
        const { state, failure, seconds } = await gatherRun(run, (following) => runner.follow(following));
        await runner.saved;
        if (failure !== null) failures.push(failure);
        if (state !== 'finished' || signal.aborted) break;
        sent += total(seconds, 'sent');
      }
    } catch (error) {
      if (!signal.aborted) failures.push(toOrreryError(error, 'Orrery').message);
    }
    this.#update({ phase: 'restoring' });
    if (system() === swept)
      await control
        .restore()
        .catch((error: unknown) =>
          failures.push(`${sweep.name} was not restored: ${toOrreryError(error, 'Orrery').message}`),
        );
    this.#running = null;
    this.#update({ phase: 'over', failure: failures.length === 0 ? null : failures.join('; ') });
  }

  #update(change: Partial<SweepState>): void {
    if (this.#state.value !== null) this.#state.set({ ...this.#state.value, ...change });
  }
}
