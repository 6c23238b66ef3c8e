/** The table of a sandbox's writes in English, which the terminal, Markdown and HTML share. Pure. */
import { listOf } from '../experiments/write-results.ts';
import { isExcluded, type WriteCell, type WriteRow } from '../experiments/write-row.ts';
import type { WriteFault } from '../recording/experiment-events.ts';
import type { ResilienceReport } from '../result/report.ts';
import { englishText, joinMessages } from '../texts/texts.ts';

const SIGNS: Record<WriteCell['state'], string> = { fine: '✓', weak: '!', unclear: '?', none: '–' };
export const WRITE_LEGEND = '✓ right  ! weak spot  ? inconclusive  – does not apply';
const TABLES_NAMED_MAX = 3;

export const writeCellText = ({ said, weaknesses }: WriteCell): string =>
  joinMessages([...weaknesses.map((one) => one.said), ...said]);

export const signOf = ({ cells }: WriteRow, fault: WriteFault): string => {
  const cell = cells.find((one) => one.fault === fault);
  return cell === undefined ? ' ' : SIGNS[cell.state];
};

/** The stores' names are left out, to keep a row short. */
export const changesText = ({ changes, reason }: WriteRow): string =>
  reason
    ? `not tested: ${englishText(reason)}`
    : listOf(
        changes.map((place) => place.replace(/^[^:]*: (?![A-Z]+ )/, '')),
        TABLES_NAMED_MAX,
      );

/** The first row is the head. Writes that the user did not choose are left out. */
export function writeTable({ writes = [], sandbox }: ResilienceReport): string[][] {
  const faults = sandbox?.faults ?? [];
  const rows = writes
    .filter((row) => !isExcluded(row))
    .map((row) => [row.request, ...faults.map((fault) => signOf(row, fault)), changesText(row)]);
  return rows.length === 0 ? [] : [['Write', ...faults, 'Changes'], ...rows];
}

/** A line for each reason of inconclusive checks, or for every check. */
export function writeCheckLines({ writes = [] }: Pick<ResilienceReport, 'writes'>, isVerbose = false): string[] {
  const checks = writes.flatMap(({ request, cells }) =>
    cells.flatMap((cell) =>
      isVerbose || cell.state === 'unclear' ? { request, text: `${cell.fault}: ${writeCellText(cell)}` } : [],
    ),
  );
  return [...Map.groupBy(checks, ({ text }, index) => (isVerbose ? index : text)).values()].map(
    (same) => `${listOf(same.map(({ request }) => request))}, ${same[0]?.text}`,
  );
}
