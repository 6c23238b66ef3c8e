/** Entry point of the load generator's worker thread. A separate thread keeps the panel from delaying requests. */
import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '#protocol/errors.ts';
import { startGenerator, type GeneratorReport } from './generator.ts';
import type { LoadPlan } from '#core/shared/load/load-plan.ts';
import { writeRecords, type RecordTarget } from './run-records.ts';
import type { WireTarget } from './target-requests.ts';

export type GeneratorCommand =
  | { kind: 'pause'; paused: boolean }
  | { kind: 'stop'; waitMs?: number }
  | { kind: 'rate'; rate: number };
/** The final message. `failure` is null if the run ended normally. */
export type GeneratorResult = { cpuS: number | null; failure: string | null };
export type GeneratorData = {
  plan: LoadPlan;
  target: WireTarget;
  /** The records that a read test needs, to be written before the test starts; null for other tests. */
  toWrite: { base: string; run: string; target: RecordTarget } | null;
};

const post = (message: GeneratorReport | GeneratorResult) => parentPort?.postMessage(message);

try {
  const { plan, target, toWrite } = workerData as GeneratorData;
  if (toWrite !== null) await writeRecords(toWrite.base, toWrite.run, toWrite.target);
  const generator = await startGenerator({ plan, target, onReport: post });
  parentPort?.on('message', (command: GeneratorCommand) => {
    if (command.kind === 'stop') generator.stop(command.waitMs);
    else if (command.kind === 'rate') generator.setRate(command.rate);
    else generator.pause(command.paused);
  });
  post({ ...(await generator.finished), failure: null });
} catch (error) {
  post({ cpuS: null, failure: messageOf(error) });
}
parentPort?.close();
