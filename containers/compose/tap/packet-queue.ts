/**
 * A kernel queue (nfnetlink_queue) that holds packets until the tap accepts or drops them. The queueing rules belong to
 * the tap's socket, so the kernel removes them whenever the tap exits. Several taps can share a network namespace. Each
 * binds its own queue number and uses that number in its table name.
 */
import { release } from 'node:os';
import type { TapRuleCounts } from '../../shared/protocol/tap.ts';
import type { PacketVerdict } from './faults-core.ts';
import { RawSocket } from './libc.ts';
import { attribute, attributesIn, encode, errorsIn, NLM_F_ACK, u32, u32Bytes } from './netlink.ts';
import {
  countRules,
  listRules,
  REFUSED_MARK,
  removalBatch,
  ruleBatch,
  rulesFor,
  supportedTable,
  type QueueRule,
  type RuleTable,
  type IpVersion,
} from './queue-rules.ts';

const AF_NETLINK = 16;
const RAW = 3;
const NETLINK_NETFILTER = 12;
const SOL_NETLINK = 270;
const NO_BUFFER_ERRORS = 5;
const SOL_SOCKET = 1;
const SO_RCVBUF = 8;
const RECEIVE_BYTES = 4 * 1024 * 1024;

const QUEUE_SUBSYSTEM = 3;
const MESSAGE = { verdict: 1, configure: 2 } as const;
const CONFIGURE = { command: 1, copy: 2, length: 3 } as const;
const BIND = 1;
const COPY_PACKET = 2;
const PACKET = { header: 1, payload: 10 } as const;
const VERDICT = { header: 2, mark: 3 } as const;
const OUTPUT_HOOK = 3;
const DROP = 0;
const ACCEPT = 1;

/** First queue number to try. */
const FIRST_QUEUE = 7_412;
const QUEUES = 64;
/** Bytes of each packet copied to the tap: the headers, or a jumbo frame. The rest stays in the kernel. */
const COPY_BYTES = { headers: 128, payload: 16_000 } as const;
const HELD_MAX = 20_000;
const ERRNO = { EPERM: 1, ENOENT: 2, EBUSY: 16, EINVAL: 22, EOPNOTSUPP: 95 } as const;

export type HeldPacket = { id: number; isOutgoing: boolean; bytes: Uint8Array; start: number; end: number };

export class PacketQueue {
  readonly #onPacket: (packet: HeldPacket) => void;
  readonly #rulesSocket = new RawSocket(AF_NETLINK, RAW, NETLINK_NETFILTER);
  readonly #queueSocket = new RawSocket(AF_NETLINK, RAW, NETLINK_NETFILTER);
  /** Receive buffer, sized for the largest datagram of a netlink dump (32 KiB). */
  readonly #buffer = new Uint8Array(32_768);
  /** Reused, because every queued packet waits for its verdict. */
  readonly #verdicts: Partial<Record<PacketVerdict, Buffer>> = {};
  /** The bound queue number; 0 until a queue is bound. */
  #queue = 0;
  #table: RuleTable | null = null;
  /** IP versions for which the table exists. */
  readonly #versions = new Set<IpVersion>();

  constructor(onPacket: (packet: HeldPacket) => void) {
    this.#onPacket = onPacket;
  }

