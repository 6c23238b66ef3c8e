/** What the Resilience page shows of the audit, and what it must ask for again. Pure. */
import { isMarked, isWrite } from '#core/compose/workload/marked-request.ts';
import { parseRequests } from '#core/compose/workload/parse-requests.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';
import { isAuditScope } from '#core/compose/resilience/audit/summary.ts';
import type { RequestCheck } from '#core/compose/resilience/facts/preflight.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { t } from '../messages/i18n.ts';
import { translate } from './resilience-view.ts';

type Audited = Pick<ResilienceReport, 'audit'> | null;

/** The requests of the input. Text that is still being typed may be invalid, and then has none. */
export function requestsIn(text: string): RequestSpec[] {
  try {
    return parseRequests(text);
  } catch {
    return [];
  }
}

export const writesIn = (text: string): RequestSpec[] => requestsIn(text).filter(isWrite);

/** Why these reads cannot be used; null if they can. */
export const readsProblem = (reads: readonly RequestSpec[], requests: readonly RequestSpec[]): string | null =>
  reads.length > 0 && !requests.some(isMarked) ? t('resilience.reads-need-mark', { mark: '{value}' }) : null;

/** Where a request is audited, and the sentences on what was left out. The audit names a request without its host. */
export function scopeOf({ request }: RequestCheck, notes: readonly ResilienceMessage[]) {
  const name = request.replace(/ [^/]*/, ' ');
  const own = notes.filter((note) => isAuditScope(note) && note.values?.['request'] === name);
  const places = own.find(({ text }) => text === 'resilience.audit.destinations');
  return {
    places: String(places?.values?.['places'] ?? ''),
    leftOut: own.filter((note) => note !== places).map(translate),
  };
}

/** The destinations that a run was told to leave out, one per line. */
export function ignoredIn(report: Audited): string {
  const rejected = report?.audit?.requests.flatMap((request) => request.rejected) ?? [];
  return [...new Set(rejected.flatMap(({ key, reason }) => (reason === 'ignored' ? key : [])))].join('\n');
}

/** Whether a run counted through the application. Such a destination is named like `web: GET /orders`. */
export const usedReads = (report: Audited): boolean =>
  report?.audit?.requests.some(({ destinations }) => destinations.some(({ name }) => /: [A-Z]+ \//.test(name))) ??
  false;
