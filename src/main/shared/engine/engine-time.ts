/**
 * Tracks the offset between an engine's clock and the panel's clock. The offset can change: a virtual machine's clock
 * stops while the computer sleeps, and is corrected seconds or hours later. Earlier offsets are kept, so that older
 * timestamps still convert correctly.
 */

/**
 * The clock offset must change by at least this much to count. Smaller changes are measurement error, because engines
 * report their time in whole seconds.
 */
const TOLERANCE_MS = 2_000;

export class EngineTime {
  /** Offset history, oldest first. Each offset (`behindMs`) applies from the engine time `fromMs` onwards. */
  readonly #spans: { fromMs: number; behindMs: number }[] = [];
  #last: { engineMs: number; panelMs: number } | null = null;

  /** How many milliseconds the engine's clock is behind the panel's. Negative if the engine's clock is ahead. */
  get behindMs(): number {
    return this.#spans.at(-1)?.behindMs ?? 0;
  }

  /** Whether the offset has been measured yet. Until it has, `behindMs` is 0. */
  get isMeasured(): boolean {
    return this.#last !== null;
  }

  /** Whether the two clocks ever showed different times. */
  get hasDiffered(): boolean {
    return this.#spans.length > 0;
  }

  /** Records a simultaneous reading of both clocks. */
  record(engineMs: number, panelMs: number): void {
    const measuredMs = panelMs - engineMs;
    const hasOffsetChanged = Math.abs(measuredMs - this.behindMs) >= TOLERANCE_MS;
    if (hasOffsetChanged) {
      const { engineMs: lastEngineMs, panelMs: lastPanelMs } = this.#last ?? { engineMs, panelMs };
      // What the engine's clock would show now if it had run normally since the last reading.
      const expectedEngineMs = lastEngineMs + panelMs - lastPanelMs;
      // The engine time from which the new offset applies; normally just before this reading. If the engine's clock
      // jumped forward, use `expectedEngineMs` instead, so that the offset also covers timestamps issued since the
      // jump.
      const fromMs = Math.min(engineMs - TOLERANCE_MS, expectedEngineMs);
      const isInSync = Math.abs(measuredMs) < TOLERANCE_MS;
      this.#spans.push({ fromMs, behindMs: isInSync ? 0 : measuredMs });
    }
    this.#last = { engineMs, panelMs };
  }

  /** Converts a timestamp of the engine, or of one of its nodes, to panel time. */
  toPanel(engineMs: number): number {
    return engineMs + (this.#spans.findLast(({ fromMs }) => engineMs >= fromMs)?.behindMs ?? 0);
  }

  /**
   * Whether the clock offset seems to have changed. Converts a fresh engine timestamp to panel time and compares it
   * with `nowMs`.
   */
  isSkewed(engineMs: number, nowMs: number): boolean {
    return Math.abs(nowMs - this.toPanel(engineMs)) >= TOLERANCE_MS;
  }
}
