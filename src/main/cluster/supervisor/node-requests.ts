/**
 * User requests on nodes, such as kill or respawn. Most record a journal event and change the node's desired state
 * (its `intent`). The control loop then acts on the engine.
 */
import type { AutoscalerSnapshot } from '#protocol/autoscaler.ts';
import { failedOutcome, OrreryError, ReportedError } from '#protocol/errors.ts';
import type { NodeOutcome, SpawnInput } from '#contract/contract.ts';
import { isDown, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import {
  afterExit,
  desiredNode,
  hasHeadnode,
  validateNodeRequest,
  withSpawned,
  withHeldDown,
  withIntent,
} from '#core/cluster/reconcile/desired.ts';
import type { Actor } from '#core/shared/state/journal.ts';
import { NODES_MAX } from '#core/shared/doctor/preflight.ts';
import { scalingPlan } from '#core/cluster/reconcile/scaling-plan.ts';
import { HOME_HOST } from '#core/shared/state/node-names.ts';
import type { Journal } from '../../shared/store/journal.ts';
import type { ClusterSession } from './session.ts';

/** How long a kill may take before its caller gets an error. */
const KILL_WAIT_MS = 15_000;

export type NodeRequestContext = { session: ClusterSession; journal: Journal; actor: Actor };

const isMonitor = ({ role }: NodeSnapshot): boolean => role === 'master' || role === 'headnode';

/**
 * Adds `count` nodes of a role. Workers get the function that was loaded last, if any. Returns their names without
 * waiting for readiness.
 */
export function spawnNodes(context: NodeRequestContext, input: SpawnInput): string[] {
  const { session } = context;
  const { role, count, host } = input;
  requireEngine(session);
  const { function: chosen = session.pools.current } = input;
  const pool = role === 'worker' ? (chosen ?? undefined) : undefined;
  if (pool !== undefined && !session.pools.has(pool))
    throw new OrreryError('not-found', { what: `The function ${pool}` });
  if (role === 'worker' && session.isScaled(pool)) throw new OrreryError('autoscaler-on');
  if (role === 'datanode' && !hasHeadnode(session.state.desired))
    throw new OrreryError('conflict', { reason: 'This cluster was started for a run, and has no record store' });
  requireRoom(session, role, count);
  if (host !== undefined) requireHost(session, host);
  return addNodes(context, input, pool);
}

export function requireRoom({ state }: ClusterSession, role: SpawnInput['role'], count: number): void {
  const currentCount = state.desired.nodes.filter((node) => node.role === role).length;
  if (currentCount + count > NODES_MAX[role]) throw new OrreryError('too-many-nodes', { limit: NODES_MAX[role] });
}

/** Adds nodes without any check. `pool` is the function of new workers. */
export function addNodes(
  { session, journal, actor }: NodeRequestContext,
  { role, count, host }: SpawnInput,
  pool?: string,
): string[] {
  const next = withSpawned(session.state.desired, role, count, host, pool);
  session.state.setDesired(next.desired);
  for (const node of next.nodes)
    journal.record({ type: 'node-wanted', node, role, by: actor, ...(pool !== undefined && { function: pool }) });
  session.wake();
  return next.nodes;
}

/** Kills (SIGKILL), stops (SIGTERM) or restarts nodes. Resolves once their exits have been observed. */
export function endNodes(
  context: NodeRequestContext,
  nodes: readonly string[],
  intent: 'killed' | 'stopped' | 'restarting',
): Promise<NodeOutcome[]> {
  return forEachNode(context, nodes, 'kill', (snapshot) => {
    const { session, journal, actor } = context;
    const { node } = snapshot;
    const { state } = session;
    if (isDown(snapshot)) {
      // The node is already down, so update the desired state as if it had just exited. A worker or datanode then stays
      // down, unless a restart was requested. The master and the headnode are launched again.
      state.setDesired(afterExit(state.desired, node));
      const isAwaitingLaunch = snapshot.engineState === 'none' && !state.notes(node).busy;
      if (isAwaitingLaunch && !isMonitor(snapshot)) {
        // The node has no container, so the engine will report no exit. Record one here.
        journal.record({ type: 'node-kill-asked', node, by: actor });
        session.observer.killedBeforeLaunch(node);
      }
      return;
    }
    const ended = waitForExit(journal, node);
    if (intent === 'killed') journal.record({ type: 'node-kill-asked', node, by: actor });
    else journal.record({ type: 'node-stop-asked', node, restart: intent === 'restarting', by: actor });
    state.setDesired(withIntent(state.desired, node, intent));
    session.wake();
    return ended;
  });
}

/** Requests that nodes be drained and then removed permanently. Does not wait for the removal. */
export function removeNodes(context: NodeRequestContext, nodes: readonly string[]): Promise<NodeOutcome[]> {
  return forEachNode(context, nodes, 'remove', ({ node }) => beginRemoval(context, node));
}

/** Marks a node for draining and removal, unless it is already marked. */
export function beginRemoval({ session, journal, actor }: NodeRequestContext, node: string): void {
  const intent = desiredNode(session.state.desired, node)?.intent;
  if (intent === 'draining' || intent === 'removed') return;
  journal.record({ type: 'node-remove-asked', node, by: actor });
  // A killed node cannot be drained, so remove it directly.
  session.state.setDesired(withIntent(session.state.desired, node, intent === 'killed' ? 'removed' : 'draining'));
  session.wake();
}

/** Requests that dead nodes be restarted with the same identity and volume. Does not wait for the restart. */
export function respawnNodes(context: NodeRequestContext, nodes: readonly string[]): Promise<NodeOutcome[]> {
  return forEachNode(context, nodes, 'respawn', (snapshot) => {
    const { session, journal, actor } = context;
    const { node } = snapshot;
    if (!isDown(snapshot)) return;
    session.observer.note(node, 'respawn-requested');
    journal.record({ type: 'node-respawn-asked', node, by: actor });
    if (snapshot.heldDown) journal.record({ type: 'node-held-down', node, held: false, by: actor });
    session.state.setDesired(withHeldDown(withIntent(session.state.desired, node, 'running'), node, false));
    session.wake();
  });
}

/** Sets whether the master or headnode stays down after a kill. */
export async function holdDown(context: NodeRequestContext, node: string, held: boolean): Promise<NodeOutcome> {
  const [outcome] = await forEachNode(context, [node], 'hold-down', () => {
    const { session, journal, actor } = context;
    session.state.setDesired(withHeldDown(session.state.desired, node, held));
    journal.record({ type: 'node-held-down', node, held, by: actor });
    session.wake();
  });
  return outcome ?? { node, ok: false };
}

/**
 * Applies the master's autoscaling decisions by starting and removing workers. Called each time the master pushes a
 * metrics sample.
 */
export function followAutoscaler(
  { session, journal }: { session: ClusterSession; journal: Journal },
  autoscaler: AutoscalerSnapshot,
  nowMs: number,
): void {
  const { state } = session;
  const snapshot = journal.snapshot();
  if (state.stopping || state.engineLost || snapshot.phase !== 'running') return;
  const pool = autoscaler.settings.function;
  if (pool !== undefined && !session.pools.has(pool)) return;
  const { start, remove } = scalingPlan(autoscaler, state.desired, snapshot, nowMs, (node) =>
    session.pools.isExtra(node),
  );
  const context = { session, journal, actor: 'autoscaler' as const };
  for (const node of remove) beginRemoval(context, node);
  if (start > 0) addNodes(context, { role: 'worker', count: start }, pool);
}

function requireEngine(session: ClusterSession): void {
  if (session.state.engineLost) throw new OrreryError('engine-unavailable', { reason: 'it is not responding' });
}

function requireHost({ state, engine }: ClusterSession, host: string): void {
  if (engine.kind === 'kubernetes')
    throw new OrreryError('bad-request', { reason: 'Kubernetes chooses the machine of each node' });
  if (state.file.spansHosts !== true)
    throw new OrreryError('host-unavailable', {
      host,
      reason: 'this cluster was started on a single host: restart it to use the hosts added since',
    });
  const hostError = host === HOME_HOST ? null : (engine.hosts?.get(host).trouble ?? null);
  if (hostError !== null) throw new OrreryError('host-unavailable', { host, reason: hostError });
}

/**
 * Pauses the whole cluster, so that it uses no CPU, or resumes it. The master and headnode are paused first and resumed
 * last, so that their failure detectors never see the other nodes miss heartbeats.
 */
export async function pauseAll({ session, journal }: NodeRequestContext, paused: boolean): Promise<null> {
  requireEngine(session);
  const fromState = paused ? 'running' : 'paused';
  const nodes = journal.snapshot().nodes.filter(({ engineState }) => engineState === fromState);
  const groups = [nodes.filter(isMonitor), nodes.filter((node) => !isMonitor(node))];
  for (const group of paused ? groups : groups.reverse()) {
    await Promise.all(
      group.map(({ node }) => {
        const ref = session.ref(node);
        return paused ? session.engine.pause(ref) : session.engine.unpause(ref);
      }),
    );
  }
  return null;
}

/**
 * Calls `begin` for each node on which `operation` is allowed. Returns one outcome per node; a failure on one node does
 * not affect the others.
 */
function forEachNode(
  { session, journal }: NodeRequestContext,
  nodes: readonly string[],
  operation: 'kill' | 'remove' | 'respawn' | 'hold-down',
  begin: (snapshot: NodeSnapshot) => Promise<void> | void,
): Promise<NodeOutcome[]> {
  const { nodes: nodeSnapshots, externals } = journal.snapshot();
  const snapshots = new Map(nodeSnapshots.map((snapshot) => [snapshot.node, snapshot]));
  return Promise.all(
    [...new Set(nodes)].map(async (node): Promise<NodeOutcome> => {
      try {
        requireEngine(session);
        if (externals.some((external) => external.node === node)) throw new OrreryError('external-node', { node });
        const snapshot = snapshots.get(node);
        const isNodeDown = snapshot === undefined || isDown(snapshot);
        const validationError = validateNodeRequest(session.state.desired, node, operation, isNodeDown);
        if (validationError !== null) throw new OrreryError(validationError.code, validationError.details);
        if (snapshot === undefined) throw new OrreryError('unknown-node', { node });
        await begin(snapshot);
        return { node, ok: true };
      } catch (error) {
        if (!(error instanceof OrreryError)) throw error;
        return failedOutcome(node, error);
      }
    }),
  );
}

/** Resolves when the node's exit is recorded; rejects when the kill failed or had no effect. */
async function waitForExit(journal: Journal, node: string): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const timeoutError = new OrreryError('engine-failed', {
    reason: `${node} is still running after ${KILL_WAIT_MS} ms`,
  });
  const timer = setTimeout(() => reject(timeoutError), KILL_WAIT_MS);
  const unsubscribe = journal.onEvent(({ body }) => {
    if (body.type === 'cluster-stopped') resolve();
    else if (body.type === 'engine-lost') reject(new OrreryError('engine-unavailable', { reason: body.reason }));
    else if (!('node' in body) || body.node !== node) return;
    else if (body.type === 'node-exited' || body.type === 'node-removed') resolve();
    else if (body.type === 'node-failed') reject(new ReportedError(body.code, body.reason, body.details));
  });
  try {
    await promise;
  } finally {
    clearTimeout(timer);
    unsubscribe();
  }
}
