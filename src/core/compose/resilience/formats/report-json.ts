/** The `--json` form of a report, with its messages rendered in English. Pure. */
import { settingsFor } from '../advice/settings.ts';
import { isService, serviceSubject, type ServiceEdge } from '../edge.ts';
import { differenceRows } from '../experiments/report/difference-rows.ts';
import type { WriteRow } from '../experiments/model/write-row.ts';
import { idOf, type Finding } from '../result/finding.ts';
import { writeCellText } from './write-table.ts';
import { message } from '../message.ts';
import { describeCell, type Cell } from '../claims/cell.ts';
import { fixesOf, unconfirmedIn } from '../result/comparison.ts';
import { coverageOf, summaryOf } from '../result/coverage.ts';
import { fixLine, unconfirmedLine } from './heading.ts';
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

function writeJson({ request, changes, cells, reason }: WriteRow) {
  return {
    request,
    changes,
    states: Object.fromEntries(cells.map(({ fault, state }) => [fault, state])),
    ...(reason && { reason: englishText(reason) }),
    cells: cells.map((cell) => ({
      fault: cell.fault,
      state: cell.state,
      text: writeCellText(cell),
      weaknesses: cell.weaknesses.map(({ kind, places, said, when }) => ({
        kind,
        places,
        sentence: englishText(said),
        when: englishText(when),
      })),
    })),
  };
}

const rowsJson = ({ differences, runMs }: NonNullable<Finding['writes']>) =>
  differenceRows(differences, runMs).map(({ subject, expected, seen }) => ({
    subject,
    expected: englishText(expected),
    seen: englishText(seen),
  }));

export function reportJson(report: ResilienceReport) {
  const { rows, services = [], notes, untested = [], writes, sandbox } = report;
  const findings = findingsOf(report);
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
    ...(sandbox && {
      sandbox: { faults: sandbox.faults, experiments: sandbox.experiments, shard: sandbox.shard },
      writes: writes?.map(writeJson),
    }),
    notes: notes.map(englishText),
    fixed: fixesOf(report).map(fixLine),
    unconfirmed: unconfirmedIn(report).map(unconfirmedLine),
    findings: findings.map(({ key, kind, isToReview, isKnown, weaknesses, writes: of, when, log, fix }) => ({
      id: idOf({ key }),
      kind,
      isToReview,
      isKnown,
      weaknesses: of ? [{ edge: of.edge, kind }] : weaknesses.map((one) => ({ edge: one.edge, kind: one.kind })),
      ...(of && {
        writes: of.requests,
        rows: rowsJson(of),
        harm: of.harm.map(englishText),
        order: of.order.map(englishText),
      }),
      when: joinMessages(when),
      log: log.flatMap(({ service, source, code }) => (source || code ? { service, source, code } : [])),
      errorCodes: [...new Set(weaknesses.flatMap(({ circumstances }) => circumstances?.codes ?? []))],
      fix: fix.map(englishText).join(' '),
    })),
    weaknesses: [
      ...findings.flatMap(({ kind, seen, fix, writes: of }) =>
        of
          ? {
              edge: of.edge,
              fault: of.faults[0],
              kind,
              sentence: joinMessages(seen),
              remedy: joinMessages(fix),
              settings: [],
            }
          : [],
      ),
      ...weaknessesOf(report).map((weakness) => {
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
    ],
  };
}
