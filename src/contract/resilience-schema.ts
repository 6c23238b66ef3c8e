/** RPC types for the resilience report of the open project. */
import { z } from 'zod';
import type { ErrorBody } from '#protocol/errors.ts';
import type { OfferedLink } from '#core/compose/workload/found-requests.ts';
import { requestInputs } from '#core/compose/workload/request-schema.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import { FAULT_NAMES } from '#core/compose/resilience/recording/events.ts';
import { COPIES_MAX } from '#core/compose/resilience/experiments/model/shards.ts';
import { part, shard, WRITE_FAULTS } from '#core/compose/resilience/recording/experiment-events.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import type { ProjectChanges } from '#core/shared/services/project-changes.ts';
import { call, nothing, stream } from './methods.ts';
import { outsidePolicy } from './outside-schema.ts';

export const resilienceStart = z.strictObject({
  /** The faults under continuous traffic. Empty only in a sandbox. */
  faults: z.array(z.enum(FAULT_NAMES)),
  /** First tries these faults on each write since `sandbox.prepare`. Patterns in `writes` narrow the choice. Without a copy, a run sends no write. */
  sandbox: z
    .strictObject({
      faults: z.array(z.enum(WRITE_FAULTS)),
      /** The patterns of the writes to test, and of those to leave out. */
      writes: z.array(z.string().max(8_000)).max(500),
      skipped: z.array(z.string().max(8_000)).max(500).optional(),
      /** How the smoke test has ended, if it has failed. */
      commandFailure: z.string().max(500).optional(),
      /** Tests only this part of the writes. */
      shard: shard.optional(),
      /** The same among the copies of one run. The first names the data folders of the `others`, whose runs have started. */
      part: part.optional(),
      others: z.array(z.string()).max(COPIES_MAX).optional(),
      /** A baseline's requests, which are the first choice among the learned reads. */
      preferred: z.array(z.string()).max(500).optional(),
      /** By write, what a baseline has of it. Other checks go first. */
      covered: z
        .record(
          z.string(),
          z.object({ changes: z.array(z.string()).optional(), faults: z.array(z.enum(WRITE_FAULTS)) }),
        )
        .optional(),
      /** When the client will stop the run, in milliseconds since 1970. */
      stopsAtMs: z.number().optional(),
    })
    .optional(),
  /** The connections to test, such as `api → store`. An empty list selects all. */
  only: z.array(z.string().min(1).max(500)).max(500).default([]),
  /** Synthetic traffic, such as `GET web:8000/orders`. If empty, Orrery looks for requests. */
  requests: requestInputs,
  /** Also repeats the learned requests that are chosen. */
  usesLearned: z.boolean().optional(),
  /** Requests that show data outside the stores. The report says that this data is not tested. */
  reads: requestInputs.optional(),
  /** Tables and keys that are not compared, such as `db: events`. */
  ignoredDestinations: z.array(z.string().min(1).max(500)).max(100).optional(),
  /** Texts that the responses of successful writes contain. */
  expected: z.array(z.string().max(2_000)).max(20).optional(),
  /** The rate of all requests together, such as `30/min`. */
  rate: z.string().max(100).optional(),
  /** How long a write's job may take. */
  arrivalMs: z.number().min(1_000).max(3_600_000).optional(),
  /** For stores whose credentials the project's containers do not show. */
  storeLogin: z.strictObject({ user: z.string().optional(), password: z.string().optional() }).optional(),
  outside: outsidePolicy.optional(),
  /** First rebuilds or restarts the services that have changed, as a retest needs. */
  update: z.boolean().optional(),
  /** Set if the project is taken down after the run, so that it need not be restored. */
  isTemporary: z.boolean().optional(),
});
export type ResilienceStart = z.output<typeof resilienceStart>;

/** The first copy holds the project's lock, and keeps the report of them all. */
export const isFurtherCopy = ({ sandbox }: Pick<ResilienceStart, 'sandbox'>): boolean =>
  sandbox?.part !== undefined && sandbox.others === undefined;

/** What the user can name next, after a run without named requests: the requests that it `sent`, and the links it saw. */
export type RequestOffer = { sent: string[]; links: OfferedLink[] };

export type ResilienceRun = {
  /** After a `failure`, this holds what was known by then. */
  report: ResilienceReport | null;
  /** The path of its recording; null until the run has ended, or if it could not be written. */
  recording: string | null;
  /** The texts of the log lines that the project's report refers to, by their keys. They are never stored. */
  outputs: Record<string, string>;
  /** What `update` did. */
  changes?: ProjectChanges;
  /** Set if the run looked for requests. */
  offer?: RequestOffer;
};

export type ResilienceState = {
  project: string;
  /** Null while no run is in progress. */
  progress: ResilienceProgress | null;
  /** The project's latest result for each check, from the last run and those before it. */
  report: ResilienceReport | null;
  /** The last run by itself. It is not kept across restarts. */
  run?: ResilienceRun;
  /** The offer of the project's last run without named requests. It holds page content, so it is never stored. */
  offer?: RequestOffer | undefined;
  /** Set if `report` was stored by a release that followed links, so that its requests may not be the user's choice. */
  mayHaveFollowedLinks?: boolean | undefined;
  /** Why the last run ended early; null if it completed or the user stopped it. */
  failure: ErrorBody | null;
};

export type SavedRun = Required<Pick<ResilienceReport, 'project' | 'startedAtMs' | 'tookMs' | 'end'>> & {
  headline: ResilienceMessage[];
};

export const resilienceMethods = {
  /**
   * Starts a resilience run, which injects faults on the open project's connections. Throws `conflict` if a run is
   * already in progress. May also throw `no-project` or `project-unwell`.
   */
  'resilience.start': call<null>()(
    resilienceStart.refine(
      ({ faults, sandbox }) => faults.length + (sandbox?.faults.length ?? 0) > 0,
      'no fault is chosen',
    ),
  ),
  /** Stops the resilience run. Resolves once its faults have been healed. */
  'resilience.stop': call<null>()(nothing),
  /** Streams the state of the current or most recent resilience run, with its report; null if none has run yet. */
  'resilience.follow': stream<ResilienceState | null>()(nothing),
  /** Makes the open project's saved runs the state, if that is another project's. */
  'resilience.recall': call<null>()(nothing),
  /** The saved runs of all projects, the newest first. */
  'resilience.list': call<SavedRun[]>()(nothing),
  /** The report of one run by itself; null if it is not saved. */
  'resilience.read': call<ResilienceReport | null>()(z.strictObject({ startedAtMs: z.number().min(0) })),
};
