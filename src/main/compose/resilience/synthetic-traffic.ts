/** Synthetic traffic: repeats the user's requests for the whole of a resilience run. */
import { setImmediate, setTimeout as delay } from 'node:timers/promises';
import { parseRequests, refuseCount } from '#core/compose/workload/parse-requests.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import { REQUEST_LIMITS, splitAddress, type RequestSpec } from '#core/shared/input/request-spec.ts';
import { findTarget } from '#core/shared/input/request-targets.ts';
import type { PreflightMessage } from '#core/compose/resilience/facts/preflight.ts';
import { gapOfRate, MIN_GAP_MS } from '#core/compose/resilience/planning/request-rate.ts';
import type { EventOf } from '#core/compose/resilience/recording/events.ts';
import { Pacer } from '#core/compose/resilience/recording/pacer.ts';
import type { ClusterSnapshot, NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { ProjectRequest } from './project-request.ts';
import { RepeatedRequest, type Observer, type Sending } from './synthetic-traffic-request.ts';
import { serviceOf } from '#core/compose/resilience/recording/recorder.ts';

/** Duration of one round, in which each request is sent once. A round takes longer if the project responds slowly. */
const ROUND_MS = 200;
/** Maximum duration of a round, so that even a slow request is sent several times under each fault. */
const MAX_ROUND_MS = 800;
/** Pauses vary by this fraction, so that the requests cannot fall into step with a job of the project. */
const JITTER = 0.2;
/** Hurried requests wait for each other above this number, so that no queue grows in the service. */
const HURRIED_IN_FLIGHT = 8;

export type SyntheticTraffic = {
  requests: RepeatedRequest[];
  warnings: PreflightMessage[];
  expected: readonly string[];
  pacer: Pacer;
};
export type TrafficOptions = {
  /** Texts of which the response of each successful write contains one. */
  expected?: readonly string[] | undefined;
  /** The rate of all requests together, such as `30/min`. */
  rate?: string | undefined;
};
export type Project = { snapshot(): Promise<ClusterSnapshot>; closed: AbortSignal };

const specsOf = (inputs: readonly (string | RequestSpec)[]): RequestSpec[] =>
  inputs.flatMap((input) => (typeof input === 'string' ? parseRequests(input) : input));

/** Throws `bad-usage` if one does not go to the project. */
export const readRequestsOf = (
  inputs: readonly (string | RequestSpec)[],
  nodes: readonly NodeSnapshot[],
): ProjectRequest[] =>
  specsOf(inputs).map((spec) => {
    const target = findTarget(spec, nodes);
    return 'problem' in target
      ? throwUsageError(`a request cannot be sent: ${target.problem}`)
      : new ProjectRequest(spec, target, nodes);
  });

/** Repeats the requests until the project is closed. Text is parsed with `parseRequests`. Throws `bad-usage`. */
export async function startTraffic(
  project: Project,
  inputs: readonly (string | RequestSpec)[],
  observer: Partial<Observer> = {},
  { expected = [], rate }: TrafficOptions = {},
): Promise<SyntheticTraffic> {
  const { nodes } = await project.snapshot();
  const gapMs = rate === undefined ? 0 : gapOfRate(rate);
  const pacer = new Pacer(gapMs);
  const traffic = selectRequests(specsOf(inputs), nodes, { observer, pacer, expected });
  const { requests } = traffic;
  if (expected.some((text) => text.trim() === '')) throwUsageError('--expect needs a text');
  if (expected.length > 0 && !requests.some(({ isWrite }) => isWrite))
    throwUsageError('--expect describes the response of a write, but no request writes');
  if (gapMs > 0) observer.onPace?.({ gapMs });
  const pauseAfter = ({ pauseMs }: RepeatedRequest): number =>
    gapMs || Math.max(MIN_GAP_MS, ROUND_MS / requests.length, Math.min(pauseMs, MAX_ROUND_MS / requests.length));
  if (requests.length > 0) new Rounds(project, traffic, nodes).repeat(pauseAfter).catch(() => undefined);
  return traffic;
}

/**
 * Selects the requests that target the project. Other requests are skipped if they come from a HAR file, and cause an
 * error otherwise.
 */
export function selectRequests(
  specs: readonly RequestSpec[],
  nodes: readonly NodeSnapshot[],
  sending: Sending,
): SyntheticTraffic {
  const [explicit, fromHar]: [RepeatedRequest[], RepeatedRequest[]] = [[], []];
  const skipped: { port: string; problem: string }[] = [];
  for (const spec of specs) {
    const target = findTarget(spec, nodes);
    // The target has a `problem` if the request cannot be sent to the project.
    if (!('problem' in target))
      (spec.source === 'har' ? fromHar : explicit).push(
        new RepeatedRequest(new ProjectRequest(spec, target, nodes), sending),
      );
    else if (spec.source !== 'har') throwUsageError(`a request cannot be sent: ${target.problem}`);
    else {
      const { port, scheme } = splitAddress(spec.address);
      skipped.push({ port: port ?? (scheme === 'https' ? '443' : '80'), problem: target.problem });
    }
  }
  if (explicit.length > REQUEST_LIMITS.count) refuseCount();
  if (fromHar.length === 0 && skipped[0] !== undefined)
    throwUsageError(`no request of the HAR file goes to the project: ${skipped[0].problem}`);
  // Explicit requests come first. Requests from the HAR file fill what is left of the limit.
  const used = fromHar.slice(0, Math.min(REQUEST_LIMITS.fromHar, REQUEST_LIMITS.count - explicit.length));
  const warnings: PreflightMessage[] = [];
  if (skipped.length > 0) {
    const ports = [...new Set(skipped.map(({ port }) => port))].join(', ');
    warnings.push({ text: 'resilience.preflight.skipped-ports', values: { count: skipped.length, ports } });
  }
  if (used.length < fromHar.length)
    warnings.push({
      text: 'resilience.preflight.skipped-excess',
      values: { used: used.length, count: fromHar.length },
    });
  const { expected, pacer } = sending;
  return { requests: [...explicit, ...used], warnings, expected, pacer };
}

/** Ends the observation. Throws `bad-usage` if an expected text was in no response, since it could then decide nothing. */
export function describeWorkload(
  { requests, warnings, expected }: SyntheticTraffic,
  sinceMs: number,
): EventOf<'workload'> {
  for (const request of requests) request.freezeRate();
  const absent = expected.find((text) => !requests.some(({ classifier }) => classifier.hasMatched(text)));
  if (absent !== undefined)
    throwUsageError(`no successful response to a write contains ${JSON.stringify(absent)}, the text of --expect`);
  return { type: 'workload', atMs: Date.now(), requests: requests.map((one) => one.evidenceSince(sinceMs)), warnings };
}

/** Sends the requests in turn, round after round. */
class Rounds {
  readonly #project: Project;
  readonly #traffic: SyntheticTraffic;
  readonly #pacer: Pacer;
  #nodes: readonly NodeSnapshot[];
  #hurriedTurn = 0;

  constructor(project: Project, traffic: SyntheticTraffic, nodes: readonly NodeSnapshot[]) {
    [this.#project, this.#traffic, this.#pacer, this.#nodes] = [project, traffic, traffic.pacer, nodes];
  }

  /** In a fixed order, a round-robin balancer may give each request its own replica, whose name then looks like that request's body. */
  #nextRound(): RepeatedRequest[] {
    const services = this.#nodes.map(serviceOf);
    if (new Set(services).size === services.length) return this.#traffic.requests;
    const drawn = this.#traffic.requests.map((request) => ({ request, lot: Math.random() }));
    return drawn.toSorted((a, b) => a.lot - b.lot).map(({ request }) => request);
  }

  /** Rejects when the project is closed. */
  async repeat(pauseAfter: (request: RepeatedRequest) => number): Promise<never> {
    // The observer learns of the requests before the first is sent.
    await setImmediate(undefined, { signal: this.#project.closed });
    for (;;) {
      // Stagger the requests, so that they do not overload the project and each one's downstream calls can be told apart
      // by time.
      for (const request of this.#nextRound()) {
        for (let waitMs; (waitMs = this.#pacer.waitMs(Date.now())) > 0;) await this.#sleep(Math.min(waitMs, ROUND_MS));
        const dueMs = performance.now() + pauseAfter(request) * (1 + JITTER * (2 * Math.random() - 1));
        if (!request.isPaused && request.supply?.isDue !== false) this.#send(request);
        do {
          await this.#sleep(Math.min(dueMs - performance.now(), 2 * MIN_GAP_MS));
          this.#hurry();
        } while (performance.now() < dueMs);
      }
      // Read the nodes again, because a restarted service may be published on a different port.
      this.#nodes = (await this.#project.snapshot().catch(() => null))?.nodes ?? this.#nodes;
    }
  }

  #hurry(): void {
    const hurried = this.#traffic.requests.filter(({ isHurried, isPaused }) => isHurried && !isPaused);
    const next = hurried[(this.#hurriedTurn += 1) % hurried.length];
    const inFlight = hurried.reduce((sum, request) => sum + request.inFlight, 0);
    if (next !== undefined && inFlight < HURRIED_IN_FLIGHT && this.#pacer.waitMs(Date.now()) === 0) this.#send(next);
  }

  #send(request: RepeatedRequest): void {
    request.send(this.#nodes, this.#project.closed).catch(() => undefined);
  }

  #sleep(ms: number): Promise<void> {
    return delay(Math.max(0, ms), undefined, { signal: this.#project.closed });
  }
}
