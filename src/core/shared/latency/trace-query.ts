/** Queries over sampled traces. */
import type { TracePart } from '#protocol/traces.ts';
import { groupOf, type Grouping } from './latency-history.ts';

export type TraceQuery = {
  fromMs: number;
  toMs: number;
  by: Grouping;
  /** Only traces in this group (see `LatencyQuery`); null for all traces. */
  group: string | null;
  failedOnly: boolean;
  limit: number;
};

/** A trace as listed, without its spans; those are fetched by trace id. */
export type TraceHead = Omit<TracePart, 'spans'> & { node: string };

/** Returns the groups that a trace belongs to: its series or kind, or every node or role that it passed through. */
export function groupsOf({ series, kind = '', spans }: TracePart, by: Grouping): Set<string> {
  // In a Compose project, latency is measured per connection, so grouping by node gives one group per connection
  // (`from→to`).
  if (series === 'connection')
    return new Set(
      by === 'node' ? spans.map(({ node, call }) => `${call?.from}→${node}`) : [by === 'series' ? series : 'project'],
    );
  const nodes = by === 'series' || by === 'kind' ? [spans[0]?.node ?? ''] : spans.map(({ node }) => node);
  return new Set(nodes.flatMap((node) => groupOf({ series, kind, node }, by) ?? []));
}
