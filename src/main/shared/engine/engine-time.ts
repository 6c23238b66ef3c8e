/**
 * Converts between an engine's clock and the panel's. The offset changes: a virtual machine's clock drifts, stops while
 * the computer sleeps, and is corrected later. Earlier offsets are kept, so that older timestamps still convert.
 *
 * A reading of the engine's clock bounds the offset on both sides, by the times of its request and its response. The
 * offset moves only as far as a bound demands. A slow reading therefore does no harm, the error shrinks to the fastest
 * one-way delay, and an engine that shares the panel's clock keeps an offset of exactly 0.
 */

/**
 * Both clocks are read in whole milliseconds, so the bounds can cross by this much. The lower one wins: a call must not
 * seem to begin before the request that caused it.
 */
const ROUNDING_MS = 1;
/** A change of the offset by this much is a step of a clock; a smaller one is drift or a better measurement. */
const STEP_MS = 100;
/** From this offset on, programs in containers may notice the difference. */
const SKEW_MS = 2_000;
/** Time between round trips. For this long after the offset has changed, another one is always due. */
const MEASUREMENT_INTERVAL_MS = 1_000;
const SPANS_MAX = 10_000;
const PINS_MAX = 10_000;

/**
 * An offset that applies from the engine time `fromMs`, or the panel time `fromPanelMs`, onwards. If the engine's clock was set back, the times up to
 * `repeatsUntilMs` occur twice.
 */
type Span = { fromMs: number; fromPanelMs: number; behindMs: number; repeatsUntilMs?: number };
type Reading = { engineMs: number; panelMs: number };

export class EngineTime {
  /** Oldest first. */
  readonly #spans: Span[] = [];
  /** Panel times by engine time, least recently pinned first. */
  readonly #pins = new Map<number, number>();
  /** The last reading that confirmed the offset. */
  #last: Reading | null = null;
  #measuredAtMs: number | null = null;

  /** How many milliseconds the engine's clock is behind the panel's. Negative if the engine's clock is ahead. */
  get behindMs(): number {
    return this.#spans.at(-1)?.behindMs ?? 0;
  }

  /** Panel time of the last round trip; null before the first. */
  get measuredAtMs(): number | null {
    return this.#measuredAtMs;
  }

  /** Whether the two clocks ever showed different times. */
  get hasDiffered(): boolean {
    return this.#spans.length > 0;
  }

  get isSkewed(): boolean {
    return Math.abs(this.behindMs) >= SKEW_MS;
  }

  isMeasurementDue(nowMs: number): boolean {
    const isRecent = (atMs: number | null | undefined): boolean =>
      Math.abs(nowMs - (atMs ?? -Infinity)) < MEASUREMENT_INTERVAL_MS;
    return !isRecent(this.#measuredAtMs) || isRecent(this.#spans.at(-1)?.fromPanelMs);
  }

  /** Records that the engine's clock showed `engineMs` at some panel time between `sentMs` and `receivedMs`. */
  record(engineMs: number, sentMs: number, receivedMs = sentMs): void {
    // The panel's clock was set back during the round trip.
    if (Number.isNaN(engineMs) || receivedMs < sentMs) return;
    const expectedMs = engineMs + this.behindMs;
    const panelMs = Math.min(Math.max(expectedMs, sentMs), receivedMs);
    if (panelMs > expectedMs || panelMs < expectedMs - ROUNDING_MS) this.#change({ engineMs, panelMs });
    this.#last = { engineMs, panelMs };
    this.#measuredAtMs = receivedMs;
  }

  /**
   * Records that a message with the timestamp `engineMs` has arrived, which therefore is not in the future. Returns
   * false if it seems late: only a round trip can tell a delay from a clock that fell behind.
   */
  receive(engineMs: number, nowMs: number): boolean {
    const panelMs = Math.min(engineMs + this.#behindAt(engineMs, nowMs), engineMs + this.behindMs);
    if (nowMs - panelMs >= STEP_MS) return false;
    if (panelMs - nowMs > ROUNDING_MS) this.#change({ engineMs, panelMs: nowMs });
    this.#last = { engineMs, panelMs: nowMs };
    return true;
  }

  /** Converts a timestamp of the engine, or of one of its containers, to panel time. */
  toPanel(engineMs: number): number {
    return this.#pins.get(engineMs) ?? engineMs + this.#behindAt(engineMs);
  }

  /** Like `toPanel`, for a timestamp that identifies something, such as a run: later readings do not change the result. */
  pin(engineMs: number): number {
    const panelMs = this.toPanel(engineMs);
    this.#pins.delete(engineMs);
    this.#pins.set(engineMs, panelMs);
    if (this.#pins.size > PINS_MAX) this.#pins.delete(this.#pins.keys().next().value ?? engineMs);
    return panelMs;
  }

  toEngine(panelMs: number): number {
    return panelMs - (this.#spans.findLast(({ fromPanelMs }) => panelMs >= fromPanelMs)?.behindMs ?? 0);
  }

  #behindAt(engineMs: number, nowMs?: number): number {
    // Of a time that occurs twice, the second occurrence is meant unless it is still to come.
    const applies = ({ fromMs, behindMs, repeatsUntilMs = -Infinity }: Span): boolean =>
      engineMs >= fromMs && (engineMs > repeatsUntilMs || engineMs + behindMs < (nowMs ?? Date.now()) + STEP_MS);
    return this.#spans.findLast(applies)?.behindMs ?? 0;
  }

  #change(reading: Reading): void {
    const behindMs = reading.panelMs - reading.engineMs;
    this.#spans.push({ behindMs, ...this.#extentOf(reading, behindMs - this.behindMs) });
    // The first span stays, for all earlier times.
    if (this.#spans.length > SPANS_MAX) this.#spans.splice(1, 1);
  }

  #extentOf({ engineMs, panelMs }: Reading, changeMs: number): Omit<Span, 'behindMs'> {
    const last = this.#last;
    if (last === null || this.#measuredAtMs === null) return { fromMs: -Infinity, fromPanelMs: -Infinity };
    if (Math.abs(changeMs) < STEP_MS) return { fromMs: engineMs, fromPanelMs: panelMs };
    // The step lies between the two readings. If it skipped times of the engine, the middle is among them.
    const fromPanelMs = Math.min(panelMs, (last.panelMs + panelMs) / 2);
    if (engineMs >= last.engineMs) return { fromMs: (last.engineMs + engineMs) / 2, fromPanelMs };
    const elapsedMs = Math.max(0, panelMs - last.panelMs);
    return { fromMs: engineMs - elapsedMs, fromPanelMs, repeatsUntilMs: last.engineMs + elapsedMs };
  }
}
