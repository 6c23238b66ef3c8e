/** Estimates how often a run will send a write, before its checks are planned. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { connectionKey, edgeFilter, serviceSubject, type ServiceEdge } from '../edge.ts';
import { CONNECTION_FAULTS, SERVICE_FAULTS, type FaultName, type TrafficFault } from '../recording/events.ts';
import { FAULTS } from './faults.ts';

export type RunSize = { faults: readonly FaultName[]; only: readonly string[]; perSecond: number };

/** The observation and the restoration. */
const WITHOUT_FAULT_MS = 15_000;
/** A run in which no connection or service gets a fault sends its copies one by one. */
const SINGLE_COPIES = 40;

export function expectedCopies({ faults, only, perSecond }: RunSize, connections: readonly ServiceEdge[]): number {
  const calls = connections.filter(({ from }) => from !== OUTSIDE);
  const durationMs = (names: readonly TrafficFault[], subjects: readonly ServiceEdge[]): number =>
    new Set(subjects.filter(edgeFilter(only)).map(connectionKey)).size *
    names.reduce((sum, name) => sum + (faults.includes(name) ? FAULTS[name].typicalMs : 0), 0);
  const services = calls.map(({ from }) => serviceSubject(from));
  const faultMs = durationMs(CONNECTION_FAULTS, calls) + durationMs(SERVICE_FAULTS, services);
  return faultMs === 0 ? SINGLE_COPIES : Math.ceil((perSecond * (WITHOUT_FAULT_MS + faultMs)) / 1_000);
}
