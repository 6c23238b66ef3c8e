/** HTTP routes for batches: submit many tasks in one request and read their progress. */
import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { parseJson, readQuery } from '../../kit/http/http-request.ts';
import type { HttpResponse, HttpRequest, Route } from '../../kit/http/http-types.ts';
import type { RoleContext } from '../../kit/role-main.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import { BATCH_BYTES_MAX, batchBody, moreTasksBody, type BatchResponse } from '../../../shared/protocol/tasks.ts';
import { batchViewOf, stateOf, type BatchRow } from '../queue/batch-row.ts';
import type { MasterService } from '../service/master-service.ts';
import { labelsOf, noteNoEffect } from './labels.ts';
import { admitCalls, readBatch, readSubmitHeaders, readMoreTasks } from './submission.ts';

const LIMIT_DEFAULT = 100;
const LIMIT_MAX = 1_000;
const limit = z.coerce.number().int().min(1).max(LIMIT_MAX).default(LIMIT_DEFAULT);
const listQuery = z.object({
  limit,
  state: z.enum(['open', 'running', 'complete', 'partial', 'handed-over']).optional(),
});
const eventsQuery = z.object({ limit, after: z.coerce.number().int().min(0).default(0) });

export function batchRoutes(service: MasterService, context: RoleContext): Route[] {
  return [
    {
      method: 'POST',
      path: '/tasks/batch',
      summary: 'Submit up to 1,000 tasks, all or nothing. Header: Idempotency-Key',
      body: batchBody,
      responses: {
        201: 'All are durable: {"batch","ids"}',
        400: 'One of them is not a task; nothing was accepted',
        409: 'An id, or the idempotency key, is taken by something else',
        429: 'The queue has no room for all of them; Retry-After says when to come again',
      },
      async handle(request) {
        const caller = readSubmitHeaders(request.headers);
        const bytes = await request.readBody(BATCH_BYTES_MAX);
        const submission = readBatch(parseJson(bytes), randomUUID, context.random, caller);
        admitCalls(submission.tasks, bytes, service.state.settings.functions);
        const response = await service.request('batch', { kind: 'submit-batch', ...submission });
        return noteNoEffect({ status: 201, json: viewOf(response) }, labelsOf([...submission.tasks, submission.batch]));
      },
    },
    {
      method: 'POST',
      path: '/batches/:id/tasks',
      summary: 'Add tasks to a batch that was submitted with `sealed` false. Header: Idempotency-Key',
      body: moreTasksBody,
      responses: { 201: 'All are durable: {"batch","ids"}', 409: 'The batch is sealed, or an id is taken' },
      async handle(request) {
        const caller = readSubmitHeaders(request.headers);
        const bytes = await request.readBody(BATCH_BYTES_MAX);
        const more = readMoreTasks(parseJson(bytes), context.random, caller);
        admitCalls(more.tasks, bytes, service.state.settings.functions);
        const response = await service.request('batch', {
          kind: 'add-to-batch',
          id: request.params['id'] ?? '',
          ...more,
        });
        return noteNoEffect({ status: 201, json: viewOf(response) }, labelsOf(more.tasks));
      },
    },
    {
      method: 'POST',
      path: '/batches/:id/seal',
      summary: 'The batch takes no more tasks, and ends when all that it has are finished',
      async handle(request) {
        const response = await service.request('batch', { kind: 'seal-batch', id: request.params['id'] ?? '' });
        return { status: 200, json: viewOf(response) };
      },
    },
    ...readRoutes(service),
  ];
}

function readRoutes(service: MasterService): Route[] {
  return [
    {
      method: 'GET',
      path: '/batches',
      summary: 'Batches with their progress, newest first',
      query: listQuery,
      handle: (request) => listBatches(service, request),
    },
    {
      method: 'GET',
      path: '/batches/:id',
      summary: 'One batch: done + failed of total. Its tasks: GET /tasks?batch=<id>',
      handle: async (request) => {
        const id = request.params['id'] ?? '';
        const view = await service.read((_, { batches }) => {
          const batch = batches.get(id);
          return batch === undefined ? null : batchViewOf(batch);
        });
        if (view === null) throw new OrreryError('not-found', { what: `Batch ${id}` });
        return { status: 200, json: view };
      },
    },
    {
      method: 'GET',
      path: '/batch-events',
      summary: 'Finished batches after a sequence number, oldest first',
      query: eventsQuery,
      handle: async (request) => {
        const query = readQuery(request.query, eventsQuery);
        const events = await service.read((_, queue) => queue.events.filter(({ number }) => number > query.after));
        return { status: 200, json: events.slice(0, query.limit) };
      },
    },
  ];
}

function viewOf({ batch, ids }: { batch: Readonly<BatchRow>; ids: string[] }): BatchResponse {
  return { batch: batchViewOf(batch), ids };
}

async function listBatches(service: MasterService, request: HttpRequest): Promise<HttpResponse> {
  const { limit: maxCount, state } = readQuery(request.query, listQuery);
  const views = await service.read((_, { batches }) =>
    [...batches.values()]
      .filter((batch) => state === undefined || stateOf(batch) === state)
      .slice(-maxCount)
      .reverse()
      .map(batchViewOf),
  );
  return { status: 200, json: views };
}
