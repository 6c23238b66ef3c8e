import { cacheNeeded } from './cache-needed.ts';
import { callerEnds } from './caller-ends.ts';
import type { Claim } from './claim.ts';
import { DATA_KINDS, type WeaknessKind } from '../weakness-kind.ts';
import { crashes } from './crashes.ts';
import { dropsRequests } from './drops-requests.ts';
import { failsAtStart } from './fails-at-start.ts';
import { failsWhenSlow } from './fails-when-slow.ts';
import { healthCheckLies } from './health-check-lies.ts';
import { ignoresStop } from './ignores-stop.ts';
import { misleadingStatus } from './misleading-status.ts';
import { noFailover } from './no-failover.ts';
import { noRecovery } from './no-recovery.ts';
import { noTimeout } from './no-timeout.ts';
import { poolLeak } from './pool-leak.ts';
import { retryStorm } from './retry-storm.ts';
import { wrongResponse } from './wrong-response.ts';

/** All claims, in the order of harm: wrong responses, outages that last, outages that end, waste. */
export const CLAIMS: readonly Claim[] = [
  wrongResponse,
  callerEnds,
  poolLeak,
  noRecovery,
  failsAtStart,
  crashes,
  misleadingStatus,
  noTimeout,
  noFailover,
  dropsRequests,
  retryStorm,
  healthCheckLies,
  cacheNeeded,
  failsWhenSlow,
  ignoresStop,
];

export const WEAKNESS_KINDS: readonly WeaknessKind[] = [...DATA_KINDS, ...CLAIMS.map(({ kind }) => kind)];

/** For kinds that are read from a file, which a later release may have written. */
export const isWeaknessKind = (name: string): name is WeaknessKind => WEAKNESS_KINDS.some((kind) => kind === name);
