// Runs jobs in two sandboxed processors, and prints the seconds: node bullmq-sandboxed.mjs <redis port> <file> <count>
import { Queue, Worker } from 'bullmq';
import { connection, QUEUE } from './bullmq-queue.mjs';

const [file, count] = [process.argv[3], Number(process.argv[4])];
const BULK = 1_000;

const queue = new Queue(QUEUE, { connection });
const worker = new Worker(QUEUE, file, { connection, concurrency: 2 });
await worker.waitUntilReady();
const startMs = performance.now();
let completed = 0;
worker.on('failed', (_job, error) => {
  throw error;
});
worker.on('completed', (job, result) => {
  if (result !== job.data.number ** 2) throw new Error(`wrong result ${result}`);
  if (++completed < count) return;
  process.stdout.write(`result ${(performance.now() - startMs) / 1_000}\n`);
  worker.close().then(() => process.exit(), process.abort);
});
for (let first = 0; first < count; first += BULK)
  await queue.addBulk(Array.from({ length: BULK }, (_, at) => ({ name: 'tiny', data: { number: first + at } })));
