/** The endpoints that master and headnode have in common. */
import { allowedOriginsBody, detectorBody, drainBody, engineEventBody } from '../../shared/protocol/control.ts';
import type { DetectorChange, MonitorEngineEvent } from '../../shared/protocol/control.ts';
import { faultResponse, faultsBody } from '../../shared/protocol/faults.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import type { DetectorParameters, Member, StoreStatus } from '../../shared/protocol/stream.ts';
import type { Route } from './http/http-types.ts';
import { sendFaultCommand } from './probe-client.ts';
import type { RoleContext } from './role-main.ts';

/** The part of a master or headnode that these routes use. */
export type Monitored = {
  dispatch(event: MonitorEngineEvent): void;
  members(): Member[];
  /** Returns whether the record store can serve requests. Only the headnode implements this. */
  store?(): StoreStatus;
  /** Stops assigning work to a member, which leaves when it has finished. Throws `unknown-node`. */
  drain(node: string): void;
  /** `host:port` of a member's probe port; null for an unknown or external node. */
  probeOf(node: string): string | null;
  detector(): DetectorParameters;
  /** Changes some of the failure detector's parameters. Resolves with all of them once the change is durable. */
  setDetector(change: DetectorChange): Promise<DetectorParameters>;
};

export const monitorRoutes = (monitor: Monitored, context: RoleContext): Route[] => [
  ...memberRoutes(monitor, context),
  ...controlRoutes(monitor, context),
];

function memberRoutes(monitor: Monitored, { self, metrics }: RoleContext): Route[] {
  return [
    {
      method: 'GET',
      path: '/health',
      summary: 'Health of this node, and a count of its members by health',
      handle() {
        const members: Record<string, number> = {};
        for (const { health } of monitor.members()) members[health] = (members[health] ?? 0) + 1;
        const store = monitor.store?.();
        const isServing = store === undefined || store.state === 'serving';
        const { node, role, incarnation } = self;
        const json = { status: isServing ? 'healthy' : 'views-lost', node, role, incarnation, members, store };
        return { status: isServing ? 200 : 503, json };
      },
    },
    {
      method: 'GET',
      path: '/metrics',
      summary: 'Metrics in the text format of Prometheus',
      handle: () => ({
        status: 200,
        headers: { 'Content-Type': 'text/plain; version=0.0.4; charset=utf-8' },
        body: metrics.render(),
      }),
    },
    {
      method: 'POST',
      path: '/control/drain',
      summary: 'Drain a node: a worker finishes its tasks, the copies of a datanode move to others; then it leaves',
      control: true,
      body: drainBody,
      async handle(request) {
        const { node } = await request.readJson(drainBody);
        monitor.drain(node);
        return { status: 202, json: { node } };
      },
    },
  ];
}

function controlRoutes(monitor: Monitored, { self, faults, access }: RoleContext): Route[] {
  return [
    {
      method: 'GET',
      path: '/control/detector',
      summary: 'The parameters of the failure detector',
      control: true,
      handle: () => ({ status: 200, json: monitor.detector() }),
    },
    {
      method: 'POST',
      path: '/control/detector',
      summary: 'Change parameters of the failure detector, on all nodes; survives restarts',
      control: true,
      body: detectorBody,
      handle: async (request) => ({
        status: 200,
        json: await monitor.setDetector(await request.readJson(detectorBody)),
      }),
    },
    {
      method: 'POST',
      path: '/control/origins',
      summary: 'Set the origins whose pages may call this node from a browser',
      control: true,
      body: allowedOriginsBody,
      async handle(request) {
        const { origins } = await request.readJson(allowedOriginsBody);
        access.origins = new Set(origins);
        return { status: 204 };
      },
    },
    {
      method: 'POST',
      path: '/control/engine-event',
      summary: 'The engine saw a container start or exit',
      control: true,
      body: engineEventBody,
      async handle(request) {
        const { node, type, atMs } = await request.readJson(engineEventBody);
        monitor.dispatch({ kind: 'engine-event', node, type, atMs });
        return { status: 204 };
      },
    },
    {
      method: 'POST',
      path: '/control/faults',
      summary: 'Inject temporary faults into the messages or the disk of a node, and measure them',
      control: true,
      body: faultsBody,
      responses: { 200: faultResponse, 404: 'no such node here' },
      async handle(request) {
        const { node, order } = await request.readJson(faultsBody);
        if (node === self.node) return { status: 200, json: await faults.execute(order) };
        const address = monitor.probeOf(node);
        if (address === null) throw new OrreryError('unknown-node', { node });
        return { status: 200, json: await sendFaultCommand({ node, address, secret: self.secret, order }) };
      },
    },
  ];
}
