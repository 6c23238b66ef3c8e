/**
 * Traces the requests of the open project continuously, and stores the slowest and the failed ones. To limit the CPU
 * cost in a busy project, it traces every request for one round (`ROUND_MS`) and then pauses.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { TracePart } from '#protocol/traces.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { withInjectedDelays } from '#core/compose/requests/injected-delays.ts';
import { RecentRequests } from '#core/compose/requests/recent-requests.ts';
import { traceOf } from '#core/compose/requests/request-trace.ts';
import type { RequestTree } from '#core/compose/requests/request-tree.ts';
import type { ProjectTaps } from '../project/project-taps.ts';

const TICK_MS = 1_000;
const ROUND_MS = 3_000;
/**
 * Estimated CPU time to trace one side (caller or callee) of one request. Includes the work of both the packet-capture
 * sidecar and the panel.
 */
const CPU_PER_REQUEST_MS = 0.01;
/** CPU budget for tracing, as a fraction of one core. */
const CPU_BUDGET = 0.1;
/** Each tick stores at most this many failed requests, plus this many of the slowest successful ones. */
const TRACES_PER_TICK = 5;

export type TracingContext = {
  taps: ProjectTaps;
  getSnapshot(): ClusterSnapshot;
  /** Stores a trace. */
  keep(part: TracePart): void;
  pause?: (ms: number, signal: AbortSignal) => Promise<void>;
};

/**
 * `requests` is the number of requests traced in the last second. `share` is the fraction of the time that tracing is
 * on.
 */
export type SamplingStatus = { requests: number; share: number };

const sleep = (ms: number, signal: AbortSignal): Promise<void> => delay(ms, undefined, { signal });

/** Traces requests until `signal` aborts. Yields a status once per tick, except during the pauses between rounds. */
export async function* sampleTraces(input: TracingContext, signal: AbortSignal): AsyncGenerator<SamplingStatus> {
  const context = { pause: sleep, ...input };
  try {
    for (let dutyCycle = 1; ;) {
      dutyCycle = yield* traceWithinBudget(context, dutyCycle, signal);
      await context.pause(ROUND_MS / dutyCycle - ROUND_MS, signal);
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

/**
 * Traces every request, in rounds of `ROUND_MS`, until a round exceeds the CPU budget. Returns the duty cycle: the
 * fraction of the time that tracing can be on without exceeding the budget.
 */
async function* traceWithinBudget(
  { taps, getSnapshot, keep, pause }: Required<TracingContext>,
  lastDutyCycle: number,
  signal: AbortSignal,
): AsyncGenerator<SamplingStatus, number> {
  const recent = new RecentRequests();
  let reportedRequests = 0;
  const subscription = taps.watchRequests((report) => {
    reportedRequests += report.requests.length;
    recent.add(report);
  });
  try {
    for (let dutyCycle = lastDutyCycle; ;) {
      reportedRequests = 0;
      for (let elapsedMs = TICK_MS; elapsedMs <= ROUND_MS; elapsedMs += TICK_MS) {
        await pause(TICK_MS, signal);
        const trees = recent.take(tappedIn(getSnapshot()));
        for (const trace of selectTraces(trees, getSnapshot())) keep(trace);
        if (elapsedMs === ROUND_MS)
          dutyCycle = Math.min(1, (CPU_BUDGET * ROUND_MS) / (reportedRequests * CPU_PER_REQUEST_MS));
        yield { requests: trees.length, share: dutyCycle };
      }
      if (dutyCycle < 1) return dutyCycle;
    }
  } finally {
    subscription.stop();
  }
}

/** Returns a predicate that tells whether a node's traffic is being captured by a working tap. */
export function tappedIn({ nodes }: ClusterSnapshot): (node: string) => boolean {
  const tapped = new Set(nodes.flatMap(({ node, measuring }) => (measuring?.state === 'on' ? node : [])));
  return (node) => tapped.has(node);
}

function selectTraces(trees: readonly RequestTree[], snapshot: ClusterSnapshot): TracePart[] {
  const sorted = trees.toSorted(slowestFirst);
  const failed = sorted.filter(({ call }) => call.hasFailed).slice(0, TRACES_PER_TICK);
  const slow = sorted.filter(({ call }) => !call.hasFailed).slice(0, TRACES_PER_TICK);
  return [...failed, ...slow].map((tree) =>
    traceOf(withInjectedDelays(tree, snapshot), tree.call.hasFailed ? 'error' : 'slow'),
  );
}

const durationMs = ({ call: { sentMs, returnedMs } }: RequestTree): number => returnedMs - sentMs;
export const slowestFirst = (a: RequestTree, b: RequestTree): number => durationMs(b) - durationMs(a);
