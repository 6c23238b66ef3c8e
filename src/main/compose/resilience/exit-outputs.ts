/** Reads what a crashed service printed last. It is shown with the finding and never stored, since it may hold secrets. */
import { stripVTControlCharacters } from 'node:util';
import type { Client } from '#contract/contract.ts';

const TAIL_LINES = 2_000;
/** The cause of an exit is searched for in this time before it. A long stack trace or object dump may follow it. */
const SEARCHED_MS = 3_000;
const LENGTH_MAX = 200;
/** The best first. A line that ends in a comma or a brace is a field of a dumped object. */
const CAUSES = [/^(?:panic|fatal error):/, /^[\w.]*(?:Error|Exception)\b.*:.*(?<![,{])$/i, /error|exception|fatal/i];
/** The log's clock and the exit's may differ by this much. */
const CLOCK_MS = 50;

/** The line that most likely explains the service's exit at `atMs`; null if there is none. Never rejects. */
export async function lastOutput(client: Client, node: string, atMs: number): Promise<string | null> {
  const lines: string[] = [];
  try {
    for await (const line of client.stream(
      'nodes.logs',
      { node, tailLines: TAIL_LINES, follow: false },
      AbortSignal.timeout(10_000),
    ))
      if ((line.atMs ?? atMs) <= atMs + CLOCK_MS && (line.atMs ?? atMs) >= atMs - SEARCHED_MS)
        lines.push(stripVTControlCharacters(line.text).trim());
  } catch {
    return null;
  }
  const last = lines.filter((line) => line !== '');
  const cause = CAUSES.flatMap((pattern) => last.findLast((line) => pattern.test(line)) ?? [])[0];
  return (cause ?? last.at(-1))?.replaceAll(/\p{Cc}/gu, ' ').slice(0, LENGTH_MAX) ?? null;
}
