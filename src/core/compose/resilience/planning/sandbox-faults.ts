/** Divides the faults of a sandbox between its experiments and the run under traffic that follows them. Pure. */
import { FAULT_NAMES, isTrafficFault, TRAFFIC_FAULTS, type AnyFault, type FaultName } from '../recording/events.ts';
import { WRITE_FAULTS, type WriteFault } from '../recording/experiment-events.ts';

/** Whether a fault shows anything without a write. */
export const isOutage = (fault: AnyFault): fault is FaultName => isTrafficFault(fault);

/** `only` names connections or services, which only the run under traffic has. */
export function sandboxFaults(
  chosen: readonly AnyFault[] = [...FAULT_NAMES, 'pair'],
  only: readonly string[] = [],
): { ofWrites: WriteFault[]; underTraffic: FaultName[] } {
  const ofWrites = only.length > 0 ? [] : WRITE_FAULTS.filter((fault) => chosen.includes(fault));
  const hasOutages = chosen.some((fault) => fault !== 'cut' && isOutage(fault));
  // A pool that leaks and a crash show only when many calls are cut, reads among them.
  const needsTraffic = only.length > 0 || hasOutages;
  return { ofWrites, underTraffic: TRAFFIC_FAULTS.filter((fault) => needsTraffic && chosen.includes(fault)) };
}
