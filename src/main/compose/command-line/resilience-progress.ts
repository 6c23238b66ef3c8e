/**
 * Prints the progress of the `resilience` command. Each update contains all results so far, so lines that were already
 * printed are skipped. The current step is printed whenever it changes.
 */
import { edgeText, isOnEdge } from '#core/compose/resilience/edge.ts';
import { requestLines } from '#core/compose/resilience/facts/preflight.ts';
import { formatRoundedMs } from '#core/compose/resilience/message.ts';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import { describeCell } from '#core/compose/resilience/claims/cell.ts';
import { isDiscoveryNote } from '#core/compose/resilience/result/discovery-notes.ts';
import { SIGNS } from '#core/compose/resilience/formats/report-text.ts';
import { checksOf } from '#core/compose/resilience/result/report.ts';
import { englishText, joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { writeProgressLines } from './resilience-write-progress.ts';

const STEPS = {
  waiting: 'waiting until all services are ready',
  watching: 'observing the traffic of the project',
  restarting: 'restarting services that did not recover',
  restoring: 'checking that the project works again',
} as const;

export function progressPrinter(write: (text: string) => void): (progress: ResilienceProgress) => void {
  const printed = new Set<string>();
  const printOnce = (line: string, key = line): void => {
    if (!printed.has(key)) write(`${line}\n`);
    printed.add(key);
  };
  let lastStepText = '';
  const printWaits = waitPrinter(write);
  return (progress) => {
    const { step, trial, done, of: total, leftMs, warnings = [], running = [], report } = progress;
    requestLines(progress).forEach((line, index) => printOnce(`  ${line}`, `request ${index}`));
    for (const warning of warnings.filter((one) => !isDiscoveryNote(one) && one.text !== 'resilience.learn.renewed'))
      printOnce(`warning: ${englishText(warning)}`);
    for (const { edge, cell } of report === undefined ? [] : checksOf(report)) {
      if (running.some((check) => check.fault === cell.fault && isOnEdge(check, edge))) continue;
      const line = `  ${SIGNS[cell.state]} ${edgeText(edge)}, ${cell.fault}: ${joinMessages(describeCell(cell))}`;
      // The key includes the port, because two connections between the same services may have the same text.
      printOnce(line, `${edge.port} ${line}`);
    }
    for (const { key, line } of report ? writeProgressLines(report) : []) printOnce(line, key);
    // A write's line appears when it is done.
    if (step === 'trying' && (trial === null || (report?.sandbox && report.rows.length === 0))) return;
    const stepText = step === 'trying' ? `${trial?.fault}: ${trial?.edge}` : STEPS[step];
    if (stepText === lastStepText) return printWaits(progress);
    const left = `  (about ${formatRoundedMs(leftMs)} left)`;
    if (step === 'trying') write(`${Math.min(done + 1, total)} of ${total}  ${stepText}${left}\n`);
    else write(`${stepText}\n`);
    lastStepText = stepText;
    printWaits(progress);
  };
}

/** Prints each wait when it begins. */
function waitPrinter(write: (text: string) => void): (progress: ResilienceProgress) => void {
  let shown: string[] = [];
  return ({ waits = [] }) => {
    const lines = waits.map(({ overdue, waitsFor }) =>
      [overdue ?? [], waitsFor]
        .flat()
        .map((one) => englishText(one))
        .join('; '),
    );
    for (const line of lines) if (!shown.includes(line)) write(`  ${line}\n`);
    shown = waits.length === 0 ? [] : [...new Set([...shown, ...lines])];
  };
}
