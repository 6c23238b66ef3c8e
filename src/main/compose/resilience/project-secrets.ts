/** Reads the values with which a project may check a webhook's signature. They must stay in memory. */
import { variablesAt } from '../project/project-name.ts';
import type { ProjectSession } from '../project/project-session.ts';

const isSecret = (variable: string): boolean => /secret|key|token/i.test(variable);

/** An application may also load the `.env` file of a mounted folder by itself. */
export async function secretsOf({ containers, stores, project: { folder } }: ProjectSession): Promise<string[]> {
  const launches = await Promise.allSettled(containers.map(async ({ node }) => stores.launchOf(node, { isSecret })));
  const environments = [
    ...launches.flatMap((launch) => (launch.status === 'fulfilled' ? [launch.value.env] : [])),
    ...(folder === null ? [] : [variablesAt({ folder, files: [] }, {})]),
  ];
  return [...new Set(environments.flatMap((variables) => Object.values(variables)))].flatMap((value) => value || []);
}
