/**
 * Kinds of external programs: students' programs that join the cluster through a course's protocols. They join the
 * master as workers (`webhook`, `pulling`) or the headnode as datanodes (`socket`). They use neither the internal frame
 * protocol nor the cluster secret. Orrery does not run them, so it can show them but not kill them.
 */
import { z } from 'zod';
import { EXTERNAL_RESULT_LENGTH_MAX } from './compute-limits.ts';
import type { Random } from './step.ts';
import type { Beat } from './stream.ts';
import type { OperationPayload, TaskView } from './tasks.ts';

export const EXTERNAL_KINDS = ['webhook', 'pulling', 'socket'] as const;
export type ExternalKind = (typeof EXTERNAL_KINDS)[number];

/** Programs that only send requests to the master. They are not members, but appear in the diagnostics. */
export const CLIENT_KINDS = ['calculator', 'lines', 'page'] as const;
export type ClientKind = (typeof CLIENT_KINDS)[number];
/** User agent of the panel's own calls, which the diagnostics ignore. */
export const PANEL_AGENT = 'orrery';
/** User agent of webhook calls. Orrery's own servers reject it, so that their URLs cannot be registered as webhooks. */
export const WEBHOOK_AGENT = 'orrery-webhook';

/**
 * Codes for the steps of the protocols between external programs and the cluster, as shown in the live diagnostics. The
 * UI has the display text for each code.
 */
export const EXTERNAL_STEPS = [
  // Webhook workers
  'register',
  'health',
  'give-id',
  'task-sent',
  'result',
  'forgotten',
  // Pulling workers and fruit orders
  'order',
  'ask',
  'nothing-to-do',
  'silent',
  'command',
  'handed-over',
  // Sockets: clients and datanodes at the headnode
  'connected',
  'is-client',
  'is-datanode',
  'joined',
  'strange-word',
  'stored',
  'heartbeat',
  'left',
  'closed',
  // Clients of the calculator, and of line mode
  'submit',
  'outcome',
  'line',
  'quit',
  // Pages in a browser, by their origin
  'page-call',
] as const;
export type ExternalStepCode = (typeof EXTERNAL_STEPS)[number];

/**
 * One protocol step of an external program. If `ok` is false, the step was rejected or failed, and `reason` says what
 * was expected and what arrived. `peer` is the program's `ip:port` or webhook URL.
 */
export type ExternalStep = {
  atMs: number;
  external: ExternalKind | ClientKind;
  /** The program's member name; null if it is a client or has not joined yet. */
  node: string | null;
  peer: string;
  step: ExternalStepCode;
  ok: boolean;
  /** Code of the error (errors.ts). */
  code?: string;
  reason?: string;
  /** Set if the request went to an unknown path. The step is then a guess at what the client meant. */
  astray?: true;
  /**
   * How many times this step occurred since the previous report to the panel; absent means once. `atMs` is the time of
   * the last occurrence.
   */
  times?: number;
  /** Id of the task concerned. */
  task?: string;
  /**
   * Set if this step stored a client's message. `record` is the record that holds the message, `replicas` lists its
   * datanodes, and `storedAt` is the address returned to the client.
   */
  record?: string;
  replicas?: string[];
  storedAt?: string;
};
/**
 * Maximum number of protocol steps in each periodic sample sent to the panel. The newest steps are kept. The sample's
 * `dropped` field counts the others.
 */
export const EXTERNAL_STEPS_PER_SAMPLE = 100;
/** Maximum number of distinct client steps in each sample. Repeats of a step by the same client are merged into one. */
export const CLIENT_STEPS_PER_SAMPLE = 50;

/** Expected interval between liveness signals for each kind of program: health checks, polls and `Alive` messages. */
export const EXTERNAL_INTERVALS_MS: Record<ExternalKind, number> = { webhook: 5_000, pulling: 10_000, socket: 4_000 };
/**
 * Minimum interval between the heartbeats published for an external program. More frequent signals are not published.
 */
const BEAT_GAP_MS_MIN = 250;

/**
 * Builds a heartbeat for an external program. `beforeMs` is the time of its previous heartbeat. Returns null if that
 * was too recent.
 */
