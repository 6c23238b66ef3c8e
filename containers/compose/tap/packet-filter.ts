/**
 * Builds the classic BPF program that selects and truncates captured packets (struct sock_filter: code u16, jump if
 * true u8, jump if false u8, operand u32). Packets start at the IP header. Pure.
 */
import { DOCKER_DNS } from './lookups.ts';
import { FIN, RST, SYN, TCP } from './packet.ts';

/** Packets up to this length are captured in full, since they may hold several messages. Longer ones are bulk data. */
export const SHORT_BYTES = 16_000;
/**
 * Number of bytes captured from packets longer than `SHORT_BYTES`: enough for the headers and the start of a message.
 */
export const HEAD_BYTES = 320;
/**
 * Number of bytes captured for protocols whose decoder needs whole packets. Slightly less than one block of the capture
 * ring buffer.
 */
export const WHOLE_BYTES = 65_000;
/** While requests are learned: more than any IP packet. */
const LEARNED_BYTES = 70_000;
/** Maximum number of ports that are captured in full, limited by BPF's 8-bit jump offsets. */
export const WHOLE_PORTS_MAX = 100;

/**
 * BPF opcodes.
 * - `word`, `half`, `byte`: load packet data into register A.
 * - `halfFrom`, `byteFrom`: the same, at an offset relative to register X.
 * - `store`, `recall`: write and read scratch memory.
 * - `copyX`: copies X to A.
 * - `headerX`: sets X to the length of the IPv4 header.
 * - `take`: ends the program and captures `operand` bytes; 0 skips the packet.
 */
const OP = {
  word: 0x20,
  half: 0x28,
  byte: 0x30,
  halfFrom: 0x48,
  byteFrom: 0x50,
  length: 0x80,
  recall: 0x60,
  store: 0x02,
  recallX: 0x61,
  setX: 0x01,
  copyX: 0x87,
  headerX: 0xb1,
  subtractX: 0x1c,
  shift: 0x74,
  and: 0x54,
  isEqual: 0x15,
  isMore: 0x25,
  hasBits: 0x45,
  take: 0x06,
} as const;

/** BPF ancillary data offset for the network device's type. `LOOPBACK` is the type of the loopback device. */
const DEVICE_TYPE = 0xffff_f000 + 28;
const LOOPBACK = 772;
/** Offset of the sender's address in an IPv4 header. */
const SOURCE4 = 12;
/** Scratch memory slots, for the lengths of the TCP segment (header plus payload), the IP header and the TCP header. */
const [SEGMENT_LENGTH, IP_HEADER_LENGTH, TCP_HEADER_LENGTH] = [0, 1, 2];

/** One instruction. `yes` and `no` are jump labels; without one, execution falls through. */
type Instruction = { label?: string; op: number; operand: number; yes?: string; no?: string };

/**
 * Which packets to capture. `network` covers all devices but loopback, plus Docker's DNS responses on loopback.
 * `requestsTo` covers only these TCP ports: whole packets to them, and the start of those from them.
 */
export type CaptureScope = 'network' | 'loopback' | 'nothing' | { requestsTo: readonly number[] };

/** @param wholePorts server ports whose long packets are also captured in full */
export function packetFilter(scope: CaptureScope, wholePorts: readonly number[] = []): Uint8Array {
  if (scope === 'nothing') return assemble([{ op: OP.take, operand: 0 }]);
  // Choose the jump label for each type of device: `look` examines the packet, `none` skips it, and `names` keeps only
  // Docker's DNS responses.
  const [loopbackLabel, otherDeviceLabel] = scope === 'loopback' ? ['look', 'none'] : ['names', 'look'];
  return assemble([
    { op: OP.word, operand: DEVICE_TYPE },
    { op: OP.isEqual, operand: LOOPBACK, yes: loopbackLabel, no: otherDeviceLabel },
    // Branch on the IP version and the transport. For TCP, set up A and X as `dropEmpty` expects.
    { label: 'look', op: OP.byte, operand: 0 },
    { op: OP.shift, operand: 4 },
    { op: OP.isEqual, operand: 6, yes: 'IPv6' },
    // IPv4: byte 9 is the transport, and bytes 2 and 3 are the length including the IP header.
    { op: OP.byte, operand: 9 },
    { op: OP.isEqual, operand: TCP, no: 'other' },
    { op: OP.headerX, operand: 0 },
    { op: OP.half, operand: 2 },
    { op: OP.subtractX, operand: 0 },
    // Both branches lead to the same label, so this jump is unconditional.
    { op: OP.isEqual, operand: 0, yes: 'TCP', no: 'TCP' },
    // IPv6: byte 6 is the transport, and bytes 4 and 5 are the length after the 40-byte IP header.
    { label: 'IPv6', op: OP.byte, operand: 6 },
    { op: OP.isEqual, operand: TCP, no: 'other' },
    { op: OP.setX, operand: 40 },
    { op: OP.half, operand: 4 },
    ...dropEmpty(),
    ...(typeof scope === 'object' ? requestLengths(scope.requestsTo) : usualLengths(wholePorts)),
  ]);
}

