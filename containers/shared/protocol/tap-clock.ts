/**
 * How the panel reads a tap's clock, on the channel of tap.ts. The panel converts every timestamp of a tap to its own
 * clock as it arrives (src/main/compose/tap/tap-times.ts).
 */
export type TapClockRequest = { type: 'clock' };
export type TapClockReading = { type: 'clock'; atMs: number };
