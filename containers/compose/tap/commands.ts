/** Counts requests by command for one flow (the traffic with one peer on one server port). Pure. */
import { bucketOf } from '../../shared/algorithms/histogram.ts';
import { TAP_COMMANDS_MAX, type TapCommandCounts } from '../../shared/protocol/tap.ts';

/** Maximum number of distinct commands counted per report interval. */
const NAMES_MAX = 100;

/** `latency` is a histogram: the number of responses in each bucket. */
type Counts = { requests: number; errors: number; latency: Map<number, number> };

export class CommandCounts {
  #counts = new Map<string, Counts>();

  /** @param weight sampling weight: the number of requests that this one represents */
  addRequest(name: string, weight: number): void {
    const counts = this.#countsFor(name);
    if (counts !== undefined) counts.requests += weight;
  }

  addResponse(
    name: string,
    { latencyUs, isError }: { latencyUs: number | null; isError: boolean },
    weight: number,
  ): void {
    if (latencyUs === null && !isError) return;
    const counts = this.#countsFor(name);
    if (counts === undefined) return;
    if (isError) counts.errors += weight;
    if (latencyUs === null) return;
    const bucket = bucketOf(latencyUs);
    counts.latency.set(bucket, (counts.latency.get(bucket) ?? 0) + weight);
  }

  /** Returns the most frequent commands and resets all counts. */
  take(): TapCommandCounts[] {
    const taken = [...this.#counts].map(([name, { latency, ...counts }]) => ({
      name,
      ...counts,
      latency: [...latency],
    }));
    this.#counts.clear();
    return taken.sort((a, b) => b.requests - a.requests).slice(0, TAP_COMMANDS_MAX);
  }

  /** Returns a command's counts, creating them if needed. Undefined for a new command once `NAMES_MAX` is reached. */
  #countsFor(name: string): Counts | undefined {
    const existing = this.#counts.get(name);
    if (existing !== undefined || this.#counts.size >= NAMES_MAX) return existing;
    const counts = { requests: 0, errors: 0, latency: new Map<number, number>() };
    this.#counts.set(name, counts);
    return counts;
  }
}
