/** The model of a project. Its parameters are the truth that a verdict has to find; it shares no constant with the claims. */
import type { Call } from '../recording/events.ts';

/** One call in a request or a job, with the client's behaviour on that code path. */
export type Step = {
  to: string;
  command: string;
  write?: Call['write'];
  timeoutMs: number;
  /** The client times out, but leaves the socket open. */
  abandons?: boolean;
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
};

export type ServiceModel = {
  protocol?: Call['protocol'];
  /** Time that a request takes before its first call. */
  workMs?: number;
  /** The calls of each request. A service without routes serves any command at once. */
  routes?: Record<string, Step[]>;
  jobs?: { everyMs: number; steps: Step[] }[];
  /** Each failed call loses one of this many connections for good. */
  leakyPool?: number;
  /** After this many failed calls in a row, it makes no more. */
  givesUpAfter?: number;
  /** After a failure, it makes no call for this long. */
  breakerMs?: number;
  dnsCacheMs?: number;
  restart?: 'no' | 'always';
  healthCheck?: 'liveness' | 'dependencies';
  onStop?: 'drains' | 'dies' | 'ignores' | 'closes-pool';
  atStart?: 'waits' | 'idles' | 'exits';
  /** Dependencies with `condition: service_healthy`. */
  awaited?: string[];
};

export type ProjectModel = {
  services: Record<string, ServiceModel>;
  /** Requests from outside. */
  requests: { to: string; command: string; everyMs: number }[];
};