export function externalBeat(
  { node, incarnation, inFlight }: { node: string; incarnation: number; inFlight: number },
  beforeMs: number | null,
  nowMs: number,
): Beat | null {
  const gapMs = beforeMs === null ? null : Math.round(nowMs - beforeMs);
  if (gapMs !== null && gapMs < BEAT_GAP_MS_MIN) return null;
  return { node, incarnation, seq: 0, atMs: Math.round(nowMs), gapMs, inFlight };
}

export const WEBHOOK_URL_LENGTH_MAX = 500;

/**
 * A call to a webhook worker that listens on loopback. On Linux, a container cannot reach its host's loopback, so the
 * Orrery app proxies the call. The app receives the call on the event stream and returns the response with POST
 * /control/host-answer.
 */
export type HostCall = {
  id: number;
  method: 'GET' | 'POST';
  port: number;
  path: string;
  json?: unknown;
  timeoutMs: number;
};
export const WEBHOOK_RESPONSE_BYTES_MAX = 64 * 1024;
export const webhookResponse = z.union([
  z.strictObject({ reached: z.literal(true), status: z.number().int(), text: z.string() }),
  z.strictObject({ reached: z.literal(false), reason: z.string() }),
]);
export type WebhookResponse = z.infer<typeof webhookResponse>;
export const hostResponseBody = z.strictObject({ id: z.number().int(), answer: webhookResponse });

/** Body of POST /control/host-addresses. */
export const hostAddressesBody = z.strictObject({ addresses: z.array(z.union([z.ipv4(), z.ipv6()])).max(1_000) });

/** Body of POST /register-slave. */
export const registerSlaveBody = z.object({ webhook_url: z.string().min(1).max(WEBHOOK_URL_LENGTH_MAX) });
export const registerSlaveResponse = z.object({ message: z.string(), slave_id: z.string() });

/** Body of POST /complete-task/<id>. */
export const completeTaskBody = z.object({
  result: z.union([z.string().max(EXTERNAL_RESULT_LENGTH_MAX), z.number(), z.null()]),
});
/** Maximum body size of POST /complete-task. It fits the longest result even if every character is escaped. */
export const COMPLETE_BYTES_MAX = 2 * 1024 * 1024;

/** Body of POST /receive-task to a webhook worker. */
export type WebhookTask = Pick<TaskView, 'id' | 'status' | 'assigned_to' | 'created_at' | 'updated_at' | 'result'> & {
  payload: string | OperationPayload;
};

/**
 * Settings for the fruit-salad exercise: the range of a task's duration in whole seconds, and whether built-in workers
 * also take these tasks (`native`).
 */
export const orderSettingsBody = z.strictObject({
  native: z.boolean().exactOptional(),
  secondsMin: z.number().int().min(0).max(60).exactOptional(),
  secondsMax: z.number().int().min(0).max(60).exactOptional(),
});
/** Body of POST /control/orders. Omitted fields are unchanged. */
export type OrderChange = z.infer<typeof orderSettingsBody>;
export type OrderSettings = Required<OrderChange>;
export const ORDER_DEFAULTS: OrderSettings = { native: false, secondsMin: 4, secondsMax: 20 };

/** Draws a random execution time for a fruit task, in seconds. */
export function drawSeconds({ secondsMin, secondsMax }: OrderSettings, random: Random): number {
  return secondsMin + Math.floor(random() * (secondsMax - secondsMin + 1));
}

/** Maximum fruits in a POST /create_task/ body. Extra fields are ignored, as in the course's service. */
export const ORDER_FRUITS_MAX = 1_000;
export const createTaskBody = z.array(z.object({ fruit: z.string().min(1).max(100) })).max(ORDER_FRUITS_MAX);
export const fruitList = z.array(z.object({ fruit: z.string() }));

const workerName = z.string().min(1).max(100);
/** Body of POST /send_task. */
export const sendTaskBody = z.object({ nom_worker: workerName });
export const sendTaskResponse = z.object({ id: z.number().int(), fruit: z.string(), execution_time: z.number().int() });

const doneTask = z.object({
  id: z.number().int().min(1),
  fruit: z.string().max(100),
  execution_time: z.number(),
  nom_worker: workerName,
});
const fruitResult = z.string().max(10_000);
/** Body of POST /result. The task's fields are either nested under `task` or placed beside `result`. */
export const resultBody = z.union([
  z.object({ task: doneTask, result: fruitResult }),
  doneTask.extend({ result: fruitResult }),
]);
export const commandResponse = z.object({ message: z.string(), preparation_time: z.number() });
export const messageResponse = z.object({ message: z.string() });
