/**
 * Individual requests between a project's nodes, as observed by the taps (the packet capture sidecar of each
 * container).
 */
import type { TapReport, TapRequests } from '#protocol/tap.ts';
import { OUTSIDE, type AddressBook } from '../../shared/services/traffic.ts';

/**
 * A request as observed at one end, with times in µs since the epoch (see `TapRequestLine`). If both nodes have a tap,
 * each reports the request with its own timestamps.
 */
export type ObservedRequest = Pick<
  TapRequests,
  | 'port'
  | 'protocol'
  | 'command'
  | 'outcome'
  | 'status'
  | 'errorCode'
  | 'statement'
  | 'isCut'
  | 'isUnserved'
  | 'isStalled'
  | 'write'
  | 'isTouch'
> & {
  from: string;
  to: string;
  seenBy: 'caller' | 'callee';
  callerPort: number;
  /**
   * `askedUs` is the time of the request's first byte, or of the connection attempt. `sentUs` is the time of its last
   * byte.
   */
  askedUs: number;
  sentUs: number;
  /** When the response began; null if there was no response. */
  answeredUs: number | null;
  endedUs: number | null;
  trace: string | null;
  /** Set if `trace` is a W3C trace id. */
  isW3cTrace?: true;
  /** Equal for `once` writes with the same content; absent if the tap did not see all of it. */
  hash?: string;
  /** Set if the request was sent to an old address of `to`, from before that node restarted. */
  isAstray?: true;
};

const FAILED: ReadonlySet<ObservedRequest['outcome']> = new Set(['error', 'gave-up', 'reset', 'refused', 'unanswered']);
export const hasFailed = ({ outcome }: Pick<ObservedRequest, 'outcome'>): boolean => FAILED.has(outcome);

/** When a request began and ended. `endMs` is null while it is in flight. */
export type Lifetime = { startMs: number; endMs: number | null };

export const lifetimeOfRequest = ({ askedUs, endedUs }: ObservedRequest): Lifetime => ({
  startMs: askedUs / 1_000,
  endMs: endedUs === null ? null : endedUs / 1_000,
});

/** Maps addresses to nodes. `isFormer` is true for an address that its node no longer has. */
export type AddressResolver = { nodeAt: AddressBook; isFormer(address: string): boolean };

/** Extracts the individual requests from one report of the tap (packet capture sidecar) at `node`. */
export function requestsIn(
  node: string,
  { requests = [] }: TapReport,
  { nodeAt, isFormer }: AddressResolver,
): ObservedRequest[] {
  return requests.flatMap(({ direction, peer, each, port, protocol, command, outcome, ...optional }) => {
    const other = nodeAt(peer) ?? OUTSIDE;
    const [from, to, seenBy] = direction === 'in' ? [other, node, 'callee' as const] : [node, other, 'caller' as const];
    const astray = direction === 'out' && isFormer(peer) ? ({ isAstray: true } as const) : {};
    return each.map(
      ([callerPort, askedUs, sentAfterUs, answeredAfterUs, endedAfterUs, trace = null, isW3cTrace, hash]) => ({
        from,
        to,
        seenBy,
        port,
        protocol,
        command,
        outcome,
        ...optional,
        callerPort,
        trace,
        ...(isW3cTrace && { isW3cTrace }),
        ...(hash !== undefined && { hash }),
        askedUs,
        sentUs: askedUs + sentAfterUs,
        answeredUs: answeredAfterUs === null ? null : askedUs + answeredAfterUs,
        endedUs: endedAfterUs === null ? null : askedUs + endedAfterUs,
        ...astray,
      }),
    );
  });
}
