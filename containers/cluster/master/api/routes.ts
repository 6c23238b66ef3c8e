/** The master's HTTP task API: the routes that the calculator course's clients call, plus Orrery's extensions. */
import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { parseJson } from '../../kit/http/http-request.ts';
import type { HttpRequest, Route } from '../../kit/http/http-types.ts';
import type { RoleContext } from '../../kit/role-main.ts';
import {
  SUBMIT_BYTES_MAX,
  submitTaskBody,
  waitQuery,
  type SubmitTaskResponse,
} from '../../../shared/protocol/tasks.ts';
import { batchRoutes } from './batch-routes.ts';
import type { SuccessResponse } from '../service/open-requests.ts';
import type { MasterService } from '../service/master-service.ts';
import { labelsOf, noteNoEffect, tenantRoutes } from './labels.ts';
import { admitCalls, readSubmitHeaders, readDeadline, readSubmission, readSubmitQuery } from './submission.ts';
import { taskListRoutes } from './task-list-routes.ts';
import { isFinal, detailViewOf } from '../queue/task-row.ts';
import { isTraceRequested } from '../decisions/task-trace.ts';

const submitQuery = z.object({ wait: waitQuery.optional(), queue: z.enum(['true', 'false']).optional() });

export function taskRoutes(service: MasterService, context: RoleContext): Route[] {
  return [
    {
      method: 'POST',
      path: '/submit-task',
      summary:
        'Submit a task: an expression, an operation with its own id, any kind, or a call of a loaded function. Headers: Idempotency-Key, Orrery-Deadline-Ms',
      body: submitTaskBody,
      query: submitQuery,
      responses: {
        200: 'With wait: the finished task',
        201: 'The task is durable: {"message","taskId"}',
        202: 'With wait: the task as it stands when the time is over; it is durable now',
        400: 'Not a task, or not an expression',
        409: 'The id, or the idempotency key, is taken by a task with another body',
        429: 'The queue, or the memory for tasks, is full; Retry-After says when to come again',
        502: 'With wait: the worker was lost, and doing it twice might do harm (or too many are tried twice already)',
        503: 'Overloaded; Retry-After says when to come again. With queue=false: no worker has room',
        504: 'With wait and Orrery-Deadline-Ms: that time is over, and the task is dropped',
      },
      handle: (request) => submit(service, context, request),
    },
    ...taskListRoutes(service),
    ...batchRoutes(service, context),
    ...tenantRoutes(service),
  ];
}

/** Handles POST /submit-task. This is the hot path, so it responds through callbacks instead of promises. */
function submit(service: MasterService, context: RoleContext, request: HttpRequest): 'later' {
  // `client` reports this request to the diagnostics view, where students debug their programs. It is null if the panel
  // or a load test sent the request.
  const client = service.clients.calculator(request);
  const reject = (error: unknown): void => {
    client?.rejected('submit', error);
    request.reject(error);
  };
  try {
    const { waitMs, queue } = readSubmitQuery(request.search);
    const caller = readSubmitHeaders(request.headers);
    const deadlineMs = readDeadline(request.headers, waitMs);
    const submitBody = (bytes: Uint8Array): void => {
      const spec = readSubmission(parseJson(bytes), randomUUID, context.random, caller);
      admitCalls([spec], bytes, service.state.settings.functions);
      const arrivedMs = context.clock.nowMs();
      const onResponse = (response: SuccessResponse): void => {
        // The response kind is `task` if the client waits, and `accepted` otherwise. If the wait timed out, the task is
        // still unfinished.
        if (response.kind === 'task') {
          client?.submitted();
          client?.readTask(response.row);
          const status = isFinal(response.row) ? 200 : 202;
          request.respond(noteNoEffect({ status, json: detailViewOf(response.row) }, labelsOf([spec])));
        } else if (response.kind === 'accepted') {
          if (isTraceRequested(spec)) service.telemetry.committed(spec, arrivedMs, context.clock.nowMs());
          client?.submitted();
          const json: SubmitTaskResponse = { message: 'Task accepted', taskId: response.task };
          request.respond(noteNoEffect({ status: 201, json }, labelsOf([spec])));
        } else request.reject(new Error(`unexpected answer ${response.kind}`));
      };
      service.submitFor({ succeeded: onResponse, failed: reject }, spec, {
        waitMs,
        queue,
        onGone: request.onGone,
        deadlineMs,
      });
    };
    request.readBody(SUBMIT_BYTES_MAX).then(submitBody).catch(reject);
  } catch (error) {
    reject(error);
  }
  return 'later';
}
