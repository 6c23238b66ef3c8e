/** Divides the faults of a sandbox between its experiments and the run under traffic that follows them. Pure. */
import { FAULT_NAMES, type AnyFault, type FaultName } from '../recording/events.ts';
import { WRITE_FAULTS, type WriteFault } from '../recording/experiment-events.ts';

/** Whether a fault shows anything without a write. */
export const isOutage = (fault: AnyFault): fault is FaultName =>
  fault === 'cut' || !WRITE_FAULTS.includes(fault as WriteFault);

/** `only` names connections or services, which only the run under traffic has. */
export function sandboxFaults(
  chosen: readonly AnyFault[] = [...FAULT_NAMES, 'pair'],
  only: readonly string[] = [],
): { ofWrites: WriteFault[]; underTraffic: FaultName[] } {
  const ofWrites = only.length > 0 ? [] : WRITE_FAULTS.filter((fault) => chosen.includes(fault));
  const hasOutages = chosen.some((fault) => !ofWrites.includes(fault as WriteFault));
  // A pool that leaks and a crash show only when many calls are cut, reads among them.
  const needsTraffic = (fault: FaultName): boolean =>
    hasOutages && (fault === 'cut' || !ofWrites.includes(fault as WriteFault));
  return { ofWrites, underTraffic: FAULT_NAMES.filter((fault) => chosen.includes(fault) && needsTraffic(fault)) };
}
