/** RPC types for the failover report of the open project. */
import { z } from 'zod';
import type { ErrorBody } from '#protocol/errors.ts';
import { FAILOVER_FAULTS, type FailoverProgress, type FailoverReport } from '#core/compose/failover/report.ts';

const text = z.string().min(1).max(1_000);

export const failoverStart = z.strictObject({
  faults: z.array(z.enum(FAILOVER_FAULTS)).min(1).max(20),
  /** A service or node of the store to test. Needed only if the project has several stores. */
  service: text.optional(),
  /** Options of the client library, such as `{ w: '1' }`. */
  clientOptions: z.record(text, text).default({}),
  /** `user` and `password` override the credentials found in the containers. They are neither logged nor stored. */
  user: text.optional(),
  password: text.optional(),
  /** The same for Redis Sentinels that have a login of their own. */
  sentinelUser: text.optional(),
  sentinelPassword: text.optional(),
  /**
   * Whether the user accepts that the test may lose data. If false, a run on a store that holds data fails with
   * `consent-required`.
   */
  acceptsDataLoss: z.boolean().default(false),
});
export type FailoverStart = z.output<typeof failoverStart>;

export type FailoverState = {
  project: string;
  /** Null while no run is in progress. */
  progress: FailoverProgress | null;
  /** The report. During a run, it covers only the faults tested so far. */
  report: FailoverReport | null;
  /**
   * The error that prevented the last run from starting or finishing, such as `consent-required` or
   * `store-login-failed`.
   */
  failure: ErrorBody | null;
};
