/** The `orrery doctor` check of whether Docker's kernel supports network faults on Compose projects. */
import { verbatim, findingMessage } from '#core/shared/doctor/findings.ts';
import { passed, finding, unknown, type CheckOutcome } from '../../shared/finding.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { attachTap } from './tap.ts';

/**
 * Starts a tap (the sidecar that injects network faults) in an empty network namespace, and has it install a test rule
 * as a fault would.
 */
export async function checkFaultSupport(engine: Pick<ContainerEngine, 'taps' | 'image'>): Promise<CheckOutcome> {
  const { taps } = engine;
  if (taps === undefined) return unknown(findingMessage('finding.network-faults.no-docker'));
  if ((await engine.image())?.present === false) return unknown(findingMessage('finding.network-faults.no-image'));
  const tap = await attachTap({ host: { startTap: () => taps.startIsolatedTap() }, container: null });
  try {
    const reason = await tap.probe();
    if (reason === null) return passed(findingMessage('finding.network-faults.supported'));
    return finding(false, verbatim(`kernel: ${reason}`), findingMessage('finding.network-faults.fix'));
  } finally {
    await tap.close();
  }
}
