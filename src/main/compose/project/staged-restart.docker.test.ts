/** Restarts at a new address, on the real runtime. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import type { Client } from '#contract/contract.ts';
import { openProject } from './opened-project.testing.ts';
import { docker } from '../tap/tapped-project.testing.ts';

const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-moves-'));
const name = path.basename(home).toLowerCase();

const server = {
  image: '${ORRERY_IMAGE}',
  entrypoint: [
    '/usr/local/bin/node',
    '-e',
    "process.on('SIGTERM', () => process.exit()); net.createServer().listen(5432)",
  ],
};

let close: () => Promise<void>;
let client: Client;

beforeAll(async () => {
  const [folder, services] = [path.join(home, name), { primary: server, replica: server }];
  mkdirSync(folder);
  writeFileSync(path.join(folder, 'compose.yaml'), JSON.stringify({ services }));
  ({ client, close } = await openProject(home, folder));
});
afterAll(async () => {
  await close();
  rmSync(home, { recursive: true, force: true });
});

const addressOf = (node: string) =>
  docker('inspect', '--format', '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}', `${name}-${node}-1`);

/** Returns its address afterwards. */
async function restart(node: string, options: { newAddress?: true } = {}): Promise<string> {
  await client.call('faults.inject', { kind: 'restart', nodes: [node], ...options });
  await expect.poll(() => client.call('faults.list', undefined), PROGRAM_POLL).toEqual([]);
  return addressOf(node);
}

test('a service does not take the address that another server of its port has left', async () => {
  const first = await Promise.all(['primary', 'replica'].map(addressOf));
  const left = await restart('primary', { newAddress: true });
  expect(await restart('primary')).toBe(first[0]);
  expect([...first, left, '']).not.toContain(await restart('replica', { newAddress: true }));
});
