/** Decides which Compose project a command means, and names it before anything happens to it. */
import type { Client, OpenProjectInput } from '#contract/contract.ts';
import { resolveProject, type ResolvedProject } from '../project/find-project.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';

type Output = Pick<CommandPorts, 'stderr'>;

/** Uses this command's variables, which may differ from those of a running Orrery. Throws as `resolveProject` does. */
export const chooseProject = async (client: Client, wanted: OpenProjectInput): Promise<ResolvedProject> =>
  resolveProject(await client.call('projects.list', undefined), wanted);

export function describeChoice({ name, neighbours }: ResolvedProject): string {
  const others = neighbours.length === 0 ? '' : ` (not ${neighbours.join(', ')}, from the same folder)`;
  return `project ${name}${others}`;
}

/** Prints which project is meant, and returns its name. */
export async function announceProject({ stderr }: Output, client: Client, wanted: OpenProjectInput): Promise<string> {
  const chosen = await chooseProject(client, wanted);
  stderr(`${describeChoice(chosen)}\n`);
  return chosen.name;
}

/** Whether a running Orrery has the wanted project open. If so, prints its name. */
export async function hasOpen({ stderr }: Output, client: Client, wanted: OpenProjectInput): Promise<boolean> {
  const { project, phase } = await client.call('cluster.picture', undefined);
  if (project === null || phase !== 'running') return false;
  const chosen = await chooseProject(client, wanted);
  if (chosen.found?.name !== project.name) return false;
  stderr(`${describeChoice(chosen)}\n`);
  return true;
}
