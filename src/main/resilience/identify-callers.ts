/** Identifies the client programs that have weak spots, so that the report can name the settings to change. */
import type { Client } from '#contract/contract.ts';
import { identifyCaller, type IdentifiedCaller } from '#core/resilience/advice/settings.ts';
import type { ConnectionRow, ResilienceReport } from '#core/resilience/report/report.ts';
import { isDown } from '#core/state/cluster-snapshot.ts';

/** Identifies the program behind each connection that has a weak spot, or whose caller has one. Never rejects. */
export function identifyCallers(
  client: Client,
  { rows, services = [] }: ResilienceReport,
): Promise<IdentifiedCaller[]> {
  const isWeak = ({ cells }: Pick<ConnectionRow, 'cells'>): boolean => cells.some(({ state }) => state === 'weak');
  const weakRows = rows.filter((row) => isWeak(row) || services.some((one) => one.service === row.from && isWeak(one)));
  return weakRows.length === 0 ? Promise.resolve([]) : identify(client, weakRows).catch(() => []);
}

async function identify(client: Client, rows: readonly ConnectionRow[]): Promise<IdentifiedCaller[]> {
  const { nodes } = await client.call('cluster.picture', undefined);
  const replicasOf = (name: string) => nodes.filter(({ node, service }) => (service?.service || node) === name);
  const connections = await client.call('projects.connections', undefined);
  const callers: IdentifiedCaller[] = [];
  for (const [from, callerRows] of Map.groupBy(rows, (row) => row.from)) {
    const replicas = replicasOf(from);
    const replica = replicas.find((one) => !isDown(one)) ?? replicas[0];
    if (replica === undefined) continue;
    const programs = await client.call('projects.programs', { node: replica.node });
    for (const { to, port, protocol } of callerRows) {
      const callees = new Set(replicasOf(to).map(({ node }) => node));
      const withClientName = connections.find(
        (one) => one.from === replica.node && callees.has(one.to) && one.port === port && one.client !== undefined,
      );
      const image = replica.service?.image ?? '';
      const identification = identifyCaller({ ...programs, protocol, image, client: withClientName?.client ?? null });
      if (identification !== null) callers.push({ from, to, port, ...identification });
    }
  }
  return callers;
}
