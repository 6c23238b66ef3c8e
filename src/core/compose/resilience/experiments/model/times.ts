/** The times that every part of a sandbox assumes. */

export const RESPONSE_TIMEOUT_MS = 30_000;
/** Most workers poll at least this often. */
export const POLL_PERIOD_MS = 2_200;
/** For work that a service finishes after its response. */
export const SETTLE_MS = 300;
