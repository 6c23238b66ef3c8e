/**
 * Learns how long a service typically takes to react to an event, from timestamps alone. Pure.
 *
 * A *trigger* is something that happens to the service, such as the arrival of `GET /cart`. An *action* is something that
 * it does, such as sending a SELECT. It is not known which trigger caused which action. But if the SELECT usually comes
 * 2 ms after its own request, delays of 2 ms pile up, while the delays after unrelated requests are spread evenly.
 *
 * There is one histogram of delays for each pair of a trigger kind and an action kind. The histograms start flat, and
 * expectation maximization sharpens them by alternating two steps:
 * - E-step: split each action among the triggers before it, in proportion to how likely each delay currently is.
 * - M-step: rebuild the histograms from those fractions.
 */

export type TimedEvent = { kind: string; atMs: number };

/** Number of histogram bins. They are logarithmic, and cover delays from 20 µs to minutes. */
const BINS = 120;
const BINS_PER_DOUBLING = 5;
const RESOLUTION_MS = 0.02;
/** Each bin is smoothed with its neighbours. These are the weights at a distance of 0, 1 and 2 bins. */
const SMOOTHING_WEIGHTS = [0.5, 0.2, 0.05];
/** Number of iterations of expectation maximization. */
const ROUNDS = 10;
/** Only this many of the latest triggers before an action are considered as its cause. */
const MAX_CANDIDATES = 200;
/** Maximum number of actions used for learning. The newest are kept. */
const MAX_ACTIONS = 4_000;
/** A count that is spread evenly over a histogram's bins, so that a delay that was never seen is still possible. */
const PSEUDO_COUNT = 0.5;
/** Added to every probability, so that its logarithm is finite. */
const MIN_PROBABILITY = 1e-9;

const binOf = (ms: number): number =>
  Math.min(BINS - 1, Math.round(Math.log2(Math.max(ms, 0) / RESOLUTION_MS + 1) * BINS_PER_DOUBLING));
/** Where a delay falls in the array that holds all histograms. */
const indexOf = (pair: number, delayMs: number): number => pair * BINS + binOf(delayMs);
const delayAt = (bin: number): number => RESOLUTION_MS * (2 ** (Math.max(0, bin) / BINS_PER_DOUBLING) - 1);
const BIN_WIDTHS_MS = Float64Array.from({ length: BINS }, (_, bin) => delayAt(bin + 0.5) - delayAt(bin - 0.5));

/** The possible causes of one action. Each is stored as the index of the histogram bin that its delay falls into. */
type PossibleCauses = Int32Array;

export class DelayDistributions {
  /** Maps a trigger kind and an action kind to the index of that pair's histogram. */
  readonly #pairs = new Map<string, Map<string, number>>();
  /** All histograms in one array. The first `BINS` entries belong to pair 0, the next to pair 1, and so on. */
  #probabilities = new Float64Array(0);

  /**
   * Learns the histograms. Both lists are sorted by time.
   * @param canTrigger whether a kind of trigger can cause a kind of action at all
   * @param noiseMs timestamps are imprecise, so a trigger may appear to be this much later than its action
   */
  constructor(
    triggers: readonly TimedEvent[],
    actions: readonly TimedEvent[],
    { canTrigger, noiseMs }: { canTrigger(trigger: string, action: string): boolean; noiseMs: number },
  ) {
    const recentActions = actions.slice(-MAX_ACTIONS);
    const triggerCounts = this.#numberPairs(triggers, recentActions, canTrigger);
    const causes = this.#findPossibleCauses(triggers, recentActions, noiseMs);
    this.#probabilities = new Float64Array(triggerCounts.length * BINS).fill(1);
    for (let round = 0; round < ROUNDS; round += 1)
      this.#probabilities = estimateProbabilities(this.#expectedCounts(causes), triggerCounts);
  }

