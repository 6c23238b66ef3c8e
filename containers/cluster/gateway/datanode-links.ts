/** Lazily dialled connections to datanodes, with request counts for each. */
import { FrameDialer } from '../kit/frames/frame-dialer.ts';
import type { FaultShim } from '../kit/fault-shim.ts';
import type { Self } from '../kit/frames/frame-server.ts';
import type { Clock, FrameConnection } from '../kit/ports.ts';
import type { Random } from '../../shared/protocol/step.ts';
import type { EdgeCount } from '../../shared/protocol/stream.ts';

export type LinkOptions = { self: Self; shim: FaultShim; clock: Clock; random: Random };

/**
 * Minimum time between two connection attempts that `wake` triggers, so that repeated calls do not cause a reconnect
 * storm.
 */
const WAKE_AFTER_MS = 200;

type Link = { address: string; dialledMs: number; dialer: FrameDialer };

export class DatanodeLinks {
  readonly #options: LinkOptions;
  readonly #links = new Map<string, Link>();
  readonly #edges = new Map<string, EdgeCount>();
  /** Called for each new connection, before anything is received on it. */
  onOpen: (node: string, connection: FrameConnection) => void = () => {};

  constructor(options: LinkOptions) {
    this.#options = options;
  }

  /** Returns the open connection to a node. If there is none, starts dialling the node and returns null. */
  to(node: string, address: string | undefined): FrameConnection | null {
    const link = this.#links.get(node);
    // Keep the existing link unless the node has a new address.
    if (link !== undefined && (address === undefined || link.address === address)) return link.dialer.connection();
    link?.dialer.close();
    this.#links.delete(node);
    if (address === undefined) return null;
    const dialer = new FrameDialer({
      ...this.#options,
      address,
      peer: { role: 'datanode', node },
      info: () => ({}),
      onOpen: (connection) => this.onOpen(node, connection),
      onClosed: () => undefined,
      onRefused: () => undefined,
    });
    this.#links.set(node, { address, dialer, dialledMs: this.#options.clock.monotonicMs() });
    return dialer.connection();
  }

  /** Redials a node that is reported to be up, skipping the backoff. */
  wake(node: string): void {
    const link = this.#links.get(node);
    if (link === undefined || link.dialer.connection() !== null) return;
    if (this.#options.clock.monotonicMs() - link.dialledMs < WAKE_AFTER_MS) return;
    link.dialer.close();
    this.#links.delete(node);
    this.to(node, link.address);
  }

  edgeTo(node: string): EdgeCount {
    let edge = this.#edges.get(node);
    if (edge === undefined) {
      edge = { from: this.#options.self.node, to: node, sent: 0, ok: 0, failed: 0, inFlight: 0 };
      this.#edges.set(node, edge);
    }
    return edge;
  }

  edges(): EdgeCount[] {
    return [...this.#edges.values()].map((edge) => ({ ...edge }));
  }

  close(): void {
    for (const { dialer } of this.#links.values()) dialer.close();
    this.#links.clear();
  }
}
