/**
 * Decodes MQTT 3 and 5. Fixed header: packet type and flags (1 byte), then a length of one to four bytes.
 * Acknowledgements are matched to requests by packet id, which is reported as `stream`. Pure.
 */
import {
  decodedRequests,
  textAt,
  type DecodedResponses,
  type Decoder,
  type Protocol,
  type DecodedRequests,
} from './decoder.ts';
import { FrameReader, u16, type Framed } from './frames.ts';
import { subject } from './names.ts';

const CONNECT = 1;
const CONNACK = 2;
const PUBLISH = 3;
const PUBACK = 4;
const PUBREC = 5;
const SUBSCRIBE = 8;
const SUBACK = 9;
const UNSUBSCRIBE = 10;
const UNSUBACK = 11;
const PINGREQ = 12;
const DISCONNECT = 14;
/** The fixed flag bits that each packet type must have. PUBLISH is not listed, because its flags carry the QoS. */
const FLAGS: Readonly<Record<number, number>> = { 1: 0, 2: 0, 4: 0, 5: 0, 6: 2, 7: 0, 8: 2, 9: 0, 10: 2, 11: 0, 12: 0 };
const LENGTH_BYTES_MAX = 4;
/** Number of leading bytes of a packet to buffer: enough for the topic and packet id, unless the topic is very long. */
const TOPIC_BYTES = 512;
/** Lowest reason code that indicates an error. */
const FIRST_ERROR_CODE = 0x80;

type Header = { headerBytes: number; length: number; kind: number; flags: number };
type Packet = Framed<Header>;

export const mqtt: Protocol = {
  isRequest: isMqtt,
  isUnsolicited: isMqtt,
  decoder,
  isStore: true,
  needsFullCapture: true,
};

function decoder(): Decoder {
  const clientReader = new FrameReader<Header>({ headerAt, bufferedBytes: () => TOPIC_BYTES });
  const serverReader = new FrameReader<Header>({ headerAt, bufferedBytes: () => TOPIC_BYTES });

  function response(bytes: Uint8Array, start: number, end: number, length = end - start): DecodedResponses | null {
    const packets = serverReader.read(bytes, start, end, length);
    if (packets.length === 0) return null;
    const acks = packets.filter(({ kind }) => [PUBACK, PUBREC, SUBACK, UNSUBACK].includes(kind));
    return {
      errors: packets.filter(isBrokerError).length,
      count: acks.length,
      isExact: serverReader.extrapolation === 1,
      streams: acks.map((frame) => ({
        stream: u16(frame.bytes, frame.start),
        isError: codeOf(frame) >= FIRST_ERROR_CODE,
      })),
      messages: packets
        .filter(({ kind }) => kind === PUBLISH)
        .map((frame) => `receive ${subject(topicOf(frame), '/')}`),
    };
  }
  return {
    request(bytes, start, end, length = end - start): DecodedRequests | 'ignore' | null {
      const packets = clientReader.read(bytes, start, end, length);
      return packets.length === 0
        ? null
        : decodedRequests(
            packets.flatMap((packet) => requestOf(packet) ?? []),
            clientReader.extrapolation,
          );
    },
    response,
    unsolicited: response,
    miss: (isOfCaller) => (isOfCaller ? clientReader : serverReader).miss(),
  };
}

/** Matches a CONNECT, or complete packets in the middle of a connection. */
function isMqtt(bytes: Uint8Array, start: number, end: number): boolean {
  const packets = new FrameReader<Header>({ headerAt }).read(bytes, start, end, end - start);
  const [first] = packets;
  if (first === undefined) return false;
  if (first.kind === CONNECT) return /^MQ(TT|Is)$/.test(textAt(bytes, first.start + 2, first.start + 6));
  const isWhole = packets.at(-1)?.end === end && packets.every((frame) => frame.end - frame.start === frame.length);
  return (
    isWhole &&
    packets.every((frame) =>
      frame.kind === PUBLISH ? isTopic(frame) : ROUTINE_PACKET_LENGTHS[frame.kind] === frame.length,
    )
  );
}
/** Lengths of the packets that a client routinely sends mid-connection. */
const ROUTINE_PACKET_LENGTHS: Readonly<Record<number, number>> = { [PUBACK]: 2, [PINGREQ]: 0 };

function headerAt(bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete' {
  const first = bytes[at] ?? 0;
  const [kind, flags] = [first >> 4, first & 15];
  if (kind !== PUBLISH && (FLAGS[kind] ?? 0) !== flags) return null;
  let length = 0;
  for (let index = 0; index < LENGTH_BYTES_MAX; index += 1) {
    if (at + 1 + index >= end) return 'incomplete';
    const byte = bytes[at + 1 + index] ?? 0;
    length += (byte & 127) * 128 ** index;
    if (byte < 128) return kind === 0 ? null : { headerBytes: index + 2, length, kind, flags };
  }
  return null;
}

/** Returns the request that a packet represents; null for CONNECT, acknowledgements and pings. */
function requestOf(packet: Packet): { command: string; stream: number | null } | null {
  const { kind, flags, bytes, start } = packet;
  if (kind === SUBSCRIBE) return { command: 'SUBSCRIBE', stream: u16(bytes, start) };
  if (kind === UNSUBSCRIBE) return { command: 'UNSUBSCRIBE', stream: u16(bytes, start) };
  if (kind !== PUBLISH) return null;
  // Only QoS 1 and 2 are acknowledged. Their packet id follows the topic.
  const isConfirmed = (flags & 6) !== 0;
  const stream = isConfirmed ? u16(bytes, start + 2 + u16(bytes, start)) : null;
  return { command: `PUBLISH ${subject(topicOf(packet), '/')}`, stream };
}

const topicOf = ({ bytes, start, end }: Packet): string =>
  textAt(bytes, start + 2, Math.min(end, start + 2 + u16(bytes, start)));
const isTopic = (packet: Packet): boolean =>
  u16(packet.bytes, packet.start) + 2 <= packet.length && /^[ -~]+$/.test(topicOf(packet));

/** Returns an acknowledgement's reason code (the last one, for SUBACK and UNSUBACK), or 0 if it has none. */
const codeOf = ({ kind, bytes, start, length }: Packet): number => {
  if (length <= 2) return 0;
  return bytes[kind === SUBACK || kind === UNSUBACK ? start + length - 1 : start + 2] ?? 0;
};

/** Whether the broker rejects a login or disconnects with an error. */
const isBrokerError = ({ kind, bytes, start, length }: Packet): boolean =>
  (kind === CONNACK && bytes[start + 1] !== 0) ||
  (kind === DISCONNECT && length > 0 && (bytes[start] ?? 0) >= FIRST_ERROR_CODE);
