/** Makes connections hang in the middle of a response. Pure. */
import type { Halfway } from '../../shared/protocol/message-effects.ts';
import { CallTrackers, type CallTracker } from './call-tracker.ts';
import { TCP, type Packet } from './packet.ts';

/** How long a new connection's handshake and login may pass. After that, even a pushed message hangs. */
const LOGIN_MS = 1_000;

/** With `breakAt`, the packet is held, but its bytes before that sequence number are delivered. */
export type HangVerdict = 'pass' | 'hold' | { breakAt: number };

export class HalfwayHangs {
  readonly #halfway: Halfway;
  readonly #trackers = new CallTrackers();
  readonly #isHalfway = new WeakMap<CallTracker, boolean>();
  #connections = 0;

  constructor(halfway: Halfway) {
    this.#halfway = halfway;
  }

  /** Call it for both directions of a connection that hangs. The verdict applies only to the callee's packets. */
  decide(packet: Packet, key: number, isOfCaller: boolean, nowMs: number): HangVerdict {
    if (packet.transport !== TCP) return 'hold';
    const tracker = this.#trackers.of(packet, key, isOfCaller, nowMs);
    if (packet.payloadBytes === 0 || !this.#hangsHalfway(tracker)) return 'hold';
    if (tracker.state === 'broken') return tracker.precedesBreak(packet) ? 'pass' : 'hold';
    if (isOfCaller) {
      tracker.readRequest(packet, nowMs);
      return 'pass';
    }
    if (tracker.state === 'intact') {
      const isPush = !tracker.isAwaiting && nowMs - tracker.openedAtMs >= LOGIN_MS;
      const call = tracker.readResponse(packet);
      if (!isPush && (call === null || call.position?.role === 'login')) return 'pass';
    }
    const breakAt = tracker.halve(packet);
    return breakAt === null ? 'pass' : { breakAt };
  }

  #hangsHalfway(tracker: CallTracker): boolean {
    const isHalfway = this.#isHalfway.get(tracker) ?? (this.#halfway === true || isOdious(this.#connections++));
    this.#isHalfway.set(tracker, isHalfway);
    return isHalfway;
  }
}

/** The Thue-Morse sequence: true for one of every two numbers, without a period that a caller could lock onto. */
const isOdious = (count: number): boolean => count.toString(2).replaceAll('0', '').length % 2 === 1;
