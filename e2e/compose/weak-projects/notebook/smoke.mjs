// Reads and writes a note at the given port. With `endless`, it goes on writing, also from a daemon, and its teardown
// deletes all notes a while after SIGTERM.
import { spawn } from 'node:child_process';

const [port, mode] = process.argv.slice(2);
const send = (method, query = '') => fetch(`http://127.0.0.1:${port}/notes${query}`, { method }).catch(() => null);

await send('GET');
await send('POST', '?text=smoke');
if (mode !== undefined) {
  setInterval(() => send('POST', '?text=smoke'), 200);
  process.on('SIGTERM', () => setTimeout(() => send('DELETE').then(() => process.exit()), 2_000));
}
if (mode === 'endless')
  spawn(process.execPath, [import.meta.filename, port, 'daemon'], { detached: true, stdio: 'ignore' });
