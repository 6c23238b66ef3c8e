/**
 * Refuses the connections that a project's containers make to the outside. The rule is a lease in each tap, so it ends
 * with Orrery. It is not a fault of the journal, because it must outlast the healing of all faults.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { clauseOf, OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { TapFault } from '#protocol/tap.ts';
import type { ProjectSession } from '../project/project-session.ts';
import type { Tap } from '../tap/tap.ts';
import { insideAddresses, membersOf } from './members.ts';

const LEASE_MS = 600_000;
const REFUSAL: Omit<TapFault, 'peers'> = {
  id: 'outside',
  direction: 'out',
  isInverted: true,
  openedBy: 'sender',
  effects: [{ kind: 'refusal', share: 1 }],
  forMs: LEASE_MS,
};
/** Connection attempts are dropped and not refused, so that they succeed once they are retransmitted. */
const ISOLATION: Omit<TapFault, 'peers'> = {
  id: 'outside/isolation',
  direction: 'in',
  openedBy: 'sender',
  effects: [{ kind: 'loss', share: 1 }],
  forMs: LEASE_MS,
};
const CHECK_MS = 500;

export class OutsideBlock {
  /** For a copy, its relay's address in each network. The relay forwards no packet. */
  nextHops: ReadonlyMap<string, string> = new Map();
  readonly #session: ProjectSession;
  readonly #versions = new Map<Tap, string>();
  /** The nodes that have tried to call the outside, and those of them that have exited, each with its latest exit. */
  readonly #callers = new Set<string>();
  readonly #isolated = new Map<string, symbol>();
  readonly #ended = new AbortController();
  #holders = 0;

  constructor(session: ProjectSession) {
    this.#session = session;
    const stopWatching = session.taps.watchFlows((node, flows) => {
      if (flows.some(({ direction, peer }) => direction === 'out' && session.taps.reachable?.includes(peer) === false))
        this.#callers.add(node);
    });
    this.ended.addEventListener('abort', stopWatching);
    this.#keepRenewing().catch((error: unknown) => this.#ended.abort(error));
  }

  /** Aborts after the last release, or with the error if a container can no longer be blocked. */
  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  get isHeld(): boolean {
    return this.#holders > 0;
  }

  /** Resolves when the block is in force. It lasts until all holders have released it. Throws `outside-not-blocked`. */
  async hold(): Promise<AsyncDisposable> {
    this.#holders += 1;
    await using holding = new AsyncDisposableStack();
    holding.defer(() => this.#release());
    this.ended.throwIfAborted();
    await this.renew();
    return holding.move();
  }

  /** Whether a container of this service is cut off from the project, and must get no write. */
  isIsolated(service: string): boolean {
    return [...this.#isolated.keys()].some((node) => [node, this.#session.find(node)?.service].includes(service));
  }

  /**
   * Cuts a container that has exited off from the others, until it runs with the rule again. A busy Docker takes seconds
   * to pause it after its start, and meanwhile it must get no work. Only containers that call the outside are affected.
   */
  noteExit(node: string): void {
    if (!this.#callers.has(node) || this.ended.aborted) return;
    this.#isolated.set(node, Symbol());
    this.#applyRules().catch((error: unknown) => this.#ended.abort(error));
  }

  /** Gives the rule to new taps, and the project's current addresses to all. */
  async renew(): Promise<void> {
    const exits = [...this.#isolated];
    if (exits.length > 0) await this.#session.refresh();
    const blocked = await this.#applyRules();
    const back = exits.filter(([node, exit]) => blocked.includes(node) && this.#isolated.get(node) === exit);
    for (const [node] of back) this.#isolated.delete(node);
    if (back.length > 0) await this.#applyRules();
  }

  /** Returns the nodes in which the rule is in force. */
  async #applyRules(): Promise<string[]> {
    const containers = membersOf(this.#session);
    const owners = containers.filter(
      ({ container: { state, networkOf } }) =>
        (state === 'running' || state === 'paused') && !containers.some(({ container }) => container.id === networkOf),
    );
    return (await Promise.all(owners.map(async ({ node }) => ((await this.#applyAt(node)) ? [node] : [])))).flat();
  }

  async #applyAt(node: string): Promise<boolean> {
    const { taps } = this.#session;
    const starting = taps.tapOf(node);
    if (starting === null)
      throw new OrreryError('outside-not-blocked', { reason: `${node} has no network of its own` });
    try {
      const tap = await starting;
      if (!this.isHeld) return false;
      taps.reachable = insideAddresses(this.#session);
      const isolated = taps.addressesOf([...this.#isolated.keys()].filter((other) => other !== node));
      const peers = taps.reachable.filter((address) => !isolated.includes(address));
      const version = JSON.stringify([peers, isolated, Math.floor(Date.now() / (LEASE_MS / 2))]);
      const isCurrent = this.#versions.get(tap) === version;
      this.#versions.set(tap, version);
      // A tap executes commands in order. The probe fails if it has died, and its rules with it.
      if (isCurrent) await tap.probe();
      else await Promise.all([tap.apply({ ...REFUSAL, peers }), tap.apply({ ...ISOLATION, peers: isolated })]);
      if (!isCurrent && this.nextHops.size > 0) await tap.route([...this.nextHops.values()]);
      return true;
    } catch (cause) {
      await this.#session.refresh();
      const { code, message } = toOrreryError(cause);
      if (code === 'container-gone' || taps.tapOf(node) !== starting) return false;
      // A block that has failed no longer ends an isolation, and the project has to be restored.
      this.#isolated.clear();
      await Promise.allSettled([...this.#versions.keys()].map((tap) => tap.heal(ISOLATION.id)));
      const error = new OrreryError('outside-not-blocked', { reason: `${node}: ${clauseOf(message)}` });
      this.#ended.abort(error);
      throw error;
    }
  }

  async #keepRenewing(): Promise<void> {
    for (;;) {
      await delay(CHECK_MS, undefined, { signal: this.ended, ref: false });
      await this.renew();
    }
  }

  async #release(): Promise<void> {
    this.#holders -= 1;
    if (this.isHeld) return;
    this.#ended.abort();
    this.#session.taps.reachable = null;
    await Promise.allSettled(
      [...this.#versions.keys()].flatMap((tap) => [tap.heal(REFUSAL.id), tap.heal(ISOLATION.id)]),
    );
  }
}
