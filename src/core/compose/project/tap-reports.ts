/** Filters and converts what the taps report. Pure. */
import type { EdgeCount } from '#protocol/stream.ts';
import type { TapFlow, TapReport } from '#protocol/tap.ts';
import type { Connection } from '../../shared/services/traffic.ts';

export function withoutPeers(
  report: TapReport,
  isHidden: (ends: Pick<TapFlow, 'direction' | 'peer'>) => boolean,
): TapReport {
  const [flows, requests] = [
    report.flows.filter((one) => !isHidden(one)),
    report.requests?.filter((one) => !isHidden(one)),
  ];
  return { ...report, flows, ...(requests && { requests }) };
}

export const reachablePortsIn = ({ listeners = [], ownPorts = [] }: TapReport): number[] =>
  listeners.flatMap(({ transport, port }) => (transport === 'tcp' && !ownPorts.includes(port) ? port : []));

/**
 * Converts a connection's counters to one edge per direction. Messages that the server pushes count on the reverse
 * edge.
 */
export function edgesOf({ from, to, requests, pushed, failed, waiting }: Connection): EdgeCount[] {
  const sent = requests - pushed;
  const forward = { from, to, sent, ok: sent - failed, failed, inFlight: waiting };
  return pushed === 0 ? [forward] : [forward, { from: to, to: from, sent: pushed, ok: pushed, failed: 0, inFlight: 0 }];
}