  /** Binds a queue and returns the kind of rule table that this kernel supports. Throws if it supports none. */
  open(): RuleTable {
    if (this.#table !== null) return this.#table;
    if (this.#queue === 0) this.#bind();
    const found = supportedTable(this.#queue, (batch) => this.#send(this.#rulesSocket, batch));
    if (typeof found === 'number') throw kernelError(found);
    this.#versions.add(4);
    return (this.#table = found);
  }

  /** Replaces this tap's rules; throws if the kernel rejects them. Set `refuses` if any fault resets connections. */
  setRules(rules: readonly QueueRule[], refuses: boolean): void {
    if (rules.length === 0 && this.#table === null) return;
    const table = this.open();
    for (const version of [4, 6] as const) {
      if (rulesFor(version, rules).length === 0 && !this.#versions.has(version)) continue;
      const error = this.#send(this.#rulesSocket, ruleBatch(version, table, rules, refuses));
      if (error === ERRNO.ENOENT && refuses) throw new Error('it cannot reset connections (nft_reject)');
      if (error !== 0) throw new Error(`netfilter rejected the IPv${version} rules (errno ${error})`);
      this.#versions.add(version);
    }
  }

  /** Sets whether the tap also gets the payload of queued packets, which makes each packet more expensive. */
  copyPayloads(isOn: boolean): void {
    // No acknowledgement is requested, because it would arrive among the queued packets.
    if (this.#queue !== 0) this.#queueSocket.send(message(this.#queue, MESSAGE.configure, 0, [copying(isOn)]));
  }

  /** Reads the rules of all taps in this network namespace back from the kernel. */
  countRules(): TapRuleCounts {
    this.#rulesSocket.send(listRules());
    const dump = this.#receive(this.#rulesSocket);
    const error = errorsIn(dump).find((errno) => errno !== 0) ?? 0;
    // A kernel without nf_tables rejects the request. Treat that as having no rules.
    const isMissing = this.#table === null && (error === ERRNO.EINVAL || error === ERRNO.EOPNOTSUPP);
    if (error !== 0 && !isMissing) throw new Error(`netfilter did not list its rules (errno ${error})`);
    return countRules(dump, this.#queue);
  }

  setVerdict(id: number, action: PacketVerdict): void {
    const bytes = (this.#verdicts[action] ??= verdictMessage(this.#queue, action));
    bytes.writeUInt32BE(id, bytes.length - 4);
    this.#queueSocket.send(bytes);
  }

  /** Removes this tap's tables. Needed before Linux 5.12, where they outlive the socket that created them. */
  close(): void {
    for (const version of this.#versions) this.#send(this.#rulesSocket, removalBatch(version, this.#queue));
  }

  #bind(): void {
    const configure = (queue: number, ...settings: Uint8Array[]) =>
      this.#send(this.#queueSocket, message(queue, MESSAGE.configure, NLM_F_ACK, settings));
    this.#queueSocket.option(SOL_NETLINK, NO_BUFFER_ERRORS, 1);
    this.#queueSocket.option(SOL_SOCKET, SO_RCVBUF, RECEIVE_BYTES);
    for (let queue = FIRST_QUEUE; queue < FIRST_QUEUE + QUEUES; queue += 1) {
      const error = configure(
        queue,
        attribute(CONFIGURE.command, Uint8Array.of(BIND, 0, 0, 0)),
        copying(false),
        u32(CONFIGURE.length, HELD_MAX),
      );
      // Another socket has bound this queue number, so try the next one.
      if (error === ERRNO.EPERM || error === ERRNO.EBUSY) continue;
      if (error !== 0) throw kernelError(error);
      this.#queue = queue;
      return this.#queueSocket.onReadable(() => this.read());
    }
    throw new Error(`all ${QUEUES} packet queues are in use, or the tap lacks the NET_ADMIN capability`);
  }

  /** Sends a request and returns the first errno in the response, or 0. The kernel responds synchronously. */
  #send(socket: RawSocket, bytes: Uint8Array): number {
    socket.send(bytes);
    return errorsIn(this.#receive(socket)).find((errno) => errno !== 0) ?? 0;
  }

  #receive(socket: RawSocket): Uint8Array {
    const parts: Uint8Array[] = [];
    for (let length = socket.receive(this.#buffer); length > 0; length = socket.receive(this.#buffer))
      parts.push(this.#buffer.slice(0, length));
    return Buffer.concat(parts);
  }

  /** Handles all packets that are waiting in the queue. */
  read(): void {
    const bytes = this.#buffer;
    for (let length = this.#queueSocket.receive(bytes); length > 0; length = this.#queueSocket.receive(bytes)) {
      const found = attributesIn(bytes, length);
      const [header] = found.get(PACKET.header) ?? [];
      const [start, end] = found.get(PACKET.payload) ?? [];
      if (header === undefined || start === undefined || end === undefined) continue;
      const id = new DataView(bytes.buffer).getUint32(header);
      this.#onPacket({ id, isOutgoing: bytes[header + 6] === OUTPUT_HOOK, bytes, start, end });
    }
  }
}

const message = (queue: number, type: number, flags: number, attributes: readonly Uint8Array[]): Uint8Array =>
  encode({ type: [QUEUE_SUBSYSTEM, type], flags, family: 0, resource: queue, attributes });

/** Its last four bytes are for the packet's id. */
function verdictMessage(queue: number, action: PacketVerdict): Buffer {
  const header = Buffer.concat([u32Bytes(action === 'drop' ? DROP : ACCEPT), u32Bytes(0)]);
  // To refuse a packet, mark it. A later chain rejects marked packets.
  const mark = action === 'refuse' ? [u32(VERDICT.mark, REFUSED_MARK)] : [];
  return Buffer.from(message(queue, MESSAGE.verdict, 0, [...mark, attribute(VERDICT.header, header)]));
}

function copying(hasPayload: boolean): Uint8Array {
  const bytes = COPY_BYTES[hasPayload ? 'payload' : 'headers'];
  return attribute(CONFIGURE.copy, Buffer.concat([u32Bytes(bytes), Uint8Array.of(COPY_PACKET)]));
}

function kernelError(error: number): Error {
  if (error !== ERRNO.ENOENT && error !== ERRNO.EOPNOTSUPP && error !== ERRNO.EINVAL)
    return new Error(`netfilter failed with errno ${error}`);
  // Suggest an update on WSL, whose kernel had no packet queue up to version 5.15.
  const remedy = /microsoft/i.test(release()) ? '; wsl --update installs a newer kernel' : '';
  return new Error(`it has no packet queue (neither nft_queue nor xt_NFQUEUE)${remedy}`);
}
