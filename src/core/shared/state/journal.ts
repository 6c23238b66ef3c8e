/**
 * The journal: an ordered event log of every change to the cluster. The window shows the snapshot that the reducer
 * computes from it. High-frequency metrics, such as rates and latencies, are not journaled.
 */
import type { ErrorDetails } from '#protocol/errors.ts';
import type { MemberHealth, MonitorEvent, ShardView, StoreSnapshot } from '#protocol/stream.ts';
import type { ExternalKind, ExternalStep } from '#protocol/external.ts';
import type { Role } from '#protocol/roles.ts';
import type { Measuring, ProjectInfo, ServiceInfo } from '../services/project.ts';
import type { EdgeSample, FaultEnd, FaultSpec, Measure, MeasurePhase } from '../faults/fault.ts';
import type { LoadVerdict } from '../load/load-summary.ts';
import type { ReplicationEvent } from './replicated-store.ts';
import type { NodeRole } from './node-role.ts';

export type EngineName = 'docker' | 'kubernetes' | 'process' | 'fake';

export type Actor = 'user' | 'supervisor' | 'autoscaler' | 'command-line' | 'scenario';

/**
 * Why a node exited. `finished` means that it ran to completion, like a migration job. `unknown` means that the exit
 * was not observed.
 */
export type ExitCause = 'killed' | 'removed' | 'stopped' | 'finished' | 'crashed' | 'out-of-memory' | 'unknown';

export type JournalBody =
  | {
      type: 'cluster-starting';
      cluster: string;
      run: string;
      engine: EngineName;
      engineTitle: string;
      name: string | null;
      /** Whether this panel took over a cluster that was already running. */
      adopted: boolean;
      /** The Compose project that was opened; absent for a built-in cluster. */
      project?: ProjectInfo;
    }
  /**
   * The addresses of the cluster. `course` lists the fixed addresses for students' programs, by name. It is absent in
   * older journals.
   */
  | { type: 'cluster-endpoints'; master: string; headnode: string; course?: Record<string, string> }
  | { type: 'cluster-ready'; tookMs: number }
  /**
   * A start failed. `reason`: the error message; `todo`: the suggested fix. `project`: a Compose project that started
   * only partly and stays open.
   */
  | { type: 'cluster-not-started'; code: string; reason: string; todo: string; project?: string }
  /** `project`: the Compose project that was open. */
  | { type: 'cluster-stopping'; keepVolumes: boolean; project?: string }
  /**
   * An unnamed cluster ended before the user chose whether to keep its data, so the data was kept under a generated
   * name.
   */
  | { type: 'cluster-kept'; name: string }
  /** A saved cluster is starting again, but `lost` of its `of` data volumes are missing. */
  | { type: 'volumes-lost'; name: string; lost: number; of: number }
  | { type: 'cluster-stopped'; left: { nodes: number; networks: number; volumes: number }; project?: string }
  | { type: 'engine-lost'; reason: string }
  | { type: 'engine-back' }
  /** Multi-host clusters: a host stopped responding, or recovered. */
  | { type: 'host-lost'; host: string; reason: string }
  | { type: 'host-back'; host: string }
  /**
   * In this and the following events, `found` means that the container was already running when Orrery first saw it.
   */
  | { type: 'node-wanted'; node: string; role: NodeRole; by: Actor; found?: true; function?: string }
  /** `host`: set in multi-host clusters. */
  | { type: 'node-launched'; node: string; role: NodeRole; host?: string | undefined; found?: true }
  /** The engine's description of a Compose project's container: service, image, ports and dependencies. */
  | { type: 'service-described'; node: string; service: ServiceInfo }
  /** A container became unhealthy. `check` is the output of its health check. */
  | { type: 'service-unhealthy'; node: string; check: string }
  /** Heartbeats between containers stopped or resumed. */
  | { type: 'service-heartbeats'; node: string; to: string; everyMs: number; silentMs: number; missing: boolean }
  /** The host names that a container fails to resolve; empty once they resolve again. */
  | { type: 'service-lookups'; node: string; failed: string[] }
  | { type: 'service-measuring'; node: string; measuring: Measuring }
  | ReplicationEvent
  /** `host`: the machine that Kubernetes chose. */
  | { type: 'node-started'; node: string; atMs: number; host?: string; found?: true }
  | { type: 'node-ready'; node: string; tookMs: number; found?: true }
  | { type: 'node-not-ready'; node: string; awaited: string; waitedMs: number }
  | { type: 'node-failed'; node: string; code: string; reason: string; details?: ErrorDetails }
  | { type: 'node-kill-asked'; node: string; by: Actor }
  /** A graceful stop (SIGTERM) was requested. `restart`: the node is started again afterwards. */
  | { type: 'node-stop-asked'; node: string; restart: boolean; by: Actor }
  | { type: 'node-remove-asked'; node: string; by: Actor }
  | { type: 'node-respawn-asked'; node: string; by: Actor }
  /** The automatic restart of the master or headnode was suspended (`held`) or allowed again. */
  | { type: 'node-held-down'; node: string; held: boolean; by: Actor }
  | { type: 'node-exited'; node: string; cause: ExitCause; exitCode: number; atMs: number }
  | { type: 'node-removed'; node: string }
  | { type: 'node-paused'; node: string; paused: boolean; atMs: number }
  | { type: 'monitor-connected'; monitor: 'master' | 'headnode'; incarnation: number }
  | { type: 'monitor-lost'; monitor: 'master' | 'headnode'; reason: string }
  | {
      type: 'monitor-picture';
      monitor: 'master' | 'headnode';
      /** The monitor's members. `role` and `external` are set only for external programs. */
      members: {
        node: string;
        health: MemberHealth;
        incarnation: number;
        leaving?: true;
        role?: Role;
        external?: ExternalKind;
      }[];
      views: ShardView[];
      /** The state of the record store; reported only by the headnode. */
      store?: StoreSnapshot;
    }
  | { type: 'monitor-event'; monitor: 'master' | 'headnode'; hlc: string; event: MonitorEvent }
  /**
   * A batch of protocol steps from students' programs. `dropped`: how many earlier steps were dropped under overload.
   */
  | { type: 'external-steps'; steps: ExternalStep[]; dropped: number }
  | { type: 'request-sent'; request: UserRequest }
  | { type: 'load-started'; run: string; name: string; by: Actor }
  | { type: 'load-rate-changed'; run: string; rate: number }
  | {
      type: 'load-finished';
      run: string;
      name: string;
      state: 'finished' | 'stopped' | 'failed';
      verdict: LoadVerdict;
    }
  /** `endsAtMs`: lease expiry, wall clock; null for an instantaneous fault. */
  | { type: 'fault-asked'; fault: string; spec: FaultSpec; by: Actor; endsAtMs: number | null }
  | { type: 'fault-measured'; fault: string; phase: MeasurePhase; measures: Measure[]; sample?: EdgeSample }
  /** `why`: the error message, if the fault failed. */
  | { type: 'fault-ended'; fault: string; reason: FaultEnd; why?: string }
  /**
   * Result of the check for leftover effects after the last fault ended. If the check was inconclusive, `unknown` gives
   * the reason.
   */
  | { type: 'faults-proved'; clean: boolean | null; unknown: string | null; checks: Measure[] }
  /** Journal writes are failing. This event is held in memory until they succeed again. */
  | { type: 'journal-trouble'; code: string; reason: string }
  | { type: 'journal-back' };

