/** HTTP routes with which webhook workers register and post their results (the course's protocol A). */
import type { z } from 'zod';
import { checked, parseJson } from '../../kit/http/http-request.ts';
import type { HttpResponse, HttpRequest, Route } from '../../kit/http/http-types.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import {
  COMPLETE_BYTES_MAX,
  completeTaskBody,
  hostAddressesBody,
  hostResponseBody,
  registerSlaveResponse,
  registerSlaveBody,
} from '../../../shared/protocol/external.ts';
import { isGone } from '../../membership/membership.ts';
import type { SlavesResponse } from '../../../shared/protocol/tasks.ts';
import type { MasterService } from '../../master/service/master-service.ts';
import type { WebhookClient } from './webhook-client.ts';

const REGISTER_BYTES_MAX = 16 * 1024;

export function webhookRoutes(service: MasterService, webhooks: WebhookClient): Route[] {
  const { clients } = service;
  return [
    {
      method: 'POST',
      path: '/register-slave',
      summary:
        'A worker of your own joins: its GET /health is asked, then its id is posted to /register-slave-api/<id>',
      body: registerSlaveBody,
      responses: {
        200: registerSlaveResponse,
        400: 'No URL, or one that is registered already (then with its slave_id)',
        500: 'The worker refused its id',
        503: 'GET <webhook_url>/health did not answer 200 within 5 s',
      },
      async handle(request) {
        const read = () => readBody(request, registerSlaveBody, REGISTER_BYTES_MAX);
        const { webhook_url } = await clients.read(request, { external: 'webhook', step: 'register' }, read);
        return register(webhooks, webhook_url);
      },
    },
    {
      method: 'POST',
      path: '/complete-task/:id',
      summary: 'A webhook worker reports the result of a task; the first one counts',
      body: completeTaskBody,
      responses: {
        200: 'Taken, durably: {"message"}',
        404: 'No such task',
        409: 'The task was not given to a webhook worker',
      },
      async handle(request) {
        const read = () => readBody(request, completeTaskBody, COMPLETE_BYTES_MAX);
        const task = request.params['id'] ?? '';
        const { result } = await clients.read(request, { external: 'webhook', step: 'result', task }, read);
        await service.decide((out, requestId) => webhooks.workers.takeResult(out, requestId, task, result));
        return { status: 200, json: { message: 'Task completed' } };
      },
    },
    {
      method: 'GET',
      path: '/slaves',
      summary: 'The workers, in the shape of the course',
      handle: () => ({ status: 200, json: slaves(service, webhooks) }),
    },
    ...hostRoutes(webhooks),
  ];
}

/** Routes for the panel, which runs on the host of the cluster. */
function hostRoutes(webhooks: WebhookClient): Route[] {
  return [
    {
      method: 'POST',
      path: '/control/host-answer',
      summary: 'What a webhook worker on the host answered to a call that the panel made',
      control: true,
      body: hostResponseBody,
      async handle(request) {
        const { id, answer } = await request.readJson(hostResponseBody);
        webhooks.programs.settle(id, answer);
        return { status: 204 };
      },
    },
    {
      method: 'POST',
      path: '/control/host-addresses',
      summary: 'Set the addresses of the machine on which the cluster runs, where webhook workers may be',
      control: true,
      body: hostAddressesBody,
      async handle(request) {
        const { addresses } = await request.readJson(hostAddressesBody);
        webhooks.hostAddresses = addresses;
        return { status: 204 };
      },
    },
  ];
}

/** Parses and validates a request body. A schema violation gets status 400, as the course's protocol A requires. */
async function readBody<T>(request: HttpRequest, schema: z.ZodType<T>, limitBytes: number): Promise<T> {
  return checked(parseJson(await request.readBody(limitBytes)), schema);
}

async function register(webhooks: WebhookClient, webhookUrl: string): Promise<HttpResponse> {
  try {
    const slave_id = await webhooks.register(webhookUrl);
    return { status: 200, json: { message: 'Slave registered', slave_id } };
  } catch (error) {
    if (!(error instanceof OrreryError) || error.code !== 'already-registered') throw error;
    const { slave_id } = error.details;
    return { status: error.status, json: { ...error.toBody(), slave_id } };
  }
}

function slaves(service: MasterService, { workers }: WebhookClient): SlavesResponse {
  const present = [...service.state.membership.members.values()].filter(
    (member) => !isGone(member) && member.external !== 'pulling',
  );
  return Object.fromEntries(
    present.map(({ node, capacity }) => {
      const webhook = workers.known.get(node);
      const busy = webhook?.busy === true || (service.state.queue.leased.get(node)?.size ?? 0) >= capacity;
      return [node, { id: node, webhook: webhook?.url ?? null, status: busy ? 'busy' : 'free' }];
    }),
  );
}
