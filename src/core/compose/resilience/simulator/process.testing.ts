/** One run of a simulated service: how it starts, serves requests, runs its jobs and stops. */
import { Client, isServed } from './client.testing.ts';
import { Future, resultOf, type Task } from './clock.testing.ts';
import type { ServiceModel, Step } from './model.testing.ts';
import type { Cause, Message, Reply } from './network.testing.ts';
import { publish, subscribe, type Subscriber } from './subscription.testing.ts';
import type { World } from './world.testing.ts';

export class Process {
  readonly service: string;
  readonly model: ServiceModel;
  readonly address: number;
  readonly client: Client;
  /** -Infinity if it started before the run. */
  readonly startedMs: number;
  readonly subscribers = new Set<Subscriber>();
  /** What to do about each call in flight if the process dies. */
  readonly onExit = new Set<() => void>();
  isAlive = true;
  isListening = false;
  isAddressKnown = true;
  readonly #world: World;
  readonly #listenQueue: Message[] = [];
  readonly #addresses = new Map<string, { address: number | undefined; atMs: number }>();
  readonly #deferred: { step: Step; cause: Cause | undefined }[] = [];
  /** The requests, jobs and messages that it is working on. */
  #busy = 0;

  constructor(world: World, service: string, address: number, startedMs: number) {
    [this.#world, this.service, this.address, this.startedMs] = [world, service, address, startedMs];
    this.model = world.modelOf(service);
    this.client = new Client(world, this, startedMs === -Infinity ? this.#steps.map(({ to }) => to) : []);
  }

  /** Runs a task that dies with the process. */
  spawn(task: Task): void {
    this.#world.clock.spawn(task, () => this.isAlive);
  }

  *run(): Task {
    const { clock } = this.#world;
    const { jobs = [], subscription, consumer } = this.model;
    if (this.startedMs > -Infinity) yield* this.#boot();
    this.isListening = true;
    for (const { everyMs, steps } of jobs) this.spawn(this.#job(everyMs, steps));
    if (consumer) this.spawn(this.#world.stores.consume(this, consumer));
    if (subscription) this.spawn(subscribe(this.#world, this, subscription));
    for (; ; yield* clock.sleep(1_000))
      while (this.#deferred[0] && isServed(yield* this.client.attempt(this.#deferred[0].step, this.#deferred[0].cause)))
        this.#deferred.shift();
  }

  /** Handles the stop signal, and returns the exit code. It is killed after `graceMs`. */
  *shutDown(graceMs: number): Task<number> {
    const { clock } = this.#world;
    const { onStop = 'drains' } = this.model;
    const killMs = clock.nowMs + graceMs;
    if (onStop === 'dies') return 143;
    [this.isListening, this.client.isClosed] = [onStop === 'ignores', onStop === 'closes-pool'];
    const isFirst = this.#world.count(`stops ${this.service}`) === 1;
    const staysUp = onStop === 'ignores' || onStop === 'lingers' || (onStop === 'lingers-once' && isFirst);
    while ((this.#busy > 0 || staysUp) && clock.nowMs < killMs) yield* clock.sleep(20);
    return clock.nowMs < killMs ? 0 : 137;
  }

  /** The address that it has for a service, from its DNS cache if that has not expired. */
  resolve(to: string): number | undefined {
    const { clock, processes } = this.#world;
    const cached = this.#addresses.get(to);
    if (cached === undefined || clock.nowMs - cached.atMs >= (this.model.dnsCacheMs ?? 0))
      this.#addresses.set(to, { address: processes.get(to)?.address, atMs: clock.nowMs });
    return this.#addresses.get(to)?.address;
  }

  /** Serves a call that arrives after `delayMs`. The reply is a reset if the process dies first. */
  *serve(message: Message, delayMs: number): Task<Reply> {
    this.#listenQueue.push(message);
    while (this.#busy >= (this.model.workers ?? Infinity) || this.#listenQueue[0] !== message) {
      yield* this.#world.clock.sleep(5);
      if (!this.isListening) return { outcome: 'reset' };
    }
    this.#listenQueue.shift();
    const done = new Future<Reply>();
    const reset = (): void => done.resolve({ outcome: 'reset' });
    this.onExit.add(reset);
    this.#busy += 1;
    this.spawn(this.#handle(message, delayMs, done));
    const reply = yield* resultOf(done);
    this.onExit.delete(reset);
    this.#busy -= 1;
    return reply;
  }

  /** Makes the calls of a job or a message, unless the process is stopping. Returns whether they succeeded. */
  *work(steps: readonly Step[], cause?: Cause, computeMs = 0): Task<boolean> {
    if (!this.isListening) return false;
    this.#busy += 1;
    if (computeMs > 0) yield* this.#world.clock.sleep(computeMs);
    const failure = yield* this.#perform(steps, cause);
    this.#busy -= 1;
    return failure === null;
  }

  get #steps(): Step[] {
    const { routes = {}, jobs = [], subscription, consumer } = this.model;
    return [...Object.values(routes), ...[...jobs, subscription, consumer].map((one) => one?.steps ?? [])].flat();
  }

  *#boot(): Task {
    const { clock, machine } = this.#world;
    const { atStart = 'waits', loadsMs = 400, migratesMs = 0 } = this.model;
    const [first] = this.#steps;
    yield* clock.sleep(machine.workMs(loadsMs));
    while (first && !isServed(yield* this.client.attempt({ to: first.to, command: 'PING', timeoutMs: 1_000 }))) {
      if (atStart === 'exits') this.#world.exit(this.service, 1, false);
      yield* clock.sleep(atStart === 'idles' ? Infinity : 500);
    }
    if (first === undefined || migratesMs === 0) return;
    yield* this.client.attempt({ to: first.to, command: 'SELECT migrations', timeoutMs: 5_000 });
    yield* clock.sleep(migratesMs);
  }

  *#job(everyMs: number, steps: readonly Step[]): Task {
    const { clock, machine } = this.#world;
    for (yield* clock.sleep(machine.random() * everyMs); ; yield* clock.sleep(everyMs)) yield* this.work(steps);
  }

  *#handle(message: Message, delayMs: number, done: Future<Reply>): Task {
    const { step, cause } = message;
    const { clock, machine } = this.#world;
    const { routes, statuses, workMs = 2, failsEvery } = this.model;
    const coldMs = routes ? machine.coldMs(this.startedMs) : 0;
    yield* clock.sleep((step.takesMs ?? machine.workMs(workMs)) + coldMs + delayMs);
    const fails = failsEvery !== undefined && this.#world.count(`${this.service} ${step.command}`) % failsEvery === 0;
    const failure = fails ? 500 : yield* this.#perform(routes?.[step.command] ?? [], cause);
    if (failure === null) this.#world.stores.apply(message);
    if (failure === null && step.publish) publish(this.#world, this, cause);
    const status = failure ?? statuses?.[step.command] ?? 200;
    done.resolve({ outcome: status >= 500 ? 'error' : 'answered', status });
  }

  /** Makes the calls in turn. Returns the status with which their request fails, or null. */
  *#perform(steps: readonly Step[], cause?: Cause): Task<number | null> {
    for (const usual of steps) {
      if (this.#world.machine.random() < (usual.cached ?? 0)) continue;
      const isRare = usual.rarely !== undefined && this.#world.count(usual) % usual.rarely.every === 0;
      const step = isRare ? { ...usual, ...usual.rarely } : usual;
      if (yield* this.client.perform(step, cause)) continue;
      if (step.onError === 'crash') this.#world.exit(this.service, 1, false);
      if (step.onError === 'defer') this.#deferred.push({ step, cause });
      else if (step.onError !== 'ignore') return step.onError === 'not-found' ? 404 : 503;
    }
    return null;
  }
}
