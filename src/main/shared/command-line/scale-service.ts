/** `orrery scale` and `orrery spawn` for a service of the open project. */
import type { Client } from '#contract/contract.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import type { CommandPorts } from './ports.ts';

export const REPLICAS_MAX = 100;

/** `countOf` gets the present number of replicas. Throws `bad-usage` without such a service. */
export async function scaleService(
  client: Client,
  ports: CommandPorts,
  service: string,
  countOf: (present: number) => number,
): Promise<void> {
  const { project, nodes } = await client.call('cluster.picture', undefined);
  if (project === null)
    throwUsageError(
      `${service} is no service, because no project is open; the cluster has the roles worker and datanode`,
    );
  const count = countOf(nodes.filter((node) => node.service?.service === service).length);
  await client.call('projects.scale', { service, count });
  ports.stderr(`${service} has ${count} ${count === 1 ? 'replica' : 'replicas'}\n`);
}
