import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';

type Connection = { head: string; sockets: Socket[] };

/** A TCP proxy to a local server, which can be cut for selected callers. */
export class CuttableProxy {
  readonly #connections = new Set<Connection>();
  readonly #server: Server;
  #cut: RegExp | null = null;

  private constructor(targetPort: number) {
    this.#server = createServer((caller) => this.#accept(caller, targetPort));
  }

  static async open(targetPort: number): Promise<CuttableProxy> {
    const link = new CuttableProxy(targetPort);
    await new Promise<void>((resolve) => link.#server.listen(0, '127.0.0.1', resolve));
    return link;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Drops the connections whose first bytes match, now and until `heal`. */
  cut(callers: RegExp): void {
    this.#cut = callers;
    for (const { head, sockets } of this.#connections) if (callers.test(head)) for (const one of sockets) one.destroy();
  }

  heal(): void {
    this.#cut = null;
  }

  close(): void {
    this.#server.close();
    for (const { sockets } of this.#connections) for (const one of sockets) one.destroy();
  }

  #accept(caller: Socket, targetPort: number): void {
    caller.on('error', () => caller.destroy());
    caller.once('data', (bytes) => {
      const head = bytes.toString('latin1');
      if (this.#cut?.test(head) === true) return void caller.destroy();
      const target = connect(targetPort, '127.0.0.1');
      const connection = { head, sockets: [caller, target] };
      this.#connections.add(connection);
      target.on('error', () => caller.destroy());
      target.on('close', () => caller.destroy());
      caller.on('close', () => {
        target.destroy();
        this.#connections.delete(connection);
      });
      target.write(bytes);
      caller.pipe(target).pipe(caller);
    });
  }
}
