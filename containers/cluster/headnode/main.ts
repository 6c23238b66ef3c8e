/** Headnode: assigns shards to datanodes, monitors the datanodes, serves records over HTTP. */
import { openStoredLog } from '../kit/log/log-version.ts';
import { serveFrames } from '../kit/frames/frame-server.ts';
import { serveHttp } from '../kit/http/http-server.ts';
import { serveProbe } from '../kit/probe-server.ts';
import { runRole, type RoleContext } from '../kit/role-main.ts';
import { serveSockets } from '../courses/sockets/socket-server.ts';
import { headnodeRoutes } from './routes.ts';
import { HeadnodeService } from './service.ts';
import { logStrandedShards } from './stranded-shards.ts';

runRole('headnode', start);

async function start(context: RoleContext): Promise<{ stop(): Promise<void> }> {
  const { config, self, disk, access, logMessage } = context;
  const { ORRERY_BIND: bind, ORRERY_SECRET: secret } = config;
  let ready = false;
  const probe = await serveProbe(context, self, () => ready);
  const log = await openStoredLog({ disk, folder: `${config.ORRERY_DATA}/views`, node: self.node });
  const service = await HeadnodeService.open(context, log);
  const frames = await serveFrames({
    ...context,
    bind,
    port: config.ORRERY_PORT_FRAMES,
    onPeer: (connection, hello) => service.peers.accept(connection, hello),
    onRefused: service.monitor.refused.note,
  });
  const routes = [...service.gateway.routes, ...headnodeRoutes(service, context), service.monitor.hub.route];
  const http = await serveHttp({ bind, port: config.ORRERY_PORT_HTTP, node: self.node, secret, access, routes });
  const sockets = await serveSockets(context, service);
  const stopLogging = logStrandedShards(context, () => service.state);
  ready = true;
  const ports = { http: http.port, frames: frames.port, probe: probe.port };
  logMessage('info', 'ready', { ...ports, ...(sockets !== null && { sockets: sockets.port }) });
  return {
    async stop() {
      ready = false;
      stopLogging();
      await sockets?.close();
      await http.close();
      await frames.close();
      await service.stop();
      await probe.close();
    },
  };
}
