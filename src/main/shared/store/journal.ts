/** The event journal, and the writer that saves its events to the database. */
import { Hlc } from '#algorithms/hlc.ts';
import { toOrreryError } from '#protocol/errors.ts';
import { type ClusterSnapshot, EMPTY_SNAPSHOT } from '#core/shared/state/cluster-snapshot.ts';
import { reduce, reduceAll } from '#core/shared/state/reducer.ts';
import type { JournalBody, JournalEvent } from '#core/shared/state/journal.ts';
import { Latest } from '../latest.ts';
import type { Store } from './store.ts';

const BATCH_MAX = 1_000;
const RETRY_MS = 1_000;
/** Buffer limit while the database is not writable; the oldest events are dropped first. */
const UNWRITTEN_MAX = 50_000;

/** `onFailure` is called once when writes start to fail, and `onRecovery` once when they succeed again. */
type JournalWriterOptions = {
  append(events: readonly JournalEvent[]): Promise<unknown>;
  onFailure(reason: string): unknown;
  onRecovery(): unknown;
  retryMs?: number;
};

/**
 * Writes events to the database with group commit. When idle, it writes at once. Events that arrive during a write are
 * batched into the next one.
 */
export class JournalWriter {
  readonly #options: JournalWriterOptions;
  #unwritten: JournalEvent[] = [];
  #writing: Promise<void> | null = null;
  #isFailing = false;
  #closed = false;
  #retryTimer: NodeJS.Timeout | undefined;

  constructor(options: JournalWriterOptions) {
    this.#options = options;
  }

