/** Tells the results of a project's last run from those that earlier runs left in its report. Pure. */
import type { Cell } from '../claims/cell.ts';
import type { ResilienceReport } from './report.ts';

/** The code may have changed since, so such a check counts in no headline or comparison. */
export const isEarlier = ({ isMerged, startedAtMs }: ResilienceReport, { atMs = startedAtMs }: Cell): boolean =>
  isMerged === true && atMs < startedAtMs;

export function withoutEarlier(report: ResilienceReport): ResilienceReport {
  const current = <Row extends { cells: Cell[] }>(row: Row): Row => ({
    ...row,
    cells: row.cells.filter((cell) => !isEarlier(report, cell)),
  });
  const { rows, services } = report;
  return { ...report, rows: rows.map(current), ...(services && { services: services.map(current) }) };
}
