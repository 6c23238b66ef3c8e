// Runs named stages in parallel tracks and prints a summary.
import { writeFileSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { newReport, runPlaywright, runVitest } from './runners.mjs';
import { describeStage, fileDurations, summarize } from './summary.mjs';
import { executeQuietly, printLine } from './tools.mjs';

export { execute } from './tools.mjs';

/** A stage that counts as one test, and passes if the tool exits with 0. */
export function tool(command, args) {
  return (stage) => executeQuietly(stage, command, args);
}

const LOAD_SAMPLE_MS = 5_000;
const idleMsPerCore = () => cpus().reduce((sum, { times }, _, { length }) => sum + times.idle / length, 0);

/** Returns a function that ends the measurement. It covers the whole machine, and so the parallel stages too. */
function startMeasuring() {
  const [startedMs, idleMs] = [performance.now(), idleMsPerCore()];
  let [peakLoad] = loadavg();
  const sampler = setInterval(() => (peakLoad = Math.max(peakLoad, loadavg()[0])), LOAD_SAMPLE_MS).unref();
  return () => {
    clearInterval(sampler);
    const elapsedMs = performance.now() - startedMs;
    return { seconds: elapsedMs / 1000, busy: 1 - (idleMsPerCore() - idleMs) / elapsedMs, peakLoad };
  };
}

async function runStage(stage) {
  const endMeasuring = startMeasuring();
  printLine(stage.name, 'started');
  const run = stage.vitest ? runVitest : stage.playwright ? runPlaywright : runTool;
  const { code, passed = 0, failures = [], skipped = [], durations = [] } = await run(stage);
  // A crash or an unhandled error fails the stage without failing a test.
  if (code !== 0 && failures.length === 0) failures.push(`${stage.name} exited with ${code}`);
  const result = { name: stage.name, ...endMeasuring(), passed, failures, skipped, durations };
  process.stdout.write(`${describeStage(result)}\n`);
  return result;
}

async function runTool(stage) {
  const code = await stage.run(stage);
  return { code, passed: code === 0 ? 1 : 0 };
}

/**
 * Runs one phase after the other and returns the exit code. A phase is a list of tracks that run in parallel, a track
 * is a list of stages that run in order. All stages run, also after a failure. `notRun`: what the summary names as left out.
 */
export async function runStages(phases, notRun = []) {
  const results = [];
  const runTrack = async (stages) => {
    for (const stage of stages) results.push(await runStage(stage));
  };
  for (const tracks of phases) await Promise.all(tracks.map(runTrack));
  writeFileSync(newReport('durations'), JSON.stringify(fileDurations(results), null, 2));
  const { text, failed } = summarize(results, { seconds: process.uptime(), isCi: Boolean(process.env.CI), notRun });
  process.stdout.write(`\n${text}\n`);
  return failed === 0 ? 0 : 1;
}
