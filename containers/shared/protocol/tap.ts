/**
 * Messages between a tap and the panel: newline-delimited JSON over the tap's stdin and stdout. A tap is a sidecar
 * container in the network namespace of an observed container. It captures packets passively, so traffic keeps its
 * route, callers keep their addresses, and existing connections are seen too.
 *
 * All counts are deltas since the previous report; only `open` and `waiting` are gauges.
 *
 * Of the two ends of a connection, the caller is the one that opened it, and the callee is the server.
 */
import type { Buckets } from '../algorithms/histogram.ts';
import type { GateEvent, GateScope, GateVerdict } from './call-gate.ts';
import type { MessageEffect } from './message-effects.ts';

/** Shortest time between two reports. */
export const TAP_REPORT_INTERVAL_MS = 250;
/** Maximum number of flows (traffic totals per peer and port) in a report. The busiest are kept. */
export const TAP_FLOWS_MAX = 200;
/** Maximum number of distinct commands reported per flow. The most frequent are kept. */
export const TAP_COMMANDS_MAX = 10;

/** `in`: the observed container is the server. `out`: it is the client. */
export type TapDirection = 'in' | 'out';
export type TapTransport = 'tcp' | 'udp';
/** The application protocol of the traffic. `tcp` and `udp` mean that it is unknown. */
export type TapProtocol =
  | 'http'
  | 'http2'
  | 'fastcgi'
  | 'postgres'
  | 'mysql'
  | 'redis'
  | 'amqp'
  | 'amqp-1.0'
  | 'kafka'
  | 'memcached'
  | 'mongodb'
  | 'nats'
  | 'mqtt'
  | 'smtp'
  | 'dns'
  | 'tls'
  | 'tcp'
  | 'udp';

/**
 * What a flow is for.
 * - `calls`: ordinary requests and pushed messages of an application.
 * - `replication`: the caller is a replica, and the callee streams its changes to it. In every supported store, the
 *   data flows against the direction of the connection.
 * - `monitoring`: only health checks and membership traffic of a replicated store, such as Sentinel's or Raft's.
 */
export type TapPurpose = 'calls' | 'replication' | 'monitoring';

/** A pattern of small messages at a regular interval, most likely heartbeats. */
export type TapBeat = {
  /** The sender. */
  from: 'caller' | 'callee';
  intervalMs: number;
  lastSeenMs: number;
};

/** Counts and latencies for one command, such as `find orders` or `PUBLISH sensors/+/temperature`. */
export type TapCommandCounts = { name: string; requests: number; errors: number; latency: Buckets };

/** A flow: the totals of all traffic between the observed container and one peer address, on one port of the server. */
export type TapFlow = {
  direction: TapDirection;
  transport: TapTransport;
  /** IP address of the other end, as the observed container sees it. */
  peer: string;
  /** For `out`: the name by which the container looked up `peer`, if the tap saw that. */
  peerName?: string;
  /** Port of the callee: the observed container's for `in`, the peer's for `out`. */
  port: number;
  /** Multicast or broadcast address that the messages were sent to; null for unicast. */
  group: string | null;
  protocol: TapProtocol;
  /** What the traffic is for. Absent until the traffic has revealed that. */
  purpose?: TapPurpose;
  /** The client library that the caller announced, such as `ioredis`. */
  client?: string;
  /** Number of open connections in the socket table, including idle ones. */
  open: number;
  /** Requests in flight. */
  waiting: number;
  opened: number;
  /** Connection attempts that were refused (no listener) or timed out. */
  refused: number;
  /**
   * Number of connections that the server reset, or that the caller reset in the middle of a request. If a reset leaves
   * a request without a response, it is counted in `errors` instead.
   */
  reset: number;
  /** Payload bytes sent by the caller, excluding packet headers. */
  requestBytes: number;
  responseBytes: number;
  /** Number of requests from the caller, plus one-way messages from either end. */
  requests: number;
  /** How many of `requests` are messages that the server sent without being asked. */
  pushed: number;
  /**
   * Number of failed requests: missing or truncated responses, HTTP 5xx, gRPC server errors, and errors from databases
   * and brokers.
   */
  errors: number;
  /**
   * Number of requests with an unknown outcome. Either packets were missed, or decoding the response needs data that
   * was sent before the capture began.
   */
  unclear: number;
  /**
   * Histogram of the time in µs from the last request byte to the first response byte, measured at the observed
   * container.
   */
  latency: Buckets;
  /** Counts by command, for protocols that name them. */
  commands: TapCommandCounts[];
  /**
   * The heartbeat pattern in this traffic, or null if none was detected. `work`: the messages first looked like
   * heartbeats, but turned out to be real traffic. `relayed`: most requests are proxied, so they are not heartbeats.
   */
  beat: TapBeat | 'work' | 'relayed' | null;
};

/**
 * Outcome of a request.
 * - `answered`, `error`: a successful or a failed response arrived.
 * - `sent`: no response is expected, as for a publish without confirmation.
 * - `gave-up`: the caller closed or reset the connection while it waited. `reset`: the callee did, before or in the
 *   middle of its response.
 * - `refused`: the connection was refused. `unanswered`: the connection attempt timed out.
 * - `waiting`: still in flight, or its response has stalled halfway; reported again until it ends.
 */
