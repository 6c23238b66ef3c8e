/** Chooses the calls that a `cut` breaks: each command in turn, once before it is served and once after. */

/** How long all calls pass after a served one was cut, so that its retry gets through. */
const GRACE_MS = 500;

export class Cutter {
  /** How often each command has been cut. Its odd cuts come after it was served. */
  readonly #cuts = new Map<string, { count: number; seenMs: number }>();
  #nextMs = 0;

  decide(command: string, nowMs: number): 'before' | 'after' | null {
    if (/^(?:PING|LISTEN|SUBSCRIBE|consume)\b/.test(command)) return null;
    const position = { count: this.#cuts.get(command)?.count ?? 0, seenMs: nowMs };
    this.#cuts.set(command, position);
    const recent = [...this.#cuts.values()].filter(({ seenMs }) => nowMs - seenMs < 1_500);
    if (nowMs < this.#nextMs || recent.some(({ count }) => count < position.count)) return null;
    position.count += 1;
    this.#nextMs = nowMs + (position.count % 2 === 1 ? GRACE_MS : GRACE_MS / 4);
    return position.count % 2 === 1 ? 'after' : 'before';
  }
}
