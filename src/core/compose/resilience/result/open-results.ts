/** What a run leaves for its user to do. Pure. */
import { lacksVerdict } from '../experiments/model/write-row.ts';
import type { Finding } from './finding.ts';
import { findingsOf } from './findings.ts';
import type { ResilienceReport } from './report.ts';

/** What may be intended fails no run by itself. */
export const certainFindingsOf = (report: ResilienceReport): Finding[] =>
  findingsOf(report).filter(({ isToReview }) => !isToReview);

export const writesWithoutVerdict = ({ writes = [], sandbox }: ResilienceReport): string[] =>
  sandbox?.faults.length === 0 ? [] : writes.filter(lacksVerdict).map(({ request }) => request);
