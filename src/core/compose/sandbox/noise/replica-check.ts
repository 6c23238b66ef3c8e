/** Finds the writes whose outcome depends on the number of replicas, and has them tested with one replica. */
import { callKey } from '../../resilience/experiments/model/calls.ts';
import { POLL_PERIOD_MS } from '../../resilience/experiments/model/times.ts';
import { jobHoldsOf, sharedCalls } from '../../resilience/experiments/cases/replicas.ts';
import { listOf } from '../../resilience/experiments/model/names.ts';
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import type { Experiment } from '../../resilience/recording/experiment-events.ts';
import type { Learner } from './learner.ts';
import type { Context, Tester } from '../lab/tester.ts';

/** A worker need not listen, so only its first call shows that it has started. */
const FIRST_CALL_MS = 30_000;
const POLL_MS = 50;

export class ReplicaCheck {
  readonly #context: Context;
  readonly #tester: Tester;
  readonly #learner: Learner;
  /** The replicas that would repeat the job of some write. */
  readonly #surplus = new Set<string>();
  #stopped: string[] = [];

  constructor(context: Context, tester: Tester, learner: Learner) {
    [this.#context, this.#tester, this.#learner] = [context, tester, learner];
  }

  /** Learns the write as `Learner.learn` does. If its outcome depends on the replicas, the surplus ones stay stopped. */
  async learn(write: number): Promise<ResilienceMessage | null> {
    const { experiments, record } = this.#context;
    await this.startAll();
    const reason = await this.#learner.learn(write);
    if (reason !== null) return reason;
    const held = await this.#holdJobs(write);
    const shared = sharedCalls(experiments.normalOf(write), experiments.from(write));
    if (shared.length === 0) return null;

    const services = [...new Set(shared.map(({ from }) => from))];
    const surplus = services.flatMap((service) => this.#surplusOf(service, write));
    await this.#keepStopped(surplus);
    record({ type: 'write-relearned', write });
    const names = listOf(services);
    const failure = await this.#learner.learn(write);
    const alone = new Set(experiments.normalOf(write).calls.map(callKey));
    if (failure !== null || !shared.some((call) => alone.has(callKey(call))))
      return failure ?? message('resilience.write.untested.alone', { names });
    if (held.every((experiment) => experiments.causesOf(experiment).length === 0))
      return this.startAll().then(() => null);

    for (const node of surplus) this.#surplus.add(node);
    const request = experiments.setting.writes[write]?.request ?? '';
    record({ type: 'note', note: message('resilience.write.alone', { request, names }) });
    return null;
  }

  /** For the experiments that follow the learning of all writes. */
  stopSurplus(): Promise<void> {
    return this.#keepStopped([...this.#surplus]);
  }

  startAll(): Promise<void> {
    return this.#keepStopped([]);
  }

  /** A hold that another replica joins is repeated now, while all of them run. */
  async #holdJobs(write: number): Promise<Experiment[]> {
    const { experiments, onFault } = this.#context;
    const held: Experiment[] = [];
    for (const action of jobHoldsOf(experiments.normalOf(write))) {
      onFault(action.point);
      const run = () => this.#tester.refer({ write, sent: [write], action }, POLL_PERIOD_MS);
      const first = await run();
      held.push(first, ...(sharedCalls(experiments.normalOf(write), [first]).length > 0 ? [await run()] : []));
    }
    return held;
  }

  /** All replicas but one: the one that receives the write, if there is such. */
  #surplusOf(service: string, write: number): string[] {
    const { services, writes } = this.#context.bench;
    const nodes = services.nodesOf(service);
    const kept = nodes.find((node) => node === writes.learned[write]?.original?.request.target.service) ?? nodes[0];
    return nodes.filter((node) => node !== kept);
  }

  async #keepStopped(nodes: string[]): Promise<void> {
    const { services, gates, clock } = this.#context.bench;
    const starting = new Set(this.#stopped.filter((node) => !nodes.includes(node)));
    this.#stopped = nodes;
    await services.keepStopped(nodes);
    if (starting.size === 0) return;
    gates.decide = ({ caller }) => (starting.delete(caller ?? ''), 'pass');
    try {
      await services.awaitRunning();
      for (const deadlineMs = clock.now() + FIRST_CALL_MS; starting.size > 0 && clock.now() < deadlineMs;)
        await clock.sleep(POLL_MS);
    } finally {
      gates.decide = () => 'pass';
    }
  }
}
