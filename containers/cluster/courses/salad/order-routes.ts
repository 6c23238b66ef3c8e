/** HTTP routes of the course's protocol B: fruit orders, and workers that poll for tasks. */
import { readJsonBytes } from '../../kit/http/http-request.ts';
import type { HttpMethod, Route } from '../../kit/http/http-types.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import {
  commandResponse,
  createTaskBody,
  fruitList,
  messageResponse,
  resultBody,
  sendTaskResponse,
  sendTaskBody,
} from '../../../shared/protocol/external.ts';
import type { MasterService } from '../../master/service/master-service.ts';
import { announceOrder, handOver, pull, acceptOrder, acceptResult } from './orders-core.ts';
import type { PullingWorkers } from './pullers-core.ts';

const ORDER_BYTES_MAX = 512 * 1024;
const RESULT_BYTES_MAX = 64 * 1024;

/**
 * Returns the routes that the course expects on port 8000, where workers fetch tasks and post results, and clients poll
 * for finished orders.
 */
export function saladRoutes(service: MasterService, pullers: PullingWorkers): Route[] {
  const { clients } = service;
  return [
    {
      method: 'POST',
      path: '/send_task',
      summary: 'A pulling worker asks for a task; it is leased for its execution time × 1.5 + 10 s',
      body: sendTaskBody,
      responses: { 200: sendTaskResponse, 202: messageResponse },
      async handle(request) {
        const read = () => request.readJson(sendTaskBody, RESULT_BYTES_MAX);
        const { nom_worker: worker } = await clients.read(request, { external: 'pulling', step: 'ask' }, read);
        const fruit = await service.decide((out, requestId) => pull(out, requestId, pullers, worker));
        return fruit === null ? { status: 202, json: { message: 'No more tasks' } } : { status: 200, json: fruit };
      },
    },
    {
      method: 'POST',
      path: '/result',
      summary: 'A pulling worker reports a result; the first one of a task counts, also a late one',
      body: resultBody,
      responses: {
        200: messageResponse,
        404: 'No such task',
        409: 'That task was given to nobody, or is another fruit',
      },
      async handle(request) {
        const read = () => request.readJson(resultBody, RESULT_BYTES_MAX);
        const body = await clients.read(request, { external: 'pulling', step: 'result' }, read);
        const { id, fruit, nom_worker: worker } = 'task' in body ? body.task : body;
        const { result } = body;
        await service.decide((out, requestId) => acceptResult(out, requestId, pullers, { worker, id, fruit, result }));
        return { status: 200, json: { message: 'Result received' } };
      },
    },
    {
      method: 'GET',
      path: '/send_command',
      browsers: 'never',
      summary: 'Reports each finished order once: its salad is ready, and how many seconds it took',
      responses: { 200: commandResponse, 202: messageResponse },
      async handle() {
        const tookMs = await service.decide(announceOrder);
        if (tookMs === null) return { status: 202, json: { message: 'No command' } };
        const preparation_time = Math.round(tookMs / 100) / 10;
        return { status: 200, json: { message: 'The salad is ready! Enjoy!', preparation_time } };
      },
    },
  ];
}

/** Routes that the course expects on port 8001: the shared list of orders. */
export function sharedRoutes(service: MasterService): Route[] {
  const { clients } = service;
  return [
    {
      method: 'POST',
      path: '/create_task/',
      summary: 'Order a salad: a list of fruits',
      body: createTaskBody,
      responses: { 200: messageResponse, 422: 'Another shape', 429: 'There is no room for it' },
      async handle(request) {
        const read = async () => readOrder(await request.readBody(ORDER_BYTES_MAX));
        const list = await clients.read(request, { external: 'pulling', step: 'order' }, read);
        const fruits = list.map(({ fruit }) => fruit);
        if (fruits.length > 0) await service.decide((out, requestId) => acceptOrder(out, requestId, fruits));
        return { status: 200, json: { message: 'Task created' } };
      },
    },
    {
      method: 'GET',
      path: '/get_tasks_to_do/',
      browsers: 'never',
      summary: 'Hand all orders that have not been started over to another master',
      responses: { 200: fruitList, 202: fruitList },
      async handle() {
        const fruits = await service.decide(handOver);
        return { status: fruits.length === 0 ? 202 : 200, json: fruits.map((fruit) => ({ fruit })) };
      },
    },
    redirectToSlash('POST', '/create_task'),
    redirectToSlash('GET', '/get_tasks_to_do'),
  ];
}

/** Returns a route that redirects `path` to `path/`, as the web framework used in the course does. */
function redirectToSlash(method: HttpMethod, path: string): Route {
  return {
    method,
    path,
    summary: `Redirects to ${path}/`,
    responses: { 307: 'The same request, there' },
    handle: () => ({ status: 307, headers: { Location: `${path}/` } }),
  };
}

/** Parses an order. Invalid JSON gets status 422 like any other invalid body, as in the course's service. */
function readOrder(bytes: Uint8Array): { fruit: string }[] {
  try {
    return readJsonBytes(bytes, createTaskBody);
  } catch (error) {
    if (!(error instanceof OrreryError) || error.code !== 'bad-json') throw error;
    throw new OrreryError('unprocessable', { reason: error.message });
  }
}
