/** The `ps` command: lists the nodes of the running cluster, or the containers and connections of the open project. */
import type { Command } from 'commander';
import { describeCluster, reportCluster, tabulateConnections, tabulateNodes } from './cluster-report.ts';
import { callPanel } from './panel-client.ts';
import type { RunAction } from './ports.ts';

export function addPsCommand(program: Command, act: RunAction): void {
  program
    .command('ps')
    .description('list the nodes of the running cluster')
    .option('--json', 'print the cluster as JSON')
    .action(({ json }: { json?: true }) =>
      act(async ({ home, stdout }) => {
        const snapshot = await callPanel(home, 'cluster.picture', undefined);
        const report = reportCluster(snapshot);
        const connections = snapshot.project === null ? [] : await callPanel(home, 'projects.connections', undefined);
        const text = [describeCluster(snapshot), tabulateNodes(snapshot), ...tabulateConnections(connections)];
        if (json) stdout(`${JSON.stringify(report.project === undefined ? report : { ...report, connections })}\n`);
        else stdout(`${text.join('\n')}\n`);
      }),
    );
}
