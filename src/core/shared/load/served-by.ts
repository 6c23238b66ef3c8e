/** Which servers got a run's requests. */
import type { BarFigure } from '../chart/figure.ts';
import { populationOf } from './latency-counts.ts';
import type { LoadRun, ServerRequests } from './load-run.ts';
import type { ReportTranslate } from './report-texts.ts';

export const byName = (first: string, second: string): number => first.localeCompare(second, 'en', { numeric: true });

/**
 * The servers that shared the load: the replicas of `service` if it is given, or else of all replicated services.
 * Without replicas, the services behind the one that got the load. The counts include the warm-up, as a server's own do.
 */
export function serversOf(
  { served, seconds }: Pick<LoadRun, 'served' | 'seconds'>,
  service?: string,
): ServerRequests[] {
  const all = (served ?? workersOf(seconds)).toSorted((a, b) => byName(a.server, b.server));
  const isReplica = (server: ServerRequests): boolean =>
    all.filter((peer) => peer.service === server.service).length > 1;
  const choices = [
    all.filter((server) => server.service === service),
    all.filter(isReplica),
    all.filter(({ isEntry }) => !isEntry),
  ];
  return choices.find((servers) => servers.length > 0) ?? all;
}

function workersOf(seconds: LoadRun['seconds']): ServerRequests[] {
  const names = new Set(seconds.flatMap((row) => Object.keys(row.workers)));
  return [...names].map((server) => ({
    server,
    service: 'workers',
    requests: populationOf(seconds.map((row) => row.workers[server] ?? [])).succeeded,
  }));
}

export const servedNote = (servers: readonly ServerRequests[], t: ReportTranslate): string =>
  t(servers.some(({ isEstimate }) => isEstimate) ? 'served-estimated' : 'served-note');

/** Null if nothing tells who served the run. */
export function servedFigure(run: LoadRun, t: ReportTranslate): BarFigure | null {
  const servers = serversOf(run);
  if (servers.length === 0) return null;
  return {
    kind: 'bars',
    title: t('served-chart'),
    subtitle: servedNote(servers, t),
    xTitle: t('server'),
    yTitle: t('counts'),
    categories: servers.map(({ server }) => server),
    series: [{ name: run.name, values: servers.map(({ requests }) => requests) }],
  };
}
