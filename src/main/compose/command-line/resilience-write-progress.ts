/** Prints a line for each write of a sandbox as it is tested, and each finding as soon as it is confirmed. */
import { isExcluded, type WriteRow } from '#core/compose/resilience/experiments/model/write-row.ts';
import { signOf } from '#core/compose/resilience/formats/write-table.ts';
import type { WriteFault } from '#core/compose/resilience/recording/experiment-events.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { writeFindingsOf } from '#core/compose/resilience/result/write-findings.ts';
import { englishText, joinMessages } from '#core/compose/resilience/texts/texts.ts';

/** The faults that are tried together, write by write. */
const ROUNDS: WriteFault[][] = [['cut', 'twice'], ['pair'], ['kill'], ['refused'], ['hung'], ['stop'], ['restarted']];

/** Each line comes with a key, under which it is printed once. A verdict that a late job has changed is printed again. */
export function writeProgressLines({ writes = [], sandbox }: ResilienceReport): { key: string; line: string }[] {
  const chosen = writes.filter((row) => !isExcluded(row));
  const rounds = ROUNDS.map((round) => round.filter((fault) => sandbox?.faults.includes(fault)));
  const resultsOf = (row: WriteRow): string[] =>
    row.reason
      ? [`not tested: ${englishText(row.reason)}`]
      : rounds
          .filter((round) => round.length > 0 && round.every((fault) => row.cells.some((cell) => cell.fault === fault)))
          .filter((round) => row.cells.some(({ fault, state }) => round.includes(fault) && state !== 'none'))
          .map((round) => round.map((fault) => `${fault} ${signOf(row, fault)}`).join('  '));
  return [
    ...writeFindingsOf(writes).map(({ key, title, seen }) => ({
      key,
      line: `  found: ${englishText(title)}: ${joinMessages(seen.slice(0, 1))}`,
    })),
    ...chosen.flatMap((row, index) =>
      resultsOf(row).map((result) => ({
        key: `${row.request} ${result}`,
        line: `${index + 1} of ${chosen.length}  ${row.request}  ${result}`,
      })),
    ),
  ];
}
