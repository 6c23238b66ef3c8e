/** Connects load tests and sweeps to the open cluster or project. */
import { throwIfRefused } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import { awaitListening, countServed } from '../../compose/project/load-watch.ts';
import { panelLoadRunner } from '../../shared/load/load-handlers.ts';
import { saveCrashedRun } from '../../shared/load/stored-runs.ts';
import { controlOf, type ControlPorts } from '../../shared/sweep/controls.ts';
import { SweepService } from '../../shared/sweep/sweep-service.ts';
import type { PanelServices } from './panel-handlers.ts';

type Services = Pick<PanelServices, 'clusters' | 'projects' | 'journal' | 'store' | 'clock'>;

export async function openLoads(
  services: Services,
  connect: () => Client,
): Promise<Pick<PanelServices, 'loads' | 'sweeps'>> {
  const { projects, journal, store } = services;
  // A database that cannot be written is reported by the journal.
  await saveCrashedRun(store).catch(() => undefined);
  const loads = panelLoadRunner({
    ...services,
    countServed: (port) => projects.session && countServed(projects.session.taps, () => journal.snapshot(), port),
  });
  const ofProject: Omit<ControlPorts, 'client'> = {
    removeContainers: async (nodes) =>
      throwIfRefused(await projects.required().session.act(nodes, 'remove', 'scenario')),
    awaitListening: (...awaited) => awaitListening(projects.required().session.taps, ...awaited),
  };
  const sweeps = new SweepService({
    runner: loads,
    controlOf: (sweep, plan) => controlOf(sweep, plan, { client: connect(), ...ofProject }),
    system: () => (journal.snapshot().phase === 'running' ? journal.snapshot().cluster : null),
  });
  projects.beforeClosing(() => sweeps.close());
  return { loads, sweeps };
}
