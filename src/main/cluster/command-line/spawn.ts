/**
 * The `spawn`, `kill` and `respawn` commands. Each sends its request and then waits for the effect. It first reads the
 * journal's position (`seq`), so that no event caused by the request is missed.
 */
import type { Command } from 'commander';
import { SPAWNABLE_ROLES } from '#protocol/roles.ts';
import { WORKERS_MAX } from '#contract/names.ts';
import { parseNames } from '#core/shared/input/parse-values.ts';
import { OrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { type NodeReport, reportNode } from '../../shared/command-line/cluster-report.ts';
import { describeRejectedNodes, EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import { withPanel } from '../../shared/command-line/panel-client.ts';
import type { RunAction, CommandPorts } from '../../shared/command-line/ports.ts';
import { scaleService } from '../../shared/command-line/scale-service.ts';
import { throwIfFailed, waitFor } from '../../shared/system/wait-for.ts';
import { wholeNumber } from '../../shared/command-line/whole-number.ts';

export function addNodeCommands(program: Command, act: RunAction): void {
  program
    .command('spawn')
    .description('start more nodes and wait until they are ready')
    .argument('<role>', `${SPAWNABLE_ROLES.join(', ')}, or a project's service`)
    .argument('[n]', 'number of nodes', wholeNumber(1, WORKERS_MAX), 1)
    .option('--host <name>', 'place the nodes on this host (home: this machine)')
    .option('--json', 'print the new nodes as JSON')
    .action((name: string, count: number, { host, json }: { host?: string; json?: true }) =>
      act((ports) =>
        withPanel(ports.home, async (client) => {
          const { seq, project } = await client.call('cluster.picture', undefined);
          const role = SPAWNABLE_ROLES.find((known) => known === name);
          if (project !== null || role === undefined)
            return scaleService(client, ports, name, (present) => present + count);
          const { nodes } = await client.call('nodes.spawn', { role, count, host });
          const reports = await untilReady(client, seq, nodes);
          ports.stdout(json ? `${JSON.stringify({ nodes: reports })}\n` : tabulate(reports));
        }),
      ),
    );
  program
    .command('kill')
    .description('kill nodes (SIGKILL) and wait until they are dead')
    .argument('<node...>', 'node names, as shown by ps')
    .action((nodes: string[]) => act((ports) => changeNodes(ports, 'nodes.kill', nodes, untilDead)));
  program
    .command('respawn')
    .description('restart nodes that are down, with their data, and wait until they are ready')
    .argument('<node...>', 'node names, as shown by ps')
    .action((nodes: string[]) =>
      act((ports) =>
        changeNodes(ports, 'nodes.respawn', nodes, async (...waitArgs) => tabulate(await untilReady(...waitArgs))),
      ),
    );
}

/** Timeout for nodes to become ready. Long enough for the engine to start the maximum number of nodes one at a time. */
const READY_LIMIT_MS = 600_000;

/**
 * Kills or respawns nodes. `waitForNodes` waits for the nodes whose request was accepted, and returns the text to
 * print.
 */
function changeNodes(
  { home, stdout, stderr }: CommandPorts,
  method: 'nodes.kill' | 'nodes.respawn',
  nodes: string[],
  waitForNodes: (client: Client, afterSeq: number, nodes: readonly string[]) => Promise<string>,
): Promise<ExitCode> {
  return withPanel(home, async (client) => {
    const { seq } = await client.call('cluster.picture', undefined);
    const outcomes = await client.call(method, { nodes: nodes.flatMap(parseNames) });
    const accepted = outcomes.filter(({ ok }) => ok).map(({ node }) => node);
    stdout(await waitForNodes(client, seq, accepted));
    stderr(describeRejectedNodes(outcomes));
    return accepted.length === outcomes.length ? EXIT.done : EXIT.failed;
  });
}

async function untilReady(client: Client, afterSeq: number, nodes: readonly string[]): Promise<NodeReport[]> {
  const targets = new Set(nodes);
  const snapshot = await waitFor(client, { afterSeq, limitMs: READY_LIMIT_MS }, (update) => {
    throwIfFailed(update.events, (node) => targets.has(node));
    throwIfHostLost(update.snapshot, targets);
    const ready = update.snapshot.nodes.filter(({ state }) => state === 'ready' || state === 'standby');
    return nodes.every((id) => ready.some(({ node }) => node === id));
  });
  return snapshot.nodes.filter(({ node }) => targets.has(node)).map(reportNode);
}

/** Throws if a target node is on an unreachable host. Such a node emits no events, so the wait would time out. */
function throwIfHostLost({ nodes, lostHosts = {} }: ClusterSnapshot, targets: ReadonlySet<string>): void {
  for (const { node, host = '', state } of nodes) {
    const reason = lostHosts[host];
    if (reason !== undefined && state !== 'ready' && targets.has(node))
      throw new OrreryError('host-unavailable', { host, reason });
  }
}

const tabulate = (reports: readonly NodeReport[]): string =>
  reports.map(({ id, state }) => `${id} ${state}\n`).join('');

const TOMBSTONE_LIMIT_MS = 30_000;

async function untilDead(client: Client, afterSeq: number, nodes: readonly string[]): Promise<string> {
  const exited = new Set<string>();
  await waitFor(client, { afterSeq, limitMs: TOMBSTONE_LIMIT_MS }, ({ events, snapshot }) => {
    // The master and the headnode restart immediately, so a snapshot may never show them as `dead`. Check for exit
    // events too.
    for (const { body } of events) if (body.type === 'node-exited') exited.add(body.node);
    for (const { node, state } of snapshot.nodes) if (state === 'dead') exited.add(node);
    return nodes.every((node) => exited.has(node));
  });
  return nodes.map((node) => `${node} killed\n`).join('');
}
