/** Starts a generator in its thread and forwards its messages. */
import { Worker } from 'node:worker_threads';
import { messageOf } from '#protocol/errors.ts';
import { entryFile } from '../own-files.ts';
import type { GeneratorReport } from './generator.ts';
import type { GeneratorData, GeneratorCommand, GeneratorResult } from './generator-thread.ts';

export type GeneratorWorker = ReturnType<typeof startGeneratorWorker>;

/** Starts the generator's thread. Calls `onEnded` exactly once, whether the run finishes, is terminated or fails. */
export function startGeneratorWorker(
  workerData: GeneratorData,
  { onReport, onEnded }: { onReport(report: GeneratorReport): void; onEnded(result: GeneratorResult): void },
) {
  const worker = new Worker(entryFile('./load/generator-thread.ts'), { workerData, name: 'load-generator' });
  let ended = false;
  let isTerminated = false;
  const end = (result: GeneratorResult) => {
    if (!ended) onEnded(result);
    ended = true;
  };
  worker.on('message', (message: GeneratorReport | GeneratorResult) =>
    'failure' in message ? end(message) : onReport(message),
  );
  worker.on('error', (error) => end({ cpuS: null, failure: messageOf(error) }));
  worker.on('exit', (code) => end({ cpuS: null, failure: isTerminated ? null : `its thread ended (${code})` }));
  return {
    order: (order: GeneratorCommand) => worker.postMessage(order),
    terminate(): Promise<number> {
      isTerminated = true;
      return worker.terminate();
    },
  };
}