export type TapOutcome = 'answered' | 'error' | 'sent' | 'gave-up' | 'reset' | 'refused' | 'unanswered' | 'waiting';

/**
 * A request that changes data. `once`: repeating it changes the result, as with INSERT or INCR. `idempotent`: packets
 * cannot show that a repeat is wrong, as with SET or a publish.
 */
export type TapWrite = 'once' | 'idempotent';

/**
 * A group of requests that differ only in their source port and timing. Requests are grouped to keep reports small,
 * because a busy container has thousands per second. A failed connection attempt counts as a request without a command.
 */
export type TapRequests = Pick<TapFlow, 'direction' | 'peer' | 'port' | 'protocol'> & {
  /**
   * Name of the command, such as `find orders`. Null if the protocol has no command names, or if the name was not
   * captured.
   */
  command: string | null;
  outcome: TapOutcome;
  /** Status code of an HTTP/1, HTTP/2 or FastCGI response, where one was read. */
  status?: number;
  /**
   * A store's code for an error: a SQLSTATE, MySQL's or MongoDB's number, or Redis's prefix. An `answered` request has
   * one if clients normally handle that error, as with `NOSCRIPT`.
   */
  errorCode?: string;
  /** The SQL text, with every value replaced by `?`. */
  statement?: string;
  /** Absent for reads, and if the effect is unknown. */
  write?: TapWrite;
  /** Set for an UPDATE that stores nothing but times. */
  isTouch?: true;
  /** Set at the callee if its tap cut the response. `outcome` is the callee's; the caller saw a reset. */
  isCut?: true;
  /**
   * Set by the tap that reset the connection in place of delivering the request: the callee's, or the caller's if the
   * callee has none. `outcome` is `reset`.
   */
  isUnserved?: true;
  /** Set if the response began, and then paused inside a frame for a second or more. */
  isStalled?: true;
  each: TapRequestLine[];
};

/**
 * One captured request. Times come from the engine host's clock: `startUs` is in µs since the epoch, and the other
 * times are in µs after `startUs`.
 */
export type TapRequestLine = [
  /** The caller's source port, which identifies the connection. */
  callerPort: number,
  /**
   * Capture time of the request's first byte. If the connection was opened for this request, the time of the connection
   * attempt is used instead. Requests that share a packet are spaced 1 µs apart.
   */
  startUs: number,
  /** Time of the request's last byte, in µs after `startUs`. */
  sentAfterUs: number,
  /** Time of the response's first byte, in µs after `startUs`. */
  responseAfterUs: number | null,
  /**
   * Time of the response's last byte or of the failure, in µs after `startUs`. Null if the request is in flight or
   * expects no response.
   */
  endedAfterUs: number | null,
  /** Trace id from `traceparent`, `b3`, `x-request-id` or a similar header. */
  trace?: string | null,
  /** Set if `trace` is a W3C trace id, from `traceparent`. */
  isW3cTrace?: true | null,
  /**
   * For a `once` write: a salted hash of its content, without HTTP headers or ids of the connection. Absent unless one
   * segment held the whole request.
   */
  hash?: string,
];

export type TapListener = { transport: TapTransport; port: number };

/** A fault on one direction of the traffic between the observed container and its peers. */
export type TapFault = {
  id: string;
  /** `in`: affects traffic from the peers. `out`: affects traffic from the observed container. */
  direction: TapDirection;
  /** Addresses of the peers, in the format of `TapFlow.peer`. */
  peers: readonly string[];
  /** If true, the fault affects every peer except `peers` and loopback. It spares DNS, unless `port` is 53. */
  isInverted?: boolean;
  /** If set, the fault affects only connections to this port of the callee. */
  port?: number;
  /**
   * If set, the fault affects only connections opened by the given side. `sender` is the side whose traffic the fault
   * affects (see `direction`), and `receiver` is the other side.
   */
  openedBy?: 'sender' | 'receiver';
  /**
   * If true, SYN-ACKs and ACKs without a payload are never dropped. Traffic in the opposite direction needs them to
   * keep flowing.
   */
  passesAcks?: boolean;
  /**
   * The fault's effects on packets. TCP retransmits lost packets, so a little loss shows up as latency. `delay` affects
   * only packets with a payload. `hang` and `refusal` affect a fraction of the connections. `hang` holds back the
   * responses on those connections. `cut` affects a fraction of the calls.
   */
  effects: readonly MessageEffect[];
  /** Duration of the fault. The tap ends it after this time even if the panel is gone. */
  forMs: number;
};

/** An active fault, and its effects so far. */
export type TapFaultState = {
  id: string;
  /** Packets that matched the fault, and how many of them were dropped. */
  packets: number;
  dropped: number;
  /** Mean time that packets were held back; null before the first. */
  meanDelayMs: number | null;
  /**
   * `of` is the number of connections that matched the fault. `affected` is how many of them the fault hung or refused.
   */
  connections?: { of: number; affected: number };
  /** For a `cut` fault: the number of calls from its first cut on, and how many of them were cut. */
  calls?: { of: number; affected: number };
};

