/** The model of a project. Its parameters are the truth that a verdict has to find; it shares no constant with the claims. */
import type { Call } from '../recording/events.ts';
import type { ResponseModel } from './responder.testing.ts';

/** One call in a request or a job, with the client's behaviour on that code path. */
export type Step = {
  to: string;
  command: string;
  /** What the call really does. Whether a tap can see that depends on the protocol, and on `isPrepared`. */
  write?: Call['write'];
  timeoutMs: number;
  /** How long the callee works on it, if that is not its `workMs`. */
  takesMs?: number;
  /** The client times out, but leaves the socket open. */
  abandons?: boolean;
  /**
   * How the client treats the rest of a response, if its timeout covers only the first bytes. `awaited`: it waits for
   * the rest or a reset. `stranded`: it misses the reset too. `ignored`: the first bytes are all that it needs.
   */
  body?: 'awaited' | 'stranded' | 'ignored';
  attempts?: number;
  /** Before the first retry; it doubles from there. */
  backoffMs?: number;
  /** Also retries after a reset, when the call may have been served. */
  retriesResets?: boolean;
  /** `fail`: 503. `not-found`: 404. `ignore`: the request goes on. `defer`: so it does, and the call is made later. */
  onError?: 'fail' | 'not-found' | 'ignore' | 'defer' | 'crash';
  /** The fraction of requests that skip this call, because a cache has the result. */
  cached?: number;
  /** A rare code path: every `every`th call behaves like this. */
  rarely?: Partial<Step> & { every: number };
  /** A statement that each connection prepares once. A tap cannot name it on a connection that predates the capture. */
  isPrepared?: boolean;
  /** The queue to which it adds a job. */
  enqueues?: string;
  /** The callee passes it on to its subscribers. Only a `confirmed` message gets a response. */
  publish?: 'confirmed' | 'one-way';
};

export type Subscription = {
  to: string;
  command: string;
  /** After losing its connection. One that only `reconnects` has an open connection, and gets no messages. */
  onLoss?: 'resubscribes' | 'reconnects' | 'idles' | 'exits';
  /** The pauses between its attempts to reconnect, after the last of which it gives up. One a second by default. */
  backoffsMs?: number[];
  /** The calls for each message. */
  steps?: Step[];
};

/** A worker that polls a queue. A job that fails is handed out again after `retryMs`. */
export type QueueConsumer = {
  to: string;
  queue: string;
  steps: Step[];
  retryMs?: number;
  /** How many jobs it takes with one poll, which limits how fast it works through a backlog. */
  batch?: number;
};

export type ServiceModel = {
  protocol?: Call['protocol'];
  /** Time that a request takes before its first call. */
  workMs?: number;
  /** The calls of each request. A service without routes serves any command at once. */
  routes?: Record<string, Step[]>;
  /** The status of a request that succeeds, by route; 200 otherwise. */
  statuses?: Record<string, number>;
  /** One in this many requests of each route fails without any fault. */
  failsEvery?: number;
  jobs?: { everyMs: number; steps: Step[] }[];
  subscription?: Subscription;
  consumer?: QueueConsumer;
  /** Its calls carry the id of the request that caused them. */
  isTraced?: boolean;
  /** Each failed call loses one of this many connections for good. */
  leakyPool?: number;
  /** After this many failed calls in a row, it makes no more. */
  givesUpAfter?: number;
  /** After a failure, it makes no call for this long. */
  breakerMs?: number;
  dnsCacheMs?: number;
  restart?: 'no' | 'always';
  healthCheck?: 'liveness' | 'dependencies';
  /** One that `lingers` drains, and then never exits. One that `lingers-once` does so only at its first stop. */
  onStop?: 'drains' | 'dies' | 'ignores' | 'closes-pool' | 'lingers' | 'lingers-once';
  /** Further requests wait in the listen queue, which is reset at a stop. */
  workers?: number;
  atStart?: 'waits' | 'idles' | 'exits';
  /** Time from its start until its first call. */
  loadsMs?: number;
  /** Time from reaching its dependency until it listens, as for migrations. */
  migratesMs?: number;
  /** Dependencies with `condition: service_healthy`. */
  awaited?: string[];
};

/** A machine that has more work than its cores can do. */
export type Overload = {
  /** Work and starts take between once and this many times as long. */
  slowdown: number;
  /** What a request takes longer just after its service has restarted. It falls to nothing within `warmsUpMs`. */
  coldMs: number;
  warmsUpMs: number;
  /** Until a container's new address is known, calls to it seem to leave the project. */
  addressLagMs: number;
};

export type ProjectModel = {
  services: Record<string, ServiceModel>;
  /** Requests from outside. Orrery sends them, unless they come from another client. */
  requests: { to: string; command: string; everyMs: number; isOtherClient?: boolean }[];
  overload?: Overload;
  responses?: ResponseModel;
  /** Set if the user has named the POST requests, so that the run starts and stops them. */
  sendsWrites?: boolean;
};
