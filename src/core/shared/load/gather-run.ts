/** Collects a load run into one value, from the panel's updates. */
import { OrreryError } from '#protocol/errors.ts';
import { createPairInterner } from './latency-counts.ts';
import { isOver, type LoadPush, type LoadRun, type LoadRunHead } from './load-run.ts';
import type { LoadSecond } from './load-second.ts';
import { withCounts } from './second-recorder.ts';

/**
 * Follows the updates of run `id` and resolves with the complete run when it ends. `onPush` receives each update,
 * together with all measurements so far, keyed by second.
 */
export async function gatherRun(
  id: string,
  follow: (signal: AbortSignal) => AsyncIterable<LoadPush>,
  onPush: (push: LoadPush, rows: ReadonlyMap<number, LoadSecond>) => void = () => undefined,
): Promise<LoadRun> {
  const subscription = new AbortController();
  const rows = new Map<number, LoadSecond>();
  const intern = createPairInterner();
  const marks: LoadRun['marks'] = [];
  let head: LoadRunHead | null = null;
  try {
    for await (const push of follow(subscription.signal)) {
      if (push.head?.run !== id) continue;
      head = push.head;
      for (const row of push.seconds) rows.set(row.second, withCounts(row, intern));
      marks.push(...push.marks);
      onPush(push, rows);
      // `more` means that further rows will follow, even though the run has ended.
      if (isOver(head.state) && !push.more) break;
    }
  } finally {
    subscription.abort();
  }
  if (head === null) throw new OrreryError('disconnected');
  return { ...head, seconds: [...rows.values()].sort((a, b) => a.second - b.second), marks };
}