/** A request that the user sent from the window or the command line, as opposed to generated load. */
export type UserRequest = {
  id: string;
  kind: 'calculate' | 'weather' | 'record-put' | 'record-get' | 'record-delete' | 'record-import';
  /** The input: an expression, a city, a key, or how many records. */
  subject: string;
  outcome: 'ok' | 'error' | 'unknown';
  /** The result, or the error message. */
  answer: string;
  worker: string | null;
  replicas: string[];
  /** Code of the error (containers/shared/protocol/errors.ts), when the outcome is not `ok`. */
  code?: string;
  tookMs: number;
  /** The equivalent curl command. */
  curl: string;
};

/**
 * An entry of the journal. `seq` is a sequence number without gaps. `hlc` is a hybrid logical clock timestamp, which
 * orders the event causally with the nodes' reports.
 */
export type JournalEvent = { seq: number; hlc: string; atMs: number; body: JournalBody };

/**
 * The state of a node as shown in the window, combined from the reports of the engine and the node's monitor.
 * - Normally `wanted` (requested, but without a container yet) → `starting` → `ready` ⇄ `suspect`.
 * - `draining`: the node is being removed. `paused`: the engine has frozen it.
 * - `dead` can follow any state, and has a tombstone with the cause and time. A respawn leads back to `starting`.
 */
export type NodeState = 'wanted' | 'starting' | 'ready' | 'standby' | 'suspect' | 'draining' | 'paused' | 'dead';
