/**
 * State of one running cluster that is kept outside the journal: the desired nodes, and per-node notes such as actions
 * in flight and failure counts.
 */
import { toOrreryError } from '#protocol/errors.ts';
import type { Role } from '#protocol/roles.ts';
import type { ClusterSnapshot, NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { desiredNode, type DesiredCluster } from '#core/cluster/reconcile/desired.ts';
import { NO_NOTES, updateNotes, type SupervisorEvent, type NodeNotes } from '#core/cluster/reconcile/node-notes.ts';
import type { Observed, ObservedNode } from '#core/cluster/reconcile/plan.ts';
import { HOME_HOST } from '#core/shared/state/node-names.ts';
import type { NodeRef } from '../../shared/engine/engine.ts';
import type { ClusterFile, ClusterFiles } from './cluster-files.ts';

export class ClusterState {
  readonly #files: ClusterFiles;
  readonly #notes = new Map<string, NodeNotes>();
  #file: ClusterFile;
  #dirty = false;
  engineLost = false;
  stopping = false;
  /** Unreachable hosts of a multi-host cluster. */
  silentHosts: ReadonlySet<string> = new Set();
  /** Names of the nodes whose container should not exist (see `isStray`), as of the engine's latest list. */
  strays = new Set<string>();

  constructor(file: ClusterFile, files: ClusterFiles) {
    this.#file = file;
    this.#files = files;
  }

  get file(): ClusterFile {
    return this.#file;
  }

  get desired(): DesiredCluster {
    return this.#file.desired;
  }

  /** Sets the desired state. It is saved before the next action runs (see `save`). */
  setDesired(desired: DesiredCluster): void {
    if (desired !== this.#file.desired) this.change({ desired });
  }

  change(change: Partial<ClusterFile>): void {
    this.#file = { ...this.#file, ...change };
    this.#dirty = true;
  }

  /**
   * Writes pending changes. Returns the reason if that fails, else null. Never throws: the cluster keeps running, and
   * the next call retries.
   */
  save(): string | null {
    if (!this.#dirty) return null;
    try {
      this.#files.save(this.#file);
      this.#dirty = false;
      return null;
    } catch (error) {
      return String(toOrreryError(error).details['reason']);
    }
  }

  ref(node: string, role: Role): NodeRef {
    const host = desiredNode(this.desired, node)?.host;
    return { cluster: this.#file.cluster, run: this.#file.run, node, role, ...(host !== undefined && { host }) };
  }

  /**
   * Whether a container belongs to this cluster but should not exist: its node is not in the desired state, it is from
   * another run, or it is on the wrong host.
   */
  isStray({ cluster, run, node, host }: NodeRef): boolean {
    if (cluster !== this.#file.cluster) return false;
    const desiredEntry = desiredNode(this.desired, node);
    return (
      desiredEntry === undefined || run !== this.#file.run || (desiredEntry.host ?? HOME_HOST) !== (host ?? HOME_HOST)
    );
  }

  /** Whether a node is on one of `hosts`. A machine that the engine chose counts only until the node exits. */
  isOnHostOf(hosts: ReadonlySet<string>, { node, host, engineState }: NodeSnapshot): boolean {
    const scheduledHost = engineState === 'running' || engineState === 'paused' ? host : undefined;
    return hosts.has(desiredNode(this.desired, node)?.host ?? scheduledHost ?? '');
  }

  notes(node: string): Readonly<NodeNotes> {
    return this.#notes.get(node) ?? NO_NOTES;
  }

  note(node: string, event: SupervisorEvent, nowMs: number): void {
    if (desiredNode(this.desired, node) === undefined) this.#notes.delete(node);
    else this.#notes.set(node, updateNotes(this.notes(node), event, nowMs));
  }

  /** Builds the observed state for the planner from the journal's snapshot and the per-node notes. */
  observed(snapshot: ClusterSnapshot): Observed {
    const nodes = new Map<string, ObservedNode>();
    for (const entry of snapshot.nodes) {
      const { node, engineState, monitorState, readyTookMs, launchedAtMs } = entry;
      const wasReady = readyTookMs !== null;
      const isHostSilent = this.isOnHostOf(this.silentHosts, entry);
      nodes.set(node, { ...this.notes(node), node, engineState, monitorState, wasReady, launchedAtMs, isHostSilent });
    }
    const { engineLost, stopping } = this;
    return { engineLost, stopping, monitors: snapshot.monitors, nodes, strays: [...this.strays] };
  }
}
