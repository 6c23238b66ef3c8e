/**
 * The events of a recording: what was seen and done during a run, in order. This is a stored format. It names requests
 * by their masked commands, and holds no header, body, query value or SQL text.
 */
import { z } from 'zod';
import type { TapOutcome, TapProtocol } from '#protocol/tap.ts';
import type { ResilienceMessage } from '../message.ts';
import { experimentFields, sandboxFields, SETUPS, WRITE_FAULTS, type WriteFault } from './experiment-events.ts';
import { loggedFields } from './log-events.ts';
import { pacedFields, readFields, responseFields } from './traffic-events.ts';

export const RECORDING_VERSION = 1;

export const CONNECTION_FAULTS = ['slow', 'hung', 'refused', 'restarted', 'cut'] as const;
export const SERVICE_FAULTS = ['stop', 'start'] as const;
/** `frozen` applies only to a connection whose callee has replicas. */
export const TRAFFIC_FAULTS = [...CONNECTION_FAULTS, 'frozen', ...SERVICE_FAULTS] as const;
export type TrafficFault = (typeof TRAFFIC_FAULTS)[number];
/** Stored reports, baselines and recordings also have `kill` and `twice` under traffic. */
export const FAULT_NAMES = [...TRAFFIC_FAULTS, 'kill', 'twice'] as const;
export type FaultName = (typeof FAULT_NAMES)[number];
export const isTrafficFault = (fault: string): fault is TrafficFault => TRAFFIC_FAULTS.some((one) => one === fault);
/** Only a sandbox has `pair`. */
export type AnyFault = FaultName | WriteFault;

/**
 * - `down`: it had exited. `weak-spot`: a check showed that it does not recover by itself.
 * - `requests`: its requests failed or hung. `calls`: its own calls or messages failed or had stopped.
 * - `address`: an interrupted check had left it at another address.
 */
const REPAIR_REASONS = ['down', 'weak-spot', 'requests', 'calls', 'address'] as const;
export type RepairReason = (typeof REPAIR_REASONS)[number];

const [text, ms, flag] = [z.string(), z.number(), z.literal(true).exactOptional()];
const textOf = <Value extends string>() => z.custom<Value>((value) => typeof value === 'string');
const edge = { from: text, to: text, port: z.number() };
const note = z.object({
  text: textOf<ResilienceMessage['text']>(),
  values: z.record(text, z.union([text, z.number()])).exactOptional(),
});

/** A request as one end saw it. A request in flight is recorded again, under the same `id`, when it ends. */
const call = z.object({
  id: z.number(),
  ...edge,
  seenBy: z.enum(['caller', 'callee']),
  protocol: textOf<TapProtocol>(),
  command: text.nullable(),
  outcome: textOf<TapOutcome>(),
  /** The caller's source port, which identifies the TCP connection. */
  callerPort: z.number(),
  startMs: ms,
  endMs: ms.nullable(),
  status: z.number().exactOptional(),
  /** A store's code for an error, such as `40001` or `NOSCRIPT`. Redis's routine errors have the outcome `answered`. */
  errorCode: text.exactOptional(),
  /** Stands for a trace id or a request id; equal ids have equal numbers. */
  trace: z.number().exactOptional(),
  isW3cTrace: flag,
  /** The index of the user's request of which this is a repetition. */
  own: z.number().exactOptional(),
  /** Sent to an address that the callee no longer has. */
  isAstray: flag,
  /** Served, but the `cut` fault dropped the response. */
  isCut: flag,
  /** The `cut` fault reset the connection before the callee got the request. */
  isUnserved: flag,
  /** The response began, and then paused for a second or more. */
  isStalled: flag,
  /** `once`: repeating the write changes its result. */
  write: z.enum(['once', 'idempotent']).exactOptional(),
  /** A salted hash of a `once` write. The salt is not recorded. */
  hash: text.exactOptional(),
});
export type Call = z.infer<typeof call>;

const service = z.object({
  service: text,
  restart: z.enum(['no', 'on-failure', 'always']),
  stopSignal: text,
  graceMs: ms,
  hasHealthCheck: z.boolean(),
  hasInit: flag,
  /** Whether its own CPU limit is low enough to starve it. */
  isThrottled: z.boolean(),
  /** The dependencies whose health check Compose waits for before it starts the service. */
  awaited: z.array(text),
  /** All services in its `depends_on`. */
  dependsOn: z.array(text).exactOptional(),
  /** All of its IP addresses as one string, for comparison; empty while it is down. */
  addresses: text,
  isUp: z.boolean(),
  /** Set if several of its containers are running. */
  replicas: z.number().exactOptional(),
});
export type Service = z.infer<typeof service>;

/** A connection as the taps count it. `storeLink` is set if it belongs to the internals of a replicated store. */
const connection = z.object({
  ...edge,
  protocol: textOf<TapProtocol>(),
  isOpen: z.boolean(),
  /** Whether it has carried a request that succeeded, one that failed, and a pushed message. */
  hasServed: z.boolean(),
  hasFailed: z.boolean(),
  hasPushed: z.boolean(),
  storeLink: z.enum(['replication', 'monitoring']).exactOptional(),
});
export type KnownConnection = z.infer<typeof connection>;

/** One of the user's requests, with its responses before the first fault. */
const ownRequest = z.object({
  request: text,
  /** The name of its GraphQL operation. */
  operation: text.optional(),
  hasCredentials: z.boolean(),
  isRedacted: z.boolean(),
  responses: z.array(z.object({ status: z.number(), location: text.nullable(), isLoginRedirect: z.boolean() })),
  /** Set if most of their bodies say that it failed. */
  isFailed: flag,
  /** The error of the last attempt that got no response. */
  error: text.nullable(),
});
export type OwnRequest = z.infer<typeof ownRequest>;

