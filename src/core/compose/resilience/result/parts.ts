/** Combines what the copies of one run have found. Only the first of them tests under traffic. Pure. */
import { isElsewhere } from '../experiments/model/shards.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { ResilienceReport } from './report.ts';
import { unreachedIn } from './sandbox-report.ts';

/** A note of the experiments that only lists requests, and perhaps counts them. */
const isList = ({ text, values = {} }: ResilienceMessage): boolean =>
  text.startsWith('resilience.write.') && /^(?:count,)?request$/.test(String(Object.keys(values).toSorted()));

function combineNotes(notes: readonly ResilienceMessage[]): ResilienceMessage[] {
  const groups = Map.groupBy(notes, (note) => (isList(note) ? note.text : JSON.stringify(note)));
  return [...groups.values()].flatMap((same) => {
    const [first] = same;
    if (first === undefined || same.length === 1 || !isList(first)) return first ?? [];
    const requests = new Set(same.flatMap(({ values }) => String(values?.['request']).split(', ')));
    return message(first.text, { request: [...requests].join(', '), count: requests.size });
  });
}

/** A part without an end gives a report without one. */
export function combineParts(first: ResilienceReport, others: readonly ResilienceReport[]): ResilienceReport {
  if (others.length === 0 || first.sandbox === undefined) return first;
  const parts = [first, ...others];
  const rows = Map.groupBy(
    parts.flatMap(({ writes = [] }) => writes),
    ({ request }) => request,
  );
  const ends = parts.map((part) => part.end);
  const end = ([undefined, 'aborted', 'stopped', 'complete'] as const).find((one) => ends.includes(one));
  const writes = [...rows.values()].flatMap((same) => same.find((row) => !isElsewhere(row)) ?? same.slice(0, 1));
  const notes = parts.flatMap((part) => part.notes).filter(({ text }) => text !== 'resilience.write.unreached');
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
    notes: [...combineNotes(notes), ...(end === 'stopped' ? unreachedIn(writes, first.sandbox.faults) : [])],
  };
}
