/** What scenarios need to know about Compose projects before they open one. */
import type { Client, OpenProjectInput } from '#contract/contract.ts';
import type { ScenarioProjects } from '../../shared/scenario/open-system.ts';
import { findComposeTool } from './compose-tool.ts';
import { exampleFolder } from './examples.ts';
import { locationOf, resolveProject } from './find-project.ts';

export const scenarioProjects: ScenarioProjects = { validate, isRunning, exampleFolder };

async function isRunning(client: Client, request: OpenProjectInput): Promise<boolean> {
  return Boolean(resolveProject(await client.call('projects.list', undefined), request).found?.running);
}

async function validate(client: Client, request: OpenProjectInput): Promise<void> {
  const resolved = resolveProject(await client.call('projects.list', undefined), request);
  // Validate the Compose files only if the scenario will start the project. A running project is normally reused. It is
  // restarted only if it is the open project and Orrery started it.
  const { project } = await client.call('cluster.picture', undefined);
  const { found } = resolved;
  if (found !== undefined && found.running > 0) {
    // `project.before` is the state in which Orrery found the project.
    const wasStartedByOrrery = project?.name === found.name && project.before !== 'running';
    if (!wasStartedByOrrery) return;
  }
  await (await findComposeTool()).run(locationOf(resolved), ['config', '-q']);
}
