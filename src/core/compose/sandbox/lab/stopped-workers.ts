/** Keeps the workers stopped that poll too rarely for an experiment, and runs them on demand. Most poll as soon as they start. */
import { placeOf, placeUsedBy } from '../../resilience/experiments/model/places.ts';
import { hasLostRows } from '../../resilience/experiments/noise/handovers.ts';
import { callKey, isDelete, isWrite } from '../../resilience/experiments/model/calls.ts';
import { JOBS_MS_MAX } from '../../resilience/experiments/waiting/patience.ts';
import { ARRIVAL_MS, SETTLE_MS } from '../../resilience/experiments/model/times.ts';
import { message } from '../../resilience/message.ts';
import type { Experiment, ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import { QUIET_MS, restore } from './bench.ts';
import type { SeenCall } from '../calls/gates.ts';
import type { Context } from './tester.ts';

export class StoppedWorkers {
  readonly #context: Context;
  readonly #nodes: string[] = [];
  /** The tables from which they delete. */
  readonly #tables: string[] = [];
  /** By such a table, whether they take new rows from it, or only old ones. */
  readonly #isQueue = new Map<string, boolean>();
  /** Each write and table for which that has been tried. */
  readonly #tried = new Set<string>();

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
      this.#tables.push(...queues);
      late.writes = late.writes.filter(({ call }) => call.from !== service);
      record({ type: 'background', calls: [], queues });
      record({ type: 'note', note: message('resilience.write.slow-worker', { service }) });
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
    const hasPolled = (): boolean => seen.slice(earlier).some(({ call }) => this.#tables.includes(placeUsedBy(call)));
    for (const deadlineMs = bench.clock.now() + arrivalMs; !hasPolled() && bench.clock.now() < deadlineMs;)
      await bench.clock.sleep(QUIET_MS);
    for (
      const deadlineMs = bench.clock.now() + JOBS_MS_MAX;
      bench.gates.quietMs < SETTLE_MS && bench.clock.now() < deadlineMs;
    )
      await bench.clock.sleep(QUIET_MS);
  }

  /** Runs the jobs of earlier writes that wait in the write's state. They could repair its outcome by chance. */
  async drain(write: number): Promise<void> {
    const { bench } = this.#context;
    if (!this.areAny) return;
    await restore(bench, bench.writes.stateOf(write));
    const queues = bench.stores.tables.filter(
      (table) => this.#tables.includes(placeOf(table)) && this.#isQueue.get(placeOf(table)) !== false,
    );
    const rows = await Promise.all(queues.map(({ store, table }) => bench.stores.rows(store, table)));
    if (rows.flat().length === 0) return;
    await this.#runOnce();
    bench.writes.drain(write, await bench.stores.save(), 0);
  }

  /** Lets them see the new rows of each learned write. Where they leave those, they only clean up, and the rows are no jobs. */
  async findCleanups(send: (write: number) => Promise<Experiment>): Promise<void> {
    const { bench, experiments, record } = this.#context;
    for (const write of this.areAny ? experiments.setting.writes.keys() : []) {
      const { repeats, effect } = experiments.normalOf(write);
      const tables = this.#tables
        .filter((table) => !this.#isQueue.get(table) && !this.#tried.has(`${write} ${table}`))
        .filter((table) => effect.some((row) => row.op === 'insert' && placeOf(row) === table));
      for (const table of tables) this.#tried.add(`${write} ${table}`);
      if (tables.length === 0 || !(await send(write)).responses[0]?.isAcknowledged) continue;
      const calls = await this.#runOnce();
      const changes = bench.values.encode(await bench.stores.changes());
      const { queues = [], cleaned = [] } = Object.groupBy(tables, (table) =>
        hasLostRows(repeats, changes, table) ? 'queues' : 'cleaned',
      );
      for (const table of tables) this.#isQueue.set(table, queues.includes(table));
      for (const call of calls)
        if (isDelete(call) && cleaned.includes(placeUsedBy(call))) bench.gates.background.add(callKey(call));
      record({ type: 'background', calls: [], queues, cleaned });
    }
  }

  /** Runs them outside of an experiment, and returns the calls that were made meanwhile. */
  async #runOnce(): Promise<ExperimentCall[]> {
    const { gates } = this.#context.bench;
    const seen: SeenCall[] = [];
    gates.decide = (call) => (seen.push(call), 'pass');
    try {
      await this.run(seen);
    } finally {
      gates.decide = () => 'pass';
      await this.stop();
    }
    return seen.map(({ call }) => call);
  }
}
