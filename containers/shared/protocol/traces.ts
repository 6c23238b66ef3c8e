/** Types for distributed traces of sampled requests. */
import type { LatencySeries } from './stream.ts';

export const TRACEPARENT_HEADER = 'traceparent';

/**
 * Span names, with `>` meaning "is the parent of":
 *   client (the caller) > request (the first node, from arrival to response)
 *     tasks: queue (waits for a worker), attempt (at a worker) > execute (the work itself), commit (made durable)
 *     records: exchange (with the primary) > serve (at the primary; only if the client traces it) >
 *              prepare (at another replica) > fsync (its log), fsync (the primary's log)
 *     Compose projects: call (from one service to another) > its downstream calls
 */
export const SPAN_NAMES = [
  'client',
  'request',
  'queue',
  'attempt',
  'execute',
  'commit',
  'exchange',
  'serve',
  'prepare',
  'fsync',
  'call',
] as const;

/**
 * Confidence that a call was linked to the right parent request. `read`: both carry the same trace id. `certain`: the
 * caller had only one request in flight. `likely`: the caller had several, and the timing fits this one best.
 * `doubtful`: the timing fits another request nearly as well.
 */
export type Certainty = 'read' | 'certain' | 'likely' | 'doubtful';
/**
 * Why a call's downstream calls may be missing from a trace. `encrypted`: TLS hides the requests. `untapped`: the
 * callee's packets are not captured. `left-out`: there were too many requests to trace.
 */
export type Gap = 'encrypted' | 'untapped' | 'left-out';

export type TraceSpan = {
  /** Span id: 16 hex digits, as in the `traceparent` header. */
  id: string;
  parent: string | null;
  name: (typeof SPAN_NAMES)[number];
  /** The span's node; `client` for outside the cluster. */
  node: string;
  /** Start time on the reporting node's wall clock. */
  startMs: number;
  endMs: number;
  outcome: 'ok' | 'error' | 'unknown';
  /** The error message if the span failed; otherwise an optional description of the request. */
  note?: string;
  /**
   * Set if the span's duration was measured but its start time was not. The span is then placed in the middle of its
   * parent.
   */
  centred?: true;
  /** Details of a call between two services of a Compose project. Set only if `name` is `call`. */
  call?: {
    /** The request, such as `GET /orders`. */
    title: string;
    from: string;
    certainty: Certainty;
    gap: Gap | null;
    /** The SQL text, with every value replaced by `?`. */
    statement?: string;
    /**
     * Set if the span stands for several repeated calls. `durationMs` is the time that these calls cover. The calls'
     * individual intervals are omitted if there are too many.
     */
    repeats?: { count: number; durationMs: number; intervals: { startMs: number; endMs: number }[] };
    /** The delay that faults added to each round trip. */
    injectedDelayMs?: number;
    /**
     * Set only on the call with the longest self time (its duration minus that of its child calls). The value is the
     * self time as a percentage of the whole request.
     */
    slowestPercent?: number;
  };
};

/**
 * Why a trace was kept. The request failed (`error`), was slower than the p95 of its series (`slow`), had a client that
 * requested a trace (`asked`), or was in a random 1 % (`chance`).
 */
export type SamplingReason = 'error' | 'slow' | 'asked' | 'chance';

/** One part of a trace: the spans that were recorded by one node, or by the client. */
export type TracePart = {
  /** Trace id: 32 hex digits, as in the `traceparent` header. */
  trace: string;
  /** Id of this part's root span. */
  part: string;
  series: LatencySeries;
  kind?: string;
  /** A task's id or a record's key. */
  subject: string;
  atMs: number;
  durationMs: number;
  outcome: TraceSpan['outcome'];
  because: SamplingReason;
  /** Set if some of the spans may belong to another request. */
  isDoubtful?: true;
  /** The spans, starting with the root span. */
  spans: TraceSpan[];
};
