/** A laptop that moves to another network while a cluster runs. */
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { PanelBench } from './panel.testing.ts';

let bench: PanelBench;
beforeEach(() => (bench = new PanelBench()));
afterEach(async () => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  await bench.close();
});

function moveTo(address: string): void {
  const wifi = { address, netmask: '255.255.255.0', family: 'IPv4', mac: '', internal: false, cidr: null } as const;
  vi.spyOn(os, 'networkInterfaces').mockReturnValue({ wifi: [wifi] });
  syncBuiltinESMExports();
}

/** Without repeats, because every reconnect of the master's stream sends them again. */
const told = () => [...new Set(bench.fake.hostAddresses)];

test("sends this machine's addresses to the master, and again when they change", async () => {
  moveTo('198.51.100.7');
  await bench.running();
  await expect.poll(told).toEqual(['{"addresses":["198.51.100.7"]}']);
  moveTo('203.0.113.9');
  // Forces the engine to be listed again, as happens every few seconds.
  bench.fake.engine.lose();
  bench.fake.engine.restore();
  await expect.poll(told).toEqual(['{"addresses":["198.51.100.7"]}', '{"addresses":["203.0.113.9"]}']);
});
