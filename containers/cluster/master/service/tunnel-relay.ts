/**
 * Joins connections of workers to connections of the panel. On every engine both can reach the master, but not each
 * other. Workers fetch code and files through these tunnels, so the master stores neither.
 */
import type { Duplex } from 'node:stream';
import { TUNNEL_SIDES } from '../../../shared/protocol/functions.ts';

const ESTABLISHED = 'HTTP/1.1 200 Connection Established\r\n\r\n';

export class TunnelRelay {
  readonly #waiting = { panel: new Set<Duplex>(), worker: new Set<Duplex>() };
  readonly #open = new Set<Duplex>();

  /** Takes an authorized `CONNECT`, and responds once the other side has sent one too. */
  accept(target: string, socket: Duplex): void {
    const { panel, worker } = this.#waiting;
    const [same, opposite] = target === TUNNEL_SIDES.panel ? [panel, worker] : [worker, panel];
    this.#open.add(socket);
    socket.once('end', () => socket.end());
    socket.once('close', () => {
      same.delete(socket);
      this.#open.delete(socket);
    });
    const [peer] = opposite;
    if (peer === undefined) {
      same.add(socket);
      return;
    }
    opposite.delete(peer);
    forward(socket, peer);
    forward(peer, socket);
  }

  close(): void {
    for (const socket of this.#open) socket.destroy();
  }
}

function forward(from: Duplex, to: Duplex): void {
  to.write(ESTABLISHED);
  from.pipe(to);
  from.once('close', () => to.end(() => to.destroy()));
}
