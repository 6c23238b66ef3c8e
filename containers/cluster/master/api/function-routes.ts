/** Control routes through which the panel names its functions and queues their runs. */
import type { Route } from '../../kit/http/http-types.ts';
import { chunksBody, functionsBody } from '../../../shared/protocol/function-control.ts';
import { BATCH_BYTES_MAX } from '../../../shared/protocol/tasks.ts';
import type { MasterService } from '../service/master-service.ts';

export const functionRoutes = (service: MasterService): Route[] => [
  {
    method: 'POST',
    path: '/control/functions',
    summary: 'Name the loaded functions and the runs in progress; survives restarts',
    control: true,
    body: functionsBody,
    async handle(request) {
      await service.request('set', { kind: 'set-functions', change: await request.readJson(functionsBody) });
      return { status: 204 };
    },
  },
  {
    method: 'POST',
    path: '/control/runs/:id',
    summary: 'Add chunks of inputs to the batch of a run, and remove those that are stored',
    control: true,
    body: chunksBody,
    async handle(request) {
      const change = await request.readJson(chunksBody, BATCH_BYTES_MAX);
      await service.request('batch', { kind: 'change-chunks', run: request.params['id'] ?? '', change });
      return { status: 204 };
    },
  },
];
