import { every, refusedVisit, type Check, type Traffic } from '../facts/traffic.testing.ts';

/** The fault lasts from 0 to 5 s, and the check ends `afterMs` later. `later` makes the traffic of each second until then. */
export function recovering(afterMs: number, later: (atMs: number, index: number) => Traffic, more: Check = {}): Check {
  const { traffic = [], normal } = more;
  const during = normal === undefined ? refusedVisit(1_000) : [];
  return { afterMs, ...more, traffic: [during, traffic, every(1_000, 5_000, 5_000 + afterMs, later)] };
}
