/** The failover report: what `orrery failover --json` prints, and what the window and the HTML report show. */
import type { MemberRole, StoreSystem } from '#protocol/store-client.ts';

export const FAILOVER_FAULTS = ['kill', 'pause', 'partition'] as const;
export type FailoverFault = (typeof FAILOVER_FAULTS)[number];

export type FailoverVerdict = 'safe' | 'lost-writes' | 'no-failover' | 'misconfigured' | 'inconclusive';

/**
 * The two clients that write during a test. In a partition, `client-1` is cut off together with the old leader, and
 * `client-2` stays with the other members.
 */
export const FAILOVER_CLIENTS = ['client-1', 'client-2'] as const;
export type FailoverClient = (typeof FAILOVER_CLIENTS)[number];

/** One write of a trial (the test of one fault). Times are in ms since `TrialHistory.startedAtMs`. */
export type RecordedWrite = {
  client: FailoverClient;
  /** The value written, which is unique within the trial. */
  value: string;
  /** The member that the write was sent to; null if the client had no connection. */
  node: string | null;
  startMs: number;
  endMs: number;
  /**
   * How the write ended. It is `lost` if it was acknowledged but missing from the final read, `failed` if it was
   * rejected or never sent, and `unknown` if it may have been applied, as after a timeout.
   */
  outcome: 'acknowledged' | 'lost' | 'failed' | 'unknown';
  error?: string;
};

/** A member reported a new role. Every member has an entry at time 0. */
export type RoleChange = { atMs: number; node: string; role: MemberRole };

export type RecordedFault = {
  fault: FailoverFault;
  /** The nodes and clients that were killed, paused or cut off from all others. */
  nodes: string[];
  startMs: number;
  /** When the fault was healed; null if it was not. */
  endMs: number | null;
};

export type TrialHistory = {
  /** When the trial started, in ms since the epoch. */
  startedAtMs: number;
  durationMs: number;
  /** Sorted by `startMs`. */
  writes: RecordedWrite[];
  faults: RecordedFault[];
  /** Sorted by `atMs`. */
  roles: RoleChange[];
};

/**
 * The setting that is responsible for a result, and the recommended change. `text` can be shown without the other
 * fields.
 */
export type SettingAdvice = { setting: string; value: string; text: string };

export type FailoverTrial = {
  fault: FailoverFault;
  /** The leader that the fault hit; null if the trial did not run. */
  leader: string | null;
  newLeader: string | null;
  /** Time from the start of the fault until another member reported itself as the leader. */
  electionMs: number | null;
  /** The outage for writers: the longest gap between two acknowledged writes that were not lost later. */
  unavailableMs: number | null;
  /** How long two members both reported themselves as the leader. */
  dualLeaderMs: number | null;
  /** Number of acknowledged writes, including those that were lost afterwards. */
  acknowledged: number;
  /** Number of acknowledged writes that were missing from the final read. Null if that read did not complete. */
  lost: number | null;
  unknown: number;
  failed: number;
  verdict: FailoverVerdict;
  /** Why the verdict is not `safe`, in English; null if it is. */
  reason: string | null;
  advice: SettingAdvice | null;
  /** The recorded writes, faults and role changes. Null if the trial did not run. */
  history: TrialHistory | null;
};

export type FailoverReport = {
  project: string;
  system: StoreSystem;
  /** `Redis`, `Valkey`, `etcd`, `PostgreSQL` or `MongoDB`. */
  product: string;
  version: string;
  /** What elects a new leader, such as `Sentinel` or `Patroni`; null if nothing does. */
  manager: string | null;
  /** The members, with their roles before the first fault. */
  members: { node: string; role: MemberRole }[];
  /** The nodes that run a Sentinel. */
  sentinels: string[];
  /** The server settings that affect failover. */
  settings: Record<string, string>;
  clientOptions: Record<string, string>;
  startedAtMs: number;
  durationMs: number;
  /** One trial for each requested fault, including those that did not run. */
  trials: FailoverTrial[];
  /** The leader after the last trial. */
  leaderNow: string | null;
  /** Errors in the configuration, found by reading it. Each fails the run, whichever faults were chosen. */
  findings: SettingAdvice[];
  /** What the test did not cover: other stores, proxies, and faults that are milder than real ones. */
  notes: string[];
  /** What could not be restored, such as a member that did not rejoin. Empty if the cluster was left healthy. */
  warnings: string[];
  /** The overall result. It decides the exit code: 0 for `done`, 1 for `failed` and 3 for `inconclusive`. */
  outcome: 'done' | 'failed' | 'inconclusive';
};

export type FailoverProgress = {
  /**
   * The current step. The steps run in the order listed.
   * - `waiting`: until the cluster is healthy
   * - `writing`: the period before the fault
   * - `holding`: the fault stays active until a new leader accepts writes
   * - `reading`: all values are read back
   */
  step: 'detecting' | 'waiting' | 'writing' | 'holding' | 'recovering' | 'reading' | 'cleaning';
  /** The current trial's fault and the leader that it hits. Both are null between trials. */
  fault: FailoverFault | null;
  leader: string | null;
  /** `done` is the number of finished trials, and `of` is the number requested. */
  done: number;
  of: number;
};

/** The system's own word for its leader. */
export const leaderTerm = (system: StoreSystem): 'leader' | 'primary' => (system === 'etcd' ? 'leader' : 'primary');
