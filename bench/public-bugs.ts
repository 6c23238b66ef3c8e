/** Scores Orrery on the corpus of bugs and their fixes, live or from recordings. See public-bugs/README.md. */
import { existsSync } from 'node:fs';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import {
  caseNames,
  CORPUS,
  HALVES,
  readCase,
  RECORDINGS,
  replayCase,
  type Case,
  type Reports,
} from './corpus/cases.ts';
import { runHalf, type LiveOptions } from './corpus/live-run.ts';
import { describeScore, README, readmeWith, scoreTable, summaryOf } from './corpus/score-text.ts';
import { deviationsOf, scoreOf, totalsOf, type Score } from './corpus/score.ts';
import { logMachine, type Figures, type Options } from './measure.ts';

const QUICK = 'double-booking';
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

function replayAll(cases: readonly Case[], { flags = {}, say }: Options): Score[] {
  return cases.flatMap((one) => {
    const reports = replayCase(one.name, flags.recordings);
    if (reports.old === undefined && reports.new === undefined) return [];
    const score = scoreOf(one, reports);
    say(describeScore(score));
    return score;
  });
}

/** Runs the halves, `parallel` at a time, and scores each case as soon as both have ended. */
async function runHalves(cases: readonly Case[], parallel: number, live: LiveOptions, say: Options['say']) {
  const scores: Score[] = [];
  const failed: string[] = [];
  const queue = cases
    .flatMap((one) => {
      const reports: Reports = {};
      return HALVES.map((half) => ({ one, half, reports }));
    })
    .values();
  const work = async (): Promise<void> => {
    for (const { one, half, reports } of queue) {
      const startMs = performance.now();
      try {
        reports[half] = await runHalf(one, half, live);
      } catch (error) {
        if (live.signal.aborted) return;
        failed.push(`${one.name}-${half}`);
        say(`${one.name}-${half} failed: ${(error as Error).message}`);
        continue;
      }
      say(`${one.name}-${half} took ${Math.round((performance.now() - startMs) / 1000)} s`);
      if (reports.old === undefined || reports.new === undefined) continue;
      const score = scoreOf(one, reports);
      scores.push(score);
      say(describeScore(score));
    }
  };
  await Promise.all(Array.from({ length: parallel }, work));
  return { scores, failed };
}

async function runAll(cases: readonly Case[], { flags = {}, say }: Options): Promise<Score[]> {
  const parallel = Number(flags.parallel ?? 3);
  if (!Number.isInteger(parallel) || parallel < 1) throw new Error('--parallel needs a positive integer');
  if (!existsSync(path.join(CORPUS, 'node_modules'))) throw new Error(`first run "npm install" in ${CORPUS}`);
  const output = await mkdtemp(path.join(tmpdir(), 'orrery-corpus-'));
  logMachine(say);
  say(`logs, reports and recordings: ${output}`);
  const abort = new AbortController();
  const interrupt = (): void => {
    say('waiting until each run has deleted its copy');
    abort.abort();
  };
  const live: LiveOptions = {
    orrery: path.resolve(flags.orrery ?? path.join(import.meta.dirname, '..')),
    output,
    ...(flags.save && { recordings: flags.recordings ?? RECORDINGS }),
    signal: abort.signal,
  };
  for (const signal of SIGNALS) process.on(signal, interrupt);
  const { scores, failed } = await runHalves(cases, parallel, live, say);
  for (const signal of SIGNALS) process.off(signal, interrupt);
  if (!abort.signal.aborted && failed.length === 0) return scores;
  say(`${scores.length} of ${cases.length} cases: ${summaryOf(totalsOf(scores))}`);
  throw new Error(abort.signal.aborted ? 'interrupted' : `these runs failed: ${failed.join(', ')}`);
}

export async function run(options: Options): Promise<Figures> {
  const { quick, files = [], flags = {}, say } = options;
  const named = quick ? [QUICK] : files;
  if (flags.table && (!flags.replay || named.length > 0 || flags.recordings !== undefined))
    throw new Error('--table needs --replay of the whole corpus');
  const cases = (named.length > 0 ? named : caseNames()).map(readCase);
  const runnable = cases.filter(({ args }) => args !== undefined);
  const scores = flags.replay ? replayAll(cases, options) : await runAll(runnable, options);
  const skipped = cases.flatMap((one) => (scores.some((score) => score.case === one) ? [] : one.name));
  if (skipped.length > 0) say(`${flags.replay ? 'no recording' : 'only a recording'}: ${skipped.join(', ')}`);
  if (scores.length === 0) throw new Error('no case was scored');
  if (flags.table) await writeFile(README, readmeWith(scoreTable(cases, scores)));
  const totals = totalsOf(scores);
  return {
    cases: scores.length,
    ...totals,
    fixed_to_review_ratio: totals.fixed_to_review / Math.max(totals.fixed_writes, 1),
    unexpected: scores.flatMap(deviationsOf).length,
  };
}
