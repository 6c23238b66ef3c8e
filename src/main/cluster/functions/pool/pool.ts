/** The workers of one function, and the versions of its code that they hold. */
import { OrreryError } from '#protocol/errors.ts';
import type { LoadReport } from '#protocol/functions.ts';
import { planPool, type PoolAction, type PoolWorker } from '#core/cluster/functions/pool-plan.ts';
import { withIntent, type DesiredNode } from '#core/cluster/reconcile/desired.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { addNodes, beginRemoval, requireRoom, type NodeRequestContext } from '../../supervisor/node-requests.ts';
import type { FunctionVersion } from '../code/function-version.ts';

type Trial = { version: FunctionVersion; node: string | null; loaded: PromiseWithResolvers<void> };

export class Pool {
  readonly name: string;
  /** Whether its workers also take the built-in kinds. */
  readonly servesBuiltIns: boolean;
  /** What a new worker gets. After the first, only a version that has loaded once. */
  version: FunctionVersion;
  /** Why a worker with `version` did not load it, until another has. */
  failure: OrreryError | null = null;
  hasRun = false;
  readonly #context: NodeRequestContext;
  /** A version that no worker has loaded yet. `node` is the one that tries it, or null if all workers do. */
  #trial: Trial | null;
  /** The version with which each worker was launched. */
  readonly #launched = new Map<string, FunctionVersion>();
  readonly #loaded = new Set<string>();
  readonly #successors = new Set<string>();

  constructor(name: string, version: FunctionVersion, context: NodeRequestContext) {
    this.name = name;
    this.version = version;
    this.#context = context;
    const isPlainWorker = (node: DesiredNode) => node.role === 'worker' && node.function === undefined;
    this.servesBuiltIns = !context.session.state.desired.nodes.some(isPlainWorker);
    this.#trial = createTrial(version, null);
  }

  /** The workers that are starting or serving. */
  get workers(): string[] {
    return this.#members
      .filter(({ intent }) => intent === 'running' || intent === 'restarting')
      .map(({ node }) => node);
  }

