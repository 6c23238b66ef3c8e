/**
 * Captures all packets of this network namespace through a memory-mapped ring buffer (packet(7), TPACKET_V3). Capture
 * is passive: a slow reader loses copies but never affects the traffic.
 */
import { addressOf, RawSocket } from './libc.ts';
import { packetFilter, type CaptureScope } from './packet-filter.ts';
import type { Packet } from './packet.ts';

const AF_PACKET = 17;
const SOCK_DGRAM = 2;
const ETH_P_ALL = 3;
const SOL_SOCKET = 1;
const SO_ATTACH_FILTER = 26;
const SOL_PACKET = 263;
const PACKET_RX_RING = 5;
const PACKET_VERSION = 10;
/** Socket option that skips outgoing packets. Available since Linux 4.20. */
const PACKET_IGNORE_OUTGOING = 23;
const VERSION_3 = 2;

const BLOCK_BYTES = 64 * 1_024;
/** Number of ring blocks: enough for two seconds of packets, since a tap may be descheduled that long. */
const BLOCKS = 32;
const FRAME_BYTES = 2_048;
/** The kernel hands a partly filled block to the tap after this time. */
const BLOCK_MS_MAX = 80;

const PACKET_STATISTICS = 6;

/** Byte offsets of a block's fields (struct tpacket_block_desc). */
const BLOCK = { status: 8, packets: 12, first: 16 } as const;
/** Byte offsets of the fields of a packet within a block (struct tpacket3_hdr, struct sockaddr_ll). */
const FRAME = { next: 0, seconds: 4, nanoseconds: 8, captured: 12, network: 26, kind: 58 } as const;
/** Values of `FRAME.kind`. An `other` packet is addressed to another host. */
const KIND = { broadcast: 1, multicast: 2, other: 3, outgoing: 4 } as const;
/** Status bit of a block that the kernel has handed over. Resetting the status to 0 hands the block back. */
const TP_STATUS_USER = 1;

export class PacketRing {
  #socket = new RawSocket(AF_PACKET, SOCK_DGRAM, 0);
  #view: DataView;
  #bytes: Uint8Array;
  #status: Int32Array;
  #block = 0;
  readonly #scope: CaptureScope;
  readonly #blockBytes: number;

  constructor(scope: CaptureScope, blockBytes = BLOCK_BYTES) {
    this.#scope = scope;
    this.#blockBytes = blockBytes;
    const socket = this.#socket;
    socket.option(SOL_PACKET, PACKET_VERSION, VERSION_3);
    this.setCapture(true);
    const frames = (blockBytes * BLOCKS) / FRAME_BYTES;
    const request = new Uint32Array([blockBytes, BLOCKS, FRAME_BYTES, frames, BLOCK_MS_MAX, 0, 0]);
    socket.option(SOL_PACKET, PACKET_RX_RING, new Uint8Array(request.buffer));
    const memory = socket.map(blockBytes * BLOCKS);
    this.#view = new DataView(memory);
    this.#bytes = new Uint8Array(memory);
    this.#status = new Int32Array(memory);
    // Bind last: capture starts here, so no packet bypasses the filter.
    const address = new Uint8Array(20);
    new DataView(address.buffer).setUint16(0, AF_PACKET, true);
    new DataView(address.buffer).setUint16(2, ETH_P_ALL);
    socket.bind(address);
  }

  /**
   * Starts or pauses capture. Paused capture costs almost nothing.
   * @param wholePorts server ports whose long packets are captured in full
   */
  setCapture(isCapturing: boolean, wholePorts: readonly number[] = []): void {
    const filter = packetFilter(isCapturing ? this.#scope : 'nothing', wholePorts);
    const program = new DataView(new ArrayBuffer(16));
    program.setUint16(0, filter.length / 8, true);
    program.setBigUint64(8, addressOf(filter), true);
    this.#socket.option(SOL_SOCKET, SO_ATTACH_FILTER, new Uint8Array(program.buffer));
    // The kernel clones outgoing packets before it runs the filter. Avoid that cost while capture is paused.
    this.#socket.tryOption(SOL_PACKET, PACKET_IGNORE_OUTGOING, isCapturing ? 0 : 1);
  }

  /** Frees the ring buffer, which must not be read afterwards. */
  close(): void {
    this.#socket.close();
  }

  /** Packets lost to ring overflow since the last call. */
  takeMissed(): number {
    return new Uint32Array(this.#socket.read(SOL_PACKET, PACKET_STATISTICS, 12).buffer)[1] ?? 0;
  }

  /** Calls `listener` whenever the kernel has handed over a block; null stops that. */
  onReadable(listener: (() => void) | null): void {
    this.#socket.onReadable(listener);
  }

  /** Parses each captured packet into `packet` and calls `visit`. Returns the number of packets. */
  read(packet: Packet, visit: () => void): number {
    let count = 0;
    for (let blocks = 0; blocks < BLOCKS; blocks += 1) {
      const start = this.#block * this.#blockBytes;
      const status = (start + BLOCK.status) >> 2;
      if ((Atomics.load(this.#status, status) & TP_STATUS_USER) === 0) break;
      count += this.#readBlock(start, packet, visit);
      Atomics.store(this.#status, status, 0);
      this.#block = (this.#block + 1) % BLOCKS;
    }
    return count;
  }

  #readBlock(start: number, packet: Packet, visit: () => void): number {
    const view = this.#view;
    const packets = view.getUint32(start + BLOCK.packets, true);
    let frame = start + view.getUint32(start + BLOCK.first, true);
    for (let index = 0; index < packets; index += 1) {
      const network = frame + view.getUint16(frame + FRAME.network, true);
      const end = network + view.getUint32(frame + FRAME.captured, true);
      const kind = view.getUint8(frame + FRAME.kind);
      const isToMany = kind === KIND.multicast || kind === KIND.broadcast;
      if (kind !== KIND.other && packet.read(this.#bytes, network, end, kind === KIND.outgoing, isToMany)) {
        packet.atUs =
          view.getUint32(frame + FRAME.seconds, true) * 1e6 + view.getUint32(frame + FRAME.nanoseconds, true) / 1e3;
        visit();
      }
      frame += view.getUint32(frame + FRAME.next, true);
    }
    return packets;
  }
}
