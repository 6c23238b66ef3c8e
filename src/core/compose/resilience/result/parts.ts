/** Combines what the copies of one run have found. Only the first of them tests under traffic. Pure. */
import { isElsewhere } from '../experiments/model/shards.ts';
import type { WriteRow } from '../experiments/model/write-row.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { WriteFault } from '../recording/experiment-events.ts';
import type { ResilienceReport } from './report.ts';
import { unreachedNotesOf } from './unreached.ts';

/** The notes that list the requests of one copy. */
const LISTS = ['stranded', 'one-client', 'one-user', 'unrestored', 'fixed-limit'];
const isList = ({ text }: ResilienceMessage): boolean => LISTS.some((name) => text === `resilience.write.${name}`);

function combineNotes(notes: readonly ResilienceMessage[]): ResilienceMessage[] {
  const groups = Map.groupBy(notes, (note) => (isList(note) ? note.text : JSON.stringify(note)));
  return [...groups.values()].flatMap((same) => {
    const [first] = same;
    if (first === undefined || same.length === 1 || !isList(first)) return first ?? [];
    const requests = new Set(same.flatMap(({ values }) => String(values?.['request']).split(', ')));
    return message(first.text, { ...first.values, request: [...requests].join(', '), count: requests.size });
  });
}

/** Other copies add their outages to a write's row. Their passes do not count if its own copy could not test it. */
function combineRows(same: readonly WriteRow[], faults: readonly WriteFault[]): WriteRow[] {
  const own = same.find((row) => !isElsewhere(row)) ?? same[0];
  if (own === undefined) return [];
  const cells = same
    .flatMap((row) => (isElsewhere(row) && own.reason ? row.cells.filter(({ state }) => state === 'weak') : row.cells))
    .toSorted((a, b) => faults.indexOf(a.fault) - faults.indexOf(b.fault));
  return [{ ...own, cells }];
}

/** A part without an end gives a report without one. */
export function combineParts(first: ResilienceReport, others: readonly ResilienceReport[]): ResilienceReport {
  if (others.length === 0 || first.sandbox === undefined) return first;
  const [parts, { faults }] = [[first, ...others], first.sandbox];
  const rows = Map.groupBy(
    parts.flatMap(({ writes = [] }) => writes),
    ({ request }) => request,
  );
  const ends = parts.map((part) => part.end);
  const end = ([undefined, 'aborted', 'stopped', 'complete'] as const).find((one) => ends.includes(one));
  const writes = [...rows.values()].flatMap((same) => combineRows(same, faults));
  const notes = parts
    .flatMap((part) => part.notes)
    .filter(({ text }) => !text.startsWith('resilience.write.unreached'));
  const { end: _, ...rest } = first;
  return {
    ...rest,
    ...(end && { end }),
    tookMs: Math.max(...parts.map(({ startedAtMs, tookMs }) => startedAtMs + tookMs)) - first.startedAtMs,
    writes,
    sandbox: {
      ...first.sandbox,
      experiments: parts.reduce((sum, { sandbox }) => sum + (sandbox?.experiments ?? 0), 0),
    },
    notes: [...combineNotes(notes), ...unreachedNotesOf({ ...(end && { end }), writes, sandbox: first.sandbox })],
  };
}
