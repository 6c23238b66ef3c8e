/** HTTP routes to list and search tasks, read one task and its attempts, and redrive dead letters. */
import { z } from 'zod';
import { readQuery } from '../../kit/http/http-request.ts';
import type { HttpResponse, HttpRequest, Route } from '../../kit/http/http-types.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import {
  redriveBody,
  TASK_STATUSES,
  taskFilter,
  TASKS_LIMIT_DEFAULT,
  TASKS_LIMIT_MAX,
  waitQuery,
  type RedriveResponse,
  type TaskView,
} from '../../../shared/protocol/tasks.ts';
import type { RowView } from '../decisions/core-types.ts';
import type { MasterService } from '../service/master-service.ts';
import { readWaitMs } from './submission.ts';
import { attemptsOf } from '../queue/task-history.ts';
import { detailViewOf, statusOf, viewOf } from '../queue/task-row.ts';
import { bytesOfRow } from '../queue/task-rows.ts';
import { matcherOf } from '../queue/task-search.ts';

const listQuery = z.object({
  ...taskFilter.shape,
  limit: z.coerce.number().int().min(1).max(TASKS_LIMIT_MAX).default(TASKS_LIMIT_DEFAULT),
  status: z.enum(TASK_STATUSES).optional(),
  /** Last id of the previous page. */
  after: z.string().min(1).max(200).optional(),
});
const waitingQuery = z.object({ wait: waitQuery.optional() });
type ListQuery = z.infer<typeof listQuery>;
/** Memory limit for the tasks of one page. A page always holds at least one task. */
const PAGE_BYTES_MAX = 8 * 1024 * 1024;

export function taskListRoutes(service: MasterService): Route[] {
  return [
    {
      method: 'GET',
      path: '/tasks',
      summary:
        'The newest tasks first; `after` is the last id of the page before. A page of large tasks has fewer than `limit`: only an empty one is the end',
      query: listQuery,
      responses: { 200: 'Tasks', 404: 'The task named by `after` is not known (any more)' },
      handle: (request) => listTasks(service, request),
    },
    {
      method: 'GET',
      path: '/tasks/:id',
      summary: 'One task; with `wait` when it is finished, or after that time as it stands',
      query: waitingQuery,
      handle: (request) => readOrAwaitTask(service, request),
    },
    {
      method: 'GET',
      path: '/tasks/:id/attempts',
      summary: 'History of a task: queued, leased, retried, done',
      handle: (request) => readTask(service, request, attemptsOf),
    },
    {
      method: 'POST',
      path: '/tasks/redrive',
      summary: 'Retry failed tasks by ids or by filter; with preview, only list them',
      body: redriveBody,
      responses: { 200: 'What was, or would be, done; durable', 429: 'The queue has no room for them' },
      handle: (request) => redrive(service, request),
    },
  ];
}

async function listTasks(service: MasterService, request: HttpRequest): Promise<HttpResponse> {
  const query = readQuery(request.query, listQuery);
  const page = await service.read((rows) => pageOf(rows, query));
  if (page === null) throw new OrreryError('not-found', { what: `Task ${query.after}` });
  return { status: 200, json: page };
}

/**
 * Returns a page of matching tasks, newest first, starting after the task with id `after`. Null if that id is unknown.
 */
export function pageOf(
  rows: ReadonlyMap<string, RowView>,
  { limit, status, after, ...filter }: ListQuery,
): TaskView[] | null {
  const matches = matcherOf(filter);
  const all = [...rows.values()];
  let at = after === undefined ? all.length : all.findLastIndex(({ id }) => id === after);
  if (at < 0) return null;
  const page: TaskView[] = [];
  let bytes = 0;
  while (--at >= 0 && page.length < limit && bytes < PAGE_BYTES_MAX) {
    const row = all[at];
    if (row === undefined || (status !== undefined && statusOf(row) !== status) || !matches(row)) continue;
    page.push(viewOf(row));
    bytes += bytesOfRow(row);
  }
  return page;
}

async function readOrAwaitTask(service: MasterService, request: HttpRequest): Promise<HttpResponse> {
  // `client` reports this request to the diagnostics view, where students debug their programs. It is null if the panel
  // or a load test sent the request.
  const client = service.clients.calculator(request);
  const toView = (row: RowView): unknown => {
    client?.readTask(row);
    return detailViewOf(row);
  };
  try {
    const wait = request.search === '' ? null : request.query.get('wait');
    if (wait === null) return await readTask(service, request, toView);
    const { row } = await service.outcomeOf(request.params['id'] ?? '', {
      waitMs: readWaitMs(wait),
      onGone: (listener) => request.onGone(listener),
    });
    return { status: 200, json: toView(row) };
  } catch (error) {
    client?.rejected('outcome', error);
    throw error;
  }
}

async function readTask(
  service: MasterService,
  request: HttpRequest,
  toView: (row: RowView) => unknown,
): Promise<HttpResponse> {
  const id = request.params['id'] ?? '';
  const view = await service.read((rows) => {
    const row = rows.get(id);
    return row === undefined ? null : toView(row);
  });
  if (view === null) throw new OrreryError('not-found', { what: `Task ${id}` });
  return { status: 200, json: view };
}

async function redrive(service: MasterService, request: HttpRequest): Promise<HttpResponse> {
  const body = await request.readJson(redriveBody);
  const { preview } = body;
  const selection = 'ids' in body ? { ids: body.ids, filter: null } : { ids: null, filter: body.filter };
  const { count, remaining, skipped, sample } = await service.request('redriven', {
    kind: 'redrive',
    preview,
    ...selection,
  });
  const response: RedriveResponse = { preview, count, remaining, skipped, sample: sample.map(viewOf) };
  return { status: 200, json: response };
}
