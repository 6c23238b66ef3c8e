/** The examples whose test is filled in. */
import type { AnyFault } from '#core/compose/resilience/recording/events.ts';
import { callPanel, openProject } from '../../../shared/actions.ts';
import { openPage } from '../../../shared/stores/navigation-store.ts';
import { prepareTest } from '../resilience-store.ts';
import { chooseFaults } from './Choice.tsx';

export type ExampleTest = {
  name: 'orders';
  faults: AnyFault[];
  inputs: Parameters<typeof prepareTest>[1];
};

export const EXAMPLE_TESTS: readonly ExampleTest[] = [
  {
    name: 'orders',
    faults: ['cut', 'twice', 'pair'],
    inputs: { requests: 'POST web:8000/order\nPOST web:8000/pay\nPOST web:8000/cancel' },
  },
];

/** Opens the example with its test filled in. The user starts it. */
export async function openExampleTest({ name, faults, inputs }: ExampleTest): Promise<void> {
  const path = await callPanel('projects.example-folder', { name });
  if (path === undefined || !(await openProject({ path }))) return;
  const project = (await callPanel('cluster.picture', undefined))?.project;
  if (!project) return;
  chooseFaults(project.name, faults);
  prepareTest(project.name, inputs);
  openPage('resilience');
}
