/** What a run has left undone because it was stopped. Pure. */
import { listOf } from '../experiments/model/names.ts';
import { isFinished, type WriteRow } from '../experiments/model/write-row.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { meetsFewWrites, type WriteFault } from '../recording/experiment-events.ts';
import type { ResilienceReport } from './report.ts';

export type WriteCheck = { request: string; fault: WriteFault };
type Run = Pick<ResilienceReport, 'end' | 'writes' | 'sandbox'>;

/** Only a run that was stopped has a write with neither a reason nor a check. */
export const isUnreached = ({ end }: Run, { reason, cells }: WriteRow): boolean =>
  end === 'stopped' && reason === undefined && cells.length === 0;

/** An outage meets only some writes, so it counts as unreached only if it has met none. */
export function unreachedChecksOf({ end, writes = [], sandbox }: Run): WriteCheck[] {
  const chosen = end === 'stopped' ? writes.filter(({ reason }) => reason === undefined) : [];
  return (sandbox?.faults ?? []).flatMap((fault) => {
    const left = chosen.filter(({ cells }) => !cells.some((cell) => cell.fault === fault && isFinished(cell)));
    return meetsFewWrites(fault) && left.length < chosen.length ? [] : left.map(({ request }) => ({ request, fault }));
  });
}

/** One note for the writes that no check has reached, and one for each set of the others that lack the same faults. */
export function unreachedNotesOf(run: Run): ResilienceMessage[] {
  const whole = (run.writes ?? []).flatMap((row) => (isUnreached(run, row) ? row.request : []));
  const checks = unreachedChecksOf(run).filter(({ request }) => !whole.includes(request));
  const lists = [...Map.groupBy(checks, ({ fault }) => fault)].map(([fault, same]) => ({
    fault,
    names: listOf(same.map(({ request }) => request)),
  }));
  return [
    ...(whole.length > 0
      ? [message('resilience.write.unreached.writes', { count: whole.length, names: listOf(whole) })]
      : []),
    ...[...Map.groupBy(lists, ({ names }) => names)].map(([names, same]) =>
      message('resilience.write.unreached', { fault: same.map(({ fault }) => fault).join(', '), names }),
    ),
  ];
}