/** Chooses the capture length of a packet, by its length and its source and destination ports. */
function usualLengths(wholePorts: readonly number[]): Instruction[] {
  return [
    { label: 'full', op: OP.length, operand: 0 },
    { op: OP.isMore, operand: SHORT_BYTES, no: 'short' },
    { op: OP.recallX, operand: IP_HEADER_LENGTH },
    ...[0, 2].flatMap((at) => [
      { op: OP.halfFrom, operand: at },
      ...wholePorts.slice(0, WHOLE_PORTS_MAX).map((port) => ({ op: OP.isEqual, operand: port, yes: 'whole' })),
    ]),
    // Other transports, and long TCP packets on other ports.
    { label: 'other', op: OP.length, operand: 0 },
    { op: OP.isMore, operand: SHORT_BYTES, no: 'short' },
    { op: OP.take, operand: HEAD_BYTES },
    { label: 'short', op: OP.take, operand: SHORT_BYTES },
    { label: 'whole', op: OP.take, operand: WHOLE_BYTES },
    { label: 'none', op: OP.take, operand: 0 },
    // Loopback in the `network` scope: capture only Docker's DNS responses.
    { label: 'names', op: OP.word, operand: SOURCE4 },
    { op: OP.isEqual, operand: DOCKER_DNS, no: 'nothing' },
    { op: OP.take, operand: SHORT_BYTES },
    { label: 'nothing', op: OP.take, operand: 0 },
  ];
}

function requestLengths(ports: readonly number[]): Instruction[] {
  const jumps = (at: number, yes: string): Instruction[] => [
    { op: OP.halfFrom, operand: at },
    ...ports.slice(0, WHOLE_PORTS_MAX).map((port) => ({ op: OP.isEqual, operand: port, yes })),
  ];
  return [
    { label: 'full', op: OP.recallX, operand: IP_HEADER_LENGTH },
    ...jumps(2, 'request'),
    ...jumps(0, 'response'),
    ...['other', 'none', 'names'].map((label) => ({ label, op: OP.take, operand: 0 })),
    ...['request', 'response'].map((label) => ({ label, op: OP.take, operand: LEARNED_BYTES })),
  ];
}

/**
 * Instructions that drop bare ACKs, which are half of all packets. On entry, register X must hold the TCP header's
 * offset, and register A the length of the TCP header plus payload.
 */
const dropEmpty = (): Instruction[] => [
  { label: 'TCP', op: OP.store, operand: SEGMENT_LENGTH },
  { op: OP.copyX, operand: 0 },
  { op: OP.store, operand: IP_HEADER_LENGTH },
  // Byte 13 of the TCP header holds the flags. Keep a SYN, FIN or RST even if it has no payload.
  { op: OP.byteFrom, operand: 13 },
  { op: OP.hasBits, operand: SYN | FIN | RST, yes: 'full' },
  // The upper half of byte 12 is the TCP header's length in 4-byte words. Skip a segment that is only that header.
  { op: OP.byteFrom, operand: 12 },
  { op: OP.shift, operand: 2 },
  { op: OP.and, operand: 0x3c },
  { op: OP.store, operand: TCP_HEADER_LENGTH },
  { op: OP.recallX, operand: TCP_HEADER_LENGTH },
  { op: OP.recall, operand: SEGMENT_LENGTH },
  { op: OP.subtractX, operand: 0 },
  { op: OP.isEqual, operand: 0, yes: 'none' },
];

function assemble(lines: readonly Instruction[]): Uint8Array {
  const program = new Uint8Array(lines.length * 8);
  const view = new DataView(program.buffer);
  for (const [index, { op, operand, yes, no }] of lines.entries()) {
    const distance = (label?: string) =>
      label === undefined ? 0 : lines.findIndex((line) => line.label === label) - index - 1;
    view.setUint16(index * 8, op, true);
    view.setUint8(index * 8 + 2, distance(yes));
    view.setUint8(index * 8 + 3, distance(no));
    view.setUint32(index * 8 + 4, operand, true);
  }
  return program;
}
