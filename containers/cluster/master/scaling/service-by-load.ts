/** Service times by class of task and by the number of concurrent tasks: the evidence for CPU contention. */
import type { WorkPayload } from '../../../shared/protocol/tasks.ts';
import type { TaskSpec } from '../queue/task-row.ts';
import { meanOf, type Mean, type ServiceSums } from './load-window.ts';

/** Service times of one class of tasks, at an average of `concurrency` concurrent tasks of any class. */
export type ServiceAt = Mean & { taskClass: string };

type Sums = ServiceSums & { atMs: number };

const BINS_PER_OCTAVE = 2;
const CLASSES_PER_OCTAVE = 4;
/** When a bin reaches this many samples, their weight is halved. */
const DECAY_AFTER_COUNT = 4_000;
const RETENTION_MS = 120_000;
/** A class has left the mix once only other classes have finished for this long. */
const CLASS_IDLE_MS = 2_000;

/** Tasks of one class are expected to take equally long. Only `work` tasks state their duration. */
export function classOf({ kind, payload }: Pick<TaskSpec, 'kind' | 'payload'>): string {
  if (kind !== 'work') return kind;
  const { as, distribution, serviceMs } = payload as WorkPayload;
  return `${as} ${distribution} ${Math.round(CLASSES_PER_OCTAVE * Math.log2(1 + serviceMs))}`;
}

/** Has two bins per class and doubling of the number of concurrent tasks. */
export class ServiceByLoad {
  readonly #classes = new Map<string, { atMs: number; bins: Map<number, Sums> }>();
  #newestMs = Number.NEGATIVE_INFINITY;

  /** Records a task's service time. `concurrency` is the number of tasks running when it ended, including itself. */
  add(taskClass: string, concurrency: number, tookMs: number, nowMs: number): void {
    let ofClass = this.#classes.get(taskClass);
    if (ofClass === undefined) {
      ofClass = { atMs: nowMs, bins: new Map() };
      this.#classes.set(taskClass, ofClass);
    }
    const bin = Math.round(BINS_PER_OCTAVE * Math.log2(Math.max(1, concurrency)));
    let sums = ofClass.bins.get(bin);
    if (sums === undefined || nowMs - sums.atMs > RETENTION_MS) {
      sums = { count: 0, sum: 0, squares: 0, concurrency: 0, atMs: 0 };
      ofClass.bins.set(bin, sums);
    }
    const decay = sums.count >= DECAY_AFTER_COUNT ? 0.5 : 1;
    sums.count = sums.count * decay + 1;
    sums.sum = sums.sum * decay + tookMs;
    sums.squares = sums.squares * decay + tookMs * tookMs;
    sums.concurrency = sums.concurrency * decay + concurrency;
    sums.atMs = nowMs;
    ofClass.atMs = nowMs;
    this.#newestMs = nowMs;
  }

  /** Returns the recent bins of the classes that are in the current mix. */
  recentBins(nowMs: number): ServiceAt[] {
    return [...this.#classes]
      .filter(([, { atMs }]) => this.#newestMs - atMs <= CLASS_IDLE_MS)
      .flatMap(([taskClass, { bins }]) =>
        [...bins.values()]
          .filter(({ sum, atMs }) => sum > 0 && nowMs - atMs <= RETENTION_MS)
          .map((sums) => ({ ...meanOf(sums), taskClass })),
      );
  }
}
