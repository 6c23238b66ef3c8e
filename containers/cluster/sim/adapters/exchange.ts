/** Request/reply matching on one end of a simulated connection, as in kit/frames/connection.ts. */
import type { FrameHead } from '../../kit/ports.ts';
import type { AnyHost } from '../host.ts';
import type { ConnectionEnd } from '../network.ts';

type Pending = { replied(head: FrameHead): void; failed(): void; cancelTimer(): void };

export class Exchange {
  readonly #end: ConnectionEnd;
  readonly #after: AnyHost['after'];
  readonly #pending = new Map<number, Pending>();
  #lastId = 0;
  /** Called for each incoming frame that is not a reply to a request. */
  onFrame: (head: FrameHead) => void = () => undefined;
  onClose: () => void = () => undefined;

  constructor(end: ConnectionEnd, after: AnyHost['after']) {
    this.#end = end;
    this.#after = after;
    end.onMessage = (message) => this.#receive(message as FrameHead);
    end.onClose = () => this.#closed();
  }

  send(head: FrameHead): void {
    this.#end.send(head);
  }

  /** Sends a request. Calls `replied` with the reply, or `failed` after a timeout or a lost connection. */
  request(head: FrameHead, timeoutMs: number, replied: (head: FrameHead) => void, failed: () => void): void {
    this.#lastId += 1;
    const id = this.#lastId;
    const cancelTimer = this.#after(timeoutMs, () => {
      if (this.#pending.delete(id)) failed();
    });
    this.#pending.set(id, { replied, failed, cancelTimer });
    this.#end.send({ ...head, id });
  }

  reply(to: FrameHead, head: FrameHead): void {
    if (to.id !== undefined) this.#end.send({ ...head, re: to.id });
  }

  /**
   * Closes this end. Requests in flight fail and `onClose` is called. A connection that was opened by `keepLinked` then
   * reconnects.
   */
  close(): void {
    if (!this.#end.isOpen) return;
    this.#end.close();
    this.#end.onClose();
  }

  #receive(head: FrameHead): void {
    // Only a reply has `re`, the `id` of its request.
    if (head.re === undefined) {
      this.onFrame(head);
      return;
    }
    const pending = this.#pending.get(head.re);
    this.#pending.delete(head.re);
    pending?.cancelTimer();
    pending?.replied(head);
  }

  #closed(): void {
    const pending = [...this.#pending.values()];
    this.#pending.clear();
    for (const { cancelTimer, failed } of pending) {
      cancelTimer();
      failed();
    }
    this.onClose();
  }
}

/** A persistent connection to another node; `exchange` is null while it is connecting. */
export type SimLink = { exchange: Exchange | null; close(): void };

/** Connects to `to`, and reconnects whenever the connection is lost. Calls `onOpen` for each new connection. */
export function keepLinked(
  host: AnyHost,
  to: string,
  hello: () => unknown,
  onOpen: (exchange: Exchange) => void = () => undefined,
): SimLink {
  const link: SimLink = { exchange: null, close: () => undefined };
  const { close } = host.keepDialled(to, {
    hello,
    onOpen(end) {
      const exchange = new Exchange(end, host.after);
      link.exchange = exchange;
      exchange.onClose = () => (link.exchange = null);
      onOpen(exchange);
    },
  });
  return Object.assign(link, { close });
}

/** Returns a function that gives the persistent connection to a node, opening it on first use. */
export function linksOf(host: AnyHost, hello: () => unknown, onOpen?: (exchange: Exchange, node: string) => void) {
  const links = new Map<string, SimLink>();
  return (node: string): SimLink => {
    const link = links.get(node) ?? keepLinked(host, node, hello, (exchange) => onOpen?.(exchange, node));
    links.set(node, link);
    return link;
  };
}
