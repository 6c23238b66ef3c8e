/** Sees every call that a container of the project receives, and decides on each write before it is delivered. */
import type { GatedCall, GateEvent, GateVerdict } from '#protocol/call-gate.ts';
import { HOST } from '../../resilience/edge.ts';
import { placeUsedBy, tableOf } from '../../resilience/experiments/model/places.ts';
import { callKey, IN_PROCESS, isWrite } from '../../resilience/experiments/model/calls.ts';
import { WorkerWatch } from '../../resilience/experiments/waiting/slow-workers.ts';
import { VaryingStatements } from '../../resilience/experiments/noise/varying-statements.ts';
import type { ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import { Acknowledgements } from './acknowledgements.ts';
import { Catalog } from './catalog.ts';
import { OpenTransactions } from './open-transactions.ts';
import { Poolers } from './poolers.ts';
import { Replication } from './replication.ts';
import type { Clock, Link, Network, Stores } from '../host.ts';
import { ServedSpans } from './served-spans.ts';
import { FILES } from '#protocol/file-client.ts';
import { TIMEOUT_MS_MIN } from '../../resilience/experiments/model/times.ts';

export type SeenCall = {
  call: ExperimentCall;
  /** On the taps' clock. A read may be reported after a later call to another container. */
  atMs: number;
  /** The calling container, or null for this machine; and the called one. */
  caller: string | null;
  callee: string;
  callerPort: number;
  /** Whether it is an HTTP request from this machine, or from a container that the smoke test has started. */
  isEntry: boolean;
  /** Resolves when its response begins. */
  ended: Promise<void>;
  /** Resolves if its caller closes the connection while it is held. */
  abandoned: Promise<void>;
  /** Set when it has ended, if the response is an error. */
  hasFailed?: true;
  /** The ids in the response to an HTTP write. */
  issued: string[];
  /** Lets a write be served now. Its response then waits for the verdict in its place. */
  deliver(): void;
};
/** The verdict matters only for a write, and for the read of `holdingRead`. */
export type Decide = (seen: SeenCall) => GateVerdict | Promise<GateVerdict>;

type Stall = {
  /** For how long nothing has happened. */
  ms: number;
  /** The store to which a call has been waiting meanwhile, and whether it serves no other. */
  store: string | undefined;
  isAlone: boolean;
  /** The source ports of the waiting calls. Null if a pooler hides them from the store. */
  ports: number[] | null;
};

type Open = { seen: SeenCall; sinceMs: number; isHeld: boolean; isAwaited: boolean; end(): void; abandon(): void };

/** A call that has had no response for this long is taken for a stream. */
const STREAM_MS = 5_000;
/** A write that takes longer is waiting for a lock. */
const WRITE_MS_MAX = 10_000;
const ISSUING_MAX = 100;

export const inProcessCall = (from: string, to: string, command: string): ExperimentCall => ({
  from,
  to,
  port: IN_PROCESS,
  name: command,
  command,
  role: 'write',
  connection: IN_PROCESS,
});

export const pastCall = (call: ExperimentCall, atMs: number): SeenCall => ({
  call,
  atMs,
  caller: call.from,
  callee: call.to,
  callerPort: IN_PROCESS,
  isEntry: false,
  ended: Promise.resolve(),
  abandoned: new Promise(() => undefined),
  issued: [],
  deliver: () => undefined,
});

export class Gates {
  decide: Decide = () => 'pass';
  /** The calls that are made without any request, by `callKey`. They do not count as activity. */
  readonly background = new Set<string>();
  /** The writes that a service has made while it served no request, by `callKey`. */
  readonly jobs = new Map<string, ExperimentCall>();
  /** Whether a service that was serving no request has written anything, or has read a table or a path. */
  hasWorkedAlone = false;
  readonly acknowledgements = new Acknowledgements();
  readonly workers = new WorkerWatch();
  readonly varying = new VaryingStatements();
  readonly replication: Replication;
  readonly #network: Network;
  readonly #clock: Clock;
  readonly #stores: Stores;
  readonly #poolers: Poolers;
  readonly catalog: Catalog;
  readonly #open = new Map<string, Open>();
  readonly #connections = new Map<string, number>();
  readonly #transactions = new OpenTransactions();
  /** By container, when it last responded, on the taps' clock. */
  readonly #respondedMs = new Map<string, number>();
  /** The latest HTTP writes. The body of a response may follow after its call has ended. */
  readonly #issuing = new Map<string, SeenCall>();
  readonly #spans = new ServedSpans();
  readonly #spared = new Map<string, Promise<void>>();
  #activeMs = 0;

  constructor(network: Network, stores: Stores, clock: Clock) {
    const names = [...stores.stores.map(({ name }) => name), ...stores.untracked.map(({ service }) => service)];
    const databases = stores.stores.flatMap(({ name, system }) => (system === 'redis' ? [] : name));
    [this.#network, this.#stores, this.#clock] = [network, stores, clock];
    this.replication = new Replication(network, stores);
    [this.#poolers, this.catalog] = [new Poolers(names), new Catalog(databases, stores.tables)];
  }

  /** Opens the gate of each container that has started anew. Throws `fault-not-possible`. */
  refresh(): Promise<void> {
    return this.#network.open({
      onOpen: (node) => {
        for (const [key, { seen }] of this.#open) if (seen.callee === node) this.#end(key);
      },
      onEvent: (node, event, decide) => this.#add(node, event, decide),
    });
  }

  /** Lets every call pass unseen, until the next `refresh`. */
  close(): Promise<void> {
    for (const key of this.#open.keys()) this.#end(key);
    return this.#network.close();
  }

  /** Resolves once every call so far has been seen. */
  flush(): Promise<void> {
    return this.#network.flush();
  }

  /** Shows `decide` the calls to SQLite and to files since the last time. They have been served, so its verdict has no effect. */
  async catchUp(): Promise<void> {
    for (const { store: to, command, atMs, services } of await this.#stores.files.steps()) {
      const { from, isJob } = this.#spans.authorAmong(services, atMs);
      const write = to === FILES ? undefined : command.startsWith('INSERT ') ? 'once' : 'idempotent';
      const call: ExperimentCall = {
        ...inProcessCall(from, to, command),
        ...(write && { write }),
        ...(isJob && { isJob }),
      };
      this.#noteJob(call);
      await this.decide(pastCall(call, atMs));
    }
  }

  /** For how long no call has begun or ended, and none is being served. Held calls and the background do not count. */
  get quietMs(): number {
    const nowMs = this.#clock.now();
    const isBusy = this.#awaited.some(({ sinceMs }) => nowMs - sinceMs < STREAM_MS);
    return isBusy || this.#transactions.isBusy(nowMs) ? 0 : nowMs - this.#activeMs;
  }

  stallIn(stores: readonly string[]): Stall {
    const store = this.#awaited.find(({ seen }) => stores.includes(seen.call.to))?.seen.call.to;
    const served = [...this.#open.values()].filter(({ seen, isHeld }) => seen.call.to === store && !isHeld);
    const waiting = this.#awaited.flatMap(({ seen }) => (seen.call.to === store ? seen : []));
    const isPooled = waiting.some(({ callee }) => this.#network.serviceOf(callee) !== store);
    const ports = isPooled ? null : waiting.map(({ callerPort }) => callerPort);
    return { ms: this.#clock.now() - this.#activeMs, store, isAlone: served.length === 1, ports };
  }

  /** Waits for the writes that these stores are executing now. On a busy disk, one commit can take seconds. */
  async untilWritten(stores: readonly string[]): Promise<void> {
    for (const { seen, sinceMs } of this.#awaited) {
      const leftMs = sinceMs + WRITE_MS_MAX - this.#clock.now();
      if (leftMs > 0 && isWrite(seen.call) && stores.includes(seen.call.to))
        await Promise.race([seen.ended, this.#clock.sleep(leftMs)]);
    }
  }

  /** Runs `work` while the calls of these containers to those others arrive late. */
  delay<Result>(callers: string[], peers: string[], delayMs: number, work: () => Promise<Result>): Promise<Result> {
    const links = callers.map((node): Link => ({ node, direction: 'out', peers }));
    return this.#network.delay(links, delayMs, work);
  }

  /** Runs `work` while the reads of this name wait for a verdict, as writes do. */
  async holdingRead<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
    await this.#network.holdRead(name);
    return work().finally(() => this.#network.holdRead(null));
  }

  get #awaited(): Open[] {
    return [...this.#open.values()].filter(({ isHeld, isAwaited }) => isAwaited && !isHeld);
  }

  #add(callee: string, event: GateEvent, decide: (id: number, verdict: GateVerdict) => void): void {
    if (event.type === 'issued') return void this.#issuing.get(`${callee} ${event.id}`)?.issued.push(...event.ids);
    if (event.type === 'abandoned') return this.#open.get(`${callee} ${event.id}`)?.abandon();
    if (event.type === 'ended') {
      this.#respondedMs.set(callee, event.atMs);
      if (event.isInTransaction) this.#joinTransaction(`${callee} ${event.id}`);
      return this.#end(`${callee} ${event.id}`, event);
    }
    const { id, peer, role, response, isHeld = role === 'write' } = event.call;
    const send = (verdict: GateVerdict): void => (isHeld ? decide(id, verdict) : undefined);
    if (this.#network.isIgnored(peer)) return send('pass');
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    const { promise: abandoned, resolve: abandon } = Promise.withResolvers<void>();
    const seen = {
      ...this.#describe(callee, event.call, event.atMs),
      ended,
      abandoned,
      issued: [],
      deliver: () => send('hold-after'),
    };
    if (event.call.protocol === 'http' && role === 'write') this.#issuing.set(`${callee} ${id}`, seen);
    if (this.#issuing.size > ISSUING_MAX) this.#issuing.delete(this.#issuing.keys().next().value ?? '');
    if (this.replication.connects(seen.caller, callee)) return send('pass');
    this.#poolers.add(seen.call.from, seen.call.to, event.call.protocol);
    if (this.#poolers.storeBehind(seen.call.from) === seen.call.to) return send('pass');
    seen.call.to = this.#poolers.storeBehind(seen.call.to) ?? seen.call.to;
    Object.assign(seen.call, this.catalog.resolve(seen.call, event.call.joins));
    seen.call.name = this.varying.nameOf(seen.call);
    this.#noteJob(seen.call);
    this.workers.add(seen.call, this.#clock.now());
    const isBackground = this.background.has(callKey(seen.call));
    const isActivity = this.#transactions.add(seen.call, isBackground) || !isBackground;
    const open = {
      seen,
      sinceMs: this.#clock.now(),
      isHeld,
      isAwaited: isActivity && response === 'prompt',
      end,
      abandon,
    };
    if (response === 'none') end();
    else this.#open.set(`${callee} ${id}`, open);
    if (response !== 'none' && !this.#stores.stores.some(({ name }) => name === seen.call.to))
      this.#spans.begin(`${callee} ${id}`, seen.call.to, event.atMs);
    const uncount = this.acknowledgements.add(seen.call);
    const release = (verdict: GateVerdict): void => {
      Object.assign(open, { isHeld: false, sinceMs: this.#clock.now() });
      this.#transactions.release(seen.call, verdict !== 'pass', this.#clock.now());
      if (isActivity) this.#activeMs = this.#clock.now();
      if (verdict === 'cut-before') uncount();
      send(verdict);
    };
    if (isActivity) this.#activeMs = this.#clock.now();
    const ready = event.call.setsInsertId && this.#spare(seen.call);
    Promise.all([this.decide(seen), ready]).then(
      ([verdict]) => release(verdict),
      () => release('pass'),
    );
  }

  #noteJob(call: ExperimentCall): void {
    if (!call.isJob) return;
    if (isWrite(call)) this.jobs.set(callKey(call), call);
    this.hasWorkedAlone ||= isWrite(call) || (call.role === 'read' && tableOf(call) !== (call.command ?? ''));
  }

  /** Orrery's triggers must be gone before the first such call is served. */
  #spare(call: ExperimentCall): Promise<void> {
    const known = this.#spared.get(placeUsedBy(call));
    const spared = known ?? this.#stores.spare(call.to, tableOf(call)).catch(() => undefined);
    this.#spared.set(placeUsedBy(call), spared);
    return spared;
  }

  /** A job may begin just before its request's response. It would then belong to the request in some runs, and not in others. */
  #outlastsResponse({ call, caller, atMs }: SeenCall, endMs: number): boolean {
    const respondedMs = this.#respondedMs.get(caller ?? '') ?? 0;
    const isToDatabase = this.#stores.stores.some(({ name, system }) => name === call.to && system !== 'redis');
    const isPrompt = call.write !== undefined && !call.isUnserved && endMs - atMs < TIMEOUT_MS_MIN;
    return isToDatabase && isPrompt && respondedMs >= atMs && respondedMs < endMs && !this.#isServing(caller);
  }

  #isServing(node: string | null): boolean {
    return [...this.#open.values()].some(({ seen }) => seen.callee === node);
  }

  #joinTransaction(key: string): void {
    const call = this.#open.get(key)?.seen.call;
    if (call === undefined || !isWrite(call)) return;
    call.isInTransaction = true;
    this.#transactions.add(call, this.background.has(callKey(call)));
    this.#transactions.release(call, false, this.#clock.now());
  }

  #end(
    key: string,
    { hash, content, hasKey, hasFailed, atMs }: Partial<Extract<GateEvent, { type: 'ended' }>> = {},
  ): void {
    this.#spans.end(key, atMs);
    const open = this.#open.get(key);
    if (open && atMs !== undefined && this.#outlastsResponse(open.seen, atMs)) open.seen.call.isJob = true;
    if (open && hash) open.seen.call.hash = hash;
    if (open && content) open.seen.call.content = content;
    if (open && hasKey) open.seen.call.write = 'idempotent';
    if (open && hasFailed) open.seen.hasFailed = true;
    // Some clients close the connection in place of a rollback.
    if (open && hasFailed && !open.seen.call.isJob) this.#transactions.release(open.seen.call, true, this.#clock.now());
    if (open?.isAwaited) this.#activeMs = this.#clock.now();
    open?.end();
    this.#open.delete(key);
  }

  #describe(
    callee: string,
    gated: GatedCall,
    atMs: number,
  ): Omit<SeenCall, 'ended' | 'abandoned' | 'issued' | 'deliver'> {
    const { peer, callerPort, port, protocol, name, command, role, response, write, readsToo, isInTransaction } = gated;
    const source = this.#network.callerAt(peer);
    const key = `${peer} ${gated.session ?? callerPort} ${callee}`;
    const connection = this.#connections.get(key) ?? this.#connections.size;
    this.#connections.set(key, connection);
    const caller = source?.node ?? null;
    // A write waits at the gate, so a request that has ended meanwhile has not waited for it.
    const wasServing = role !== 'write' && atMs < (this.#respondedMs.get(caller ?? '') ?? 0);
    const isServing = wasServing || this.#isServing(caller);
    const call = {
      from: caller === null ? HOST : this.#network.serviceOf(caller),
      to: this.#network.serviceOf(callee),
      port,
      name,
      command,
      role,
      connection,
      ...(source?.replica !== undefined && { replica: source.replica }),
      ...(write && { write }),
      ...(gated.keyword && { keyword: gated.keyword }),
      ...(protocol === 'http' && { isHttp: true as const }),
      ...(readsToo && { readsToo }),
      ...(isInTransaction && { isInTransaction }),
      ...((response === 'none' || protocol === 'smtp') && { isOneWay: true as const }),
      ...(response === 'blocking' && { isBlocking: true as const }),
      ...(caller !== null && !isServing && { isJob: true as const }),
    };
    return { call, atMs, caller, callee, callerPort, isEntry: caller === null && protocol === 'http' };
  }
}
