/** Starts a retest, or leads to the steps that it still needs. */
import type { Finding } from '#core/compose/resilience/result/finding.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { clusterStore } from '../../../shared/stores/cluster-store.ts';
import { showsSetup, retest } from '../resilience-store.ts';
import { chooseFaults } from './Choice.tsx';

/** The element above the steps. */
export const SETUP_ID = 'resilience-setup';

export async function retestOrShowSetup(report: ResilienceReport, finding: Finding): Promise<void> {
  const faults = finding.writes?.faults ?? finding.weaknesses.map(({ fault }) => fault);
  const prepareSetup = (): void => chooseFaults(clusterStore.getState().snapshot.project?.name ?? '', faults);
  await retest(report, finding, prepareSetup);
  if (showsSetup()) document.getElementById(SETUP_ID)?.scrollIntoView({ block: 'start' });
}
