/**
 * Decodes the memcached text protocol and the older binary protocol. Each command or response line, with its data
 * block, is one frame. Pure.
 */
import { textAt, type DecodedResponses, type Decoder, type Protocol, type DecodedRequests } from './decoder.ts';
import { FrameReader, isLength, u16, u32 } from './frames.ts';

const LINE_BYTES_MAX = 8_192;
const LINE_END = '\r\n';
/** Matches the commands of the text protocol. */
const COMMAND =
  /^(?:gets?|gats?|set|add|replace|append|prepend|cas|delete|incr|decr|touch|m[adegns]|stats|version|flush_all|quit)$/;
/** For each line that is followed by a data block, the index of the word that gives the block's length. */
const LENGTH_WORD: Readonly<Record<string, number>> = {
  set: 4,
  add: 4,
  replace: 4,
  append: 4,
  prepend: 4,
  cas: 4,
  ms: 2,
  VALUE: 3,
  VA: 1,
};
const RESPONSE = /^(?:[A-Z_]{2,12}|\d+)$/;
/** Lines that do not end a response. */
const PART = /^(?:VALUE|STAT|ITEM)$/;
const ERROR = /ERROR$/;

const REQUEST_MAGIC = 0x80;
const RESPONSE_MAGIC = 0x81;
const BINARY_HEADER_BYTES = 24;
/** Command names by opcode. Quit and authentication have empty names, and are not counted as requests. */
const OPERATIONS: Readonly<Record<number, string>> = {
  0x00: 'get',
  0x01: 'set',
  0x02: 'add',
  0x03: 'replace',
  0x04: 'delete',
  0x05: 'incr',
  0x06: 'decr',
  0x07: '',
  0x08: 'flush_all',
  0x0a: 'noop',
  0x0b: 'version',
  0x0c: 'get',
  0x0e: 'append',
  0x0f: 'prepend',
  0x10: 'stats',
  0x1c: 'touch',
  0x1d: 'gat',
  0x20: '',
  0x21: '',
  0x22: '',
};
/** Maps quiet opcodes to normal ones. A quiet operation gets a response only on failure or on a cache hit. */
const QUIET_OPCODES: Readonly<Record<number, number>> = {
  0x09: 0x00,
  0x0d: 0x0c,
  0x11: 0x01,
  0x12: 0x02,
  0x13: 0x03,
  0x14: 0x04,
  0x15: 0x05,
  0x16: 0x06,
  0x17: 0x07,
  0x18: 0x08,
  0x19: 0x0e,
  0x1a: 0x0f,
  0x1e: 0x1d,
};
/** Statuses that are not failures: success, key not found, key exists, not stored. */
const EXPECTED_STATUS = new Set([0, 1, 2, 5]);

type Header = {
  headerBytes: number;
  length: number;
  /** Empty for authentication and quit. */
  command: string;
  /** The words of a line of the text protocol. */
  words?: readonly string[];
  /** For a request: true if it expects a response. For a response: true if this frame ends it. */
  isLast: boolean;
  isError: boolean;
};

export const memcached: Protocol = { isRequest, decoder, isStore: true, needsFullCapture: true };

