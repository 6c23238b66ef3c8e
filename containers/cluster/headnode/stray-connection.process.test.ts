/** A peer dials the address of a dead node that another node has reused. It completes the handshake and disconnects. */
import { connect } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { encodeFrame } from '../kit/frames/frames.ts';
import { helloFrame } from '../kit/frames/handshake.ts';
import type { RecordPutResponse } from '../protocol/records.ts';
import { ProcessCluster, SECRET } from './store-processes.testing.ts';

const cluster = new ProcessCluster({ ORRERY_SHARDS: '8' });

beforeAll(async () => {
  await cluster.start('headnode');
  await Promise.all(['datanode-1', 'datanode-2', 'datanode-3'].map((node) => cluster.start(node)));
  await cluster.replicated(3);
});
afterAll(() => cluster.stop());

async function dialAndHangUp(port: number, node: string): Promise<void> {
  const self = { node, role: 'datanode', cluster: 'test', secret: SECRET, incarnation: Date.now() } as const;
  const socket = connect({ host: '127.0.0.1', port });
  socket.on('connect', () => socket.write(encodeFrame(helloFrame(self, {}))));
  const welcome = await new Promise((resolve) => socket.once('data', resolve));
  expect(String(welcome)).toContain('"welcome"');
  const closed = new Promise((resolve) => socket.once('close', resolve));
  socket.end();
  await closed;
}

test('a datanode still responds to a primary that opened and closed a second connection', async () => {
  for (const node of ['datanode-1', 'datanode-2']) await dialAndHangUp(cluster.portOf('datanode-3', 'frames'), node);
  // The keys cover every shard. An unresponsive member would be removed from the view and the write would still
  // succeed, so check the replica count.
  const puts = Array.from({ length: 16 }, async (_, at) => {
    const response = await cluster.request(`/records/k${at}`, { method: 'PUT', body: 'x' });
    return (await response.json()) as RecordPutResponse;
  });
  for (const { replicas } of await Promise.all(puts)) expect(replicas).toHaveLength(3);
});
