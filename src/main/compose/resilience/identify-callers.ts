/** Identifies the client programs that have weak spots, so that the report can name the settings to change. */
import type { Client } from '#contract/contract.ts';
import { presentSettings } from '#core/compose/resilience/advice/present-settings.ts';
import { identifyCaller, type IdentifiedCaller } from '#core/compose/resilience/advice/settings.ts';
import type { ConnectionRow, ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { isDown } from '#core/shared/state/cluster-snapshot.ts';
import { readSources } from './source-files.ts';

type Connection = Pick<ConnectionRow, 'from' | 'to' | 'port' | 'protocol'>;

/** The connections that have a weak spot, or whose caller has one. */
export function weakConnections({ rows, services = [] }: ResilienceReport): Connection[] {
  const isWeak = ({ cells }: Pick<ConnectionRow, 'cells'>): boolean => cells.some(({ state }) => state === 'weak');
  return rows.filter((row) => isWeak(row) || services.some((one) => one.service === row.from && isWeak(one)));
}

/** Identifies the program behind each connection. Never rejects. */
export const identifyCallers = (client: Client, rows: readonly Connection[]): Promise<IdentifiedCaller[]> =>
  rows.length === 0 ? Promise.resolve([]) : identify(client, rows).catch(() => []);

const sourcesOf = async (client: Client, node: string, folder: string | null | undefined): Promise<string[]> =>
  folder ? readSources(await client.call('projects.sources', { node }), folder) : [];

async function identify(client: Client, rows: readonly Connection[]): Promise<IdentifiedCaller[]> {
  const { nodes, project } = await client.call('cluster.picture', undefined);
  const replicasOf = (name: string) => nodes.filter(({ node, service }) => (service?.service || node) === name);
  const connections = await client.call('projects.connections', undefined);
  const callers: IdentifiedCaller[] = [];
  for (const [from, callerRows] of Map.groupBy(rows, (row) => row.from)) {
    const replicas = replicasOf(from);
    const replica = replicas.find((one) => !isDown(one)) ?? replicas[0];
    if (replica === undefined) continue;
    const programs = await client.call('projects.programs', { node: replica.node });
    let sources: string[] | undefined;
    for (const { to, port, protocol } of callerRows) {
      const callees = new Set(replicasOf(to).map(({ node }) => node));
      const withClientName = connections.find(
        (one) => one.from === replica.node && callees.has(one.to) && one.port === port && one.client !== undefined,
      );
      const image = replica.service?.image ?? '';
      const identification = identifyCaller({ ...programs, protocol, image, client: withClientName?.client ?? null });
      if (identification === null) continue;
      sources ??= await sourcesOf(client, replica.node, project?.folder).catch(() => []);
      const present = presentSettings(identification, sources);
      callers.push({ from, to, port, ...identification, ...(present.length > 0 && { present }) });
    }
  }
  return callers;
}
