/** What the table of writes shows in each cell. Pure. */
import { isExcluded, type WriteCell, type WriteRow } from '#core/compose/resilience/experiments/model/write-row.ts';
import { WRITE_FAULTS, type WriteFault } from '#core/compose/resilience/recording/experiment-events.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { knownWrites } from '#core/compose/resilience/result/write-retest.ts';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import type { MessageKey } from '../../messages/i18n.ts';

/** `pending` is shown while there is no `cell`. */
type Check = { fault: WriteFault; cell: WriteCell | undefined; isEarlier: boolean; pending: MessageKey };
export type GridRow = Pick<WriteRow, 'request' | 'changes'> & { reason: WriteRow['reason']; checks: Check[] };

/**
 * The writes of the run in progress, or else of the last one, and the weak spots that earlier runs left open. If
 * `isOutdated`, a later run has begun, so all of `report` is earlier.
 */
export function writeGridOf(
  report: ResilienceReport,
  progress: ResilienceProgress | null,
  isOutdated: boolean,
): { faults: WriteFault[]; rows: GridRow[] } {
  const current = progress?.report ?? (isOutdated ? undefined : report);
  const earlier = current === report ? (report.sandbox?.earlier ?? []) : knownWrites(report);
  const [own, planned] = [current?.writes?.filter((row) => !isExcluded(row)) ?? [], current?.sandbox?.faults ?? []];
  const shown = earlier.flatMap(({ cells }) => cells.map(({ fault }) => fault));
  const faults = WRITE_FAULTS.filter((fault) => planned.includes(fault) || shown.includes(fault));
  const requests = new Set([...own, ...earlier.filter(({ cells }) => cells.length > 0)].map(({ request }) => request));
  const rows = [...requests].map((request): GridRow => {
    const now = own.find((row) => row.request === request);
    const before = earlier.filter((row) => row.request === request);
    const checks = faults.map((fault): Check => {
      const cell = now?.cells.find((one) => one.fault === fault);
      const isDue = progress !== null && now !== undefined && now.reason === undefined && planned.includes(fault);
      const isRunning = progress?.trial?.fault === fault && progress.trial.edge === request;
      const pending = isDue ? (isRunning ? 'resilience.testing' : 'resilience.queued') : 'resilience.not-tested';
      if (cell !== undefined || isDue) return { fault, cell, isEarlier: false, pending };
      const old = before.flatMap(({ cells }) => cells).find((one) => one.fault === fault);
      return { fault, cell: old, isEarlier: true, pending };
    });
    return { request, changes: (now ?? before[0])?.changes ?? [], reason: now?.reason, checks };
  });
  return { faults, rows: faults.length === 0 ? [] : rows };
}
