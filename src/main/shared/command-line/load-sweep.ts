/** `orrery load --sweep`: follows a sweep, and prints and writes its result. */
import { writeFileSync } from 'node:fs';
import { OrreryError } from '#protocol/errors.ts';
import type { InputOf } from '#contract/contract.ts';
import { gatherRun } from '#core/shared/load/gather-run.ts';
import type { LoadRun } from '#core/shared/load/load-run.ts';
import { conclusionOf } from '#core/shared/sweep/conclusion.ts';
import { serversOfStep } from '#core/shared/sweep/scaling-figures.ts';
import { describeConclusion, scalingFiles, scalingTable } from '#core/shared/sweep/scaling-report.ts';
import { scalingOf, type Scaling } from '#core/shared/sweep/scaling.ts';
import { sweepInEnglish as t } from '#core/shared/sweep/sweep-texts.ts';
import { planOfStep, stepName, type SweepState } from '#core/shared/sweep/sweep.ts';
import { describeFailure, EXIT, EXIT_OF_VERDICT, type ExitCode } from './exit.ts';
import { writeFolder } from './load-folder.ts';
import { withLoadHost, type LoadHost } from './load-host.ts';
import { describePlan, progressPrinter } from './load-text.ts';
import type { CommandPorts } from './ports.ts';

export type SweepOutput = { json?: true; out?: string; report?: string; csv?: string };

export async function sweepLoad(
  ports: CommandPorts,
  request: InputOf<'sweep.start'>,
  output: SweepOutput,
): Promise<ExitCode> {
  const { sweep, plan } = request;
  const { state, runs } = await withLoadHost(ports, request, async (host) => {
    const id = await host.startSweep(request);
    ports.stderr(`${sweep.values.length} steps of ${describePlan(planOfStep(plan, { sweep, index: 0 }, 0))}\n`);
    ports.onSignal(() => {
      host.stop().catch((error: unknown) => ports.stderr(`${describeFailure(error)}\n`));
    });
    const last = await followSweep(ports, host, id);
    return {
      state: last,
      runs: await Promise.all(last.runs.map((run) => gatherRun(run, (signal) => host.read(run, signal)))),
    };
  });
  const scaling = { ...scalingOf(runs), sweep };
  const isComplete = scaling.steps.length === sweep.values.length;
  ports.stdout(`${output.json ? JSON.stringify(resultOf(scaling, state, isComplete)) : describeScaling(scaling)}\n`);
  if (!isComplete) ports.stderr(`the sweep ended after ${scaling.steps.length} of ${sweep.values.length} steps\n`);
  if (state.failure !== null) ports.stderr(`${state.failure}\n`);
  if (scaling.steps.length > 0) {
    const files = scalingFiles(scaling, t);
    if (output.report !== undefined) writeFileSync(output.report, files['report.html'] ?? '');
    if (output.csv !== undefined) writeFileSync(output.csv, files['summary.csv'] ?? '');
    if (output.out !== undefined) ports.stderr(`${writeFolder(output.out, files)}\n`);
  }
  return isComplete && state.failure === null ? exitCodeOf(scaling, runs) : EXIT.inconclusive;
}

/** Prints the progress, and resolves with the last state. */
async function followSweep(ports: CommandPorts, host: LoadHost, id: string): Promise<SweepState> {
  const following = new AbortController();
  const printed = new Set<string>();
  try {
    for await (const state of host.followSweep(following.signal)) {
      if (state?.id !== id) continue;
      if (state.phase === 'over') return state;
      const [{ sweep, index, phase }, run] = [state, state.runs.at(-1)];
      const line =
        phase === 'restoring'
          ? `restoring ${sweep.name}`
          : `step ${index + 1} of ${sweep.values.length}: ${stepName(state)}`;
      if (!printed.has(line) && (phase !== 'restoring' || sweep.kind !== 'rate')) ports.stderr(`${line}\n`);
      printed.add(line);
      if (run === undefined || printed.has(run)) continue;
      printed.add(run);
      // Only the progress depends on this stream.
      gatherRun(
        run,
        (signal) => host.follow(AbortSignal.any([signal, following.signal])),
        progressPrinter(ports),
      ).catch(() => undefined);
    }
    throw new OrreryError('disconnected');
  } finally {
    following.abort();
  }
}

function describeScaling(scaling: Scaling): string {
  const rows = scalingTable(scaling, t);
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((cells) => cells[column]?.length ?? 0)));
  const lines = rows.map((cells) =>
    cells
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
  return [...(scaling.steps.length > 0 ? lines : []), describeConclusion(scaling, t)].join('\n');
}

const resultOf = (scaling: Scaling, { failure }: SweepState, complete: boolean) => ({
  sweep: scaling.sweep,
  complete,
  failure,
  conclusion: { kind: conclusionOf(scaling)?.text, text: describeConclusion(scaling, t) },
  steps: scaling.steps.map((step) => {
    const {
      runs: [run],
      ...measured
    } = step;
    return {
      ...measured,
      run: run?.run,
      verdict: run?.summary?.verdict,
      machine: run?.machine,
      servers: serversOfStep(step, scaling),
    };
  }),
});

/** A sweep of the rate is meant to reach a rate that fails. In any other, each step must meet the thresholds. */
function exitCodeOf(scaling: Scaling, runs: readonly LoadRun[]): ExitCode {
  const verdicts = runs.map(({ summary }) => summary?.verdict ?? 'inconclusive');
  if (scaling.sweep?.kind === 'rate')
    return conclusionOf(scaling)?.values?.['best'] === 'none'
      ? EXIT_OF_VERDICT[verdicts[0] ?? 'inconclusive']
      : EXIT.done;
  if (runs[0]?.plan.thresholds.length === 0 && !verdicts.includes('all-failed')) return EXIT.done;
  const worst = (['all-failed', 'fail', 'invalid', 'inconclusive'] as const).find((verdict) =>
    verdicts.includes(verdict),
  );
  return EXIT_OF_VERDICT[worst ?? 'pass'];
}
