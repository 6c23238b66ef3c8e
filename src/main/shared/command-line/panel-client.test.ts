import { mkdtemp, rm } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, test } from 'vitest';
import { WebSocketServer } from 'ws';
import { writePanelFile } from '../bridge/panel-file.ts';
import { withPanel } from './panel-client.ts';

test('a command fails with panel-ended if its panel is killed', async () => {
  const home = await mkdtemp(path.join(tmpdir(), 'orrery-panel-client-'));
  const panel = new WebSocketServer({ port: 0, host: '127.0.0.1' });
  panel.on('connection', (socket) => socket.on('message', () => socket.terminate()));
  await new Promise((resolve) => panel.once('listening', resolve));
  const { port } = panel.address() as AddressInfo;
  writePanelFile(home, { url: `http://127.0.0.1:${port}`, token: 'secret', pid: process.pid });
  await expect(withPanel(home, (client) => client.call('cluster.picture', undefined))).rejects.toMatchObject({
    code: 'panel-ended',
  });
  panel.close();
  await rm(home, { recursive: true });
});