export type TapReport = {
  type: 'report';
  /**
   * Id of the container that this report is about. Set only by the tap that captures the host's loopback traffic, for
   * containers on the host network. In its reports, each peer is a container id or `MACHINE`.
   */
  container?: string;
  /** Sockets on which the container listens. */
  listeners?: TapListener[];
  /** TCP ports bound only to loopback, hence unreachable from outside the container. */
  ownPorts?: number[];
  /** Time of the report on the container host's wall clock. */
  atMs: number;
  flows: TapFlow[];
  /** Host names that the container failed to resolve. */
  failedHosts: string[];
  /**
   * Sampling factor n; 1 means that every packet was captured. Under load, a tap captures only every n-th 100 ms window
   * and multiplies the counts by n, so they are estimates.
   */
  sampledOneIn: number;
  /** Packets lost to ring buffer overflow, and missing from the counts. */
  missed: number;
  faults: TapFaultState[];
  /** Individual requests that have finished or are long-running. Present only while request logging is on. */
  requests?: TapRequests[];
  /** Requests dropped because the log was full. */
  requestsLeftOut?: number;
};

/** Where whole requests are captured: on these ports of the container, from every peer but those in `except`, unless it `hasInternal`. */
export type TapLearning = { ports: readonly number[]; except: readonly string[]; hasInternal?: boolean };

/**
 * A whole HTTP/1 request and its response, in byte strings. It holds secrets, so it is never part of a report,
 * and must stay in memory.
 */
export type TapExchange = {
  port: number;
  /** The caller's source port. */
  callerPort?: number;
  /** It has come from one of the peers in `except`, and is no GET. */
  isInternal?: true;
  method: string;
  target: string;
  headers: [name: string, value: string][];
  body: string;
  status: number;
  contentType: string;
  location: string;
  /** With its head and framing. Of a file, a stream or a very long page, only the start. */
  response: string;
  /** When the request began, and when the last captured part of its response was sent. */
  startUs: number;
  endUs: number;
};

/** A request that could not be read. `incomplete`: it is too large, or a packet was missed. */
export type TapUnreadable = { port: number; problem: 'tls' | 'http2' | 'incomplete' };
export type TapLesson = TapExchange | TapUnreadable;

/** Numbers of fault rules in the kernel, installed by this tap (`own`) and by other taps in its network namespace. */
export type TapRuleCounts = { own: number; others: number };

/**
 * A message from the tap to the panel. `ready` is sent first; `done` is the response to the command with that number.
 */
export type TapMessage =
  | { type: 'ready' }
  /** The observed container has stopped or lost its network. */
  | { type: 'end' }
  | TapReport
  /** Sent only while the tap is learning. */
  | { type: 'lesson'; lesson: TapLesson }
  /** The beginning of the next lesson's body. As JSON, a whole upload would not fit into the tap's memory. */
  | { type: 'body'; bytes: string }
  /** Sent only while the gate is open. */
  | { type: 'gated'; event: GateEvent }
  /**
   * Response to a command. `refusal` is the reason why it failed, or null on success. `rules` is the result of
   * `count-rules`.
   */
  | { type: 'done'; command: number; refusal: string | null; rules?: TapRuleCounts };

/** Peer name for all host processes outside the watched containers. */
export const MACHINE = 'machine';

/** A command from the panel to the tap. Applying a fault with the id of an active fault replaces that fault. */
export type TapCommand =
  | { command: number; type: 'apply'; fault: TapFault }
  | { command: number; type: 'heal'; id: string }
  /** Checks whether the kernel supports fault injection; the command fails if it does not. */
  | { command: number; type: 'probe' }
  | { command: number; type: 'count-rules' }
  /** Gives a container in internal networks a default route, through one of these addresses. */
  | { command: number; type: 'route'; nextHops: readonly string[] }
  /** Fails unless the container accepts TCP connections from others at this moment. */
  | { command: number; type: 'check-listening' }
  /** Turns logging of individual requests on or off. Taps with the same `salt` give equal writes the same hash. */
  | { command: number; type: 'requests'; isOn: boolean; salt: string }
  /** Starts to capture whole requests; null ends that. */
  | { command: number; type: 'learn'; scope: TapLearning | null }
  /** Opens the gate for received calls; null closes it. Taps with the same `salt` give equal calls the same name. */
  | { command: number; type: 'gate'; scope: GateScope | null; salt: string }
  | { command: number; type: 'hold-read'; name: string | null }
  | { command: number; type: 'verdict'; id: number; verdict: GateVerdict }
  /** Sets the ids of the host-network containers whose loopback connections this tap reports. */
  | { command: number; type: 'watch'; containers: readonly string[] };

/** The largest body of a request that is learned: an upload of 32 MiB, with its form. */
export const LEARNED_BODY_BYTES_MAX = 32 * 1_048_576 + 65_536;
