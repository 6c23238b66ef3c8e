/** The test that finds the double booking of `examples/tickets`. */
import { callPanel, openProject } from '../../../shared/actions.ts';
import { openPage } from '../../../shared/stores/navigation-store.ts';
import { prepareTest } from '../resilience-store.ts';
import { chooseOnlyFault } from './Choice.tsx';

export const EXAMPLE = 'tickets';

/** Opens the example with its test filled in. The user starts it. */
export async function openExampleTest(): Promise<void> {
  const path = await callPanel('projects.example-folder', { name: EXAMPLE });
  if (path === undefined || !(await openProject({ path }))) return;
  const project = (await callPanel('cluster.picture', undefined))?.project;
  if (!project) return;
  chooseOnlyFault(project.name, 'cut');
  prepareTest({ requests: 'POST web:8000/buy?name={value}', reads: 'GET web:8000/bookings?name={value}' });
  openPage('resilience');
}
