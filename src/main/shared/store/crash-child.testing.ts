/**
 * Child process for crash tests: takes the lock, records events until it is killed, and prints the flushed sequence
 * numbers.
 */
import { Journal } from './journal.ts';
import { takePanelLock } from './panel-lock.ts';
import { openStore } from './store.ts';

const [, , lock = '', file = ''] = process.argv;
takePanelLock(lock, process.pid);
const journal = new Journal(await openStore({ file, nowMs: Date.now() }), () => Date.now());
process.stdout.write('locked\n');
for (let count = 0; ; count++) {
  const { seq } = journal.record({ type: 'node-wanted', node: `worker-${count}`, role: 'worker', by: 'user' });
  if (count % 10 !== 0) continue;
  await journal.flush();
  process.stdout.write(`${seq}\n`);
}
