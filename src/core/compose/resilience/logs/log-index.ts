/** Indexes the log events of a recording, and selects the lines that go with a weak spot. Pure. */
import type { EventOf } from '../recording/events.ts';
import type { LogPattern } from '../recording/log-events.ts';
import type { TimeRange } from '../recording/timeline.ts';
import type { LogLine } from './circumstances.ts';

export type Logged = { pattern: LogPattern; service: string; atMs: number };

export type LogQuery = {
  services: readonly string[];
  range: TimeRange;
  /** The periods in which the weak spot showed, and comparable ones in which it did not. */
  wrong: readonly TimeRange[];
  right?: readonly TimeRange[];
  /** Whether a line must be more frequent in the wrong periods. Otherwise that only ranks it higher. */
  isStrict?: boolean;
  /** Whether the last line explains most, as before an exit. */
  prefersLast?: boolean;
};

export const LOG_LINES_MAX = 3;
const LEVELS = ['info', 'warning', 'error'];

/** Patterns are numbered within a run, and a report can hold the results of several. */
export const logKey = (runStartMs: number, id: number): string => `${runStartMs}.${id}`;

/** Its time counts from `startMs`. */
export function logLineOf({ service, atMs, pattern }: Logged, runStartMs: number, startMs: number): LogLine {
  const { id, source, library, code } = pattern;
  const origin = { ...(source && { source }), ...(library && { library }), ...(code && { code }) };
  return { key: logKey(runStartMs, id), service, atMs: Math.round(atMs - startMs), ...origin };
}

const contains = ({ startMs, endMs }: TimeRange, atMs: number): boolean => atMs >= startMs && atMs <= endMs;

export class LogIndex {
  readonly #patterns = new Map<number, LogPattern>();
  readonly #entries = new Map<string, Logged[]>();
  /** By service, the periods in which its log was read completely. */
  readonly #read = new Map<string, TimeRange[]>();

  add({ service, patterns, entries, isSkipping, atMs: nowMs }: EventOf<'logged'>): void {
    for (const pattern of patterns) this.#patterns.set(pattern.id, pattern);
    const [own, read] = [this.#entries.get(service) ?? [], this.#read.get(service) ?? []];
    for (const [id, atMs] of entries) {
      const pattern = this.#patterns.get(id);
      if (pattern !== undefined) own.push({ pattern, service, atMs });
    }
    const open = read.find(({ endMs }) => endMs === Infinity);
    if (isSkipping && open) open.endMs = nowMs;
    else if (!isSkipping && !open) read.push({ startMs: nowMs, endMs: Infinity });
    this.#entries.set(service, own);
    this.#read.set(service, read);
  }

  wasRead(service: string, { startMs, endMs }: TimeRange): boolean {
    return this.#read.get(service)?.some((read) => contains(read, startMs) && contains(read, endMs)) === true;
  }

  during(service: string, range: TimeRange): Logged[] {
    return (this.#entries.get(service) ?? []).filter(({ atMs }) => contains(range, atMs));
  }

  /** The most relevant lines, one for each place in the code. */
  select({ services, range, wrong, right = [], isStrict, prefersLast }: LogQuery): Logged[] {
    const all = services.flatMap((service) => this.during(service, range));
    const ranked = [...Map.groupBy(all, ({ pattern }) => pattern.source ?? pattern.id).values()]
      .flatMap((group) => {
        const ratioIn = (periods: readonly TimeRange[]): number =>
          periods.filter((period) => group.some(({ atMs }) => contains(period, atMs))).length / (periods.length || 1);
        const ordered = prefersLast ? group.toReversed() : group;
        const inWrong = ordered.filter(({ atMs }) => wrong.some((period) => contains(period, atMs)));
        const line =
          inWrong.find(({ atMs }) => !right.some((period) => contains(period, atMs))) ?? inWrong[0] ?? ordered[0];
        const score = ratioIn(wrong) - ratioIn(right);
        if (line === undefined || (isStrict && score <= 0)) return [];
        const { level, source, library, hasTrace } = line.pattern;
        const detail = 2 * Number(source !== undefined && library === undefined) + Number(hasTrace === true);
        return { line, score, level: LEVELS.indexOf(level), detail: prefersLast ? Number(hasTrace === true) : detail };
      })
      .toSorted(
        (a, b) =>
          Math.sign(b.level) - Math.sign(a.level) ||
          b.score - a.score ||
          b.level - a.level ||
          b.detail - a.detail ||
          (a.line.atMs - b.line.atMs) * (prefersLast ? -1 : 1),
      );
    const [best] = ranked;
    return ranked
      .filter((one) => one === best || (best && one.level >= Math.max(1, best.level) && one.score > 0.5 * best.score))
      .slice(0, LOG_LINES_MAX)
      .map(({ line }) => line);
  }
}
