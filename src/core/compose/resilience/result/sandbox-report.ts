/** Adds the results of a sandbox's experiments to a report. Pure. */
import { Experiments } from '../experiments/judge/experiments.ts';
import { writeRowsOf } from '../experiments/report/write-results.ts';
import { listOf } from '../experiments/model/names.ts';
import type { WriteRow } from '../experiments/model/write-row.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { meetsFewWrites, type WriteFault } from '../recording/experiment-events.ts';
import type { EventOf, RecordedEvent } from '../recording/events.ts';
import { isDataUntested, REPORT_VERSION, type ResilienceReport } from './report.ts';

/** Each part of a run names the hosts that it could not reach. */
const isBlocked = ({ text }: ResilienceMessage): boolean => text === 'resilience.copy.blocked';

/** An outage meets only some writes, so it is named only if it has met none. */
export function unreachedIn(rows: readonly WriteRow[], faults: readonly WriteFault[]): ResilienceMessage[] {
  const chosen = rows.filter(({ reason }) => reason === undefined);
  const lists = faults.flatMap((fault) => {
    const left = chosen.filter(({ cells }) => cells.every((cell) => cell.fault !== fault));
    const names = listOf(left.map(({ request }) => request));
    return left.length >= (meetsFewWrites(fault) ? Math.max(1, chosen.length) : 1) ? { fault, names } : [];
  });
  return [...Map.groupBy(lists, ({ names }) => names)].map(([names, same]) =>
    message('resilience.write.unreached', { fault: same.map(({ fault }) => fault).join(', '), names }),
  );
}

/** Marks a run under traffic as one that tested a copy. */
export const onCopy = (report: ResilienceReport): ResilienceReport => ({
  sandbox: { faults: [], experiments: 0 },
  ...report,
  notes: [...new Map(report.notes.map((note) => [isBlocked(note) ? JSON.stringify(note) : note, note])).values()],
});

/** The part of a run in which a sandbox tries one write at a time. */
export class SandboxAssessment {
  readonly #began: EventOf<'began'>;
  readonly #notes = new Map<string, ResilienceMessage>();
  experiments: Experiments | null = null;
  #ended: EventOf<'ended'> | null = null;

  constructor(began: EventOf<'began'>) {
    this.#began = began;
  }

  add(event: RecordedEvent): void {
    if (event.type === 'sandbox') this.experiments = new Experiments(event);
    else if (event.type === 'note') this.#notes.set(JSON.stringify(event.note), event.note);
    else if (event.type === 'ended') this.#ended = event;
    else this.experiments?.add(event);
  }

  /** `traffic` is the report of the run under continuous traffic, if one has followed. */
  report(nowMs: number, traffic: ResilienceReport | null = null): ResilienceReport {
    const { project, atMs: startedAtMs } = this.#began;
    const { experiments } = this;
    // Where experiments ran, the table of writes says which data was tested.
    const applies = (note: ResilienceMessage): boolean => !isDataUntested(note) || !experiments?.setting.faults.length;
    const own = { faults: [], rows: [], services: [], ...(this.#ended && { end: this.#ended.end, leftWorking: null }) };
    const writes = experiments === null ? [] : writeRowsOf(experiments, startedAtMs);
    const { faults = [], shard } = experiments?.setting ?? {};
    const unreached = this.#ended?.end === 'stopped' ? unreachedIn(writes, faults) : [];
    return {
      version: REPORT_VERSION,
      project,
      ...(traffic ?? own),
      startedAtMs,
      tookMs: nowMs - startedAtMs,
      writes,
      sandbox: { faults, experiments: experiments?.all.length ?? 0, ...(shard && { shard }) },
      notes: [...this.#notes.values(), ...unreached, ...(traffic ? onCopy(traffic).notes : []).filter(applies)],
    };
  }
}
