/**
 * Resolves role names such as `leader` in a scenario's steps, and remembers which node was the leader before each
 * fault.
 */
import { nodesOf } from '../faults/fault-kinds.ts';
import { parseTargetAddress } from '../guarantees/target-address.ts';
import {
  activeLeaders,
  isRoleName,
  oldLeaderOf,
  resolveFault,
  resolveNames,
  selectStore,
  type StoresSnapshot,
} from '../faults/role-targets.ts';
import { isProject, type Scenario } from './scenario-schema.ts';
import type { RoleCondition, StepAction } from './step-schema.ts';

function namesIn(action: StepAction): string[] {
  if (action.kind === 'fault') return nodesOf(action.spec);
  return action.kind === 'kill' || action.kind === 'respawn' ? action.nodes : [];
}

/**
 * Whether the scenario refers to roles, and so needs a replicated store. `isNode` identifies names that are really
 * services, such as a service named `leader`.
 */
export function usesRoles({ open, steps, expect }: Scenario, isNode: (name: string) => boolean): boolean {
  const targets = [...expect.guarantees, ...expect.broken].flatMap(({ target }) => target);
  const names = [
    ...steps.flatMap(({ action }) => namesIn(action)),
    ...targets.flatMap((target) => parseTargetAddress(target)?.host ?? []),
  ];
  const waitsForStore = steps.some(({ action }) => action.kind === 'wait' && 'store' in action.until);
  return isProject(open) && (waitsForStore || names.some((name) => isRoleName(name) && !isNode(name)));
}

export class RoleTracker {
  /**
   * The node that the role `old-leader` refers to, by store id: the last leader that a fault targeted. If no fault has
   * targeted a leader, it is the leader at the time of the first fault.
   */
  readonly #oldLeaders = new Map<string, string>();
  /**
   * For each store id, the leader at the time of a fault. The condition `a leader is elected` waits for a different
   * leader. The entry is cleared once the condition is met.
   */
  readonly #leadersToReplace = new Map<string, string>();

  /** Returns the action with node names in place of roles. Call it when the step starts. Throws `role-unresolved`. */
  resolve(action: StepAction, snapshot: StoresSnapshot): StepAction {
    switch (action.kind) {
      case 'respawn':
        return { ...action, nodes: resolveNames(snapshot, action.nodes, this.#oldLeaders) };
      case 'kill':
        return this.#noteFault({ ...action, nodes: resolveNames(snapshot, action.nodes, this.#oldLeaders) }, snapshot);
      case 'fault':
        return this.#noteFault({ ...action, spec: resolveFault(snapshot, action.spec, this.#oldLeaders) }, snapshot);
      default:
        return action;
    }
  }

  /**
   * Whether the condition of a `wait` step holds. The first `leader-elected` wait after a fault needs a different
   * leader than before the fault. Later waits accept any leader. Throws `role-unresolved`.
   */
  isMet(condition: RoleCondition, snapshot: StoresSnapshot): boolean {
    const store = selectStore(snapshot, condition.store ?? undefined);
    const leaders = activeLeaders(snapshot, store);
    if (condition.kind === 'leader-elected') {
      const [leader] = leaders;
      // A leader that an earlier fault isolated may still claim to lead. It comes later in the election order.
      const order = store.electionOrder ?? store.leaders;
      const replaced = this.#leadersToReplace.get(store.id);
      const notNewer = replaced !== undefined && order.includes(replaced) ? order.slice(order.indexOf(replaced)) : [];
      const isElected = leader !== undefined && !notNewer.includes(leader);
      if (isElected) this.#leadersToReplace.delete(store.id);
      return isElected;
    }
    // `old-leader-rejoined`: the old leader must be a follower that is in sync.
    const oldLeader = oldLeaderOf(store, this.#oldLeaders);
    const member = store.members.find(({ node }) => node === oldLeader);
    return leaders.length === 1 && member?.role === 'follower' && member.isSyncing !== true;
  }

  #noteFault(action: StepAction, snapshot: StoresSnapshot): StepAction {
    const targets = namesIn(action);
    for (const { id, lastLeader } of snapshot.replicatedStores ?? []) {
      if (lastLeader === null) continue;
      for (const leaders of [this.#oldLeaders, this.#leadersToReplace])
        if (targets.includes(lastLeader) || !leaders.has(id)) leaders.set(id, lastLeader);
    }
    return action;
  }
}
