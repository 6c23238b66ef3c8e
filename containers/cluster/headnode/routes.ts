/** The headnode's HTTP routes other than records: the common monitor routes, and store control for the panel. */
import { monitorRoutes } from '../kit/monitor-routes.ts';
import type { Route } from '../kit/http/http-types.ts';
import type { RoleContext } from '../kit/role-main.ts';
import { recoveryResponse, unsafeRecoveryBody, verifyResponse, verifyBody } from '../../shared/protocol/control.ts';
import type { HeadnodeService } from './service.ts';
import { verifyReplicas } from './verify-replicas.ts';

export function headnodeRoutes(service: HeadnodeService, context: RoleContext): Route[] {
  return [
    ...monitorRoutes(service, context),
    {
      method: 'POST',
      path: '/control/verify',
      summary: 'Verify the checksums of every copy of a shard, or of one record',
      control: true,
      body: verifyBody,
      responses: { 200: verifyResponse, 404: 'no such shard' },
      async handle(request) {
        return { status: 200, json: await verifyReplicas(await request.readJson(verifyBody), service, context) };
      },
    },
    {
      method: 'POST',
      path: '/control/unsafe-recovery',
      summary: 'After the loss of the headnode’s disk: continue with the available copies; writes may be lost',
      control: true,
      body: unsafeRecoveryBody,
      responses: { 200: recoveryResponse, 202: recoveryResponse, 409: 'nothing is lost' },
      async handle(request) {
        // `empty` recreates the shards that have no replica left, without their data. `preview` only reports the
        // expected losses.
        const { empty, preview } = await request.readJson(unsafeRecoveryBody);
        const expected = service.previewRecovery(empty);
        if (preview) return { status: 200, json: expected };
        service.recoverUnsafely(empty, expected);
        return { status: 202, json: expected };
      },
    },
  ];
}
