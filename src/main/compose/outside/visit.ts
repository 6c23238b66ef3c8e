/** A *visit* is a period in which Orrery sends writes: a run, or the trial of a learned write. It watches what they call. */
import { setTimeout as delay } from 'node:timers/promises';
import type { TapFlow } from '#protocol/tap.ts';
import type { OutsideAnswer, OutsidePolicy } from '#contract/outside-schema.ts';
import { OutsideCalls, type OutsideCall } from '#core/compose/outside/outside-calls.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import { expectedCopies, type RunSize } from '#core/compose/resilience/planning/expected-copies.ts';
import { FAULT_NAMES } from '#core/compose/resilience/recording/events.ts';
import type { ProjectSession } from '../project/project-session.ts';
import { insideAddresses, membersOf } from './members.ts';
import type { OutsideBlock } from './outside-block.ts';

/** The hosts that the user has allowed, or else the choice to block all; and what each write's first copy called. */
export type Consent = { allowed: Set<string>; blocks: boolean; tried: Map<string, OutsideCall[]> };

type Context = {
  session: ProjectSession;
  policy: OutsidePolicy | undefined;
  signal: AbortSignal;
  consent: Consent;
  ask(messages: ResilienceMessage[]): Promise<OutsideAnswer>;
  /** Blocks the outside until `undo` is disposed of. */
  block(undo: AsyncDisposableStack): Promise<OutsideBlock>;
};

/** The user chose not to repeat a write. */
export class OutsideDeclined extends Error {}

/** A request is done once the project has made no call for this long. Taps report within half of it. */
const QUIET_MS = 1_000;
/** The longest wait for a write's jobs. Where no user can be asked, a longer one would prevent nothing. */
const JOBS_MS = { asking: 10_000, otherwise: 3_000 };
const POLL_MS = 100;

export class Visit implements AsyncDisposable {
  /** What the user should know, so far. */
  readonly notes: ResilienceMessage[] = [];
  /** The run for which the calls are estimated. */
  size: RunSize = { faults: FAULT_NAMES, only: [], perSecond: 5 };
  /** Null unless the outside is blocked. */
  block: OutsideBlock | null = null;
  readonly #context: Context;
  readonly #undo = new AsyncDisposableStack();
  readonly #calls: OutsideCalls;
  /** The hosts that are in `notes`. */
  readonly #noted = new Set<string>();
  readonly #lookedUp = new Set<string>();
  #counting = Promise.resolve();
  #activeMs = 0;
  /** When the first write was sent, and how much later the first call to the outside followed. */
  #firstWriteMs = Infinity;
  #lagMs = 0;

  static async begin(context: Context): Promise<Visit> {
    await using undo = new AsyncDisposableStack();
    const { policy, consent } = context;
    const visit = undo.use(new Visit(context));
    if (policy === 'block' || (policy === 'ask' && consent.blocks)) visit.block = await context.block(visit.#undo);
    undo.move();
    return visit;
  }

  private constructor(context: Context) {
    const { session } = (this.#context = context);
    this.#calls = new OutsideCalls(() => insideAddresses(session));
    this.#undo.defer(
      session.taps.watchFlows((node, flows) => {
        if (!membersOf(session).some((member) => member.node === node)) return;
        if (flows.some(({ requests, opened, waiting }) => requests + opened + waiting > 0)) this.#activeMs = Date.now();
        this.#counting = this.#counting.then(() => this.#count(node, flows));
      }),
    );
  }

  /** A service that has moved is called at its new address before Orrery knows that, so each address is looked up once. */
  async #count(node: string, flows: readonly TapFlow[]): Promise<void> {
    const { session } = this.#context;
    const known = [...insideAddresses(session), ...this.#lookedUp];
    const unknown = flows.filter(({ direction, peer }) => direction === 'out' && !known.includes(peer));
    if (unknown.length > 0) await session.refresh();
    for (const { peer } of unknown) this.#lookedUp.add(peer);
    const services = membersOf(session).map(({ container }) => container.service.toLowerCase());
    this.#calls.add(
      this.#serviceOf(node),
      flows.filter(({ peerName = '' }) => !services.includes(peerName)),
    );
    if (this.#lagMs === 0 && this.#calls.list.length > 0)
      this.#lagMs = Math.min(Math.max(0, Date.now() - this.#firstWriteMs), JOBS_MS.asking);
  }

  get #isOnCopy(): boolean {
    return this.#context.session.project.copy !== undefined;
  }

  /** A block of the project itself outlasts the jobs of the last writes, until none has tried to call the outside for a while. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#isOnCopy) return this.#undo.disposeAsync();
    const attempts = (): number => this.#calls.list.reduce((sum, { calls }) => sum + calls, 0);
    const deadlineMs = Date.now() + JOBS_MS.asking + this.#lagMs;
    for (let seen = 0; this.block?.ended.aborted === false && attempts() > seen && Date.now() < deadlineMs;) {
      seen = attempts();
      await delay(QUIET_MS + this.#lagMs);
    }
    await this.#undo.disposeAsync();
  }

  /** The calls to hosts that neither a read nor the first copy of a write has called. */
  get unexpected(): OutsideCall[] {
    return this.#calls.list.filter(({ host }) => !this.#noted.has(host));
  }

