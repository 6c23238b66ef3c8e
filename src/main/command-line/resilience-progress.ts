/**
 * Prints the progress of the `resilience` command. Each update contains all results so far, so lines that were already
 * printed are skipped. The current step is printed whenever it changes.
 */
import { describeCell } from '#core/resilience/cell.ts';
import { englishText, formatRoundedMs, joinMessages } from '#core/resilience/messages.ts';
import { requestLines } from '#core/resilience/preflight.ts';
import type { ResilienceProgress } from '#core/resilience/progress.ts';
import { SIGNS } from '#core/resilience/report-text.ts';
import { edgeText } from '#core/resilience/report.ts';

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
  return (progress) => {
    const { step, trial, done: finishedTrials, of: totalTrials, leftMs, warnings = [], report } = progress;
    requestLines(progress).forEach((line, index) => printOnce(`  ${line}`, `request ${index}`));
    for (const warning of warnings) printOnce(`warning: ${englishText(warning)}`);
    for (const row of report?.rows ?? [])
      for (const cell of row.cells) {
        const line = `  ${SIGNS[cell.state]} ${edgeText(row)}, ${cell.fault}: ${joinMessages(describeCell(cell))}`;
        // The key includes the port, because two connections between the same services may have the same text.
        printOnce(line, `${row.port} ${line}`);
      }
    const stepText = step === 'trying' ? `${trial?.fault}: ${trial?.edge}` : STEPS[step];
    if (stepText === lastStepText) return;
    if (step === 'trying') {
      const trialNumber = Math.min(finishedTrials + 1, totalTrials);
      write(`${trialNumber} of ${totalTrials}  ${stepText}  (about ${formatRoundedMs(leftMs)} left)\n`);
    } else write(`${stepText}\n`);
    lastStepText = stepText;
  };
}
