/**
 * Samples the observed requests when there are too many to link into call trees. It picks a few failed and slow root
 * requests. Everything that overlaps them in time is kept too, because finding a call's parent needs all concurrent
 * requests. Pure.
 *
 * A request lasts from `askedUs` to `endedUs`, which is null while it is in flight.
 */
import { hasFailed, type ObservedRequest } from '../project/requests.ts';
import type { Call } from './call.ts';
import type { RequestTree } from './request-tree.ts';

/**
 * The period from the start to the end of a root request that was picked for the sample. If `isTruncated`, only the
 * longest requests in that period were kept.
 */
type SampleWindow = { fromUs: number; untilUs: number; isTruncated: boolean };

/**
 * Sampling begins above this number of reports. Each request is reported once by each end. Linking this many reports
 * takes about 100 ms.
 */
const MAX_REQUESTS = 10_000;
/**
 * If a sampled period has too many requests, only the longest are kept, up to this number. A parent lasts at least as
 * long as its calls, so every kept call still has its parent.
 */
const TRUNCATED_SIZE = 500;
/** The sample picks at most this many failed root requests, plus at most this many slow ones. */
const MAX_WINDOWS = 5;

/**
 * Returns the sampled requests and the periods that they cover. Up to `MAX_REQUESTS`, all requests are kept.
 * @param isEligible whether a root request may be picked
 */
export function sampleUnderOverload(
  all: readonly ObservedRequest[],
  isEligible: (request: ObservedRequest) => boolean,
): { requests: readonly ObservedRequest[]; windows: readonly SampleWindow[] } {
  if (all.length <= MAX_REQUESTS)
    return { requests: all, windows: [{ fromUs: -Infinity, untilUs: Infinity, isTruncated: false }] };
  const sample = new Set<ObservedRequest>();
  const windows: SampleWindow[] = [];
  // Treat a request as a root request if its sender receives no requests itself.
  const callees = new Set(all.map(({ to }) => to));
  const roots = all.filter((request) => !callees.has(request.from) && isEligible(request)).toSorted(longestFirst);
  for (const pickFailed of [true, false]) {
    const windowLimit = windows.length + MAX_WINDOWS;
    for (const root of roots) {
      if (windows.length >= windowLimit || sample.size >= MAX_REQUESTS) break;
      const [fromUs, untilUs] = [root.askedUs, endUs(root)];
      const isCovered = windows.some((other) => other.fromUs <= fromUs && other.untilUs >= untilUs);
      if (isCovered || hasFailed(root) !== pickFailed) continue;
      const overlapping = all.filter(
        (request) => request.askedUs <= untilUs && endUs(request) >= fromUs && !sample.has(request),
      );
      const isTruncated = overlapping.length > MAX_REQUESTS - sample.size;
      const retained = isTruncated ? overlapping.toSorted(longestFirst).slice(0, TRUNCATED_SIZE) : overlapping;
      for (const request of retained) sample.add(request);
      windows.push({ fromUs, untilUs, isTruncated });
    }
  }
  return { requests: [...sample], windows };
}

/** Drops the trees whose root request was not sampled. Marks a tree as incomplete if it was only partly sampled. */
export function keepSampled(trees: readonly RequestTree[], windows: readonly SampleWindow[]): RequestTree[] {
  return trees.flatMap((tree) => {
    const completeness = completenessIn(windows, tree.call);
    if (completeness === 'not-sampled') return [];
    return completeness === 'truncated' ? markIncomplete(tree) : tree;
  });
}

/** Marks a tree as incomplete. The user sees "too many requests: calls may be missing". */
export const markIncomplete = (tree: RequestTree): RequestTree => ({ ...tree, gap: tree.gap ?? 'left-out' });

/**
 * How much of a root request's call tree is in the sample. The sample has no calls outside the periods in `windows`.
 */
function completenessIn(
  windows: readonly SampleWindow[],
  { sentMs, returnedMs, isWaiting }: Call,
): 'complete' | 'truncated' | 'not-sampled' {
  const covering = windows.filter(
    ({ fromUs, untilUs }) => sentMs >= fromUs / 1_000 && (isWaiting || returnedMs <= untilUs / 1_000),
  );
  if (covering.length === 0) return 'not-sampled';
  return covering.every(({ isTruncated }) => isTruncated) ? 'truncated' : 'complete';
}

const endUs = ({ endedUs }: ObservedRequest): number => endedUs ?? Infinity;
const longestFirst = (a: ObservedRequest, b: ObservedRequest): number => durationUs(b) - durationUs(a);
/**
 * Returns a request's duration, for sorting. A request in flight gets a large finite end time, so that it counts as
 * longest and still sorts by age.
 */
const durationUs = (request: ObservedRequest): number => Math.min(endUs(request), 1e16) - request.askedUs;
