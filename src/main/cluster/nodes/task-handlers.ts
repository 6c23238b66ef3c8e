/** Contract handlers for tasks and monitor settings of the running cluster. */
import type { AutoscalerSnapshot } from '#protocol/autoscaler.ts';
import type { BatchResponse, BatchView, TaskView } from '#protocol/tasks.ts';
import { RUN_TENANT } from '#protocol/functions.ts';
import { OrreryError } from '#protocol/errors.ts';
import type { HandlersOf } from '#contract/contract.ts';
import type { Monitor } from '#core/shared/state/node-names.ts';
import type { ControlEndpoint, NodeResponse } from '../../shared/system/node-http.ts';
import { jsonOf, postJson, getJson } from '../../shared/system/node-http.ts';
import { sendUserRequest, WorkFailed, type UserRequestResult, type RecordRequest } from './user-request.ts';

/** How long the master waits for a task's result before responding. */
const CALCULATE_WAIT_S = 10;

/**
 * `monitor` returns the current endpoint for each request, and throws `no-cluster` if no cluster is running. An
 * autoscaler that is turned on gets the pool of `currentFunction`.
 */
export function taskHandlers(
  monitor: (which: Monitor) => ControlEndpoint,
  recordRequest: RecordRequest,
  currentFunction: () => string | undefined = () => undefined,
): HandlersOf<'tasks' | 'autoscaler' | 'detector' | 'balancer' | 'orders' | 'lines'> {
  const read = async <Answer>(path: string) => getJson<Answer>(monitor('master').base, path);
  const write = async <Answer>(path: string, body: unknown) =>
    postJson<Answer>({ base: monitor('master').base }, path, body);
  /** Applies a partial update to a monitor's settings, and resolves with the complete settings. */
  const set = async <Answer>(section: string, change: unknown, which: Monitor = 'master') =>
    postJson<Answer>(monitor(which), `/control/${section}`, change);
  return {
    'tasks.calculate': async ({ expression }) => {
      const params = {
        kind: 'calculate',
        subject: expression,
        method: 'POST',
        base: monitor('master').base,
        path: `/submit-task?wait=${CALCULATE_WAIT_S}s`,
        headers: { 'Content-Type': 'application/json' },
        body: JSON.stringify({ payload: expression }),
      } as const;
      return recordRequest(sendUserRequest(params, parseCalculation));
    },
    async 'tasks.search'(query) {
      const params = new URLSearchParams();
      for (const [name, value] of Object.entries(query))
        if (value !== null && value !== undefined) params.set(name, String(value));
      return read(`/tasks?${params.toString()}`);
    },
    'tasks.attempts': ({ id }) => read(`/tasks/${encodeURIComponent(id)}/attempts`),
    'tasks.redrive': (which) => write('/tasks/redrive', which),
    'tasks.batches': async ({ limit }) =>
      (await read<BatchView[]>(`/batches?limit=${limit}`)).filter(({ tenant }) => tenant !== RUN_TENANT),
    async 'tasks.submit-batch'({ id, name, kind, payloads }) {
      const tasks = payloads.map((payload) => ({ kind, payload }));
      const body = { batch_id: id, tasks, ...(name === null ? {} : { name }) };
      return (await write<BatchResponse>('/tasks/batch', body)).batch;
    },
    'autoscaler.set': async (change) => {
      const isTurnedOn = change.enabled === true && !(await set<AutoscalerSnapshot>('autoscaler', {})).settings.enabled;
      return set('autoscaler', isTurnedOn ? { function: currentFunction() ?? null, ...change } : change);
    },
    'detector.set': ({ monitor: which, ...change }) => set('detector', change, which),
    'balancer.set': (change) => set('balancer', change),
    'orders.set': (change) => set('orders', change),
    'lines.set': (change) => set('lines', change),
  };
}

function parseCalculation(response: NodeResponse): UserRequestResult {
  const task = jsonOf(response) as TaskView;
  if (task.status === 'failed') throw new WorkFailed(task.error ?? 'it failed', task.assigned_to);
  if (task.status === 'pending') throw new OrreryError('task-queued', { seconds: CALCULATE_WAIT_S });
  if (task.status !== 'done') throw new OrreryError('deadline-exceeded', { ms: CALCULATE_WAIT_S * 1_000 });
  return { answer: String(task.result), worker: task.assigned_to };
}
