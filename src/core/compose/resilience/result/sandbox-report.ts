/** Adds the results of a sandbox's experiments to a report. Pure. */
import { Experiments } from '../experiments/judge/experiments.ts';
import { writeRowsOf } from '../experiments/report/write-results.ts';
import type { ResilienceMessage } from '../message.ts';
import type { EventOf, RecordedEvent } from '../recording/events.ts';
import { isDataUntested, REPORT_VERSION, type ResilienceReport } from './report.ts';
import { unreachedNotesOf } from './unreached.ts';

/** Each part of a run names the hosts that it could not reach. */
const isBlocked = ({ text }: ResilienceMessage): boolean => text === 'resilience.copy.blocked';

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
    const sandbox = { faults, experiments: experiments?.all.length ?? 0, ...(shard && { shard }) };
    const unreached = unreachedNotesOf({ ...own, writes, sandbox });
    return {
      version: REPORT_VERSION,
      project,
      ...(traffic ?? own),
      startedAtMs,
      tookMs: nowMs - startedAtMs,
      writes,
      sandbox,
      notes: [...this.#notes.values(), ...unreached, ...(traffic ? onCopy(traffic).notes : []).filter(applies)],
    };
  }
}
