/** The schema of a scenario's steps. */
import { z } from 'zod';
import { autoscalerBody } from '#protocol/autoscaler.ts';
import { BALANCER_POLICIES } from '#protocol/balancing.ts';
import { detectorBody } from '#protocol/control.ts';
import { OrreryError } from '#protocol/errors.ts';
import { TASK_KINDS, type TaskKind } from '#protocol/tasks.ts';
import { FAULT_KINDS, faultSpec, kindOf, type FaultSpec } from '../faults/fault-kinds.ts';
import { NODES_MAX } from '../doctor/preflight.ts';
import { duration, nodeNames, numberOrText, parsedText } from '../input/value-schemas.ts';

const faultSteps = FAULT_KINDS.map(({ kind, step }) => z.strictObject({ kind: z.literal(kind), ...step.fields }));

const fault = z
  .discriminatedUnion('kind', faultSteps as [(typeof faultSteps)[number], ...typeof faultSteps])
  .transform(({ kind, ...values }): FaultSpec => kindOf({ kind }).step.read(values as never))
  .superRefine((spec, context) => {
    const [issue] = faultSpec.safeParse(spec).error?.issues ?? [];
    if (issue !== undefined) context.addIssue(`${String(issue.path.at(-1))} ${issue.message}`);
  })
  .describe('Injects a fault, as `orrery fault` does.');

/** Settings that can change while a cluster runs. */
export const clusterSettings = z.strictObject({
  balancer: z.enum(BALANCER_POLICIES).optional().describe('The load-balancing policy.'),
  detector: detectorBody.optional().describe('Parameters of the failure detector of the workers.'),
  autoscaler: autoscalerBody.optional().describe('Enables and configures the autoscaler.'),
});
export type ClusterSettings = z.output<typeof clusterSettings>;

/**
 * The condition of a `wait` step. `all-ready` ignores nodes that were taken down on purpose. `copies` means that no
 * shard is under-replicated.
 */
export type Condition =
  | { kind: 'all-ready' }
  | { kind: 'state'; node: string; state: string }
  | { kind: 'workers'; count: number }
  | { kind: 'copies' }
  | { kind: 'failed-tasks'; count: number }
  | { kind: 'stores-healthy'; store: null }
  | RoleCondition;

/** A condition on the roles in a replicated store. `store` selects one of several stores, by system or member. */
export type RoleCondition = { kind: 'leader-elected' | 'old-leader-rejoined'; store: string | null };

const CONDITIONS =
  'all nodes are ready | worker-1 is dead | 4 workers are ready | all copies are there | 1 task has failed | a leader is elected | the old leader has rejoined | the store is healthy';

function parseCondition(text: string): Condition {
  if (text === 'all nodes are ready') return { kind: 'all-ready' };
  if (text === 'all copies are there') return { kind: 'copies' };
  if (/^the (?:store is|stores are) healthy$/.test(text)) return { kind: 'stores-healthy', store: null };
  const election = /^a (?:new )?leader is elected(?: in (\S+))?$/.exec(text);
  if (election !== null) return { kind: 'leader-elected', store: election[1] ?? null };
  const rejoin = /^the old leader has rejoined(?: (?:in )?(\S+))?$/.exec(text);
  if (rejoin !== null) return { kind: 'old-leader-rejoined', store: rejoin[1] ?? null };
  const count = /^(\d{1,3}) workers? (?:are|is) ready$/.exec(text)?.[1];
  if (count !== undefined) return { kind: 'workers', count: Number(count) };
  const failed = /^(\d{1,3}) tasks? ha(?:s|ve) failed$/.exec(text)?.[1];
  if (failed !== undefined) return { kind: 'failed-tasks', count: Number(failed) };
  const [, name, state] = /^(\S+) is (ready|standby|suspect|draining|paused|dead)$/.exec(text) ?? [];
  if (name !== undefined && state !== undefined) return { kind: 'state', node: name, state };
  throw new OrreryError('bad-usage', { reason: `${text} is not a condition; use one of: ${CONDITIONS}` });
}

const WAIT_MS = 30_000;
/**
 * Default timeout of a `wait` for a replicated store. It is longer than for other conditions, because Patroni's default
 * leader lease alone lasts 30 s.
 */
