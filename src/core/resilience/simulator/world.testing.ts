/** Runs a model of a project on a virtual clock, and reports what its taps and its engine would. */
import { OUTSIDE } from '../../compose/traffic.ts';
import type { FaultSpec } from '../../faults/fault.ts';
import type { Input } from '../planning/runner.ts';
import type { Call } from '../recording/events.ts';
import { Clock, Future, resultOf, seededRandom, type Task } from './clock.testing.ts';
import type { ProjectModel, ServiceModel, Step } from './model.testing.ts';

const PORT = 8_000;
const GRACE_MS = 10_000;

type Reply = { outcome: Call['outcome'] | 'timeout'; status?: number };
type CallFields = Omit<Call, 'id' | 'port' | 'protocol' | 'outcome' | 'startMs' | 'endMs'>;
type LinkFault = { spec: Extract<FaultSpec, { kind: 'link' }>; calls: number; cuts: number; healed: Future<void> };

/** One run of a service's process. */
class Process {
  isAlive = true;
  isListening = false;
  isPoolClosed = false;
  lost = 0;
  failuresInARow = 0;
  pausedUntilMs = 0;
  readonly addresses = new Map<string, { address: number; atMs: number }>();
  readonly deferred: Step[] = [];
  /** What to do about each open socket if the process dies. */
  readonly sockets = new Set<() => void>();
  serving = 0;
}

export class World {
  readonly clock = new Clock();
  readonly inbox: Input[] = [];
  readonly faults = new Map<number, LinkFault[]>();
  readonly hurried = new Set<number>();
  readonly processes = new Map<string, Process>();
  readonly #addresses = new Map<string, number>();
  readonly #model: ProjectModel;
  readonly #random: () => number;
  readonly #counts = new Map<Step, number>();
  readonly #known = new Set<string>();
  #lastId = 0;

