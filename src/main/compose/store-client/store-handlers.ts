/** Contract handlers for the data stores (databases) of the open project. */
import type { HandlersOf } from '#contract/contract.ts';
import type { Projects } from '../project/projects.ts';

export function storeHandlers(projects: Projects): HandlersOf<'stores'> {
  return {
    'stores.health': async () => ({ problem: await projects.required().session.storeMonitor.problem() }),
    'stores.execute': async ({ command, timeoutMs, ...server }) =>
      projects.required().session.stores.execute(server, command, timeoutMs),
  };
}
