/** Decodes the engine's log stream: frames with an 8-byte header, holding timestamped lines. Pure. */
import type { LogLine } from '../engine.ts';
import { StampedLines } from './stamped-lines.ts';

/** Byte 0 of a header names the stream (2 is stderr), and bytes 4 to 7 hold the payload's length. */
const HEADER_BYTES = 8;

type DockerFrame = { stream: 'stdout' | 'stderr'; bytes: Uint8Array };

/** Demultiplexes the stdout and stderr frames of a container without a terminal. */
export class DockerFrames {
  #pending = Buffer.alloc(0);

  /** The frames that `chunk` completes, in the order in which the engine sent them. */
  push(chunk: Uint8Array): DockerFrame[] {
    this.#pending = Buffer.concat([this.#pending, chunk]);
    const frames: DockerFrame[] = [];
    while (this.#pending.length >= HEADER_BYTES) {
      const end = HEADER_BYTES + this.#pending.readUInt32BE(4);
      if (this.#pending.length < end) break;
      const stream = this.#pending[0] === 2 ? 'stderr' : 'stdout';
      frames.push({ stream, bytes: this.#pending.subarray(HEADER_BYTES, end) });
      this.#pending = this.#pending.subarray(end);
    }
    return frames;
  }
}

export class DockerLogDecoder {
  readonly #hasTerminal: boolean;
  readonly #frames = new DockerFrames();
  #lines = { stdout: new StampedLines(), stderr: new StampedLines() };

  /** @param hasTerminal true if the container has a terminal (`tty: true`), whose output is not split into frames */
  constructor(hasTerminal = false) {
    this.#hasTerminal = hasTerminal;
  }

  /** The lines that `chunk` completes, in the order in which the engine sent them. */
  push(chunk: Uint8Array): LogLine[] {
    const frames = this.#hasTerminal ? [{ stream: 'stdout' as const, bytes: chunk }] : this.#frames.push(chunk);
    return frames.flatMap(({ stream, bytes }) =>
      this.#lines[stream].push(bytes, !this.#hasTerminal).map((line) => toLogLine(stream, line)),
    );
  }

  /** Flushes the final lines of stdout and stderr that did not end with a newline. */
  end(): LogLine[] {
    return (['stdout', 'stderr'] as const).flatMap((stream) =>
      this.#lines[stream].end().map((line) => toLogLine(stream, line)),
    );
  }
}

/**
 * Returns a stateful filter that skips log lines which the caller has already read. It drops all lines up to and
 * including `last`, and passes the rest. A line with a later timestamp than `last` also ends the skipping. If `last` is
 * null, all lines pass.
 */
export function isAfter(last: LogLine | null): (line: LogLine) => boolean {
  let isPast = last === null;
  return ({ atMs, stream, text }) => {
    if (isPast || last === null) return true;
    const isLast = atMs === last.atMs && stream === last.stream && text === last.text;
    const isLater = (atMs ?? 0) > (last.atMs ?? 0);
    isPast = isLast || isLater;
    return isLater;
  };
}

function toLogLine(stream: LogLine['stream'], line: string): LogLine {
  const space = line.indexOf(' ');
  const atMs = space > 0 ? Date.parse(line.slice(0, space)) : Number.NaN;
  return Number.isNaN(atMs) ? { atMs: null, stream, text: line } : { atMs, stream, text: line.slice(space + 1) };
}
