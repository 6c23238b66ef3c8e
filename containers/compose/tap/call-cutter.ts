/** Chooses the requests and responses that a `cut` fault drops. Pure. */
import type { CutEffect } from '../../shared/protocol/message-effects.ts';
import { CallTrackers, type Call, type CallTracker } from './call-tracker.ts';
import { CutTurns, type ResponseCut } from './cut-turns.ts';
import { RST, TCP, type Packet } from './packet.ts';

/** A call is cut before or after it is served. The response's bytes before the sequence number `breakAt` arrive. */
export type Cut = { side: 'before' | 'after'; breakAt?: number };
/** `stale`: the packet was sent on a connection that was already cut. */
export type CutVerdict = 'pass' | 'stale' | Cut;

export class CallCutter {
  /** Calls from the first cut on, and how many of them were cut. */
  readonly counts = { of: 0, affected: 0 };
  readonly #effect: CutEffect;
  readonly #turns: CutTurns | null;
  readonly #trackers = new CallTrackers();

  constructor(effect: CutEffect) {
    this.#effect = effect;
    this.#turns = effect.isInTurn ? new CutTurns() : null;
  }

  /** @param key identifies the packet's connection */
  decide(packet: Packet, key: number, isOfCaller: boolean, nowMs: number): CutVerdict {
    if (packet.transport !== TCP || (packet.flags & RST) !== 0) return 'pass';
    const tracker = this.#trackers.of(packet, key, isOfCaller, nowMs);
    // This includes a retransmission of the request, in case the caller missed its reset.
    if (tracker.state === 'unserved') return 'stale';
    if (tracker.state === 'broken') return isOfCaller || tracker.precedesBreak(packet) ? 'pass' : 'stale';
    if (packet.payloadBytes === 0) return 'pass';
    return isOfCaller ? this.#decideRequest(tracker, packet, nowMs) : this.#decideResponse(tracker, packet, nowMs);
  }

  #decideRequest(tracker: CallTracker, packet: Packet, nowMs: number): CutVerdict {
    if (tracker.state === 'halving') return 'pass';
    const position = tracker.readRequest(packet, nowMs);
    if (position === null || this.#turns?.cutsBefore(position, nowMs) !== true) return 'pass';
    tracker.state = 'unserved';
    this.#count(true);
    return { side: 'before' };
  }

  #decideResponse(tracker: CallTracker, packet: Packet, nowMs: number): CutVerdict {
    if (tracker.state === 'intact') {
      const call = tracker.readResponse(packet);
      const cut = call === null ? null : this.#choose(call, packet, nowMs);
      if (call?.isSetup === false || cut !== null) this.#count(cut !== null);
      if (cut === null) return 'pass';
      if (cut === 'whole' && !this.#effect.halfway) {
        tracker.state = 'broken';
        return { side: 'after' };
      }
    }
    const breakAt = tracker.halve(packet);
    return breakAt === null ? 'pass' : { side: 'after', breakAt };
  }

  #choose({ isSetup, position }: Call, { payloadBytes }: Packet, nowMs: number): ResponseCut | null {
    if (this.#turns !== null) return position && this.#turns.cutsAfter(position, payloadBytes, nowMs);
    // Evenly spaced rather than random, starting with a cut: at 50%, the retry of a cut call gets its response.
    return !isSetup && this.counts.affected < this.#effect.share * (this.counts.of + 1) ? 'whole' : null;
  }

  #count(isCut: boolean): void {
    this.counts.affected += Number(isCut);
    if (this.counts.affected > 0) this.counts.of += 1;
  }
}