  get isReplacing(): boolean {
    const isOutdated = ({ node }: DesiredNode): boolean => (this.#launched.get(node) ?? this.version) !== this.version;
    return this.#trial !== null || this.#members.some((member) => member.intent !== 'killed' && isOutdated(member));
  }

  /** Whether a worker is surplus only because it replaces another. */
  isExtra(node: string): boolean {
    return this.#successors.has(node) || this.#trial?.node === node;
  }

  /**
   * Resolves once a worker has loaded `version`, or a later update has superseded it. The others are then replaced.
   * Rejects with `function-failed`, and leaves them as they are.
   */
  update(version: FunctionVersion): Promise<void> {
    if (this.#trial?.version.id === version.id) return this.#trial.loaded.promise;
    this.#endTrial(null);
    if (version.id === this.version.id) return Promise.resolve();
    const [node = ''] = addNodes(this.#context, { role: 'worker', count: 1 }, this.name);
    this.#trial = createTrial(version, node);
    return this.#trial.loaded.promise;
  }

  resize(count: number): void {
    const staying = this.workers.filter((node) => !this.isExtra(node));
    requireRoom(this.#context.session, 'worker', count - staying.length);
    if (staying.length < count) addNodes(this.#context, { role: 'worker', count: count - staying.length }, this.name);
    for (const node of staying.slice(count)) beginRemoval(this.#context, node);
  }

  /** Returns the version for a worker that is being launched. */
  launch(node: string): FunctionVersion {
    const version = this.#trial?.node === node ? this.#trial.version : this.version;
    this.#launched.set(node, version);
    this.#loaded.delete(node);
    return version;
  }

  archiveOf(digest: string): Buffer | undefined {
    return [...this.#launched.values()].find(({ launch }) => launch.digest === digest)?.archive;
  }

  /** Takes a worker's report, and returns whether it may join. */
  admit({ node, error }: LoadReport): boolean {
    const version = this.#launched.get(node);
    if (version === undefined || !this.workers.includes(node)) return false;
    if (error !== null) {
      this.reject(node, error);
      return false;
    }
    this.#loaded.add(node);
    if (this.#trial?.version === version) {
      if (this.#trial.node !== null) this.#successors.add(node);
      this.version = version;
      this.#trial.loaded.resolve();
      this.#trial = null;
    }
    this.failure = null;
    this.#context.session.wake();
    return true;
  }

  /** Removes a worker that cannot load its function. Does nothing if it has. */
  reject(node: string, reason: string): void {
    if (this.#loaded.has(node) || !this.workers.includes(node)) return;
    const error = new OrreryError('function-failed', { file: this.version.launch.file, reason });
    if (this.#trial !== null && (this.#trial.node ?? node) === node) this.#endTrial(error);
    else this.failure = error;
    beginRemoval(this.#context, node);
  }

  close(): void {
    this.#endTrial(new OrreryError('no-cluster'));
  }

  reconcile(snapshots: readonly NodeSnapshot[], isScaled: boolean): void {
    const members = new Set(this.#members.map(({ node }) => node));
    for (const known of [this.#launched, this.#loaded, this.#successors])
      for (const node of known.keys()) if (!members.has(node)) known.delete(node);
    const byName = new Map(snapshots.map((snapshot) => [snapshot.node, snapshot]));
    for (;;) {
      const workers = this.#members.flatMap((member) => this.#describe(member, byName.get(member.node)));
      const action = planPool(workers, { isScaled, hasRun: this.hasRun && this.failure === null });
      // While the current version does not load, another successor would fail in the same way.
      if (action === null || (action.kind === 'start-successor' && (this.failure !== null || this.#trial !== null)))
        break;
      this.#execute(action);
    }
    this.#retryLostTrial();
  }

  get #members(): DesiredNode[] {
    return this.#context.session.state.desired.nodes.filter((node) => node.function === this.name);
  }

  #describe({ node, intent }: DesiredNode, snapshot: NodeSnapshot | undefined): PoolWorker[] {
    if (this.#trial?.node === node) return [];
    const isSuccessor = this.#successors.has(node);
    const isOutdated = (this.#launched.get(node) ?? this.version) !== this.version;
    const worker = (state: PoolWorker['state']): PoolWorker[] => [{ node, state, isSuccessor, isOutdated }];
    if (intent === 'draining' || intent === 'removed' || snapshot?.leaving === true) return worker('leaving');
    if (intent === 'killed' || intent === 'stopped')
      return worker(snapshot?.tombstone?.by === null ? 'crashed' : 'killed');
    return worker(
      snapshot?.state === 'ready' || snapshot?.state === 'standby' || snapshot?.state === 'suspect'
        ? 'joined'
        : 'starting',
    );
  }

  #execute(action: PoolAction): void {
    if (action.kind === 'respawn') this.#respawn(action.node);
    else if (action.kind === 'settle') {
      this.#successors.delete(action.successor);
      if (action.outdated !== null) beginRemoval(this.#context, action.outdated);
    } else {
      const [node = ''] = addNodes(this.#context, { role: 'worker', count: 1 }, this.name);
      if (action.kind === 'start-successor') this.#successors.add(node);
    }
  }

  /** Unlike a user's respawn, this keeps the count of failures, so that a crash loop backs off and is reported. */
  #respawn(node: string): void {
    const { session, journal, actor } = this.#context;
    journal.record({ type: 'node-respawn-asked', node, by: actor });
    session.state.setDesired(withIntent(session.state.desired, node, 'running'));
  }

  /** The worker that tries a version may be killed or removed like any other. */
  #retryLostTrial(): void {
    const trial = this.#trial;
    if (trial === null || trial.node === null || this.workers.includes(trial.node)) return;
    const intent = this.#members.find(({ node }) => node === trial.node)?.intent;
    if (intent === 'killed') this.#respawn(trial.node);
    else if (intent !== 'stopped') [trial.node = ''] = addNodes(this.#context, { role: 'worker', count: 1 }, this.name);
  }

  #endTrial(error: OrreryError | null): void {
    const trial = this.#trial;
    if (trial === null) return;
    this.#trial = null;
    if (trial.node !== null && !this.#context.session.state.stopping) beginRemoval(this.#context, trial.node);
    if (error === null) trial.loaded.resolve();
    else trial.loaded.reject(error);
  }
}

function createTrial(version: FunctionVersion, node: string | null): Trial {
  const loaded = Promise.withResolvers<void>();
  loaded.promise.catch(() => undefined);
  return { version, node, loaded };
}
