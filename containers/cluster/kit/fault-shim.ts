/**
 * In-process fault injection: named, expiring rules for delay and loss between this node and its peers, and disk
 * faults.
 */
import { copiesOf, delayMsOf, type MessageEffect } from '../../shared/protocol/message-effects.ts';
import type { Random } from '../../shared/protocol/step.ts';
import type { Clock, FrameConnection, FaultRule } from './ports.ts';

export type FrameDirection = 'in' | 'out';
/**
 * What fault injection does to a frame: how many copies are delivered (0 means that it is dropped), and with what
 * delay.
 */
export type FrameDelivery = { copies: number; delayMs: number };
export type RuleCounts = Record<FrameDirection, { passed: number; dropped: number }>;
export type RuleState = { rule: FaultRule; counts: RuleCounts };

/** The result of `admit` when no rule matches. Callers compare against it with `===`. */
export const PASS: FrameDelivery = Object.freeze({ copies: 1, delayMs: 0 });

/**
 * Maximum delay of the expiry timer, which is set again when it fires. The cap is needed because `setTimeout` overflows
 * at about 24 days.
 */
const TIMER_MS_MAX = 60_000;
/** Maximum number of ended rules that are kept for reporting. */
const PAST_MAX = 500;

export class FaultShim {
  /** Open connections to authenticated peers, used to measure the link to a peer with pings. */
  readonly connections = new ConnectionRegistry();
  /** True while no rule affects network frames, so that senders can skip `admit`. */
  idle = true;
  readonly #clock: Clock;
  readonly #random: Random;
  /** The active rules. */
  #states: RuleState[] = [];
  /** Frame rules by peer; `*` matches every peer. */
  #byPeer = new Map<string, RuleState[]>();
  #past: RuleState[] = [];
  #cancelTimer = (): void => {};

  constructor(clock: Clock, random: Random) {
    this.#clock = clock;
    this.#random = random;
  }

  /** Adds a rule, replacing any existing rule with the same fault, peer, direction and kind. */
  set(rule: FaultRule): void {
    const existing = this.#states.find((state) => isSame(state.rule, rule));
    if (existing === undefined)
      this.#states.push({ rule, counts: { in: { passed: 0, dropped: 0 }, out: { passed: 0, dropped: 0 } } });
    else existing.rule = rule;
    this.#onRulesChanged();
  }

  /** Removes all rules of one fault, or of `all`. An unknown name is not an error: the fault may have expired. */
  heal(fault: string): void {
    this.#remove(({ rule }) => fault === 'all' || rule.fault === fault);
  }

  active(): RuleState[] {
    return [...this.#states];
  }

  /** Recently ended rules with their counts, newest last. */
  past(): RuleState[] {
    return [...this.#past];
  }

  /** Applies the rules to the next frame. Draws from `random`, so call it exactly once per frame. */
  admit(peer: string, direction: FrameDirection): FrameDelivery {
    const matching = this.#matching(peer, direction);
    if (matching.length === 0) return PASS;
    const effects = matching.map(({ rule }) => rule.effect).filter(isAboutFrames);
    const verdict = { copies: copiesOf(effects, this.#random), delayMs: delayMsOf(effects, this.#random) };
    for (const { counts } of matching) counts[direction][verdict.copies === 0 ? 'dropped' : 'passed'] += 1;
    return verdict;
  }

  /**
   * Whether a rule drops all frames to or from the peer. Used to drop frames that were in flight when a partition
   * began.
   */
  isCut(peer: string, direction: FrameDirection): boolean {
    if (this.idle) return false;
    return this.#matching(peer, direction).some(({ rule: { effect } }) => effect.kind === 'loss' && effect.share >= 1);
  }

  /** The injected fsync delay in ms. */
  syncDelayMs(): number {
    return this.#activeEffects().reduce((sum, effect) => (effect.kind === 'slow-disk' ? sum + effect.delayMs : sum), 0);
  }

  isDiskFull(): boolean {
    return this.#activeEffects().some(({ kind }) => kind === 'full-disk');
  }

  #activeEffects(): FaultRule['effect'][] {
    if (this.#states.length === 0) return [];
    const nowMs = this.#clock.monotonicMs();
    return this.#states.flatMap(({ rule }) => (rule.endsAtMs > nowMs ? [rule.effect] : []));
  }

  #matching(peer: string, direction: FrameDirection): RuleState[] {
    if (this.idle) return [];
    const nowMs = this.#clock.monotonicMs();
    const applies = ({ rule }: RuleState): boolean =>
      rule.endsAtMs > nowMs && (rule.direction === 'both' || rule.direction === direction);
    return [...(this.#byPeer.get(peer) ?? []), ...(this.#byPeer.get('*') ?? [])].filter(applies);
  }

  #remove(isGone: (state: RuleState) => boolean): void {
    const gone = this.#states.filter(isGone);
    this.#states = this.#states.filter((state) => !gone.includes(state));
    this.#past = [...this.#past, ...gone].slice(-PAST_MAX);
    this.#onRulesChanged();
  }

  #onRulesChanged(): void {
    this.#byPeer = Map.groupBy(
      this.#states.filter(({ rule }) => isAboutFrames(rule.effect)),
      ({ rule }) => rule.peer,
    );
    this.idle = this.#byPeer.size === 0;
    this.#cancelTimer();
    if (this.#states.length === 0) return;
    const nextExpiryMs = Math.min(...this.#states.map(({ rule }) => rule.endsAtMs));
    const delayMs = Math.min(Math.max(0, nextExpiryMs - this.#clock.monotonicMs()), TIMER_MS_MAX);
    this.#cancelTimer = this.#clock.after(delayMs, () => {
      const nowMs = this.#clock.monotonicMs();
      this.#remove(({ rule }) => rule.endsAtMs <= nowMs);
    });
  }
}

/** Open connections by peer. */
export class ConnectionRegistry {
  readonly #open = new Map<string, Set<FrameConnection>>();
  /** Number of pings received from each peer. */
  readonly receivedFrom = new Map<string, number>();

  add(peer: string, connection: FrameConnection): void {
    const connections = this.#open.get(peer) ?? new Set();
    this.#open.set(peer, connections.add(connection));
    connection.onClose(() => {
      connections.delete(connection);
      if (connections.size === 0 && this.#open.get(peer) === connections) this.#open.delete(peer);
    });
  }

  recordPing(peer: string): void {
    this.receivedFrom.set(peer, (this.receivedFrom.get(peer) ?? 0) + 1);
  }

  /** Returns any open connection to the peer, or null. */
  to(peer: string): FrameConnection | null {
    return [...(this.#open.get(peer) ?? [])].find(({ open }) => open) ?? null;
  }
}

function isAboutFrames(effect: FaultRule['effect']): effect is MessageEffect {
  return effect.kind !== 'slow-disk' && effect.kind !== 'full-disk';
}

function isSame(a: FaultRule, b: FaultRule): boolean {
  return a.fault === b.fault && a.peer === b.peer && a.direction === b.direction && a.effect.kind === b.effect.kind;
}
