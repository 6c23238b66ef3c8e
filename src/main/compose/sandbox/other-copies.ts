/** Follows the further copies of a run, each in a panel of its own, so that the run has one progress, report and recording. */
import { readFileSync } from 'node:fs';
import { clauseOf } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import type { ResilienceState } from '#contract/resilience-schema.ts';
import { isElsewhere } from '#core/compose/resilience/experiments/model/shards.ts';
import { message } from '#core/compose/resilience/message.ts';
import { combineParts } from '#core/compose/resilience/result/parts.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import { withPanel } from '../../shared/command-line/panel-client.ts';
import { readRecording } from '../resilience/recording-file.ts';
import type { SandboxOptions } from './sandbox-service.ts';

/** Resolves with the last state of the panel's run, which `signal` stops. */
async function follow(
  client: Client,
  signal: AbortSignal,
  onState: (state: ResilienceState) => void,
): Promise<ResilienceState | null> {
  const stop = (): void => void client.call('resilience.stop', undefined).catch(() => undefined);
  if (signal.aborted) stop();
  signal.addEventListener('abort', stop);
  for await (const state of client.stream('resilience.follow', undefined, new AbortController().signal)) {
    if (state !== null) onState(state);
    if (state?.progress === null) return state;
  }
  return null;
}

/** `all` begins with the first copy's progress, and `shown` says which step is named. */
function combineProgress(
  all: readonly (ResilienceProgress | undefined)[],
  shown: ResilienceProgress,
): ResilienceProgress {
  const [first, ...rest] = all.map((progress) => progress?.report);
  const report =
    first &&
    combineParts(
      first,
      rest.flatMap((copyReport) => copyReport ?? []),
    );
  const valuesOf = (name: 'done' | 'of' | 'leftMs'): number[] => all.map((progress) => progress?.[name] ?? 0);
  const { report: _, ...step } = shown;
  return {
    ...step,
    done: valuesOf('done').reduce((sum, count) => sum + count),
    of: valuesOf('of').reduce((sum, count) => sum + count),
    leftMs: Math.max(...valuesOf('leftMs')),
    warnings: all.flatMap((progress) => progress?.warnings ?? []),
    // The copy that tests such a write has not reported yet.
    ...(report && { report: { ...report, writes: (report.writes ?? []).filter((row) => !isElsewhere(row)) } }),
  };
}

/** Adds the others' results to the report and the recording. What a copy had found before it failed stands. */
function withParts(
  firstReport: ResilienceReport,
  states: readonly (ResilienceState | null)[],
  { onEvents }: SandboxOptions,
): ResilienceReport {
  const notes = states.flatMap((state) =>
    state?.failure ? message('resilience.write.copy-failed', { reason: clauseOf(state.failure.error) }) : [],
  );
  onEvents?.(notes.map((note) => ({ type: 'note', atMs: Date.now(), note })));
  const parts = states.flatMap((state) => {
    const { report, recording } = state?.run ?? {};
    if (!report?.sandbox) return [];
    if (recording) onEvents?.(readRecording(readFileSync(recording), recording));
    return { ...report, end: report.end ?? 'stopped' };
  });
  const isCutShort = parts.length < states.length && firstReport.end === 'complete';
  return combineParts(
    { ...firstReport, ...(isCutShort && { end: 'stopped' }), notes: [...firstReport.notes, ...notes] },
    parts,
  );
}

/** The runs of the others must have been started. They are stopped if `runOwn` fails. */
export async function withOtherCopies(
  options: SandboxOptions,
  runOwn: (options: SandboxOptions) => Promise<ResilienceReport>,
): Promise<ResilienceReport> {
  const { others: homes = [] } = options.sandbox;
  if (homes.length === 0) return runOwn(options);
  const failed = new AbortController();
  const signal = AbortSignal.any([options.signal, failed.signal]);
  const latest: (ResilienceProgress | undefined)[] = [undefined];
  let hasEnded = false;
  const publish = (index: number, progress: ResilienceProgress): void => {
    latest[index] = progress;
    const firstProgress = latest[0];
    // A first copy without writes has no step of its own until its traffic begins.
    options.onProgress(
      combineProgress(
        latest,
        firstProgress && !hasEnded && (firstProgress.trial || index === 0) ? firstProgress : progress,
      ),
    );
  };
  const otherReports = Promise.all(
    homes.map((home, index) =>
      withPanel(home, (client) =>
        follow(client, signal, ({ progress, run }) => {
          for (const [key, text] of Object.entries(run?.outputs ?? {})) options.logTexts?.set(key, text);
          if (progress !== null) publish(index + 1, progress);
        }),
      ).catch(() => null),
    ),
  );
  try {
    const firstReport = await runOwn({ ...options, onProgress: (progress) => publish(0, progress) });
    hasEnded = true;
    latest[0] &&= { ...latest[0], leftMs: 0, report: firstReport };
    return withParts(firstReport, await otherReports, options);
  } finally {
    failed.abort();
    await otherReports;
  }
}
