/** Recordings on disk: gzip of the text that `recording-text.ts` defines. */
import { createWriteStream, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip, gunzipSync } from 'node:zlib';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import {
  eventLine,
  HEADER_LINE,
  notARecording,
  parseRecording,
  RECORDING_BYTES_MAX,
  trailerLine,
} from '#core/compose/resilience/formats/recording-text.ts';

/** The newest recordings are kept, within both limits. */
const KEPT = { count: 10, bytes: 100 * 1_048_576 };
const SUFFIX = '.jsonl.gz';
/** Leaves room for the last line. */
const MARGIN_BYTES = 1_000;
const TOO_LARGE = `it is larger than ${RECORDING_BYTES_MAX / 1_048_576} MiB, the limit for a recording`;

export class RecordingFile {
  readonly #file: string;
  readonly #gzip = createGzip();
  readonly #written: Promise<boolean>;
  #bytes = MARGIN_BYTES;
  #events = 0;

  constructor(folder: string, startedAtMs: number) {
    mkdirSync(folder, { recursive: true });
    removeOld(folder);
    this.#file = path.join(folder, `${new Date(startedAtMs).toISOString().replaceAll(':', '-')}${SUFFIX}`);
    // A full disk costs the recording, not the run.
    this.#written = pipeline(this.#gzip, createWriteStream(this.#file)).then(
      () => true,
      () => false,
    );
    this.#gzip.write(HEADER_LINE);
  }

  /** Drops every event from the first that exceeds the limit. */
  append(events: readonly RecordedEvent[]): void {
    for (const event of events) {
      const line = eventLine(event);
      this.#bytes += Buffer.byteLength(line);
      if (this.#bytes > RECORDING_BYTES_MAX) return;
      this.#gzip.write(line);
      this.#events += 1;
    }
  }

  /** Resolves with the file's path, or null if it could not be written. */
  async close(): Promise<string | null> {
    this.#gzip.end(trailerLine(this.#events));
    return (await this.#written) ? this.#file : null;
  }
}

function removeOld(folder: string): void {
  const newestFirst = readdirSync(folder)
    .filter((name) => name.endsWith(SUFFIX))
    .toSorted()
    .toReversed();
  let bytes = 0;
  for (const [index, name] of newestFirst.entries()) {
    const file = path.join(folder, name);
    bytes += statSync(file).size;
    if (index + 1 >= KEPT.count || bytes > KEPT.bytes) rmSync(file, { force: true });
  }
}

/** Reads a recording, compressed or not. Throws `bad-usage`. */
export function readRecording(bytes: Buffer, file: string): RecordedEvent[] {
  if (bytes.length > RECORDING_BYTES_MAX) throw notARecording(file, TOO_LARGE);
  let plain = bytes;
  try {
    if (bytes[0] === 0x1f && bytes[1] === 0x8b) plain = gunzipSync(bytes, { maxOutputLength: RECORDING_BYTES_MAX });
  } catch (error) {
    throw notARecording(file, error instanceof RangeError ? TOO_LARGE : 'it is damaged or incomplete');
  }
  return parseRecording(new TextDecoder().decode(plain), file);
}
