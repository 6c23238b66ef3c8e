/** The `--json` form of a report, with its messages rendered in English. Pure. */
import { settingsFor } from '../advice/settings.ts';
import { isService, serviceSubject, type ServiceEdge } from '../edge.ts';
import { message } from '../message.ts';
import { describeCell, type Cell } from '../claims/cell.ts';
import { fixesOf, unconfirmedIn } from '../result/comparison.ts';
import { coverageOf, summaryOf } from '../result/coverage.ts';
import { fixLine, unconfirmedLine } from './report-text.ts';
import { findingsOf } from '../result/findings.ts';
import { remedyOf } from '../result/remedy.ts';
import { weaknessesOf, type ResilienceReport } from '../result/report.ts';
import { englishText, joinMessages } from '../texts/texts.ts';

function cellJson(report: ResilienceReport, edge: ServiceEdge, cell: Cell) {
  const { fault, state, operations, patience, recoveredMs, otherAttempts } = cell;
  return {
    fault,
    state,
    operations,
    patience,
    recoveredMs,
    text: joinMessages(describeCell(cell)),
    weaknesses: cell.weaknesses.map((weakness) => ({
      kind: weakness.kind,
      sentence: englishText(weakness.said),
      remedy: englishText(remedyOf(report, { ...weakness, edge, fault })),
    })),
    unseen: (cell.unseen ?? []).map(({ kind, reason }) => ({ kind, sentence: englishText(reason) })),
    otherAttempts: (otherAttempts ?? []).map((attempt) => ({ state: attempt.state, text: joinMessages(attempt.said) })),
  };
}

export function reportJson(report: ResilienceReport) {
  const { rows, services = [], notes, untested = [] } = report;
  return {
    ...report,
    summary: summaryOf(report),
    coverage: coverageOf(report),
    untested: untested.map((one) => ({ ...one, sentence: englishText(message(`resilience.untested.${one.reason}`)) })),
    rows: rows.map((row) => ({ ...row, cells: row.cells.map((cell) => cellJson(report, row, cell)) })),
    services: services.map((row) => ({
      ...row,
      cells: row.cells.map((cell) => cellJson(report, serviceSubject(row.service), cell)),
    })),
    notes: notes.map(englishText),
    fixed: fixesOf(report).map(fixLine),
    unconfirmed: unconfirmedIn(report).map(unconfirmedLine),
    findings: findingsOf(report).map(({ kind, isToReview, weaknesses, when, log, fix }) => ({
      kind,
      isToReview,
      weaknesses: weaknesses.map((one) => ({ edge: one.edge, kind: one.kind })),
      when: joinMessages(when),
      log: log.flatMap(({ service, source, code }) => (source || code ? { service, source, code } : [])),
      errorCodes: [...new Set(weaknesses.flatMap(({ circumstances }) => circumstances?.codes ?? []))],
      fix: fix.map(englishText).join(' '),
    })),
    weaknesses: weaknessesOf(report).map((weakness) => {
      const { edge, fault, kind, said, remedy, evidence, race } = weakness;
      const subject = { edge, ...(isService(edge) && { service: edge.from }) };
      return {
        ...subject,
        fault,
        kind,
        sentence: englishText(said),
        remedy: englishText(remedy),
        settings: settingsFor(report, weakness),
        evidence,
        ...(race && { race }),
      };
    }),
  };
}
