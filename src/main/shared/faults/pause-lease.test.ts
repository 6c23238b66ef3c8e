import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createLeaseHolder, readLease, type PauseLeaseInput } from './pause-lease.ts';

test('a lease records the host of each paused node', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-lease-'));
  const file = path.join(folder, 'lease.json');
  const node = { cluster: 'c', run: 'r', node: 'worker-1', role: 'worker', host: 'lab2' } as const;
  const order: PauseLeaseInput = { engine: 'docker', home: folder, nodes: [node], endsAtMs: 1 };
  writeFileSync(file, JSON.stringify(order));
  expect(readLease(file)).toEqual({ ...order, containers: [] });
  rmSync(folder, { recursive: true });
});

/**
 * Acquires a lease with a fake watchdog that prints `output`. The watchdog exits at once if `exits` is set, and
 * otherwise when the lease is released.
 */
function hold(output: string, { exits }: { exits: boolean }): Promise<void> {
  const home = mkdtempSync(path.join(tmpdir(), 'orrery-lease-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const wait = 'setInterval(() => fs.existsSync(process.argv[1]) || process.exit(), 20)';
  const program = `fs.writeSync(1, ${JSON.stringify(output)}); ${exits ? '' : wait}`;
  const holder = createLeaseHolder(home, [process.execPath, '-e', program]);
  return holder.hold('fault-1', { engine: 'process', home, nodes: [] });
}

test('the watchdog may print an empty line first, as Electron does on Windows', async () => {
  await expect(hold('\r\nheld\r\n', { exits: false })).resolves.toBeUndefined();
});

test('a watchdog with unexpected output does not hold the lease', async () => {
  await expect(hold('withheld\n', { exits: true })).rejects.toMatchObject({ code: 'fault-not-held' });
});
