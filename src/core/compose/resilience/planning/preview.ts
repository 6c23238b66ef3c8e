/** What a run would restart and roughly how long it would take, before it has observed any traffic. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { OVERDUE_MS } from '../claims/earlier-wait.ts';
import { HOST, type ServiceEdge } from '../edge.ts';
import { isTrafficFault, SERVICE_FAULTS, type FaultName } from '../recording/events.ts';
import { FAULTS } from './faults.ts';

/** The observation and the restoration; and the trial of each write's copies. */
const [AROUND_RUN_MS, LEARNING_MS] = [15_000, 8_000];
/** Checks overlap only where no request meets both, which takes about this many connections for each. */
const CONNECTIONS_PER_LANE = 7;

/** `writes` is the number of write requests. */
type Choice = {
  connections: readonly (ServiceEdge & { protocol: string })[];
  faults: readonly FaultName[];
  writes: number;
};

export function previewRun({ connections, faults, writes }: Choice): { restarted: string[]; ms: number } {
  const tested = connections.filter(({ from, to }) => from !== OUTSIDE && from !== to);
  const servicesAt = (end: 'from' | 'to'): string[] =>
    [...new Set(tested.flatMap((one) => (one.to === OUTSIDE ? [] : one[end])))].filter((name) => name !== HOST);
  const checks = faults.filter(isTrafficFault).flatMap((fault): { ms: number; restarts?: string }[] => {
    const ms = FAULTS[fault].typicalMs;
    // Few connections have replicas to freeze.
    if (fault === 'frozen') return [];
    if (fault === 'restarted' || SERVICE_FAULTS.some((one) => one === fault))
      return servicesAt(fault === 'restarted' ? 'to' : 'from').map((restarts) => ({ ms, restarts }));
    // Clients of stores and brokers keep their connections open, and mostly lack a timeout.
    const isOutage = fault === 'hung' || fault === 'refused';
    return tested.map(({ protocol }) => ({ ms: isOutage && protocol !== 'http' ? OVERDUE_MS : ms }));
  });
  const checksMs = checks.reduce((sum, { ms }) => sum + ms, 0);
  const lanes = Math.max(1, tested.length / CONNECTIONS_PER_LANE);
  return {
    restarted: [...new Set(checks.flatMap(({ restarts }) => restarts ?? []))].toSorted(),
    ms: Math.round(AROUND_RUN_MS + writes * LEARNING_MS + checksMs / lanes),
  };
}
