/** Adds the results of a sandbox's experiments to a report. Pure. */
import { isAboutLeftWrites } from '../audit/summary.ts';
import { Experiments } from '../experiments/experiments.ts';
import { writeRowsOf } from '../experiments/write-results.ts';
import type { ResilienceMessage } from '../message.ts';
import type { EventOf, RecordedEvent } from '../recording/events.ts';
import { REPORT_VERSION, type ResilienceReport } from './report.ts';

/** Each part of a run names the hosts that it could not reach. */
const isBlocked = ({ text }: ResilienceMessage): boolean => text === 'resilience.copy.blocked';

/** Marks a run under traffic as one that tested a copy, whose data is deleted with it. */
export const onCopy = (report: ResilienceReport): ResilienceReport => ({
  sandbox: { faults: [], experiments: 0 },
  ...report,
  notes: [
    ...new Map(report.notes.map((note) => [isBlocked(note) ? JSON.stringify(note) : note, note])).values(),
  ].filter((note) => !isAboutLeftWrites(note)),
});

/** The part of a run in which a sandbox tries one write at a time. */
export class SandboxAssessment {
  readonly #began: EventOf<'began'>;
  readonly #notes: ResilienceMessage[] = [];
  experiments: Experiments | null = null;
  #ended: EventOf<'ended'> | null = null;

  constructor(began: EventOf<'began'>) {
    this.#began = began;
  }

  add(event: RecordedEvent): void {
    if (event.type === 'sandbox') this.experiments = new Experiments(event);
    else if (event.type === 'note') this.#notes.push(event.note);
    else if (event.type === 'ended') this.#ended = event;
    else this.experiments?.add(event);
  }

  /** `traffic` is the report of the run under continuous traffic, if one has followed. */
  report(nowMs: number, traffic: ResilienceReport | null = null): ResilienceReport {
    const { project, atMs: startedAtMs } = this.#began;
    const { experiments } = this;
    const own = { faults: [], rows: [], services: [], ...(this.#ended && { end: this.#ended.end, leftWorking: null }) };
    return {
      version: REPORT_VERSION,
      project,
      ...(traffic ?? own),
      startedAtMs,
      tookMs: nowMs - startedAtMs,
      writes: experiments === null ? [] : writeRowsOf(experiments, startedAtMs),
      sandbox: { faults: experiments?.setting.faults ?? [], experiments: experiments?.all.length ?? 0 },
      notes: [...this.#notes, ...(traffic ? onCopy(traffic).notes : [])],
    };
  }
}