  /** What the first copy of this write called; undefined if none was accepted yet. */
  callsOf(label: string): OutsideCall[] | undefined {
    return this.#context.consent.tried.get(label);
  }

  /** Sends each read once, and decides on what they call, as for a write. Returns whether they call anything. */
  async read(label: string, send: () => Promise<unknown>): Promise<boolean> {
    await send();
    await delay(QUIET_MS, undefined, { signal: this.#context.signal });
    await this.#counting;
    const calls = this.unexpected;
    await this.decide(calls, label);
    return calls.length > 0;
  }

  /** Sends a copy of a write. Until one was accepted, each is followed by a wait for its jobs, and by `decide`. */
  async copy<Result>(
    label: string,
    send: () => Promise<Result>,
    isAccepted: (result: Result) => boolean,
  ): Promise<Result> {
    this.block?.ended.throwIfAborted();
    await this.decide(this.callsOf(label) ?? [], label);
    if (this.callsOf(label) !== undefined) {
      await this.decide(this.unexpected, label);
      return send();
    }
    this.#calls.clear();
    this.#firstWriteMs = Math.min(this.#firstWriteMs, Date.now());
    const result = await send();
    await this.#awaitJobs(isAccepted(result));
    const calls = this.#calls.list;
    if (isAccepted(result)) this.#context.consent.tried.set(label, calls);
    await this.decide(calls, label);
    return result;
  }

  needsAnswer(calls: readonly OutsideCall[]): boolean {
    const { policy, consent } = this.#context;
    return policy === 'ask' && this.block === null && calls.some(({ host }) => !consent.allowed.has(host));
  }

  /** Asks if needed, and notes the calls. `label` is the write that caused them, if known. Throws `OutsideDeclined`. */
  async decide(calls: readonly OutsideCall[], label: string | null): Promise<void> {
    const { consent } = this.#context;
    if (this.needsAnswer(calls)) {
      const answer = await this.#context.ask(calls.map((call) => this.#warningOf(call, label)));
      if (answer === 'cancel') throw new OutsideDeclined();
      if (answer === 'allow') for (const { host } of calls) consent.allowed.add(host);
      else [this.block, consent.blocks] = [await this.#context.block(this.#undo), true];
    }
    this.note(calls, label);
  }

  /** Adds a note for each host that has none yet. */
  note(calls: readonly OutsideCall[], label: string | null): void {
    const { policy, consent } = this.#context;
    const fresh = calls.filter(({ host }) => !this.#noted.has(host));
    const isFirst = fresh.length > 0 && this.#noted.size === 0;
    for (const call of fresh) {
      const { service, host } = call;
      const isAllowed = policy === 'allow' || consent.allowed.has(host);
      const blocked = this.#isOnCopy ? 'resilience.copy.blocked' : 'resilience.outside.blocked';
      const decision = this.block === null ? isAllowed && 'resilience.outside.allowed' : blocked;
      this.notes.push(decision ? message(decision, { service, host }) : this.#warningOf(call, label));
      this.#noted.add(host);
    }
    if (isFirst && policy === undefined) this.notes.push(message('resilience.outside.options'));
  }

  #warningOf({ service, host, calls }: OutsideCall, request: string | null): ResilienceMessage {
    const edges = this.#context.session.taps.connections.map(({ from, to, port }) => ({
      from: this.#serviceOf(from),
      to: this.#serviceOf(to),
      port,
    }));
    const count = Number((expectedCopies(this.size, edges) * (request === null ? 1 : calls)).toPrecision(2));
    return request === null
      ? message('resilience.outside.late', { service, host, count })
      : message('resilience.outside.calls', { request, service, host, count });
  }

  /** A worker may poll, or work in silence, so with one the wait ends early only after a call to the outside. */
  async #awaitJobs(isAccepted: boolean): Promise<void> {
    const { policy, signal } = this.#context;
    const mayAsk = policy === 'ask' && this.block === null && isAccepted;
    const deadlineMs = Date.now() + (mayAsk ? JOBS_MS.asking : JOBS_MS.otherwise);
    this.#activeMs = Date.now();
    const isPending = (): boolean =>
      Date.now() - this.#activeMs < QUIET_MS || (isAccepted && this.#calls.list.length === 0 && this.#hasWorker());
    while (Date.now() < deadlineMs && isPending()) await delay(POLL_MS, undefined, { signal });
    await this.#counting;
  }

  /** Whether a container that is never called makes calls, or listens on no port. */
  #hasWorker(): boolean {
    const { taps } = this.#context.session;
    const { connections } = taps;
    return membersOf(this.#context.session).some(
      ({ node, container }) =>
        container.state === 'running' &&
        !connections.some(({ to }) => to === node) &&
        (connections.some(({ from }) => from === node) || taps.listeningPorts(node)?.length === 0),
    );
  }

  #serviceOf(node: string): string {
    return this.#context.session.find(node)?.facts.service || node;
  }
}
