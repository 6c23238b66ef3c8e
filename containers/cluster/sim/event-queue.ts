/**
 * The simulator's queue of future events. They run in order of time, and events at the same time in the order in which
 * they were added.
 */
export type ScheduledEvent = { readonly atMs: number; run(): void; cancelled: boolean };

export class SimEventQueue {
  /** Sorted latest first, so that the next event is popped from the end. */
  readonly #events: ScheduledEvent[] = [];

  get size(): number {
    return this.#events.length;
  }

  add(atMs: number, run: () => void): ScheduledEvent {
    const event = { atMs, run, cancelled: false };
    let low = 0;
    let high = this.#events.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#events[middle]?.atMs ?? 0) > atMs) low = middle + 1;
      else high = middle;
    }
    this.#events.splice(low, 0, event);
    return event;
  }

  /** Runs events in order until `isOver` is true for the next one's time. Calls `setTime` before each event. */
  play(isOver: (nextMs: number) => boolean, setTime: (nowMs: number) => void): void {
    for (let next = this.#events.at(-1); next !== undefined; next = this.#events.at(-1)) {
      if (!next.cancelled && isOver(next.atMs)) return;
      this.#events.pop();
      if (next.cancelled) continue;
      setTime(next.atMs);
      next.run();
    }
  }
}
