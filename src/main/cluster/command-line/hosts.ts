/** `hosts`: manages the additional Docker hosts that run nodes. */
import type { Command } from 'commander';
import type { CallMethod, InputOf, OutputOf } from '#contract/contract.ts';
import { HOME_HOST } from '#core/shared/state/node-names.ts';
import { printChecks } from '../../shared/command-line/doctor.ts';
import { withAnyPanel } from '../../shared/command-line/panel-client.ts';
import type { RunAction, CommandPorts } from '../../shared/command-line/ports.ts';

export function addHostsCommands(program: Command, act: RunAction): void {
  const hosts = program.command('hosts').description('run one cluster on several Docker hosts');
  hosts
    .command('add')
    .description('add a Docker host; the next cluster also runs nodes on it')
    .argument('<name>', 'name for the host')
    .argument('<docker>', 'Docker context or address: ssh://user@host, tcp://host:2376 (with TLS)')
    .option('--address <ip>', 'address advertised to the other hosts (default: that of its Docker endpoint)')
    .option('--json', 'print the findings as JSON')
    .action((name: string, docker: string, { address, json }: { address?: string; json?: true }) =>
      act(async (ports) => printChecks(ports, await callAnyPanel(ports, 'hosts.add', { name, docker, address }), json)),
    );
  hosts
    .command('list')
    .description('list the hosts and their status')
    .option('--json', 'print them as JSON')
    .action(({ json }: { json?: true }) =>
      act(async (ports) => {
        const hostList = await callAnyPanel(ports, 'hosts.list', undefined);
        if (json) return ports.stdout(`${JSON.stringify({ hosts: hostList })}\n`);
        for (const { name, docker, address, trouble: hostError } of hostList)
          ports.stdout(
            `${name} ${address} ${docker} ${hostError === null ? 'answers' : `does not answer: ${hostError}`}\n`,
          );
      }),
    );
  hosts
    .command('remove')
    .description("remove a host and Orrery's resources on it")
    .argument('<name>', 'host name, as shown by hosts list')
    .option('--force', 'remove it even if it has nodes or kept data, or is not responding')
    .action((name: string, { force }: { force?: true }) =>
      act(async (ports) => {
        const remaining = await callAnyPanel(ports, 'hosts.remove', { name, isForced: force === true });
        ports.stdout(`removed ${name}\n`);
        for (const { host, containers } of remaining)
          ports.stdout(
            `${host === HOME_HOST ? 'this machine' : host} stays in the Swarm: leaving would disconnect ` +
              `${containers.join(', ')}. Stop them, then run on that host: docker swarm leave --force\n`,
          );
      }),
    );
  hosts
    .command('doctor')
    .description('check a host and its connection to this machine, and suggest fixes')
    .argument('<name>', 'host name, as shown by hosts list')
    .option('--json', 'print the findings as JSON')
    .action((name: string, { json }: { json?: true }) =>
      act(async (ports) => printChecks(ports, await callAnyPanel(ports, 'hosts.examine', { name }), json)),
    );
}

/** Calls the running panel, or a temporary one if there is none. */
function callAnyPanel<M extends CallMethod>(ports: CommandPorts, method: M, input: InputOf<M>): Promise<OutputOf<M>> {
  return withAnyPanel(ports, (client) => client.call(method, input));
}
