/** The datanode's connection to the headnode: sends heartbeats and reports, receives views and commands. */
import { nextIncarnation } from '../algorithms/incarnation.ts';
import { fromWire, toWire } from '../gateway/store-frames.ts';
import { FrameDialer } from '../kit/frames/frame-dialer.ts';
import type { Self } from '../kit/frames/frame-server.ts';
import { HeartbeatSender } from '../kit/heartbeat-sender.ts';
import type { FrameConnection, Frame, FrameHead } from '../kit/ports.ts';
import type { RoleContext } from '../kit/role-main.ts';
import type { DatanodeInfo, DatanodeMessage, HeadnodeMessage } from '../protocol/store-messages.ts';
import type { DatanodeService } from './service.ts';

export type HeadnodeLinkOptions = {
  context: RoleContext;
  /** This node's identity. The link raises its incarnation when the headnode has declared the current one dead. */
  self: Self;
  address: string;
  info(): DatanodeInfo;
  service: DatanodeService;
};

export class HeadnodeLink {
  hasBeenOpen = false;
  readonly #options: HeadnodeLinkOptions;
  readonly #dialer: FrameDialer;
  readonly #sender: HeartbeatSender;
  /**
   * The latest report of each kind of disk problem. They are resent on every new connection, in case the headnode
   * missed them.
   */
  readonly #stickyReports = new Map<string, DatanodeMessage>();

  constructor(options: HeadnodeLinkOptions) {
    this.#options = options;
    const { context, self, address, info, service } = options;
    const { logMessage } = context;
    this.#sender = new HeartbeatSender({
      ...context,
      incarnation: () => self.incarnation,
      inFlight: () => service.inFlight,
      extra: () => service.beat(),
    });
    this.#dialer = new FrameDialer({
      ...context,
      address,
      peer: { role: 'headnode' },
      self,
      info,
      onOpen: (connection, welcome) => this.#onOpen(connection, welcome),
      onClosed: (reason) => logMessage('warn', 'lost the headnode', { reason }),
      onRefused: (code, reason) => logMessage('error', 'the headnode refuses this node', { code, reason }),
    });
  }

  report(message: DatanodeMessage): void {
    if (message.t === 'disk-trouble') this.#stickyReports.set(message.code, message);
    if (message.t === 'corrupt' && message.shard === null) this.#stickyReports.set(`${message.remedy}`, message);
    const { head, body } = toWire(message);
    this.#dialer.connection()?.send(head, body);
  }

  close(): void {
    this.#sender.stop();
    this.#dialer.close();
  }

  #onOpen(connection: FrameConnection, welcome: FrameHead): void {
    this.hasBeenOpen = true;
    connection.onFrame((frame) => this.#onFrame(connection, frame));
    this.#sender.start(connection, welcome['heartbeatIntervalMs']);
    for (const message of this.#stickyReports.values()) connection.send(toWire(message).head);
    this.#options.context.logMessage('info', 'joined the cluster', { incarnation: this.#options.self.incarnation });
  }

  #onFrame(connection: FrameConnection, frame: Frame): void {
    const { t } = frame.head;
    if (t === 'views' || t === 'learn' || t === 'ask-blocks') {
      this.#options.service.onHeadnodeMessage(fromWire(frame) as Exclude<HeadnodeMessage, { t: 'verify' }>);
    } else if (t === 'verify') this.#verify(connection, frame);
    else if (t === 'outdated') this.#rejoin(connection, Number(frame.head['known']));
  }

  #verify(connection: FrameConnection, frame: Frame): void {
    const { shard, key } = frame.head as FrameHead & Extract<HeadnodeMessage, { t: 'verify' }>;
    connection.reply(frame, { t: 'verified', ...this.#options.service.verify(shard, key) });
  }

  /**
   * Rejoins after the headnode rejected this incarnation. The new incarnation number exceeds any that the headnode has
   * seen.
   */
  #rejoin(connection: FrameConnection, lastKnownIncarnation: number): void {
    const { self, context } = this.#options;
    self.incarnation = nextIncarnation(context.clock.nowMs(), self.incarnation, lastKnownIncarnation);
    context.logMessage('warn', 'this incarnation is over; joining as a new one', { incarnation: self.incarnation });
    connection.close('joining again');
  }
}
