/** Request and response bodies of the master's and headnode's control endpoints, which require the cluster secret. */
import { z } from 'zod';

const node = z.string().min(1).max(100);

/**
 * Body of POST /control/engine-event: a process event from the container runtime. `exited` marks the member DEAD at
 * once.
 */
export const engineEventBody = z.strictObject({ node, type: z.enum(['exited', 'started']), atMs: z.number() });
/** An `engineEventBody` as an input event for the master's or headnode's core. */
export type MonitorEngineEvent = { kind: 'engine-event' } & z.infer<typeof engineEventBody>;

/** Body of POST /control/drain. */
export const drainBody = z.strictObject({ node });

export const HEARTBEAT_INTERVAL_MS_MIN = 50;
/** Maximum heartbeat interval. It is short enough for heartbeats to renew a lease several times before it expires. */
export const HEARTBEAT_INTERVAL_MS_MAX = 5_000;

/** POST /control/detector: failure-detector parameters. Omitted fields are unchanged. */
export const detectorBody = z.strictObject({
  heartbeatIntervalMs: z.number().int().min(HEARTBEAT_INTERVAL_MS_MIN).max(HEARTBEAT_INTERVAL_MS_MAX).exactOptional(),
  /**
   * Value of phi (the suspicion level) at which a member becomes suspect and gets no new work. `pauseMs` does not apply
   * to this threshold.
   */
  thresholdRoute: z.number().min(0.5).max(100).exactOptional(),
  /**
   * Value of phi at which a member is probed. If the probe fails, the member is declared dead. Here phi is computed
   * with an allowance of `pauseMs` of extra silence.
   */
  thresholdDead: z.number().min(0.5).max(100).exactOptional(),
  pauseMs: z.number().min(0).max(60_000).exactOptional(),
  /** Number of recent intervals between heartbeats from which phi is computed. */
  windowSize: z.number().int().min(2).max(1_000).exactOptional(),
});
export type DetectorChange = z.infer<typeof detectorBody>;

/**
 * Body of POST /control/lines: whether `quit` from a client of the line-based TCP protocol stops the cluster. Omitted
 * fields are unchanged. The response contains all settings.
 */
export const linesBody = z.strictObject({ quitStops: z.boolean().exactOptional() });
export type LineChange = z.infer<typeof linesBody>;
export type LineSettings = { quitStops: boolean };

/** POST /control/verify: checks all replicas of a shard, or of the shard that holds `key`. */
export const verifyBody = z.union([
  z.strictObject({ key: z.string().min(1) }),
  z.strictObject({ shard: z.number().int().min(0) }),
]);
export type VerifyBody = z.infer<typeof verifyBody>;

/**
 * State of a replica. `corrupt`: some values fail their checksums. `differs`: it does not match the primary. `behind`:
 * its log position differs from the primary's in either direction, so the two cannot be compared. `absent`: the node
 * has no data for the shard.
 */
export const REPLICA_STATES = ['ok', 'corrupt', 'differs', 'behind', 'absent', 'unreachable'] as const;

const replicaVerdict = z.object({
  node: z.string(),
  isPrimary: z.boolean(),
  state: z.enum(REPLICA_STATES),
  /**
   * Number of log entries that the replica has applied. This field, `records` and `digest` (hexadecimal) are null if
   * the node did not respond.
   */
  committed: z.number().nullable(),
  records: z.number().nullable(),
  digest: z.string().nullable(),
  /** Keys whose values fail their checksums, at most 20. */
  corruptKeys: z.array(z.string()),
  /**
   * Version and checksum (CRC-32C in hexadecimal) of the requested record. Both are null if the record does not exist
   * or no key was requested.
   */
  version: z.number().nullable(),
  checksum: z.string().nullable(),
});
export type ReplicaVerdict = z.infer<typeof replicaVerdict>;

export const verifyResponse = z.object({
  shard: z.number(),
  epoch: z.number(),
  key: z.string().nullable(),
  checkedAtMs: z.number(),
  /** True if every replica of the shard responded, is intact and matches the others. */
  isSound: z.boolean(),
  copies: z.array(replicaVerdict),
});
export type VerifyResponse = z.infer<typeof verifyResponse>;

/**
 * Body of POST /control/unsafe-recovery. With `empty`, shards that have no surviving replica are recreated empty.
 * `preview` requests a dry run, based on what the headnode currently knows.
 */
export const unsafeRecoveryBody = z.strictObject({
  empty: z.boolean().default(false),
  preview: z.boolean().default(false),
});

export const recoveryResponse = z.object({
  shards: z.number(),
  /** Shards rebuilt from only some of their replicas; acknowledged writes may be missing. */
  doubtful: z.array(z.number()),
  lost: z.array(z.number()),
  /** Whether the request asked to recreate lost shards as empty. */
  emptied: z.boolean(),
});
export type RecoveryResponse = z.infer<typeof recoveryResponse>;

/**
 * Returns null if `text` is a valid origin. Otherwise returns the requirement that it fails, such as `without a path`.
 */
function originProblem(text: string): string | null {
  if (!/^https?:\/\//i.test(text)) return 'starting with http:// or https://';
  if (!URL.canParse(text)) return 'with a valid host and port';
  const { username, password, pathname, search, hash } = new URL(text);
  if (username !== '' || password !== '') return 'without a user name or password';
  if (pathname !== '/') return 'without a path';
  return search === '' && hash === '' ? null : 'without a query or fragment';
}

/**
 * Schema for a web origin, which it normalises to the form that browsers send, such as `http://localhost:5173`. Rejects
 * the origin `null`, because any site can send it.
 */
export const webOrigin = z.string().transform((typed, context) => {
  const text = typed.trim();
  const problem = originProblem(text);
  if (problem === null) return new URL(text).origin;
  context.addIssue({ code: 'custom', message: `must be like http://localhost:5173, ${problem}` });
  return z.NEVER;
});
export const ALLOWED_ORIGINS_MAX = 50;
/** Body of POST /control/origins. */
export const allowedOriginsBody = z.object({ origins: z.array(webOrigin).max(ALLOWED_ORIGINS_MAX) });
