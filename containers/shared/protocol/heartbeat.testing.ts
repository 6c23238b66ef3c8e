import type { Vitals } from './heartbeat.ts';

/** Zero process metrics, for nodes that have no real process: those in the simulator and in unit tests. */
export const NO_VITALS: Vitals = { eventLoopLagMs: 0, rssBytes: 0 };
