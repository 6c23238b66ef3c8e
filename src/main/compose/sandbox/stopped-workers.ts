/** Keeps the workers stopped that poll too rarely for an experiment, and runs them on demand. Most poll as soon as they start. */
import { setTimeout as delay } from 'node:timers/promises';
import { placeOf, placeUsedBy } from '#core/compose/resilience/experiments/encode.ts';
import { isWrite } from '#core/compose/resilience/experiments/normal-outcome.ts';
import { ARRIVAL_MS, JOBS_MS_MAX, SETTLE_MS } from '#core/compose/resilience/experiments/patience.ts';
import { message } from '#core/compose/resilience/message.ts';
import { QUIET_MS, restore } from './bench.ts';
import type { SeenCall } from './gates.ts';
import type { Context } from './tester.ts';

export class StoppedWorkers {
  readonly #context: Context;
  readonly #nodes: string[] = [];
  readonly #queues: string[] = [];

  constructor(context: Context) {
    this.#context = context;
  }

  get areAny(): boolean {
    return this.#nodes.length > 0;
  }

  /** Returns whether another one has shown itself. One that is a part of some normal outcome keeps running. */
  async find(): Promise<boolean> {
    const { bench, experiments, record } = this.#context;
    const { gates, services, setting, late } = bench;
    const usual = experiments.setting.writes.flatMap((_, write) => experiments.normalOf(write).calls.filter(isWrite));
    const polls = [...gates.background, ...late.polls.keys()];
    const found = gates.workers
      .slowWorkers(setting)
      .filter(({ service }) => services.nodesOf(service).some((node) => !this.#nodes.includes(node)))
      .filter(({ service }) => usual.every(({ from }) => from !== service))
      .filter(({ service }) => polls.every((key) => !key.startsWith(`${service} `)));
    for (const { service, queues } of found) {
      this.#nodes.push(...services.nodesOf(service));
      this.#queues.push(...queues);
      late.writes = late.writes.filter(({ call }) => call.from !== service);
      record({ type: 'background', atMs: Date.now(), calls: [], queues });
      record({ type: 'note', atMs: Date.now(), note: message('resilience.write.slow-worker', { service }) });
    }
    await this.stop();
    return found.length > 0;
  }

  stop(): Promise<void> {
    return this.#context.bench.services.suspend(this.#nodes);
  }

  async start(): Promise<void> {
    const { services } = this.#context.bench;
    await services.suspend([]);
    await services.awaitRunning();
  }

  /** Starts them, and waits until they have looked for jobs and fallen quiet. `seen` grows with each call of the project. */
  async run(seen: readonly SeenCall[]): Promise<void> {
    const { bench, arrivalMs = ARRIVAL_MS } = this.#context;
    const earlier = seen.length;
    await this.start();
    const hasPolled = (): boolean => seen.slice(earlier).some(({ call }) => this.#queues.includes(placeUsedBy(call)));
    for (const deadlineMs = Date.now() + arrivalMs; !hasPolled() && Date.now() < deadlineMs;)
      await delay(QUIET_MS, undefined, { signal: bench.signal });
    for (const deadlineMs = Date.now() + JOBS_MS_MAX; bench.gates.quietMs < SETTLE_MS && Date.now() < deadlineMs;)
      await delay(QUIET_MS, undefined, { signal: bench.signal });
  }

  /** Runs the jobs of earlier writes that wait in the write's state. They could repair its outcome by chance. */
  async drain(write: number): Promise<void> {
    const { bench } = this.#context;
    if (!this.areAny) return;
    await restore(bench, bench.writes.stateOf(write));
    const queues = bench.stores.tables.filter((table) => this.#queues.includes(placeOf(table)));
    const rows = await Promise.all(queues.map(({ store, table }) => bench.stores.rows(store, table)));
    if (rows.flat().length === 0) return;
    const seen: SeenCall[] = [];
    bench.gates.decide = (call) => (seen.push(call), 'pass');
    try {
      await this.run(seen);
    } finally {
      bench.gates.decide = () => 'pass';
      await this.stop();
    }
    bench.writes.drain(write, await bench.stores.save(), 0);
  }
}
