/**
 * Decodes NATS: text lines, some of which give the length of a payload. A publish with a reply subject expects a
 * response, which is the next message on that subject. Pure.
 */
import {
  decodedRequests,
  textAt,
  type DecodedResponses,
  type Decoder,
  type Protocol,
  type DecodedRequests,
} from './decoder.ts';
import { FrameReader, isLength, type Framed } from './frames.ts';
import { subject } from './names.ts';

const LINE_BYTES_MAX = 4_096;
const LINE_END = '\r\n';
const LINE = /^(H?PUB|H?MSG|SUB|UNSUB|PING|PONG|CONNECT|INFO|\+OK|-ERR)\b/i;
/** Number of tokens in a publish line that has a reply subject. HPUB has one more, for the header length. */
const WITH_REPLY: Readonly<Record<string, number>> = { PUB: 4, HPUB: 5 };
const REPLIES_MAX = 1_000;
/**
 * Matches the subject of a JetStream pull request. Such a request blocks until a message arrives, so its duration does
 * not count as latency.
 */
const BLOCKING = /^\$JS\.API\.CONSUMER\.MSG\.NEXT/;
/** Matches a reply that reports a failure: status 503 (no responders), or a JetStream error. */
const FAILURE = /^(NATS\/1\.0 503|\{("type":"[^"]*",)?"error":\{)/;

/** Number of leading bytes of a message that are checked for a failure. */
const FAILURE_BYTES = 120;

type Header = { headerBytes: number; length: number; words: readonly string[] };

export const nats: Protocol = {
  isRequest: isNats,
  isUnsolicited: isNats,
  decoder,
  isStore: true,
  needsFullCapture: true,
};

function decoder(): Decoder {
  const clientReader = new FrameReader({ headerAt });
  const serverReader = new FrameReader({ headerAt, bufferedBytes: () => FAILURE_BYTES });
  /** Request ids by reply subject. */
  const replies = new Map<string, number>();
  let lastRequestId = 0;

  /** Assigns a request id to a reply subject, and returns it. */
  function expectReply(reply: string): number {
    lastRequestId += 1;
    replies.set(reply, lastRequestId);
    if (replies.size > REPLIES_MAX) replies.delete(replies.keys().next().value ?? '');
    return lastRequestId;
  }

  function response(bytes: Uint8Array, start: number, end: number, length = end - start): DecodedResponses | null {
    const lines = serverReader.read(bytes, start, end, length);
    if (lines.length === 0) return null;
    const messages = lines.filter(({ words: [verb = ''] }) => verb === 'MSG' || verb === 'HMSG');
    const streams = messages.flatMap((message) => {
      const stream = replies.get(message.words[1] ?? '');
      return stream === undefined ? [] : { stream, isError: isFailure(message) };
    });
    const pushed = messages.filter(({ words: [, to = ''] }) => !replies.delete(to));
    return {
      errors: lines.filter(({ words: [verb] }) => verb === '-ERR').length,
      count: streams.length,
      isExact: serverReader.extrapolation === 1,
      streams,
      messages: pushed.map(({ words: [, to = ''] }) => `MSG ${subject(to, '.')}`),
    };
  }
  return {
    request(bytes, start, end, length = end - start): DecodedRequests | 'ignore' | null {
      const lines = clientReader.read(bytes, start, end, length);
      if (lines.length === 0) return null;
      const published = lines.filter(({ words: [verb = ''] }) => verb in WITH_REPLY);
      const requests = published.map(({ words }) => {
        const [verb = '', to = '', reply = ''] = words;
        const isAwaited = words.length === WITH_REPLY[verb];
        return { command: `PUB ${subject(to, '.')}`, stream: isAwaited ? expectReply(reply) : null };
      });
      return decodedRequests(
        requests,
        clientReader.extrapolation,
        !published.some(({ words: [, to = ''] }) => BLOCKING.test(to)),
      );
    },
    response,
    unsolicited: response,
    miss: (isOfCaller) => (isOfCaller ? clientReader : serverReader).miss(),
  };
}

/** Matches CONNECT, or a client or server message whose payload is consistent with its stated length. */
function isNats(bytes: Uint8Array, start: number, end: number): boolean {
  if (textAt(bytes, start, Math.min(end, start + 9)) === 'CONNECT {') return true;
  const header = headerAt(bytes, start, end);
  if (header === null || header === 'incomplete' || header.length === 0) return false;
  const next = start + header.headerBytes + header.length;
  return next > end || textAt(bytes, next - LINE_END.length, next) === LINE_END;
}

function headerAt(bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete' {
  const line = textAt(bytes, at, Math.min(end, at + LINE_BYTES_MAX));
  const length = line.indexOf(LINE_END);
  if (length === -1) return line.length < LINE_BYTES_MAX ? 'incomplete' : null;
  const text = line.slice(0, length);
  if (!LINE.test(text)) return null;
  const words = text.trimEnd().split(/\s+/);
  words[0] = (words[0] ?? '').toUpperCase();
  const hasContent = /^H?(PUB|MSG)$/.test(words[0]);
  const contentBytes = hasContent ? Number(words.at(-1)) + LINE_END.length : 0;
  return isLength(contentBytes) ? { headerBytes: length + LINE_END.length, length: contentBytes, words } : null;
}

const isFailure = ({ bytes, start, end }: Framed<Header>): boolean =>
  FAILURE.test(textAt(bytes, start, Math.min(end, start + FAILURE_BYTES)));
