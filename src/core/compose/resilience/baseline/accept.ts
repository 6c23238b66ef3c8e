/** Adds one finding to a baseline, and leaves the others new. Pure. */
import { serviceSubject, type ServiceEdge } from '../edge.ts';
import type { Cell } from '../claims/cell.ts';
import { idOf, type Finding } from '../result/finding.ts';
import { weakSpotKey, type ResilienceReport } from '../result/report.ts';
import { groupedByCause, writeFindingsOf } from '../result/write-findings.ts';
import { englishText, joinMessages } from '../texts/texts.ts';
import { baselineOf, type Baseline } from './baseline.ts';
import { withPresentLabels } from './write-entries.ts';

/** The report as if it had no other weak spots than those of `finding`. */
function narrowedTo(finding: Finding, report: ResilienceReport): ResilienceReport {
  const { rows, services, writes } = report;
  const index = writeFindingsOf(writes).findIndex(({ key }) => key === finding.key);
  const ofWrites = new Set(groupedByCause(writes ?? [])[index]?.map(({ own }) => own));
  const ofTraffic = new Set(finding.weaknesses.map(weakSpotKey));
  const narrow = (edge: ServiceEdge, cells: Cell[]): Cell[] =>
    cells.map((cell) => ({
      ...cell,
      weaknesses: cell.weaknesses.filter(({ kind }) => ofTraffic.has(weakSpotKey({ edge, kind }))),
    }));
  return {
    ...report,
    rows: rows.map((row) => ({ ...row, cells: narrow(row, row.cells) })),
    ...(services && {
      services: services.map((row) => ({ ...row, cells: narrow(serviceSubject(row.service), row.cells) })),
    }),
    ...(writes && {
      writes: writes.map((row) => ({
        ...row,
        cells: row.cells.map((cell) => ({ ...cell, weaknesses: cell.weaknesses.filter((one) => ofWrites.has(one)) })),
      })),
    }),
  };
}

const union = <Item>(old: readonly Item[] = [], added: readonly Item[]): Item[] => [
  ...new Map([...old, ...added].map((one) => [JSON.stringify(one), one])).values(),
];

const pairsOf = <Key extends string, Value>(record: Partial<Record<Key, Value>> = {}) =>
  Object.entries(record) as [Key, Value][];

/** Without `baseline`, one is made from the rest of the report. */
export function withAccepted(
  baseline: Baseline | null,
  report: ResilienceReport,
  finding: Finding,
  reason: string,
): Baseline {
  const own = baselineOf(narrowedTo(finding, report));
  const next = structuredClone(baseline ?? own);
  if (next.writes) next.writes = withPresentLabels(next.writes, report.writes ?? []);
  for (const section of ['connections', 'services'] as const)
    for (const [key, faults] of pairsOf(own[section]))
      for (const [fault, entry] of pairsOf(faults).filter(([, { weaknesses }]) => weaknesses.length > 0)) {
        const entries = ((next[section] ??= {})[key] ??= {});
        entries[fault] = { ...entry, weaknesses: union(entries[fault]?.weaknesses, entry.weaknesses).toSorted() };
      }
  for (const [request, { changes, faults }] of pairsOf(own.writes))
    for (const [fault, causes] of pairsOf(faults).filter(([, some]) => some.length > 0)) {
      const entry = ((next.writes ??= {})[request] ??= { changes, faults: {} });
      entry.faults[fault] = union(entry.faults[fault], causes);
    }
  const [id, text] = [idOf(finding), `${englishText(finding.title)}: ${joinMessages(finding.seen.slice(0, 1))}`];
  return {
    ...next,
    accepted: [...(next.accepted ?? []).filter((one) => one.id !== id), { id, finding: text, reason }],
  };
}
