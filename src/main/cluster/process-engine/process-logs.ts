/** Reads, follows and rotates the log files of nodes that run as processes. */
import { copyFile, open, readFile, stat, truncate } from 'node:fs/promises';
import type { LogLine, LogOptions } from '../../shared/engine/engine.ts';
import { LineSplitter } from '#containers/shared/line-splitter.ts';
import { pause } from '../../shared/engine/concurrency.ts';

/** Size at which a log file is rotated to `.1`. A node therefore keeps up to about twice this much per stream. */
const LOG_BYTES_MAX = 4 * 1024 * 1024;
const FOLLOW_INTERVAL_MS = 50;
const STREAMS = ['stdout', 'stderr'] as const;

export type LogFiles = Record<LogLine['stream'], string>;

/**
 * Rotates each log file that exceeds `limitBytes`, by copying it to `<file>.1` and truncating it. Lines written during
 * the copy may be lost.
 */
export async function rotateLogs(files: LogFiles, limitBytes = LOG_BYTES_MAX): Promise<void> {
  for (const stream of STREAMS) {
    if ((await sizeOf(files[stream])) <= limitBytes) continue;
    await copyFile(files[stream], `${files[stream]}.1`);
    await truncate(files[stream], 0);
  }
}

/**
 * Yields the tail of a node's log and then, with `follow`, each new line. `hasExited` reports whether the process has
 * exited; if so, the remaining lines are read and the iteration ends.
 */
export async function* readLogs(
  files: LogFiles,
  options: LogOptions,
  hasExited: () => Promise<boolean>,
): AsyncGenerator<LogLine> {
  const tails = await Promise.all(STREAMS.map((stream) => readTail(files[stream], stream, options.tailLines)));
  const merged = mergeByTime(tails.map((tail) => tail.lines));
  for (const line of options.tailLines > 0 ? merged.slice(-options.tailLines) : []) {
    if (options.signal.aborted) return;
    yield line;
  }
  if (!options.follow) return;
  const followed = STREAMS.map((stream, index) => new Follower(files[stream], stream, tails[index]?.endsAt ?? 0));
  for (let isLastPass = false; !options.signal.aborted;) {
    for (const follower of followed) {
      for (const line of await follower.read()) {
        yield line;
        if (options.signal.aborted) return;
      }
    }
    if (isLastPass) return;
    // If the process has exited, loop once more to read its last lines.
    isLastPass = await hasExited();
    if (!isLastPass) await pause(FOLLOW_INTERVAL_MS, options.signal);
  }
}

/** Reads the lines that are appended to a log file, starting at a byte offset. */
class Follower {
  #file: string;
  #stream: LogLine['stream'];
  #offset: number;
  #lines = new LineSplitter();

  constructor(file: string, stream: LogLine['stream'], at: number) {
    this.#file = file;
    this.#stream = stream;
    this.#offset = at;
  }

  async read(): Promise<LogLine[]> {
    const size = await sizeOf(this.#file);
    // The file was truncated: continue from its start.
    if (size < this.#offset) this.#offset = 0;
    if (size === this.#offset) return [];
    const file = await open(this.#file, 'r');
    try {
      const { buffer, bytesRead } = await file.read(
        Buffer.alloc(size - this.#offset),
        0,
        size - this.#offset,
        this.#offset,
      );
      this.#offset += bytesRead;
      return this.#lines.push(buffer.subarray(0, bytesRead)).map((text) => toLine(this.#stream, text));
    } finally {
      await file.close();
    }
  }
}

/** Reads a file's last lines, using the rotated file too if needed. `endsAt` is the offset after the last newline. */
async function readTail(
  file: string,
  stream: LogLine['stream'],
  tailLines: number,
): Promise<{ lines: LogLine[]; endsAt: number }> {
  const current = await readFile(file).catch(() => Buffer.alloc(0));
  // Leave an unfinished last line for follow mode to read once it is complete.
  const endsAt = current.lastIndexOf(0x0a) + 1;
  let lines = current.subarray(0, endsAt).toString('utf8').split('\n').slice(0, -1);
  if (lines.length < tailLines) {
    const rotated = await readFile(`${file}.1`, 'utf8').catch(() => '');
    lines = [...rotated.split('\n').slice(0, -1), ...lines];
  }
  return { lines: lines.slice(-Math.max(tailLines, 1)).map((text) => toLine(stream, text)), endsAt };
}

/**
 * Parses a log line. `atMs` comes from the timestamp that nodes put at the start of a line, and is null for lines
 * without one, such as stack traces.
 */
function toLine(stream: LogLine['stream'], text: string): LogLine {
  const time = /^\d{4}-\d\d-\d\dT[\d:.]+Z?/.exec(text)?.[0];
  const atMs = time === undefined ? Number.NaN : Date.parse(time);
  return { atMs: Number.isNaN(atMs) ? null : atMs, stream, text };
}

/**
 * Merges the stdout and stderr lines by time. A line without a timestamp takes the last timestamp seen in its stream.
 * If there is none yet, the line goes to the end.
 */
export function mergeByTime(streams: LogLine[][]): LogLine[] {
  const timed = streams.flatMap((lines) => {
    let last = Number.POSITIVE_INFINITY;
    return lines.map((line) => {
      last = line.atMs ?? last;
      return { line, at: last };
    });
  });
  // Compare for equality first, because Infinity − Infinity is NaN. Lines with equal times keep their order.
  return timed.sort((a, b) => (a.at === b.at ? 0 : a.at - b.at)).map(({ line }) => line);
}

async function sizeOf(file: string): Promise<number> {
  try {
    return (await stat(file)).size;
  } catch {
    return 0;
  }
}
