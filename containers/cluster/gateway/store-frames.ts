/**
 * Converts store messages to and from frames. Values and other large fields go in the body. Malformed messages are
 * rejected.
 */
import { crc32c } from '../algorithms/crc32c.ts';
import type { Frame, FrameHead } from '../kit/ports.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import { bytesWithoutValue, decodeWrite, pack, unpack, type WriteEntry } from '../protocol/record-codec.ts';
import { checkedMessage } from './store-shapes.ts';
import type {
  StoreResponse,
  ClientRequest,
  DatanodeMessage,
  HeadnodeMessage,
  PeerMessage,
} from '../protocol/store-messages.ts';

export type StoreMessage = ClientRequest | StoreResponse | PeerMessage | HeadnodeMessage | DatanodeMessage;
export type EncodedMessage = { head: FrameHead; body?: Uint8Array };

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function toWire(message: StoreMessage, options: { withValues?: boolean } = {}): EncodedMessage {
  switch (message.t) {
    case 'put': {
      const { value, ...head } = message;
      return { head, body: value };
    }
    case 'value':
    case 'prepare': {
      const { entry, ...head } = message;
      return { head, body: entry.bytes };
    }
    case 'page': {
      const { entries, sizes, ...head } = message;
      const parts = entries.map((entry) => (options.withValues === true ? entry.bytes : bytesWithoutValue(entry)));
      return { head, body: pack([toJson(sizes), ...parts]) };
    }
    case 'learn-chunk': {
      const { entries, operations, ...head } = message;
      return { head, body: pack([toJson(operations), ...entries.map(({ bytes }) => bytes)]) };
    }
    case 'reconcile': {
      const { tailEpochs, ...head } = message;
      return { head, body: toJson(tailEpochs) };
    }
    case 'views':
    case 'blocks': {
      const { t, ...content } = message;
      return { head: { t }, body: toJson(content) };
    }
    default:
      return { head: message };
  }
}

/** Decodes and validates the message in a frame. Throws `bad-request` if the head or body is invalid for its type. */
export function fromWire({ head, body }: Frame): StoreMessage {
  return checkedMessage(withBody(head, body));
}

function withBody(head: FrameHead, body: Uint8Array): FrameHead {
  switch (head.t) {
    case 'put':
      return { ...head, value: body };
    case 'value':
    case 'prepare':
      return { ...head, entry: readEntry(body) };
    case 'page': {
      const [sizes, ...parts] = unpack(body);
      return { ...head, sizes: fromJson(sizes), entries: parts.map(decodeWrite) };
    }
    case 'learn-chunk': {
      const [operations, ...parts] = unpack(body);
      return { ...head, operations: fromJson(operations), entries: parts.map(readEntry) };
    }
    case 'reconcile':
      return { ...head, tailEpochs: fromJson(body) };
    case 'views':
    case 'blocks': {
      const content = fromJson(body);
      return typeof content === 'object' && content !== null ? { ...content, t: head.t } : { t: head.t };
    }
    default:
      return head;
  }
}

/** Decodes a received write and verifies its checksum, so a value corrupted in transit is neither stored nor served. */
export function readEntry(bytes: Uint8Array): WriteEntry {
  const entry = decodeWrite(bytes);
  if (crc32c(entry.value) === entry.checksum) return entry;
  throw new OrreryError('bad-request', { reason: `the value of ${JSON.stringify(entry.key)} fails its checksum` });
}

function toJson(content: unknown): Uint8Array {
  return encoder.encode(JSON.stringify(content));
}

function fromJson(bytes: Uint8Array | undefined): unknown {
  try {
    return JSON.parse(decoder.decode(bytes));
  } catch {
    throw new OrreryError('bad-request', { reason: 'the body of the frame is not JSON' });
  }
}
