/** Derives each fault's active interval from the journal, for annotating time axes. */
import type { FaultSpec } from '#core/shared/faults/fault.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';

/** The period in which one fault was active. `toMs` is null if it has not ended. */
export type FaultSpan = { fault: string; spec: FaultSpec; fromMs: number; toMs: number | null };

/** Returns the active period of each fault in `events`, oldest first. `events` must be in journal order. */
export function faultSpans(events: readonly Pick<JournalEvent, 'atMs' | 'body'>[]): FaultSpan[] {
  const spans = new Map<string, FaultSpan>();
  const endAll = (atMs: number): void => {
    for (const span of spans.values()) span.toMs ??= atMs;
  };
  for (const { body, atMs } of events) {
    if (body.type === 'fault-asked')
      spans.set(body.fault, { fault: body.fault, spec: body.spec, fromMs: atMs, toMs: null });
    if (body.type === 'cluster-stopped') endAll(atMs);
    if (body.type !== 'fault-ended') continue;
    const span = spans.get(body.fault);
    if (span !== undefined) span.toMs = atMs;
  }
  return [...spans.values()];
}

/** Faults active at `atMs`. */
export const faultsAt = (spans: readonly FaultSpan[], atMs: number): FaultSpan[] =>
  spans.filter(({ fromMs, toMs }) => fromMs <= atMs && atMs <= (toMs ?? Infinity));

/** Packs spans into the fewest non-overlapping rows (first fit). */
export function rowsOf(spans: readonly FaultSpan[]): FaultSpan[][] {
  const rows: FaultSpan[][] = [];
  for (const span of spans) {
    const free = rows.find((row) => (row.at(-1)?.toMs ?? Infinity) <= span.fromMs);
    if (free === undefined) rows.push([span]);
    else free.push(span);
  }
  return rows;
}