  constructor(model: ProjectModel, seed: number) {
    [this.#model, this.#random] = [model, seededRandom(seed)];
    for (const service of Object.keys(model.services)) this.start(service, false, true);
    for (const [own, { to, command, everyMs }] of model.requests.entries())
      this.clock.spawn(
        this.#repeat(
          () => (this.hurried.has(own) ? 80 : everyMs),
          () => this.clock.spawn(this.#visit({ to, command, timeoutMs: 60_000 }, own)),
        ),
      );
  }

  modelOf(service: string): ServiceModel {
    return this.#model.services[service] ?? {};
  }

  start(service: string, newAddress = false, isFirst = false): void {
    const [model, process] = [this.modelOf(service), new Process()];
    this.processes.set(service, process);
    this.#addresses.set(service, newAddress ? 2 : 1);
    if (!isFirst) this.inbox.push({ type: 'started', atMs: this.clock.nowMs, service });
    this.#describe(service);
    this.clock.spawn(this.#boot(service, model, process, isFirst), () => process.isAlive);
  }

  exit(service: string, exitCode: number, isRequested: boolean): void {
    const process = this.processes.get(service);
    if (!process?.isAlive) return;
    [process.isAlive, process.isListening] = [false, false];
    for (const close of process.sockets) close();
    this.inbox.push({ type: 'exited', atMs: this.clock.nowMs, service, exitCode, isRequested });
    this.#describe(service);
    if (!isRequested && this.modelOf(service).restart === 'always')
      this.clock.after(600, () => this.processes.get(service) === process && this.start(service));
  }

  *stop(service: string): Task {
    const process = this.processes.get(service);
    const { onStop = 'drains' } = this.modelOf(service);
    yield* this.clock.sleep(this.#jitter(80));
    if (!process?.isAlive) return;
    if (onStop === 'ignores') yield* this.clock.sleep(GRACE_MS);
    [process.isListening, process.isPoolClosed] = [false, onStop === 'closes-pool'];
    for (
      let waitedMs = 0;
      onStop !== 'dies' && onStop !== 'ignores' && process.serving > 0 && waitedMs < GRACE_MS;
      waitedMs += 20
    )
      yield* this.clock.sleep(20);
    this.exit(service, onStop === 'ignores' ? 137 : 0, true);
  }

  isHealthy(service: string): boolean {
    const isCutOff = [...this.faults.values()].flat().some(({ spec }) => spec.from.includes(service));
    return this.modelOf(service).healthCheck === 'liveness' || !isCutOff;
  }

  #describe(service: string): void {
    const { restart = 'no', healthCheck, awaited = [] } = this.modelOf(service);
    const isUp = this.processes.get(service)?.isAlive === true;
    const addresses = isUp ? `${service}@${this.#addresses.get(service)}` : '';
    const settings = {
      restart,
      stopSignal: 'SIGTERM',
      graceMs: GRACE_MS,
      hasHealthCheck: healthCheck !== undefined,
      isThrottled: false,
    };
    this.inbox.push({
      type: 'service',
      atMs: this.clock.nowMs,
      service: { service, ...settings, awaited, addresses, isUp },
    });
  }

  #jitter(ms: number): number {
    return ms * (0.8 + 0.4 * this.#random());
  }

  *#repeat(everyMs: () => number, act: () => void): Task {
    for (yield* this.clock.sleep(this.#random() * everyMs()); ; yield* this.clock.sleep(this.#jitter(everyMs()))) act();
  }

  *#visit(step: Step, own: number): Task {
    yield* this.#call(OUTSIDE, null, step, own);
  }

  *#boot(service: string, model: ServiceModel, process: Process, isFirst: boolean): Task {
    const { routes = {}, jobs = [], atStart = 'waits' } = model;
    const [first] = [...Object.values(routes).flat(), ...jobs.flatMap(({ steps }) => steps)];
    if (!isFirst) yield* this.clock.sleep(this.#jitter(400));
    while (
      first &&
      !isFirst &&
      (yield* this.#call(service, process, { to: first.to, command: 'PING', timeoutMs: 1_000 })).outcome !== 'answered'
    ) {
      if (atStart === 'exits') return this.exit(service, 1, false);
      yield* this.clock.sleep(atStart === 'idles' ? Infinity : 500);
    }
    process.isListening = true;
    for (const { everyMs, steps } of jobs)
      this.clock.spawn(this.#job(service, process, everyMs, steps), () => process.isAlive);
    for (; ; yield* this.clock.sleep(1_000))
      while (process.deferred[0] && (yield* this.#call(service, process, process.deferred[0])).outcome === 'answered')
        process.deferred.shift();
  }

  *#job(service: string, process: Process, everyMs: number, steps: Step[]): Task {
    for (yield* this.clock.sleep(this.#random() * everyMs); ; yield* this.clock.sleep(everyMs))
      yield* this.#perform(service, process, steps);
  }

  /** Makes the calls of a request or a job, and returns its status. */
  *#perform(service: string, process: Process, steps: readonly Step[]): Task<number> {
    for (const usual of steps) {
      if (this.#random() < (usual.cached ?? 0)) continue;
      const count = this.#counts.set(usual, (this.#counts.get(usual) ?? 0) + 1).get(usual) ?? 0;
      const step = usual.rarely && count % usual.rarely.every === 0 ? { ...usual, ...usual.rarely } : usual;
      if (yield* this.#withRetries(service, process, step)) continue;
      if (step.onError === 'crash') this.exit(service, 1, false);
      if (step.onError === 'defer') process.deferred.push(step);
      else if (step.onError !== 'ignore') return step.onError === 'not-found' ? 404 : 503;
    }
    return 200;
  }

  *#withRetries(service: string, process: Process, step: Step): Task<boolean> {
    const { leakyPool = Infinity, givesUpAfter = Infinity, breakerMs = 0 } = this.modelOf(service);
    for (let attempt = 1; ; attempt += 1) {
      if (process.lost >= leakyPool) yield* this.clock.sleep(step.timeoutMs);
      const isBlocked = process.isPoolClosed || process.lost >= leakyPool || process.failuresInARow >= givesUpAfter;
      if (isBlocked || this.clock.nowMs < process.pausedUntilMs) return false;
      const { outcome, status = 200 } = yield* this.#call(service, process, step);
      const isServed = outcome === 'answered' && status < 400;
      process.failuresInARow = isServed && process.failuresInARow < givesUpAfter ? 0 : process.failuresInARow + 1;
      if (isServed) return true;
      if (outcome !== 'refused') process.lost += 1;
      if (process.failuresInARow >= 3) process.pausedUntilMs = this.clock.nowMs + breakerMs;
      if (attempt >= (step.attempts ?? 1) || (outcome !== 'refused' && !(outcome === 'reset' && step.retriesResets)))
        return false;
      yield* this.clock.sleep(this.#jitter(Math.min(2_000, (step.backoffMs ?? 0) * 2 ** (attempt - 1)) + 1));
    }
  }

  *#call(from: string, process: Process | null, step: Step, own?: number): Task<Reply> {
    const { to, timeoutMs } = step;
    const [callerPort, reply] = [++this.#lastId, new Future<Reply>()];
    const faults = [...this.faults.values()]
      .flat()
      .filter(({ spec }) => spec.from.includes(from) && spec.to.includes(to));
    const isAstray = process !== null && this.#resolve(from, process, to) !== this.#addresses.get(to);
    const isRefused = !this.processes.get(to)?.isListening || faults.some(({ spec }) => spec.refusalShare);
    const fields = {
      from,
      to,
      callerPort,
      ...(isAstray || isRefused ? { command: null } : this.#contentOf(step)),
      ...(own !== undefined && { own }),
    };
    const endAtCaller =
      process === null ? () => undefined : this.#report({ ...fields, seenBy: 'caller', ...(isAstray && { isAstray }) });
    const close = (): void => endAtCaller({ outcome: 'gave-up' });
    const end = (result: Reply): void => {
      process?.sockets.delete(close);
      endAtCaller(result);
      reply.resolve(result);
    };
    process?.sockets.add(close);
    this.clock.after(timeoutMs, () =>
      step.abandons ? reply.resolve({ outcome: 'timeout' }) : end({ outcome: 'gave-up' }),
    );
    if (isAstray) this.clock.after(1_000, () => end({ outcome: 'unanswered' }));
    else if (isRefused) {
      if (this.processes.get(to)?.isAlive) this.#report({ ...fields, seenBy: 'callee' })({ outcome: 'refused' });
      this.clock.after(0.3, () => end({ outcome: 'refused' }));
    } else this.clock.spawn(this.#serve({ ...fields, seenBy: 'callee' }, faults, end));
    return yield* resultOf(reply);
  }

  #contentOf({ command, write }: Step): Pick<Call, 'command' | 'write' | 'hash'> {
    return { command, ...(write && { write }), ...(write === 'once' && { hash: command }) };
  }

  #resolve(from: string, process: Process, to: string): number | undefined {
    const cached = process.addresses.get(to);
    if (cached === undefined || this.clock.nowMs - cached.atMs >= (this.modelOf(from).dnsCacheMs ?? 0))
      process.addresses.set(to, { address: this.#addresses.get(to) ?? 0, atMs: this.clock.nowMs });
    return process.addresses.get(to)?.address;
  }

  *#serve(fields: CallFields, faults: LinkFault[], respond: (reply: Reply) => void): Task {
    const endAtCallee = this.#report(fields);
    const [process, { routes, workMs = 2, protocol = 'http' }] = [
      this.processes.get(fields.to) as Process,
      this.modelOf(fields.to),
    ];
    const done = new Future<Reply>();
    const reset = (): void => done.resolve({ outcome: 'reset' });
    const handle = function* (this: World): Task {
      yield* this.clock.sleep(this.#jitter(workMs) + faults.reduce((ms, { spec }) => ms + (spec.delayMs ?? 0), 0));
      const status = yield* this.#perform(fields.to, process, routes?.[fields.command ?? ''] ?? []);
      done.resolve({ outcome: status >= 500 ? 'error' : 'answered', ...(protocol === 'http' && { status }) });
    };
    process.sockets.add(reset);
    process.serving += 1;
    this.clock.spawn(handle.call(this), () => process.isAlive);
    const reply = yield* resultOf(done);
    process.sockets.delete(reset);
    process.serving -= 1;
    const hang = faults.find(({ spec }) => spec.hangShare);
    if (hang) yield* resultOf(hang.healed);
    const cut = fields.command === 'PING' ? undefined : faults.find(({ spec }) => spec.cutShare);
    const isCut = cut !== undefined && cut.cuts < (cut.spec.cutShare ?? 0) * ++cut.calls;
    if (cut && isCut) cut.cuts += 1;
    endAtCallee(reply, isCut);
    this.clock.after(0.2, () => respond(isCut ? { outcome: 'reset' } : reply));
  }

  /** Reports a request as a tap does: a second after it began if it still waits, and half a second after its end. */
  #report(fields: CallFields): (reply: Reply, isCut?: boolean) => void {
    const { protocol = 'http' } = this.modelOf(fields.to);
    const { from, to } = fields;
    const call: Call = {
      ...fields,
      id: ++this.#lastId,
      port: PORT,
      protocol,
      outcome: 'waiting',
      startMs: this.clock.nowMs,
      endMs: null,
    };
    const emit = (one: Call): number =>
      this.inbox.push({ type: 'calls', atMs: this.clock.nowMs, calls: [one], lost: [] });
    if (!this.#known.has(`${from} ${to}`)) {
      this.#known.add(`${from} ${to}`);
      const connection = {
        from,
        to,
        port: PORT,
        protocol,
        isOpen: true,
        hasServed: true,
        hasFailed: false,
        hasPushed: false,
      };
      this.inbox.push({ type: 'connection', atMs: this.clock.nowMs, connection });
    }
    let hasEnded = false;
    this.clock.after(1_000, () => hasEnded || emit(call));
    return ({ outcome, status }, isCut) => {
      if (hasEnded || outcome === 'timeout') return;
      hasEnded = true;
      const ended: Call = {
        ...call,
        outcome,
        endMs: this.clock.nowMs,
        ...(status && { status }),
        ...(isCut && { isCut }),
      };
      this.clock.after(500 * this.#random(), () => emit(ended));
    };
  }
}
