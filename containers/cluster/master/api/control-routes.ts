/** The master's /control routes: membership and failure-detector routes shared with the headnode, plus its settings. */
import type { z } from 'zod';
import { monitorRoutes } from '../../kit/monitor-routes.ts';
import type { Route } from '../../kit/http/http-types.ts';
import { balancerBody } from '../../../shared/protocol/balancing.ts';
import type { RoleContext } from '../../kit/role-main.ts';
import { linesBody } from '../../../shared/protocol/control.ts';
import { autoscalerBody } from '../../../shared/protocol/autoscaler.ts';
import { orderSettingsBody } from '../../../shared/protocol/external.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import { isGone } from '../../membership/membership.ts';
import type { MasterCoreRequest } from '../decisions/core-types.ts';
import type { MasterService } from '../service/master-service.ts';

export function controlRoutes(service: MasterService, context: RoleContext): Route[] {
  return [
    ...tuningRoutes(service),
    ...monitorRoutes(
      {
        dispatch: (event) => service.dispatch(event),
        members: () => service.members(),
        drain(node) {
          const member = service.state.membership.members.get(node);
          if (member === undefined || isGone(member)) throw new OrreryError('unknown-node', { node });
          service.dispatch({ kind: 'drain', node });
        },
        probeOf: (node) => service.state.membership.members.get(node)?.probe ?? null,
        detector: () => service.state.settings.phi,
        async setDetector(change) {
          await service.request('set', { kind: 'set-detector', change });
          return service.state.settings.phi;
        },
      },
      context,
    ),
  ];
}

type Tunable = 'orders' | 'balancer' | 'lines' | 'autoscaler';

/**
 * Routes for settings that can change at runtime: fruit orders (a course exercise), the balancer, line mode (the
 * line-based TCP protocol) and the autoscaler. Each response contains all current values.
 */
function tuningRoutes(service: MasterService): Route[] {
  const currentValue = {
    orders: () => service.state.settings.orders,
    balancer: () => service.state.settings.balancer,
    lines: () => service.state.settings.lineMode,
    autoscaler: () => service.autoscaler(),
  };
  const getRoute = (name: Tunable, summary: string): Route => {
    const handle = () => ({ status: 200, json: currentValue[name]() });
    return { method: 'GET', path: `/control/${name}`, summary, control: true, handle };
  };
  const postRoute = (name: Tunable, summary: string, body: z.ZodType): Route => ({
    method: 'POST',
    path: `/control/${name}`,
    summary: `${summary}; survives restarts`,
    control: true,
    body,
    async handle(request) {
      const change = await request.readJson(body);
      await service.request('set', { kind: `set-${name}`, change } as MasterCoreRequest);
      return { status: 200, json: currentValue[name]() };
    },
  });
  return [
    postRoute(
      'orders',
      'Fruit orders: range of the execution times, and whether built-in workers take them',
      orderSettingsBody,
    ),
    getRoute('balancer', 'Settings of the load balancer'),
    postRoute('balancer', 'Change the settings of the load balancer', balancerBody),
    postRoute('lines', 'Set whether quit in line mode stops the cluster', linesBody),
    getRoute('autoscaler', 'Status of the autoscaler'),
    postRoute('autoscaler', 'Switch the autoscaler on or off, or change its parameters', autoscalerBody),
  ];
}
