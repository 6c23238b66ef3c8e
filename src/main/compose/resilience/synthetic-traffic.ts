/** Synthetic traffic: repeats the user's requests for the whole of a resilience run. */
import { setImmediate, setTimeout as delay } from 'node:timers/promises';
import { parseRequests, refuseCount } from '#core/compose/workload/parse-requests.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import { REQUEST_LIMITS, splitAddress, type RequestSpec } from '#core/shared/input/request-spec.ts';
import { findTarget } from '#core/shared/input/request-targets.ts';
import type { PreflightMessage } from '#core/compose/resilience/facts/preflight.ts';
import type { ClusterSnapshot, NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { ProjectRequest } from './project-request.ts';
import { RepeatedRequest, type Observer } from './synthetic-traffic-request.ts';

/** Duration of one round, in which each request is sent once. A round takes longer if the project responds slowly. */
const ROUND_MS = 200;
/** Maximum duration of a round, so that even a slow request is sent several times under each fault. */
const MAX_ROUND_MS = 800;
/** The minimum time between two requests, which limits the total rate to 25 a second. */
const MIN_GAP_MS = 40;
/** Pauses vary by this fraction, so that the requests cannot fall into step with a job of the project. */
const JITTER = 0.2;
/** Hurried requests wait for each other above this number, so that no queue grows in the service. */
const HURRIED_IN_FLIGHT = 8;
/** While writes are sent one at a time, one that hangs holds back the next for this long. */
const HANGING_MS = 5_000;

export type SyntheticTraffic = {
  requests: RepeatedRequest[];
  warnings: PreflightMessage[];
  /** While set, writes are sent one at a time, each this long after the end of the last. */
  writeGapMs: number | null;
};
export type Project = { snapshot(): Promise<ClusterSnapshot>; closed: AbortSignal };

const specsOf = (inputs: readonly (string | RequestSpec)[]): RequestSpec[] =>
  inputs.flatMap((input) => (typeof input === 'string' ? parseRequests(input) : input));

/** The requests of `--read`. Throws `bad-usage` if one does not go to the project. */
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
): Promise<SyntheticTraffic> {
  const { nodes } = await project.snapshot();
  const traffic = selectRequests(specsOf(inputs), nodes, observer);
  if (traffic.requests.length > 0) repeat(project, traffic, nodes).catch(() => undefined);
  return traffic;
}

/**
 * Selects the requests that target the project. Other requests are skipped if they come from a HAR file, and cause an
 * error otherwise.
 */
function selectRequests(
  specs: readonly RequestSpec[],
  nodes: readonly NodeSnapshot[],
  observer: Partial<Observer>,
): SyntheticTraffic {
  const [explicit, fromHar]: [RepeatedRequest[], RepeatedRequest[]] = [[], []];
  const skipped: { port: string; problem: string }[] = [];
  for (const spec of specs) {
    const target = findTarget(spec, nodes);
    // The target has a `problem` if the request cannot be sent to the project.
    if (!('problem' in target))
      (spec.source === 'har' ? fromHar : explicit).push(
        new RepeatedRequest(new ProjectRequest(spec, target, nodes), observer),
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
  return { requests: [...explicit, ...used], warnings, writeGapMs: null };
}

/** Writes that are sent one at a time take turns. */
function isDue({ requests, writeGapMs }: SyntheticTraffic, request: RepeatedRequest): boolean {
  if (request.isPaused || !request.isWrite || writeGapMs === null) return !request.isPaused;
  return requests.every(
    ({ isWrite, isPaused, inFlight, activeMs }) =>
      !isWrite ||
      isPaused ||
      (activeMs >= request.activeMs && Date.now() - activeMs >= (inFlight > 0 ? HANGING_MS : writeGapMs)),
  );
}

/** Sends the requests in turn, round after round, until the project is closed. Never rejects. */
async function repeat(project: Project, traffic: SyntheticTraffic, initial: readonly NodeSnapshot[]) {
  const [{ closed: signal }, { requests }] = [project, traffic];
  // The observer learns of the requests before the first is sent.
  await setImmediate();
  const gapMs = Math.max(MIN_GAP_MS, ROUND_MS / requests.length);
  let [nodes, turn] = [initial, 0];
  while (!signal.aborted) {
    // Stagger the requests, so that they do not overload the project and each one's downstream calls can be told apart
    // by time.
    for (const request of requests) {
      if (isDue(traffic, request)) request.send(nodes, signal).catch(() => undefined);
      const pauseMs = Math.max(gapMs, Math.min(request.pauseMs, MAX_ROUND_MS / requests.length));
      const dueMs = performance.now() + pauseMs * (1 + JITTER * (2 * Math.random() - 1));
      for (let leftMs = pauseMs; leftMs > 0 && !signal.aborted; leftMs = dueMs - performance.now()) {
        await delay(Math.min(leftMs, 2 * MIN_GAP_MS), undefined, { signal }).catch(() => undefined);
        const hurried = requests.filter((one) => one.haste > 0 && isDue(traffic, one));
        const next = hurried[(turn += 1) % hurried.length];
        const room = HURRIED_IN_FLIGHT - hurried.reduce((sum, { inFlight }) => sum + inFlight, 0);
        for (let copy = 0; copy < Math.min(room, next?.haste ?? 0); copy += 1)
          if (next && isDue(traffic, next)) next.send(nodes, signal).catch(() => undefined);
      }
    }
    // Read the nodes again, because a restarted service may be published on a different port.
    nodes = (await project.snapshot().catch(() => null))?.nodes ?? nodes;
  }
}