function decoder(): Decoder {
  const clientReader = new FrameReader({ headerAt: requestAt });
  const serverReader = new FrameReader({ headerAt: responseAt });
  /** Whether values have arrived without the closing `END` line. */
  let lacksEnd = false;

  function response(bytes: Uint8Array, start: number, end: number, length = end - start): DecodedResponses | null {
    const frames = serverReader.read(bytes, start, end, length);
    lacksEnd = serverReader.extrapolation === 1 && (frames.length === 0 ? lacksEnd : frames.at(-1)?.isLast === false);
    if (frames.length === 0) return null;
    const failures = frames.filter(({ isLast }) => isLast).map(({ isError }) => isError);
    const errors = failures.filter(Boolean).length;
    return { errors, failures, count: failures.length, isExact: serverReader.extrapolation === 1 };
  }
  return {
    request(bytes, start, end, length = end - start): DecodedRequests | 'ignore' | null {
      const frames = clientReader.read(bytes, start, end, length);
      if (frames.length === 0) return null;
      const requests = frames.filter(({ command }) => command !== '');
      if (requests.length === 0) return 'ignore';
      return {
        count: requests.length,
        isTimed: true,
        commands: requests.map(({ command }) => command),
        // The header of a binary request has an id, and its body has the key and the value.
        contentOf(index) {
          const frame = requests[index];
          if (frame === undefined || frame.end - frame.start < frame.length) return null;
          return [frame.words?.join(' ') ?? frame.command, frame.bytes.subarray(frame.start, frame.end)];
        },
        expectedResponses: requests.filter(({ isLast }) => isLast).length,
        unclear: clientReader.extrapolation > 1 ? 1 : 0,
      };
    },
    response,
    // Data with no request pending is the rest of an earlier response, which was counted when its header arrived.
    unsolicited: response,
    isIncomplete: () => lacksEnd || serverReader.isMidFrame,
    owesBytes: () => serverReader.needsMore,
    miss(isOfCaller) {
      (isOfCaller ? clientReader : serverReader).miss();
      lacksEnd = false;
    },
  };
}

function isRequest(bytes: Uint8Array, start: number, end: number): boolean {
  const header = requestAt(bytes, start, end);
  return header !== null && header !== 'incomplete';
}

function requestAt(bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete' {
  if (bytes[at] === REQUEST_MAGIC) return binaryAt(bytes, at, end);
  const line = lineAt(bytes, at, end);
  if (line === null || line === 'incomplete') return line;
  const { command, words } = line;
  if (!COMMAND.test(command)) return null;
  // `noreply`, or the flag `q` of a meta command, suppresses the usual response.
  const isQuiet = words.at(-1) === 'noreply' || (/^m[adgs]$/.test(command) && words.includes('q', 2));
  return { ...line, command: command === 'quit' ? '' : command, isLast: !isQuiet, isError: false };
}

function responseAt(bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete' {
  if (bytes[at] === RESPONSE_MAGIC) return binaryAt(bytes, at, end);
  const line = lineAt(bytes, at, end);
  if (line === null || line === 'incomplete') return line;
  const { command } = line;
  return RESPONSE.test(command) ? { ...line, isLast: !PART.test(command), isError: ERROR.test(command) } : null;
}

/** A text line as a frame: `headerBytes` is the length of the line, and `length` that of its data block. */
type Line = { headerBytes: number; length: number; command: string; words: readonly string[] };

function lineAt(bytes: Uint8Array, at: number, end: number): Line | null | 'incomplete' {
  const line = textAt(bytes, at, Math.min(end, at + LINE_BYTES_MAX));
  const length = line.indexOf(LINE_END);
  if (length === -1) return /^[\w ]/.test(line) && line.length < LINE_BYTES_MAX ? 'incomplete' : null;
  const words = line.slice(0, length).trimEnd().split(' ');
  const [command = ''] = words;
  const lengthWord = LENGTH_WORD[command];
  const contentBytes = lengthWord === undefined ? 0 : Number(words[lengthWord]) + LINE_END.length;
  return isLength(contentBytes)
    ? { headerBytes: length + LINE_END.length, length: contentBytes, command, words }
    : null;
}

function binaryAt(bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete' {
  if (at + BINARY_HEADER_BYTES > end) return 'incomplete';
  const operation = bytes[at + 1] ?? 0;
  const command = OPERATIONS[QUIET_OPCODES[operation] ?? operation];
  const keyBytes = u16(bytes, at + 2);
  const length = u32(bytes, at + 8);
  // Reject implausible headers: an unknown opcode, a nonzero data type (byte 5), or a key and extras that exceed the
  // body length.
  if (command === undefined || bytes[at + 5] !== 0 || keyBytes + (bytes[at + 4] ?? 0) > length) return null;
  const isResponse = bytes[at] === RESPONSE_MAGIC;
  const isPart = isResponse && command === 'stats' && keyBytes > 0;
  return {
    headerBytes: BINARY_HEADER_BYTES,
    length,
    command,
    isLast: !(operation in QUIET_OPCODES) && !isPart,
    isError: isResponse && !EXPECTED_STATUS.has(u16(bytes, at + 6)),
  };
}
