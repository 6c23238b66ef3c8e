/**
 * Inbound connections of the headnode. They come from datanodes, and from routers: nodes such as the master that
 * subscribe to the shard views in order to route record requests.
 */
import { fromWire, toWire } from '../gateway/store-frames.ts';
import type { Hello } from '../kit/frames/frame-server.ts';
import type { FrameConnection, Frame, FrameHead } from '../kit/ports.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import { heartbeat } from '../../shared/protocol/heartbeat.ts';
import {
  damagedInfo,
  datanodeBeat,
  datanodeInfo,
  type DatanodeMessage,
  type HeadnodeMessage,
} from '../protocol/store-messages.ts';
import type { ShardView } from '../../shared/protocol/stream.ts';
import { isForeignVolume, sumOfEpochs } from './membership-core.ts';
import type { HeadnodeService } from './service.ts';
import type { HeadnodeCommand } from './types.ts';

export class Peers {
  readonly #service: HeadnodeService;
  readonly #datanodes = new Map<string, FrameConnection>();
  readonly #routers = new Set<FrameConnection>();

  constructor(service: HeadnodeService) {
    this.#service = service;
  }

  get #heartbeatIntervalMs(): number {
    return this.#service.state.settings.phi.heartbeatIntervalMs;
  }

  /** Accepts a peer's connection after its hello. Returns extra fields for the welcome frame. */
  accept(connection: FrameConnection, hello: Hello): Record<string, unknown> {
    const { success: isDamaged, data } = damagedInfo.safeParse(hello.info);
    // A datanode with a damaged volume connects only to ask whether it may start empty. Accepting it means yes.
    if (isDamaged) this.#checkOtherReplicas(hello.node, data.damaged);
    else if (hello.role === 'datanode') this.#acceptDatanode(connection, hello);
    else this.#acceptRouter(connection);
    return { heartbeatIntervalMs: this.#heartbeatIntervalMs };
  }

  sendTo(node: string, message: HeadnodeMessage | HeadnodeCommand): void {
    const { head, body } = toWire(message as HeadnodeMessage);
    this.#datanodes.get(node)?.send(head, body);
  }

  /** Sends a request to a datanode. Rejects with `unreachable` or `outcome-unknown`. */
  request(node: string, head: FrameHead, timeoutMs: number): Promise<Frame> {
    const connection = this.#datanodes.get(node);
    if (connection === undefined) return Promise.reject(new OrreryError('unreachable', { peer: node }));
    return connection.request(head, { timeoutMs });
  }

  /** Sends a message to all datanodes and routers. */
  broadcast(message: HeadnodeMessage): void {
    const { head, body } = toWire(message);
    for (const connection of [...this.#datanodes.values(), ...this.#routers]) connection.send(head, body);
  }

  #acceptRouter(connection: FrameConnection): void {
    this.#routers.add(connection);
    connection.onClose(() => this.#routers.delete(connection));
    connection.onFrame(({ head }) => {
      if (head.t !== 'ask-views') return;
      // Routers poll in case they missed an announcement. Respond if the router's views are outdated or the headnode
      // has lost its views.
      const { views, lostTo } = this.#service.allViews();
      if (lostTo !== undefined || head['epochSum'] !== sumOfEpochs(views)) this.#sendViews(connection);
    });
    // Send the views after the welcome frame, which goes out when this method returns.
    queueMicrotask(() => this.#sendViews(connection));
  }

  #sendViews(connection: FrameConnection): void {
    const { head, body } = toWire(this.#service.allViews());
    connection.send(head, body);
  }

  /**
   * Checks that a node may set its damaged volume aside and start empty. Throws `last-copies` if a shard has no replica
   * on another connected datanode. Shards that are already lost are ignored.
   */
  #checkOtherReplicas(node: string, reason: string): void {
    const { views, lostTo } = this.#service.allViews();
    const isHeldElsewhere = ({ members }: ShardView): boolean =>
      members.length === 0 || members.some((member) => member !== node && this.#datanodes.has(member));
    // If the headnode has lost its views (`lostTo` is set), it cannot tell where the replicas are. It then requires at
    // least one connected datanode.
    const isKnown = lostTo === undefined || this.#datanodes.size > 0;
    if (!isKnown || !views.every(isHeldElsewhere)) throw new OrreryError('last-copies', { node, reason });
  }

  #acceptDatanode(connection: FrameConnection, { node, incarnation, info }: Hello): void {
    const parsed = datanodeInfo.safeParse(info);
    if (!parsed.success)
      throw new OrreryError('bad-request', { reason: 'the hello of a datanode lacks its addresses' });
    if (isForeignVolume(this.#service.state, node, parsed.data)) {
      const reason = `The volume of ${node} holds records of another cluster, or the headnode’s volume is an older copy`;
      throw new OrreryError('conflict', { reason });
    }
    connection.onFrame((frame) => this.#onFrame(connection, node, frame));
    connection.onClose(() => {
      if (this.#datanodes.get(node) !== connection) return;
      this.#datanodes.delete(node);
      this.#service.dispatch({ kind: 'disconnected', node, incarnation });
    });
    // Defer this until the welcome frame is sent, which happens when this method returns. Register the connection and
    // dispatch `hello` together. With a gap between them, a node that lost its disk could be sent a view that still
    // lists it as a replica.
    queueMicrotask(() => {
      if (!connection.open) return;
      const previous = this.#datanodes.get(node);
      this.#datanodes.set(node, connection);
      previous?.close('the node connected again');
      this.#service.dispatch({ kind: 'hello', node, incarnation, info: parsed.data });
    });
  }

  #onFrame(connection: FrameConnection, node: string, frame: Frame): void {
    if (frame.head.t === 'heartbeat') {
      const beat = heartbeat.safeParse(frame.head);
      const records = datanodeBeat.safeParse(frame.head);
      if (!beat.success || !records.success)
        throw new OrreryError('bad-request', { reason: 'a heartbeat lacks its fields' });
      this.#service.telemetry.recordHeartbeat(node, records.data);
      this.#service.dispatch({ kind: 'heartbeat', node, beat: beat.data, epochSum: records.data.epochSum });
      connection.reply(frame, { t: 'heartbeat-reply', heartbeatIntervalMs: this.#heartbeatIntervalMs });
      return;
    }
    this.#service.dispatch({ kind: 'message', from: node, message: fromWire(frame) as DatanodeMessage });
  }
}
