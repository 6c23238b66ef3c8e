/** Tracks host names that services fail to resolve. A misspelt name is the most common mistake in a new project. */
import type { JournalBody } from '../../shared/state/journal.ts';

/** Time of the last failed lookup, by node and host name. */
export type FailedLookups = ReadonlyMap<string, ReadonlyMap<string, number>>;
export const NO_LOOKUPS: FailedLookups = new Map();

/** A failed lookup is forgotten after this time. A container that still needs the name will have retried by then. */
const EXPIRY_MS = 15_000;
const HOSTS_MAX = 5;

const shownHosts = (lookups: readonly (readonly [host: string, atMs: number])[]): string[] =>
  lookups.slice(0, HOSTS_MAX).map(([host]) => host);

/**
 * Adds the newly `failed` lookups to `before` and drops expired ones. Returns the result, with an event for each node
 * whose list of unresolved names changed.
 */
export function lookupEvents(
  before: FailedLookups,
  failed: readonly { node: string; host: string }[],
  nowMs: number,
): { lookups: FailedLookups; events: JournalBody[] } {
  const lookups = new Map<string, ReadonlyMap<string, number>>();
  const events: JournalBody[] = [];
  for (const node of new Set([...before.keys(), ...failed.map((failure) => failure.node)])) {
    const previous = [...(before.get(node) ?? [])];
    const newFailures = failed.filter((failure) => failure.node === node).map(({ host }) => [host, nowMs] as const);
    const current = new Map([...previous, ...newFailures].filter(([, atMs]) => nowMs - atMs < EXPIRY_MS));
    if (current.size > 0) lookups.set(node, current);
    const hosts = shownHosts([...current]);
    if (hosts.join(' ') !== shownHosts(previous).join(' '))
      events.push({ type: 'service-lookups', node, failed: hosts });
  }
  return { lookups, events };
}
