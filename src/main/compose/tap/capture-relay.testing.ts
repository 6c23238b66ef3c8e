/** For tests: a TCP relay that feeds the traffic between real programs into the tap's decoders. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { FIN } from '#containers/compose/tap/packet.ts';
import { Wire, type Ends } from '#containers/compose/tap/packets.testing.ts';

/** Segment size. Far above the MTU, because a real tap captures segments before the kernel splits them. */
const SEGMENT_BYTES_MAX = 60_000;

export class CaptureRelay {
  readonly wire = new Wire();
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  /** @param port where the real server listens */
  static async listen(port: number): Promise<CaptureRelay> {
    const relay = new CaptureRelay(port);
    await once(relay.#server.listen(0, '127.0.0.1'), 'listening');
    return relay;
  }

  private constructor(port: number) {
    this.#server = createServer((caller) => this.#relay(caller, connect(port, '127.0.0.1')));
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Returns and resets the counts: requests, how many of them failed, and how many were timed. */
  take() {
    this.wire.nowMs = Date.now();
    return this.wire.take().map(({ protocol, requests, errors, reset, latency }) => ({
      protocol,
      requests,
      failed: errors + reset,
      timed: latency.reduce((sum, [, count]) => sum + count, 0),
    }));
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
  }

  #relay(caller: Socket, callee: Socket): void {
    const ends: Ends = { peer: '10.0.0.2', peerPort: caller.remotePort ?? 0, localPort: 1_000 };
    this.wire.nowMs = Date.now();
    this.wire.open(ends);
    for (const [from, to] of [
      [caller, callee],
      [callee, caller],
    ] as const) {
      const isOutgoing = from === callee;
      this.#sockets.add(from);
      from.setNoDelay(true);
      from.on('data', (content: Buffer) => {
        for (let at = 0; at < content.length; at += SEGMENT_BYTES_MAX) {
          const text = content.toString('latin1', at, at + SEGMENT_BYTES_MAX);
          this.wire.send({ ...ends, isOutgoing, text, atMs: Date.now() });
        }
        to.write(content);
      });
      from.once('end', () => {
        this.wire.send({ ...ends, isOutgoing, flags: FIN, atMs: Date.now() });
        to.end();
      });
      from.on('error', () => to.destroy());
    }
  }
}