const event = <Type extends string, Fields extends z.ZodRawShape>(type: Type, fields: Fields) =>
  z.object({ type: z.literal(type), atMs: ms, ...fields });
const trial = z.number();

export const recordedEvent = z.discriminatedUnion('type', [
  event('began', { project: text, faults: z.array(z.enum(FAULT_NAMES)), only: z.array(text) }),
  event('service', { service }),
  event('connection', { connection }),
  /** `lost` lists requests in flight whose end the tap has missed. */
  event('calls', { calls: z.array(call), lost: z.array(z.number()) }),
  /** Messages that the taps only count: pushes, and one-way messages in an unknown protocol. */
  event('messages', { ...edge, flow: z.enum(['sent', 'pushed']), count: z.number() }),
  event('started', { service: text }),
  /** `exitCode` is null if the container was running again before it could be read. */
  event('exited', { service: text, exitCode: z.number().nullable(), isRequested: z.boolean() }),
  /** The service has forked workers, and `ended` of them have gone since they were listed at `sinceMs`. */
  event('workers', { service: text, sinceMs: ms, ended: z.number() }),
  /** The service's traffic was not captured completely. `failure` is set if its tap is down. */
  event('gap', { service: text, failure: text.exactOptional() }),
  /** The machine was so busy that programs had to wait for the CPU. */
  event('pressure', { load: z.number(), cores: z.number() }),
  event('workload', { requests: z.array(ownRequest), warnings: z.array(note) }),
  /** The period of normal operation, from `startMs` until now, has ended. */
  event('observed', { startMs: ms }),
  /** The indexes of the user's requests that write. `hasSteps`: one of them needs preparing steps. */
  event('writers', { requests: z.array(z.number()), hasSteps: flag }),
  /** One copy of such a request has ended. `status` is null without a whole response. */
  event('write', {
    serial: z.number(),
    own: z.number(),
    startMs: ms,
    status: z.number().nullable(),
    location: text.nullable(),
    ...responseFields,
  }),
  event('read', readFields),
  event('paced', pacedFields),
  /** A trial injects one fault, and has a check for each subject. `isFollowUp`: it only adds to another trial. */
  event('trial', { trial, fault: z.enum(FAULT_NAMES), subjects: z.array(z.object(edge)), isFollowUp: flag }),
  event('phase', { trial, phase: z.enum(['injected', 'signalled', 'healing', 'healed']) }),
  event('trial-failed', { trial, reason: note }),
  /** Whether each service's health check passed; null if the checks could not be run. */
  event('health', { trial, results: z.record(text, z.boolean()).nullable() }),
  event('check-ended', { trial, subject: z.object(edge) }),
  /** Orrery restarted a service that did not work. */
  event('repair', { service: text, reason: z.enum(REPAIR_REASONS).exactOptional() }),
  /** With `unseen`, the note says why a claim of that check could not be observed. */
  event('note', {
    note,
    unseen: z.object({ subject: z.object(edge), fault: z.enum(FAULT_NAMES), kind: text }).exactOptional(),
  }),
  event('logged', loggedFields),
  /** The experiments of a sandbox begin. They have an `ended` of their own, after which a run under traffic may follow. */
  event('sandbox', sandboxFields),
  event('experiment', experimentFields),
  /** A further write, or a further state, made of a learned write with the ids of other records. `isLate`: it has already taken effect. */
  event('write-derived', {
    write: z.number(),
    of: z.number(),
    setup: z.enum(SETUPS).exactOptional(),
    isLast: z.literal(true).exactOptional(),
    isLate: z.literal(true).exactOptional(),
    /** Its repeat skips a row, and must skip the number that counts it too. */
    isCounted: z.literal(true).exactOptional(),
    /** The columns that Orrery has lowered in its state. */
    lowered: z.array(z.string()).exactOptional(),
    /** It is the write's nearest read, and shows what any request leaves. */
    isRead: z.literal(true).exactOptional(),
  }),
  /**
   * The write's experiments without a fault are void: they ran with replicas that may each have run its job. If it `hasLateJob`,
   * all of them are repeated, because they ended before that job. Their findings stand until then.
   */
  event('write-relearned', { write: z.number(), hasLateJob: z.literal(true).exactOptional() }),
  /** More calls that are made without any request, and the job tables of a worker that is kept stopped. */
  event('background', {
    calls: sandboxFields.background,
    queues: z.array(z.string()).exactOptional(),
    /** The tables among earlier `queues` in which that worker has left a new row. It only cleans them up. */
    cleaned: z.array(z.string()).exactOptional(),
    /** The tables of sessions and caches. */
    shortLived: z.array(z.string()).exactOptional(),
  }),
  /** An experiment that has ended before its long wait. It is repeated with that, unless the run is stopped. */
  event('provisional', experimentFields),
  event('write-tested', { write: z.number(), fault: z.enum(WRITE_FAULTS) }),
  /** Its experiments can show a defect, but not that it has none. */
  event('write-unclear', { write: z.number(), reason: note }),
  event('write-untested', { write: z.number(), reason: note }),
  event('callers', {
    callers: z.array(z.object({ ...edge, program: text, evidence: text, present: z.array(text).exactOptional() })),
  }),
  event('ended', { end: z.enum(['complete', 'stopped', 'aborted']), leftWorking: z.boolean().nullable() }),
]);
export type RecordedEvent = z.infer<typeof recordedEvent>;
export type EventOf<Type extends RecordedEvent['type']> = Extract<RecordedEvent, { type: Type }>;