const STORE_WAIT_MS = 60_000;

const stepFields = z.strictObject({
  at: duration('Start time, from the start of the measured load. Default: when the previous step is done.').optional(),
  note: z.string().min(1).max(500).optional().describe('A note for the timeline, alone or with an action.'),
  kill: nodeNames('Kills nodes (SIGKILL). In a replicated store, also `leader`, `follower` or `followers`.').optional(),
  respawn: nodeNames(
    'Restarts nodes that are down, with their data. In a replicated store, also `old-leader`.',
  ).optional(),
  fault: fault.optional(),
  heal: z.literal('all').optional().describe('Ends all faults.'),
  scale: z
    .record(z.string().min(1).max(100), numberOrText(z.int().min(0).max(NODES_MAX.worker)))
    .optional()
    .describe('The desired number of nodes: `{ workers: 5 }`, or for a Compose project `{ api: 3 }`.'),
  set: clusterSettings.optional().describe('Changes settings of the running cluster.'),
  submit: z
    .array(z.strictObject({ kind: z.enum(TASK_KINDS), payload: z.unknown() }))
    .min(1)
    .max(100)
    .optional()
    .describe('Submits tasks to the built-in cluster: `[{ kind: calculator, payload: 2 + 3 }]`.'),
  wait: parsedText(
    (text) => ({ until: parseCondition(text), text }),
    `Waits for a condition: ${CONDITIONS}.`,
  ).optional(),
  within: duration(
    `Timeout of \`wait\`. Default: ${WAIT_MS / 1_000}s, or ${STORE_WAIT_MS / 1_000}s for a replicated store.`,
  ).optional(),
});

const ACTIONS = ['kill', 'respawn', 'fault', 'heal', 'scale', 'set', 'submit', 'wait'] as const;

export type StepAction =
  | { kind: 'note' }
  | { kind: 'kill' | 'respawn'; nodes: string[] }
  | { kind: 'fault'; spec: FaultSpec }
  | { kind: 'heal' }
  | { kind: 'scale'; counts: Record<string, number> }
  | { kind: 'set'; settings: ClusterSettings }
  | { kind: 'submit'; tasks: { kind: TaskKind; payload: unknown }[] }
  | { kind: 'wait'; until: Condition; text: string; withinMs: number };

/** A parsed step. `atMs` is its start time, or null if it starts as soon as the previous step is done. */
export type ScenarioStep = { atMs: number | null; note: string | null; action: StepAction };

export const step = stepFields.transform((fields, context): ScenarioStep => {
  const actions = ACTIONS.filter((name) => fields[name] !== undefined);
  const refuse = (message: string, key: string) =>
    context.issues.push({ code: 'custom', message, path: [key], input: fields });
  if (actions.length > 1) refuse(`a step does one thing: ${actions.join(' and ')} need a step each`, actions[1] ?? '');
  if (actions.length === 0 && fields.note === undefined)
    context.issues.push({
      code: 'custom',
      message: `a step needs one of ${ACTIONS.join(', ')} or note`,
      input: fields,
    });
  if (fields.within !== undefined && fields.wait === undefined) refuse('within goes with wait', 'within');
  return { atMs: fields.at ?? null, note: fields.note ?? null, action: actionOf(fields) };
});

function actionOf(fields: z.output<typeof stepFields>): StepAction {
  if (fields.kill !== undefined) return { kind: 'kill', nodes: fields.kill };
  if (fields.respawn !== undefined) return { kind: 'respawn', nodes: fields.respawn };
  if (fields.fault !== undefined) return { kind: 'fault', spec: fields.fault };
  if (fields.heal !== undefined) return { kind: 'heal' };
  if (fields.scale !== undefined) return { kind: 'scale', counts: fields.scale };
  if (fields.set !== undefined) return { kind: 'set', settings: fields.set };
  if (fields.submit !== undefined) return { kind: 'submit', tasks: fields.submit };
  if (fields.wait === undefined) return { kind: 'note' };
  const defaultMs = 'store' in fields.wait.until ? STORE_WAIT_MS : WAIT_MS;
  return { kind: 'wait', ...fields.wait, withinMs: fields.within ?? defaultMs };
}
