/** Entry point of the master, which queues tasks, dispatches them to workers and monitors the workers. */
import { openStoredLog } from '../kit/log/log-version.ts';
import { serveFrames } from '../kit/frames/frame-server.ts';
import { serveHttp } from '../kit/http/http-server.ts';
import type { Route } from '../kit/http/http-types.ts';
import { serveProbe } from '../kit/probe-server.ts';
import { runRole, type RoleContext } from '../kit/role-main.ts';
import { saladRoutes, sharedRoutes } from '../courses/salad/order-routes.ts';
import { PullingWorkers } from '../courses/salad/pullers-core.ts';
import { WebhookClient } from '../courses/webhooks/webhook-client.ts';
import { webhookRoutes } from '../courses/webhooks/webhook-routes.ts';
import { serveLines } from '../courses/lines/line-server.ts';
import { controlRoutes } from './api/control-routes.ts';
import { functionRoutes } from './api/function-routes.ts';
import { TunnelRelay } from './service/tunnel-relay.ts';
import { taskRoutes } from './api/routes.ts';
import { MasterService } from './service/master-service.ts';
import { weatherRoutes } from '../courses/weather/weather-routes.ts';

runRole('master', start);

async function start(context: RoleContext): Promise<{ stop(): Promise<void> }> {
  const { config, self, disk, access, logMessage } = context;
  const { ORRERY_BIND: bind, ORRERY_SECRET: secret } = config;
  let ready = false;
  const probe = await serveProbe(context, self, () => ready);
  const log = await openStoredLog({ disk, folder: `${config.ORRERY_DATA}/queue`, node: self.node });
  const service = await MasterService.open(context, log);
  const webhooks = new WebhookClient(context, service);
  const pullers = new PullingWorkers();
  service.state.external.push(pullers);
  const frames = await serveFrames({
    ...context,
    bind,
    port: config.ORRERY_PORT_FRAMES,
    onPeer: (connection, hello) => service.links.accept(connection, hello),
    onRefused: service.monitor.refused.note,
  });
  const routes = [
    ...taskRoutes(service, context),
    ...webhookRoutes(service, webhooks),
    ...saladRoutes(service, pullers),
    ...sharedRoutes(service),
    ...controlRoutes(service, context),
    ...functionRoutes(service),
    service.monitor.hub.route,
    ...(service.records?.routes ?? []),
    ...weatherRoutes(service, context),
  ];
  const relay = new TunnelRelay();
  const serve = (port: number, servedRoutes: Route[]) =>
    serveHttp({
      bind,
      port,
      node: self.node,
      secret,
      access,
      routes: servedRoutes,
      onUnrouted: (request) => service.clients.unrouted(request),
      onPage: (call) => service.clients.page(call),
      onTunnel: (target, socket) => relay.accept(target, socket),
    });
  const http = await serve(config.ORRERY_PORT_HTTP, routes);
  // Also serve the routes of the fruit-salad exercise on two separate ports, where students' programs expect them.
  const { ORRERY_PORT_SALAD: saladPort, ORRERY_PORT_SHARED: sharedPort } = config;
  const salad = saladPort === undefined ? null : await serve(saladPort, saladRoutes(service, pullers));
  const shared = sharedPort === undefined ? null : await serve(sharedPort, sharedRoutes(service));
  const lines = await serveLines(context, service);
  ready = true;
  const servers = Object.entries({ http, frames, probe, salad, shared, lines });
  logMessage(
    'info',
    'ready',
    Object.fromEntries(servers.flatMap(([name, server]) => (server ? [[name, server.port]] : []))),
  );
  return {
    async stop() {
      ready = false;
      relay.close();
      await Promise.all([http.close(), salad?.close(), shared?.close(), lines?.close()]);
      await frames.close();
      await service.stop();
      await probe.close();
    },
  };
}
