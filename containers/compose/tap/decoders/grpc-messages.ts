/**
 * Finds the messages that a gRPC server pushes on its streams. The first server message after a client message counts
 * as a response. All other server messages count as pushed. Pure.
 */
import { u32, type Framed } from './frames.ts';

/** Each message starts with a compression flag (0 or 1) and a length of four bytes. */
export const GRPC_PREFIX_BYTES = 5;
const STREAMS_MAX = 1_000;

/**
 * State of one stream. `remaining` is the number of bytes of the current message that are still to come, or Infinity if
 * the stream is not gRPC.
 */
type Stream = { name: string; isResponseDue: boolean; remaining: number };

export class GrpcMessages {
  readonly #streams = new Map<number, Stream>();

  /** Starts tracking a stream. `command` is the request's name, such as `POST /etcdserverpb.Watch/Watch`. */
  open(id: number, command: string): void {
    this.#add(id, { name: command, isResponseDue: true, remaining: command.startsWith('POST') ? 0 : Infinity });
  }

  expectResponse(id: number): void {
    this.#streamOf(id).isResponseDue = true;
  }

  close(id: number): void {
    this.#streams.delete(id);
  }

  /** Handles a gap in the capture by assuming that the next frame of each stream begins a message. */
  miss(): void {
    for (const stream of this.#streams.values()) if (stream.remaining !== Infinity) stream.remaining = 0;
  }

  /** Returns one name for each pushed message that begins in this DATA frame of the server. */
  read({ stream: id, bytes, start, end, length }: Framed<{ stream: number; length: number }>): string[] {
    const stream = this.#streamOf(id);
    const pushed: string[] = [];
    let at = start + stream.remaining;
    // Stop at an implausible prefix: a flag above 1, or a length of 16 MiB or more.
    while (at + GRPC_PREFIX_BYTES <= end && (bytes[at] ?? 0) <= 1 && bytes[at + 1] === 0) {
      if (!stream.isResponseDue) pushed.push(`message ${stream.name.replace(/^POST /, '')}`);
      stream.isResponseDue = false;
      at += GRPC_PREFIX_BYTES + u32(bytes, at + 1);
    }
    stream.remaining = Math.max(0, at - start - length);
    return pushed;
  }

  /** Returns a stream's state. A stream that was opened before the capture began gets a new state with the name `?`. */
  #streamOf(id: number): Stream {
    return this.#streams.get(id) ?? this.#add(id, { name: '?', isResponseDue: false, remaining: 0 });
  }

  #add(id: number, stream: Stream): Stream {
    this.#streams.set(id, stream);
    if (this.#streams.size > STREAMS_MAX) this.close(this.#streams.keys().next().value ?? id);
    return stream;
  }
}
