/** The panel's clocks, both in milliseconds: wall-clock time for timestamps, and monotonic time for durations. */
export type PanelClock = { nowMs(): number; monotonicMs(): number };

export const systemClock: PanelClock = { nowMs: () => Date.now(), monotonicMs: () => performance.now() };