  add(event: JournalEvent): void {
    this.#unwritten.push(event);
    if (this.#unwritten.length > UNWRITTEN_MAX) this.#unwritten = this.#unwritten.slice(-UNWRITTEN_MAX);
    if (!this.#isFailing) this.#startWriting();
  }

  /** Waits until writing finishes or fails. Resolves to true if every event was written. */
  async settled(): Promise<boolean> {
    await this.#writing;
    return this.#unwritten.length === 0;
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#retryTimer);
  }

  #startWriting(): void {
    if (!this.#closed) this.#writing ??= this.#write();
  }

  /** Writes batches until no event is left. Never rejects: a failure schedules a retry. */
  async #write(): Promise<void> {
    // Yield once, so that events recorded in the same synchronous run share a transaction.
    await Promise.resolve();
    try {
      while (this.#unwritten.length > 0) {
        const batch = this.#unwritten.slice(0, BATCH_MAX);
        await this.#options.append(batch);
        const lastSeq = batch.at(-1)?.seq ?? 0;
        this.#unwritten = this.#unwritten.filter((event) => event.seq > lastSeq);
        if (!this.#isFailing) continue;
        this.#isFailing = false;
        this.#options.onRecovery();
      }
    } catch (error) {
      this.#onWriteFailure(String(toOrreryError(error).details['reason']));
    }
    this.#writing = null;
  }

  #onWriteFailure(reason: string): void {
    if (this.#closed) return;
    this.#retryTimer = setTimeout(() => this.#startWriting(), this.#options.retryMs ?? RETRY_MS);
    if (this.#isFailing) return;
    this.#isFailing = true;
    this.#options.onFailure(reason);
  }
}

/** Number of recent events kept in memory, so that subscribers that are up to date never read the database. */
const TAIL_KEPT = 2_000;
const SNAPSHOT_EVERY = 500;
const PAGE = 500;

/**
 * The event journal. It stamps each event with a sequence number and a hybrid logical clock, applies it to the cluster
 * snapshot, and passes it to the database and all subscribers. Recording is synchronous, while the database is written
 * in the background. Reads therefore merge the database with the newest events in memory.
 */
export class Journal {
  readonly #store: Store;
  readonly #nowMs: () => number;
  readonly #hlc: Hlc;
  readonly #newestSeq: Latest<number>;
  readonly #listeners = new Set<(event: JournalEvent) => void>();
  readonly #writer: JournalWriter;
  #state: ClusterSnapshot;
  /** The newest events, including all that are not written yet. */
  #tail: JournalEvent[];
  /** Snapshot to save once all of its events are written. */
  #pendingSnapshot: ClusterSnapshot | null = null;

  /** Resumes from the last event in `store`. `nowMs` returns the wall-clock time. */
  constructor(store: Store, nowMs: () => number) {
    const { lastSeq, lastHlc, events, snapshot, damaged } = store.opened;
    this.#store = store;
    this.#nowMs = nowMs;
    // Resume from the newest event, so that the clock increases strictly across restarts.
    this.#hlc = new Hlc('panel', lastHlc ?? undefined);
    this.#state = reduceAll(events, snapshot ?? EMPTY_SNAPSHOT);
    this.#newestSeq = new Latest(lastSeq);
    this.#tail = events.slice(-TAIL_KEPT);
    this.#writer = new JournalWriter({
      append: (added) => this.#append(added),
      onFailure: (reason) => this.record({ type: 'journal-trouble', code: 'journal-failed', reason }),
      onRecovery: () => this.record({ type: 'journal-back' }),
    });
    if (damaged === null) return;
    const reason = `the old one was damaged and put aside as ${damaged}`;
    this.record({ type: 'journal-trouble', code: 'journal-failed', reason });
    this.record({ type: 'journal-back' });
  }

  snapshot(): ClusterSnapshot {
    return this.#state;
  }

  /** Records an event. `receivedHlc` is the hybrid logical timestamp of the message that caused the event. */
  record(body: JournalBody, receivedHlc?: string): JournalEvent {
    const atMs = this.#nowMs();
    const event = { seq: this.#newestSeq.value + 1, hlc: stamp(this.#hlc, receivedHlc, atMs), atMs, body };
    this.#state = reduce(this.#state, event);
    this.#tail.push(event);
    if (this.#tail.length > TAIL_KEPT * 2) this.#tail = this.#tail.slice(-TAIL_KEPT);
    this.#writer.add(event);
    if (event.seq % SNAPSHOT_EVERY === 0 || body.type === 'cluster-stopped') this.#pendingSnapshot = this.#state;
    this.#newestSeq.set(event.seq);
    for (const listener of this.#listeners) listener(event);
    return event;
  }

  /** Calls `listener` synchronously for every event, after the reducer has applied it. Returns a disposer. */
  onEvent(listener: (event: JournalEvent) => void): () => unknown {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves when everything recorded so far is in the database, or could not be written. */
  async flush(): Promise<void> {
    await this.#writer.settled();
  }

  /** Flushes and saves a final snapshot; the store stays open. */
  async close(): Promise<void> {
    // Save a snapshot only if all events were written. Otherwise the next panel would reuse the sequence numbers of the
    // lost events, and the snapshot would appear to include its new events.
    if (await this.#writer.settled()) this.#save(this.#state);
    this.#writer.close();
  }

  /**
   * Yields the stored events after `afterSeq` in batches, then live events. If `afterSeq` is null, begins at the latest
   * cluster start. Events are not queued, so a slow reader uses no extra memory.
   */
  async *follow(afterSeq: number | null, signal: AbortSignal): AsyncGenerator<JournalEvent[]> {
    let seq = afterSeq ?? (await this.#runStart()) - 1;
    for await (const newest of this.#newestSeq.follow(signal)) {
      while (seq < newest && !signal.aborted) {
        const events = await this.#after(seq);
        seq = events.at(-1)?.seq ?? newest;
        if (events.length > 0) yield events;
      }
    }
  }

  /** Returns up to `limit` events before `beforeSeq` (null: the latest events), newest first. */
  async page(beforeSeq: number | null, limit: number): Promise<JournalEvent[]> {
    const inMemory = this.#tail.filter((event) => beforeSeq === null || event.seq < beforeSeq);
    const newest = inMemory.slice(-limit).reverse();
    if (newest.length === limit) return newest;
    const seq = newest.at(-1)?.seq ?? beforeSeq;
    return [...newest, ...(await this.#store.request('journal', 'before', { seq, limit: limit - newest.length }))];
  }

  /** The newest `limit` events of a time range, oldest first. */
  async between(span: { fromMs: number; toMs: number; limit: number }): Promise<JournalEvent[]> {
    await this.flush();
    return this.#store.request('journal', 'between', span);
  }

  /** Yields the bodies of all events of one type since the latest cluster start, in pages, oldest first. */
  async *ofRun<Type extends JournalBody['type']>(type: Type) {
    let afterSeq = (await this.#runStart()) - 1;
    for (;;) {
      const events = await this.#store.request('journal', 'ofType', { type, afterSeq, limit: PAGE });
      yield events.map(({ body }) => body as Extract<JournalBody, { type: Type }>);
      const last = events.at(-1);
      if (last === undefined || events.length < PAGE) return;
      afterSeq = last.seq;
    }
  }

  /** Returns the next page of events after `seq`: from memory if the tail reaches back that far, else from disk. */
  async #after(seq: number): Promise<JournalEvent[]> {
    const first = this.#tail[0]?.seq;
    if (first === undefined || seq + 1 < first) {
      const stored = await this.#store.request('journal', 'after', { seq, limit: PAGE });
      if (stored.length > 0) return stored;
    }
    const start = this.#tail.findIndex((event) => event.seq > seq);
    return start === -1 ? [] : this.#tail.slice(start, start + PAGE);
  }

  async #runStart(): Promise<number> {
    await this.flush();
    return (await this.#store.request('journal', 'runStart')) ?? 1;
  }

  async #append(events: readonly JournalEvent[]): Promise<void> {
    await this.#store.request('journal', 'append', events);
    if (this.#pendingSnapshot === null || this.#pendingSnapshot.seq > (events.at(-1)?.seq ?? 0)) return;
    this.#save(this.#pendingSnapshot);
    this.#pendingSnapshot = null;
  }

  /** Saves a snapshot in the background. A failure is ignored, because the next start just replays more events. */
  #save(snapshot: ClusterSnapshot): void {
    this.#store.request('journal', 'snapshot', snapshot).catch(() => null);
  }
}

/** Returns a new event's hybrid logical timestamp. Ignores `received` if it is invalid or too far ahead. */
function stamp(hlc: Hlc, received: string | undefined, nowMs: number): string {
  if (received === undefined) return hlc.tick(nowMs);
  try {
    return hlc.receive(received, nowMs);
  } catch {
    return hlc.tick(nowMs);
  }
}
