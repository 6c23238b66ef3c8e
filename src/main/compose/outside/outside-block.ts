/**
 * Refuses the connections that a project's containers make to the outside. The rule is a lease in each tap, so it ends
 * with Orrery. It is not a fault of the journal, because it must outlast the healing of all faults.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { TapFault } from '#protocol/tap.ts';
import type { ProjectSession } from '../project/project-session.ts';
import type { Tap } from '../tap/tap.ts';
import { insideAddresses, membersOf } from './members.ts';

const RULE: Omit<TapFault, 'peers'> = {
  id: 'outside',
  direction: 'out',
  isInverted: true,
  openedBy: 'sender',
  effects: [{ kind: 'refusal', share: 1 }],
  forMs: 600_000,
};
const CHECK_MS = 500;

export class OutsideBlock {
  readonly #session: ProjectSession;
  readonly #applied = new Map<Tap, { peers: string; atMs: number }>();
  readonly #ended = new AbortController();
  #holders = 0;

  constructor(session: ProjectSession) {
    this.#session = session;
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

  /** Gives the rule to new taps, and the project's current addresses to all. */
  async renew(): Promise<void> {
    const containers = membersOf(this.#session);
    const owners = containers.filter(
      ({ container: { state, networkOf } }) =>
        (state === 'running' || state === 'paused') && !containers.some(({ container }) => container.id === networkOf),
    );
    await Promise.all(owners.map(({ node }) => this.#renewAt(node)));
  }

  async #renewAt(node: string): Promise<void> {
    const { taps } = this.#session;
    const starting = taps.tapOf(node);
    if (starting === null)
      throw new OrreryError('outside-not-blocked', { reason: `${node} has no network of its own` });
    try {
      const tap = await starting;
      if (!this.isHeld) return;
      const [peers, last] = [insideAddresses(this.#session), this.#applied.get(tap)];
      taps.reachable = peers;
      if (last?.peers === peers.join() && Date.now() - last.atMs < RULE.forMs / 2) {
        // This fails if the tap has died, and its rule with it.
        await tap.probe();
        return;
      }
      this.#applied.set(tap, { peers: '', atMs: 0 });
      await tap.apply({ ...RULE, peers });
      this.#applied.set(tap, { peers: peers.join(), atMs: Date.now() });
    } catch (cause) {
      await this.#session.refresh();
      const { code, message } = toOrreryError(cause);
      const hasExited = code === 'container-gone' || taps.tapOf(node) !== starting;
      if (!hasExited)
        throw new OrreryError('outside-not-blocked', { reason: `${node}: ${message.replace(/\.$/, '')}` });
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
    await Promise.allSettled([...this.#applied.keys()].map((tap) => tap.heal(RULE.id)));
  }
}
