/** Runs a panel with idle nodes on the fake engine and prints its CPU usage as a fraction of a core. */
import { PanelBench, ready, start } from '#main/app/panel/panel.testing.ts';

const [workers = 58, datanodes = 40, restMs = 1_000, seconds = 8] = process.argv.slice(2).map(Number);
const bench = new PanelBench({ beats: true });
try {
  const panel = await bench.open();
  await start(panel, { workers, datanodes });
  await ready(panel);
  // Simulates an idle subscribed window.
  const abort = new AbortController();
  const looking = (async () => {
    for await (const _ of panel.handlers['samples.follow'](undefined, abort.signal)) continue;
  })();
  await new Promise((resolve) => setTimeout(resolve, restMs));
  const before = process.cpuUsage();
  const begunMs = performance.now();
  await new Promise((resolve) => setTimeout(resolve, seconds * 1_000));
  const { user, system } = process.cpuUsage(before);
  process.stdout.write(`${(user + system) / 1_000 / (performance.now() - begunMs)}\n`);
  abort.abort();
  await looking;
} finally {
  await bench.close();
}
process.exit(0);