  /**
   * The probability that a trigger of this kind is followed by an action of this kind after about `delayMs`. Never 0.
   */
  probability(trigger: string, action: string, delayMs: number): number {
    const pair = this.#pairs.get(trigger)?.get(action);
    return MIN_PROBABILITY + (pair === undefined ? 0 : (this.#probabilities[indexOf(pair, delayMs)] ?? 0));
  }

  /**
   * Assigns a histogram index to each possible pair of trigger kind and action kind, in `#pairs`. Returns the number of
   * triggers for each pair, by that index.
   */
  #numberPairs(
    triggers: readonly TimedEvent[],
    actions: readonly TimedEvent[],
    canTrigger: (trigger: string, action: string) => boolean,
  ): number[] {
    const actionKinds = [...new Set(actions.map(({ kind }) => kind))];
    const triggerCounts: number[] = [];
    for (const [triggerKind, occurrences] of Map.groupBy(triggers, ({ kind }) => kind)) {
      const pairsByAction = new Map<string, number>();
      this.#pairs.set(triggerKind, pairsByAction);
      for (const actionKind of actionKinds.filter((kind) => canTrigger(triggerKind, kind))) {
        pairsByAction.set(actionKind, triggerCounts.length);
        triggerCounts.push(occurrences.length);
      }
    }
    return triggerCounts;
  }

  /**
   * Lists the possible causes of each action. These are the latest triggers before it, except kinds that cannot cause
   * it.
   */
  #findPossibleCauses(
    triggers: readonly TimedEvent[],
    actions: readonly TimedEvent[],
    noiseMs: number,
  ): PossibleCauses[] {
    let triggersSoFar = 0;
    return actions.map((action) => {
      while ((triggers[triggersSoFar]?.atMs ?? Infinity) <= action.atMs + noiseMs) triggersSoFar += 1;
      const latest = triggers.slice(Math.max(0, triggersSoFar - MAX_CANDIDATES), triggersSoFar).reverse();
      const indexes: number[] = [];
      for (const trigger of latest) {
        const pair = this.#pairs.get(trigger.kind)?.get(action.kind);
        if (pair !== undefined) indexes.push(indexOf(pair, action.atMs - trigger.atMs));
      }
      return new Int32Array(indexes);
    });
  }

  /**
   * The E-step. Each action counts as 1, which is split among its possible causes in proportion to their likelihood.
   * Each fraction is added to that cause's histogram bin.
   */
  #expectedCounts(causesByAction: readonly PossibleCauses[]): Float64Array<ArrayBuffer> {
    // Bins differ in width, so delays are compared by probability per millisecond.
    const densities = this.#probabilities.map((probability, index) => probability / (BIN_WIDTHS_MS[index % BINS] ?? 1));
    const counts = new Float64Array(densities.length);
    for (const causes of causesByAction) {
      let sum = 0;
      for (const index of causes) sum += densities[index] ?? 0;
      for (const index of causes) counts[index] = (counts[index] ?? 0) + (densities[index] ?? 0) / sum;
    }
    return counts;
  }
}

/** The M-step: smooths each pair's counts and divides them by its number of triggers. */
function estimateProbabilities(counts: Float64Array, triggerCounts: readonly number[]): Float64Array<ArrayBuffer> {
  const probabilities = new Float64Array(counts.length);
  for (const [pair, triggers] of triggerCounts.entries()) {
    const histogram = counts.subarray(pair * BINS, (pair + 1) * BINS);
    // The pseudo count is scaled by how often this trigger leads to this action. A rare pair then stays unlikely at
    // every delay.
    const actionsPerTrigger = histogram.reduce((sum, count) => sum + count, 0) / triggers;
    for (let bin = 0; bin < BINS; bin += 1) {
      let count = (PSEUDO_COUNT * actionsPerTrigger) / BINS;
      for (let distance = 1 - SMOOTHING_WEIGHTS.length; distance < SMOOTHING_WEIGHTS.length; distance += 1)
        count += (histogram[bin + distance] ?? 0) * (SMOOTHING_WEIGHTS[Math.abs(distance)] ?? 0);
      probabilities[pair * BINS + bin] = count / triggers;
    }
  }
  return probabilities;
}
