/** The table of a sandbox's writes in English, which the terminal, Markdown and HTML share. Pure. */
import { listOf } from '../experiments/model/names.ts';
import {
  isExcluded,
  isFinished,
  isUnconfirmed,
  suspicionOf,
  type WriteCell,
  type WriteRow,
} from '../experiments/model/write-row.ts';
import type { WriteFault } from '../recording/experiment-events.ts';
import type { ResilienceReport } from '../result/report.ts';
import { englishText, joinMessages } from '../texts/texts.ts';
import { isUnreached } from '../result/unreached.ts';
import type { LogTexts } from '../logs/circumstances.ts';

type State = WriteCell['state'];

const SIGNS: Record<State, string> = { fine: '✓', review: '~', weak: '!', unclear: '?', none: '–' };
export const WRITE_LEGEND = '✓ right  ~ to review  ! weak spot  ? inconclusive  – does not apply';
const TABLES_NAMED_MAX = 3;

export const writeCellText = ({ said, weaknesses }: WriteCell): string =>
  joinMessages([...weaknesses.map((one) => one.said), ...said]);

export const signOf = ({ cells }: WriteRow, fault: WriteFault): string => {
  const cell = cells.find((one) => one.fault === fault);
  return cell === undefined ? ' ' : SIGNS[isUnconfirmed(cell) ? 'unclear' : cell.state];
};

/** The stores' names are left out, to keep a row short. */
export const changesText = ({ changes, reason }: WriteRow): string =>
  reason
    ? `not tested: ${englishText(reason)}`
    : listOf(
        changes.map((place) => place.replace(/^[^:]*: (?![A-Z]+ )/, '')),
        TABLES_NAMED_MAX,
      );

/** The first row is the head. Writes that the user did not choose are left out, and a note names those that were not reached. */
export function writeTable(report: ResilienceReport): string[][] {
  const { writes = [], sandbox } = report;
  const faults = sandbox?.faults ?? [];
  const rows = writes
    .filter((row) => !isExcluded(row) && !isUnreached(report, row))
    .map((row) => [row.request, ...faults.map((fault) => signOf(row, fault)), changesText(row)]);
  return rows.length === 0 ? [] : [['Write', ...faults, 'Changes'], ...rows];
}

/** A line for each reason of the checks in this state. */
export function writeCheckLines(
  { writes = [] }: Pick<ResilienceReport, 'writes'>,
  state: State,
  outputs: LogTexts = {},
): string[] {
  const textsOf = (cell: WriteCell): string[] => {
    const log = (cell.log ?? []).flatMap(
      ({ key, source = '', code = '' }) => `${source} ${outputs[key] ?? code}`.trim() || [],
    );
    const suspected = (cell.provisional ?? []).map((weakness) => joinMessages(suspicionOf(weakness)));
    const unfinished = cell.state === 'weak' && cell.doubt && !isFinished(cell) ? englishText(cell.doubt) : [];
    if (state === 'unclear' && (suspected.length > 0 || cell.state === 'weak')) return [suspected, unfinished].flat();
    return cell.state === state ? [[writeCellText(cell), ...log.slice(0, 1)].join('; log: ')] : [];
  };
  const checks = writes.flatMap(({ request, cells }) =>
    cells.flatMap((cell) => textsOf(cell).map((text) => ({ request, text: `${cell.fault}: ${text}` }))),
  );
  return [...Map.groupBy(checks, ({ text }) => text)].map(
    ([text, same]) => `${listOf(same.map(({ request }) => request))}, ${text}`,
  );
}

/** What the signs of the table do not say. The others are findings, or passes, unless `isVerbose`. */
export const signLines = (report: Pick<ResilienceReport, 'writes'>, isVerbose = false, outputs?: LogTexts): string[] =>
  (Object.keys(SIGNS) as State[])
    .filter((state) => isVerbose || state === 'review' || state === 'unclear')
    .flatMap((state) => writeCheckLines(report, state, outputs).map((line) => `${SIGNS[state]} ${line}`));
