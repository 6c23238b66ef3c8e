import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import path from 'node:path';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { exchange, jsonOf } from '../system/node-http.ts';
import { CuttableProxy } from './link.testing.ts';

type Member = { clientPort: number; peerPort: number; link: CuttableProxy };
type Status = { header: { member_id: string; revision: string }; leader?: string };

/** A three-member etcd cluster whose peer links can be cut. */
export class EtcdCluster {
  readonly #members: Member[] = [];
  readonly #children: ChildProcess[] = [];

  /** The caller removes `folder`. Resolves once the members are spawned; poll `status` for a leader. */
  static async start(folder: string): Promise<EtcdCluster> {
    const cluster = new EtcdCluster();
    for (let at = 0; at < 3; at += 1) {
      const peerPort = await freePort();
      cluster.#members.push({ clientPort: await freePort(), peerPort, link: await CuttableProxy.open(peerPort) });
    }
    const all = cluster.#members.map(({ link }, at) => `etcd-${at}=http://127.0.0.1:${link.port}`).join(',');
    for (const [at, { clientPort, peerPort, link }] of cluster.#members.entries()) {
      const flags = {
        name: `etcd-${at}`,
        'data-dir': path.join(folder, `etcd-${at}`),
        'log-level': 'error',
        'listen-client-urls': `http://127.0.0.1:${clientPort}`,
        'advertise-client-urls': `http://127.0.0.1:${clientPort}`,
        'listen-peer-urls': `http://127.0.0.1:${peerPort}`,
        'initial-advertise-peer-urls': `http://127.0.0.1:${link.port}`,
        'initial-cluster': all,
      };
      const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
      cluster.#children.push(spawn('etcd', args, { stdio: 'ignore' }));
    }
    return cluster;
  }

  get urls(): string[] {
    return this.#members.map(({ clientPort }) => `http://127.0.0.1:${clientPort}`);
  }

  /** Status of each member; null if it does not respond. */
  status(): Promise<(Status | null)[]> {
    const call = { method: 'POST', path: '/v3/maintenance/status', body: '{}', timeoutMs: 1_000 };
    return Promise.all(
      this.urls.map((base) =>
        exchange({ ...call, base }).then(
          (response) => jsonOf(response) as Status,
          () => null,
        ),
      ),
    );
  }

  /** Cuts a follower off from the other two; all clients still reach it. */
  async isolateFollower(): Promise<void> {
    const statuses = await this.status();
    const index = statuses.findIndex((status) => status !== null && status.leader !== status.header.member_id);
    const id = BigInt(statuses[index]?.header.member_id ?? 0).toString(16);
    // Every peer request identifies its sender in this header.
    for (const [at, { link }] of this.#members.entries())
      link.cut(at === index ? /^/ : new RegExp(`^X-Server-From: ${id}\r$`, 'im'));
  }

  heal(): void {
    for (const { link } of this.#members) link.heal();
  }

  close(): void {
    for (const child of this.#children) child.kill('SIGKILL');
    for (const { link } of this.#members) link.close();
  }
}
