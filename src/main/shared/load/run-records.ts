/** Creates and deletes a load run's records, under a prefix unique to the run so that no other record is touched. */
import { Agent } from 'node:http';
import { messageOf } from '#protocol/errors.ts';
import type { LoadTarget } from '#core/shared/load/load-plan.ts';
import { Semaphore } from '../engine/concurrency.ts';
import { exchange } from '../system/node-http.ts';

export type RecordTarget = Extract<LoadTarget, { kind: 'record' }>;

const PARALLEL = 16;
const TIMEOUT_MS = 5_000;
/**
 * Stop writing or deleting a run's records if no request has succeeded for this long. The result reports how many
 * records remain.
 */
const STALL_TIMEOUT_MS = 20_000;

export const recordUrl = (base: string, run: string, index: number): string => `${base}/records/load/${run}/${index}`;

export const recordValue = (index: number, bytes: number): string =>
  `${index} `.padEnd(bytes, 'orrery ').slice(0, bytes);

/** Writes every record that a run will read. Rejects, with the reason, when one cannot be written. */
export async function writeRecords(base: string, run: string, { keys, valueBytes }: RecordTarget): Promise<void> {
  const put = (index: number) => ({ method: 'PUT', body: recordValue(index, valueBytes), good: [200, 201] });
  const { done, problem } = await forEachRecord(base, run, keys, put);
  if (done < keys) throw new Error(`${keys - done} of ${keys} records to read could not be written: ${problem}`);
}

/** Deletes the records of a run. Never rejects; a record that does not exist counts as deleted. */
export async function removeRecords(base: string, run: string, keys: number) {
  const { done } = await forEachRecord(base, run, keys, () => ({ method: 'DELETE', good: [204, 404] }));
  return { deleted: done, left: keys - done };
}

type RecordRequest = { method: string; body?: string; good: number[] };

/** Sends one request per record, with bounded concurrency. Returns the number of successes and the last error. */
async function forEachRecord(base: string, run: string, keys: number, requestOf: (index: number) => RecordRequest) {
  const agent = new Agent({ keepAlive: true, maxSockets: PARALLEL });
  const semaphore = new Semaphore(PARALLEL);
  let lastSuccessMs = performance.now();
  const headers = { 'Content-Type': 'text/plain' };
  let done = 0;
  let problem = 'it took too long';
  const send = async (index: number): Promise<void> => {
    if (performance.now() - lastSuccessMs > STALL_TIMEOUT_MS) return;
    const { good, ...request } = requestOf(index);
    const path = new URL(recordUrl(base, run, index)).pathname;
    try {
      const { status } = await exchange({ ...request, base, path, headers, agent, timeoutMs: TIMEOUT_MS });
      if (good.includes(status)) {
        done += 1;
        lastSuccessMs = performance.now();
      } else problem = `the record store responded with ${status}`;
    } catch (error) {
      problem = messageOf(error);
    }
  };
  await Promise.all(Array.from({ length: keys }, (_, index) => semaphore.run(() => send(index))));
  agent.destroy();
  return { done, problem };
}
