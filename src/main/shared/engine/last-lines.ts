/** Reads the tail of a node's or container's log, to explain a failure. */
import type { LogLine, LogOptions } from './engine.ts';

const LIMIT_MS = 5_000;

/** Returns the last `count` lines of the log that `logs` streams. Errors from `logs` are passed on. */
export async function lastLines(
  count: number,
  logs: (options: LogOptions) => AsyncIterable<LogLine>,
): Promise<string[]> {
  const lines: string[] = [];
  const options = { tailLines: count, follow: false, signal: AbortSignal.timeout(LIMIT_MS) };
  for await (const { text } of logs(options)) lines.push(text);
  return lines;
}
