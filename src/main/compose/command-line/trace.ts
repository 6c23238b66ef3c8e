/** `trace`: sends one request to a Compose project and prints its trace. */
import type { Command } from 'commander';
import type { Client, InputOf, OpenProjectInput } from '#contract/contract.ts';
import type { ResponseEnd } from '#contract/inputs.ts';
import { headersOf } from '#core/shared/load/plan-text.ts';
import { requestText } from '#core/compose/requests/request-text.ts';
import type { ExitCode } from '../../shared/command-line/exit.ts';
import { containerNamesIn } from '../../shared/scenario/open-system.ts';
import { collectHeader } from '../../shared/command-line/load.ts';
import { parseProjectArgument, withProject } from './open.ts';
import { withPanel } from '../../shared/command-line/panel-client.ts';
import type { RunAction, CommandPorts } from '../../shared/command-line/ports.ts';
import { BODY_HELP, readBodyOption } from '../../shared/command-line/request-body.ts';

type Options = { method?: string; body?: string; header: [string, string][]; json?: true };

const HELP = `
No instrumentation is needed. Calls are linked by trace ID if the project propagates one, otherwise by timing. Where a service
handled concurrent requests, such calls are marked (likely), or (doubtful) if another request fits nearly as well.`;

export function addTraceCommand(program: Command, act: RunAction): void {
  program
    .command('trace')
    .description('send one request to a Compose project and show its trace, with the time spent in each service')
    .argument('<address>', 'a service with its port and path, such as web:8000/orders, or a URL')
    .argument('[project]', 'project folder, Compose file, or the name of a running project (default: the open one)')
    .option('--method <method>', 'HTTP method (GET, or POST with a body)')
    .option('--body <text>', BODY_HELP)
    .option('--header <name: value>', 'HTTP header; repeatable', collectHeader, [])
    .option('--json', 'print the tree as JSON')
    .addHelpText('after', HELP)
    .action((address: string, project: string | undefined, { method, body, header, json }: Options) => {
      const request = {
        address,
        method: method ?? (body === undefined ? 'GET' : 'POST'),
        headers: headersOf(header),
        ...readBodyOption(body),
      };
      const opened = project === undefined ? null : parseProjectArgument(project);
      return act((ports) => trace(ports, request, { project: opened, json }));
    });
}

/** Sends the request and prints its trace. If `project` is null, uses the project open in the running panel. */
async function trace(
  ports: CommandPorts,
  input: InputOf<'requests.send'>,
  { project, json }: { project: OpenProjectInput | null; json: true | undefined },
): Promise<ExitCode | void> {
  const send = async (client: Client, signal?: AbortSignal): Promise<void> => {
    const { status, request, response } = await client.call(
      'requests.send',
      input,
      signal === undefined ? {} : { signal },
    );
    if (json) ports.stdout(`${JSON.stringify({ status, request, response })}\n`);
    else ports.stdout(`${requestText(request)}\n${describeResponse(response)}\n`);
  };
  if (project === null) return withPanel(ports.home, (client) => send(client));
  // `asked` names the containers that the request needs. The project is not started if it lacks one of them.
  return withProject(ports, { ...project, asked: containerNamesIn([input.address]) }, ({ client, signal }) =>
    send(client, signal),
  );
}

function describeResponse({ outcome, status }: ResponseEnd): string {
  switch (outcome) {
    case 'complete':
      return `responded with ${status}`;
    case 'truncated':
      return `failed: the response (status ${status}) was truncated`;
    case 'no-response':
      return 'failed: no response';
    case 'unfinished':
      return status === null ? 'timed out: no response' : `timed out: the response (status ${status}) has not ended`;
  }
}
