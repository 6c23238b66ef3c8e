/**
 * Per-worker queues of ready tasks, filled by a balancing policy or by retries. Ids are deleted lazily: `ids` may still
 * hold removed tasks, which `peek` skips, so `waiting` has the true count.
 */
import { ChurnMap } from '../../algorithms/churn-map.ts';
import { Fifo } from './fifo.ts';

type WorkerQueue = { ids: Fifo; waiting: number };

export class WorkerQueues {
  readonly #queues = new ChurnMap<string, WorkerQueue>();
  readonly #workerByTask = new ChurnMap<string, string>();

  get size(): number {
    return this.#workerByTask.size;
  }

  has(task: string): boolean {
    return this.#workerByTask.has(task);
  }

  waitingAt(worker: string): number {
    return this.#queues.get(worker)?.waiting ?? 0;
  }

  workers(): string[] {
    return [...this.#queues.keys()];
  }

  /** Adds a task to a worker's queue. Retries go to the `front`, because they have already waited. */
  add(worker: string, task: string, end: 'front' | 'back'): void {
    let queue = this.#queues.get(worker);
    if (queue === undefined) {
      queue = { ids: new Fifo(), waiting: 0 };
      this.#queues.set(worker, queue);
    }
    queue.waiting++;
    this.#workerByTask.set(task, worker);
    if (end === 'front') queue.ids.unshift(task);
    else queue.ids.push(task);
  }

  peek(worker: string): string | undefined {
    const ids = this.#queues.get(worker)?.ids;
    if (ids === undefined) return undefined;
    for (let task = ids.peek(); task !== undefined; task = ids.peek()) {
      if (this.#workerByTask.get(task) === worker) return task;
      ids.shift();
    }
    return undefined;
  }

  remove(task: string): void {
    const worker = this.#workerByTask.get(task);
    if (worker === undefined) return;
    this.#workerByTask.delete(task);
    const queue = this.#queues.get(worker);
    if (queue === undefined) return;
    queue.waiting--;
    if (queue.ids.peek() === task) queue.ids.shift();
    if (queue.waiting === 0) this.#queues.delete(worker);
  }

  /** Removes a worker's queue and returns its tasks in order. */
  recall(worker: string): string[] {
    const tasks: string[] = [];
    for (let task = this.peek(worker); task !== undefined; task = this.peek(worker)) {
      tasks.push(task);
      this.remove(task);
    }
    return tasks;
  }
}
