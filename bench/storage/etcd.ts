/** The baseline: three of Debian's etcd members on loopback, called through the leader's JSON gateway. */
import path from 'node:path';
import { HttpClient } from '../compute/http-client.ts';
import { freePort } from '#containers/shared/free-port.testing.ts';
import type { Stage } from '../compute/processes.ts';

const MEMBERS = 3;

/** Starts the members, with their data in the stage's folder, and returns the leader's client port. */
export async function startEtcd(stage: Stage): Promise<number> {
  const ports: { client: number; peer: number }[] = [];
  for (let at = 0; at < MEMBERS; at++) ports.push({ client: await freePort(), peer: await freePort() });
  const members = ports.map(({ peer }, at) => `etcd-${at + 1}=http://127.0.0.1:${peer}`).join(',');
  for (const [at, { client, peer }] of ports.entries()) {
    const name = `etcd-${at + 1}`;
    const urls = { client: `http://127.0.0.1:${client}`, peer: `http://127.0.0.1:${peer}` };
    const flags = {
      name,
      'data-dir': path.join(stage.folder, name),
      'log-level': 'error',
      'listen-client-urls': urls.client,
      'advertise-client-urls': urls.client,
      'listen-peer-urls': urls.peer,
      'initial-advertise-peer-urls': urls.peer,
      'initial-cluster': members,
      'initial-cluster-state': 'new',
    };
    stage.start(
      name,
      'etcd',
      Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`),
    );
  }
  return stage.until('etcd elects a leader', async () => {
    for (const { client } of ports) if (await isLeader(client)) return client;
    return null;
  });
}

async function isLeader(port: number): Promise<boolean> {
  const client = new HttpClient(port);
  try {
    const { body } = await client.request('POST', '/v3/maintenance/status', '{}');
    const { header, leader } = JSON.parse(body) as { header?: { member_id?: string }; leader?: string };
    return leader !== undefined && leader === header?.member_id;
  } catch {
    return false;
  } finally {
    client.close();
  }
}
