/** Executes a single scenario step through the panel's contract. */
import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError, ReportedError, throwIfRefused, toOrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import { formatDuration } from '#core/shared/format.ts';
import { describeUnmet, isConditionMet } from '#core/shared/scenario/conditions.ts';
import { RoleTracker } from '#core/shared/scenario/role-tracker.ts';
import type { StepAction, Condition } from '#core/shared/scenario/step-schema.ts';
import { waitFor } from '../system/wait-for.ts';
import { applySettings } from './open-system.ts';
import { waitForHealthyStores } from './store-waits.ts';

/**
 * Executes a step. Store roles in the step, such as `leader`, must already be resolved to node names. For a fault or a
 * kill, resolves with the fault's id once its effect has been measured.
 */
export async function performStep(
  client: Client,
  action: StepAction,
  signal: AbortSignal,
  roles: RoleTracker = new RoleTracker(),
): Promise<string | undefined> {
  if (action.kind === 'wait') {
    await waitForCondition(client, action.until, action.withinMs, signal, roles).catch(async (error: unknown) => {
      if (toOrreryError(error).code !== 'deadline-exceeded') throw error;
      const unmet = describeUnmet(action.until, await client.call('cluster.picture', undefined, { signal }));
      throw new ReportedError(
        'deadline-exceeded',
        `not within ${formatDuration(action.withinMs)}${unmet && `: ${unmet}`}`,
        { ms: action.withinMs },
      );
    });
    return undefined;
  }
  if (action.kind !== 'kill' && action.kind !== 'fault') {
    await performOther(client, action, signal);
    return undefined;
  }
  const spec = action.kind === 'fault' ? action.spec : ({ kind: 'kill', nodes: action.nodes } as const);
  return (await client.call('faults.inject', spec, { signal })).fault;
}

async function performOther(client: Client, action: StepAction, signal: AbortSignal): Promise<unknown> {
  switch (action.kind) {
    case 'respawn':
      return throwIfRefused(await client.call('nodes.respawn', { nodes: action.nodes }, { signal }));
    case 'heal':
      return client.call('faults.heal', { fault: 'all' }, { signal });
    case 'scale':
      for (const [name, count] of Object.entries(action.counts)) await scale(client, name, count, signal);
      return null;
    case 'set':
      return applySettings(client, action.settings, signal);
    case 'submit':
      for (const { kind, payload } of action.tasks) {
        const batch = { id: randomUUID(), name: null, kind, payloads: [payload] };
        await client.call('tasks.submit-batch', batch, { signal });
      }
      return null;
    default:
      return null;
  }
}

/** Scales `name` to `count` replicas: a service of a project, or `workers` or `datanodes` of the built-in cluster. */
async function scale(client: Client, name: string, count: number, signal: AbortSignal): Promise<void> {
  const { project, nodes } = await client.call('cluster.picture', undefined, { signal });
  if (project !== null) {
    await client.call('projects.scale', { service: name, count }, { signal });
    return;
  }
  const role = ({ workers: 'worker', datanodes: 'datanode' } as const)[name];
  if (role === undefined)
    throw new OrreryError('bad-usage', { reason: `${name} cannot be scaled: only workers and datanodes can` });
  const present = nodes.filter((node) => node.role === role && node.state !== 'dead' && node.state !== 'draining');
  if (present.length < count) await client.call('nodes.spawn', { role, count: count - present.length }, { signal });
  const surplus = present.slice(count).map(({ node }) => node);
  if (surplus.length > 0) throwIfRefused(await client.call('nodes.remove', { nodes: surplus }, { signal }));
}

const TASK_POLL_MS = 250;

async function waitForCondition(
  client: Client,
  condition: Condition,
  limitMs: number,
  signal: AbortSignal,
  roles: RoleTracker,
): Promise<void> {
  if (condition.kind === 'stores-healthy') return waitForHealthyStores(client, limitMs, signal);
  if (condition.kind === 'failed-tasks') return waitForFailedTasks(client, condition.count, limitMs, signal);
  const { seq } = await client.call('cluster.picture', undefined, { signal });
  await waitFor(client, { afterSeq: seq, limitMs, signal }, ({ snapshot }) =>
    isConditionMet(condition, snapshot, roles),
  );
}

/** Waits until `count` tasks have failed. Polls the master, because the journal does not record tasks. */
async function waitForFailedTasks(client: Client, count: number, limitMs: number, signal: AbortSignal): Promise<void> {
  for (const endMs = Date.now() + limitMs; Date.now() < endMs; await delay(TASK_POLL_MS, undefined, { signal })) {
    const failed = await client.call('tasks.search', { status: 'failed', after: null, limit: count }, { signal });
    if (failed.length >= count) return;
  }
  throw new OrreryError('deadline-exceeded', { ms: limitMs });
}
