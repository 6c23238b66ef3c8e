/** Load-balancer types: policies, settings and the explanation of a dispatch. */
import { z } from 'zod';

/**
 * Load-balancing policies. With `pull`, requests wait in one shared queue and a free worker takes the next. The other
 * policies pick a worker on arrival, and the request waits in the master for that worker.
 */
export const BALANCER_POLICIES = ['pull', 'least-outstanding', 'peak-ewma', 'p2c', 'round-robin', 'random'] as const;
export type BalancerPolicy = (typeof BALANCER_POLICIES)[number];

/**
 * Which requests an overloaded master rejects. `all`: any synchronous request. `with-deadline`: only requests that have
 * a deadline. A request without one stays queued, and gets its task's current state if its `wait` time runs out.
 */
export const SHEDDING = ['with-deadline', 'all'] as const;

/** Body of POST /control/balancer. Omitted fields are unchanged. */
export const balancerBody = z.strictObject({
  policy: z.enum(BALANCER_POLICIES).exactOptional(),
  shed: z.enum(SHEDDING).exactOptional(),
});
export type BalancerChange = z.infer<typeof balancerBody>;

export type BalancerParameters = Required<BalancerChange>;

/** `Orrery-Deadline-Ms: <n>`, used with `?wait`: the client's timeout in ms. */
export const DEADLINE_HEADER = 'orrery-deadline-ms';
export const DEADLINE_MS_MAX = 300_000;

/**
 * Why a worker was not eligible for a request. The first four values are its health. `no-link`: it is not connected.
 * `kind`: it does not support the task's kind. `ejected`: it had too many consecutive errors. `tried`: it already
 * failed this request. `full`: it has no free capacity.
 */
export type Exclusion =
  | 'joining'
  | 'suspect'
  | 'standby'
  | 'draining'
  | 'no-link'
  | 'kind'
  | 'ejected'
  | 'tried'
  | 'full';

export const WHY_CANDIDATES_MAX = 16;

/** Why a request was dispatched to its worker, with the candidates' state at that time. */
export type DispatchExplanation = {
  policy: BalancerPolicy;
  /**
   * Why the worker was selected.
   * - `only-one`: no other worker was eligible.
   * - `preferred`: its kind of worker has priority.
   * - `other-worker`: a retry avoided the previous worker.
   * - The others name the policy's criterion, such as `fewest` (fewest tasks), `lowest-time` (lowest expected time),
   *   `better-of-two` (of two random picks), `turn` (round robin) and `chance` (random).
   */
  reason:
    | 'only-one'
    | 'preferred'
    | 'other-worker'
    | 'quickest-free'
    | 'fewest'
    | 'lowest-time'
    | 'better-of-two'
    | 'turn'
    | 'chance';
  worker: string;
  /**
   * At most WHY_CANDIDATES_MAX candidate workers, the selected one first. `inFlight` includes the tasks queued for the
   * worker.
   */
  candidates: { node: string; inFlight: number; ewmaMs: number | null; excluded?: Exclusion }[];
};

/** Header that marks a request as part of a load test. Such requests are never sent to the public weather service. */
export const LOAD_HEADER = 'x-orrery-load';
