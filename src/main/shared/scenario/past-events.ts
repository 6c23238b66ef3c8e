/** Reads the journal backwards, page by page. */
import type { Client } from '#contract/contract.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';

const PAGE_SIZE = 1_000;

/**
 * Reads the journal backwards until a page contains an event that satisfies `isEnough`. Returns all events read, oldest
 * first.
 */
export async function pastEvents(
  client: Client,
  isEnough: (event: JournalEvent) => boolean,
  signal?: AbortSignal,
): Promise<JournalEvent[]> {
  const events: JournalEvent[] = [];
  for (;;) {
    const beforeSeq = events.at(-1)?.seq ?? null;
    const page = await client.call('journal.page', { beforeSeq, limit: PAGE_SIZE }, { ...(signal && { signal }) });
    events.push(...page);
    if (page.length < PAGE_SIZE || page.some(isEnough)) return events.reverse();
  }
}
