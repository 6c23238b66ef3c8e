/** Follows the services' logs during a run, and turns what normal operation did not log into events without text. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '#contract/contract.ts';
import { patternKey, readEntry, sharedStartOf, type Entry } from '#core/compose/resilience/logs/entry.ts';
import { EntrySplitter, type RawEntry } from '#core/compose/resilience/logs/entry-splitter.ts';
import { logKey } from '#core/compose/resilience/logs/log-index.ts';
import type { EventOf } from '#core/compose/resilience/recording/events.ts';
import type { LogPattern } from '#core/compose/resilience/recording/log-events.ts';
import { SourceFiles } from './source-files.ts';

/** A container's log is closed for the rest of a period in which it exceeds the budget. A line costs extra. */
const BUDGET = { periodMs: 4_000, bytes: 1_000_000, bytesPerLine: 100 };
/** A log is reopened with this many earlier lines, which include the cause of an exit. */
const TAIL_LINES = 200;
const EXIT_POLL_MS = 100;
/** For each service. Unusual patterns are limited by level, so that chatter leaves room for errors. */
const [NORMAL_PATTERNS_MAX, PATTERNS_MAX] = [20_000, 500];
/** A pattern is recorded at most this often. */
const SPACING_MS: Record<Entry['level'], number> = { error: 20, warning: 20, info: 200 };

type Context = {
  client: Pick<Client, 'call' | 'stream'>;
  closed: AbortSignal;
  /** What is logged before the first trial is normal. */
  run: {
    readonly startedAtMs: number;
    readonly trialCount: number;
    timeline: { exits: readonly { service: string }[] };
  };
  /** Receives the text of each pattern, by its key. */
  texts?: Map<string, string> | undefined;
};
type Node = { node: string; service?: { service: string } | null };

/** Starts reading. The returned function gives the events since its last call. */
export function readLogs(context: Context, nodes: readonly Node[]): (nowMs: number) => EventOf<'logged'>[] {
  let lastId = 0;
  const logs = [...Map.groupBy(nodes, ({ node, service }) => service?.service || node)].map(
    ([service, replicas]) =>
      new ServiceLog(
        context,
        service,
        replicas.map(({ node }) => node),
        () => (lastId += 1),
      ),
  );
  return (nowMs) => logs.flatMap((log) => log.take(nowMs) ?? []);
}

/** `pattern` is null while its source file is looked up. */
type Tracked = {
  textKey: string;
  pattern: LogPattern | null;
  isRecorded: boolean;
  lastMs: number;
  pendingMs: number[];
};

class ServiceLog {
  readonly #context: Context;
  readonly #service: string;
  readonly #nextId: () => number;
  readonly #files: SourceFiles;
  readonly #splitters: EntrySplitter[] = [];
  readonly #normal = new Set<string>();
  readonly #unusual = {
    error: new Map<string, Tracked>(),
    warning: new Map<string, Tracked>(),
    info: new Map<string, Tracked>(),
  };
  readonly #pending = new Set<Tracked>();
  /** The replicas whose logs are closed. */
  readonly #closed = new Set<string>();
  #hasSkipped = false;
  #wasSkipping: boolean | null = null;
  #normalUntilMs = Infinity;

  constructor(context: Context, service: string, nodes: readonly string[], nextId: () => number) {
    [this.#context, this.#service, this.#nextId] = [context, service, nextId];
    this.#files = new SourceFiles(service, () =>
      context.client.call('projects.sources', { node: nodes[0] ?? service }),
    );
    for (const node of nodes)
      this.#follow(node)
        .finally(() => this.#closed.add(node))
        // Some logging drivers cannot be read.
        .catch(() => undefined);
  }

  take(nowMs: number): EventOf<'logged'> | null {
    for (const splitter of this.#splitters) this.#add(splitter.flush(nowMs));
    const [patterns, entries]: [LogPattern[], [number, number][]] = [[], []];
    for (const tracked of this.#pending) {
      if (tracked.pattern === null) continue;
      if (!tracked.isRecorded) patterns.push(tracked.pattern);
      for (const atMs of tracked.pendingMs.splice(0)) entries.push([tracked.pattern.id, atMs]);
      tracked.isRecorded = this.#pending.delete(tracked);
    }
    if (this.#context.run.trialCount === 0) this.#normalUntilMs = nowMs;
    const isSkipping = this.#hasSkipped || this.#closed.size > 0;
    const isNews = entries.length > 0 || isSkipping !== this.#wasSkipping;
    [this.#wasSkipping, this.#hasSkipped] = [isSkipping, false];
    return isNews
      ? { type: 'logged', atMs: nowMs, service: this.#service, patterns, entries, ...(isSkipping && { isSkipping }) }
      : null;
  }

  get #exitCount(): number {
    return this.#context.run.timeline.exits.filter(({ service }) => service === this.#service).length;
  }

  async #follow(node: string): Promise<void> {
    const { client, closed } = this.#context;
    const splitters = { stdout: new EntrySplitter(), stderr: new EntrySplitter() };
    this.#splitters.push(splitters.stdout, splitters.stderr);
    for (let sinceMs = Date.now(); ; this.#closed.delete(node)) {
      const exits = this.#exitCount;
      const excess = new AbortController();
      let [bytes, periodEndMs] = [0, 0];
      const signal = AbortSignal.any([closed, excess.signal]);
      for await (const line of client.stream('nodes.logs', { node, tailLines: TAIL_LINES, follow: true }, signal)) {
        const nowMs = Date.now();
        const atMs = Math.round(line.atMs ?? nowMs);
        if (atMs < sinceMs) continue;
        if (nowMs >= periodEndMs) [bytes, periodEndMs] = [0, nowMs + BUDGET.periodMs];
        this.#add(splitters[line.stream].push(line.text, atMs));
        bytes += line.text.length + BUDGET.bytesPerLine;
        if (bytes <= BUDGET.bytes) continue;
        sinceMs = atMs + 1;
        excess.abort();
        break;
      }
      if (!excess.signal.aborted) return;
      this.#closed.add(node);
      this.#hasSkipped = true;
      // The last lines before an exit must be read before the next start buries them.
      while (Date.now() < periodEndMs && this.#exitCount === exits)
        await delay(EXIT_POLL_MS, undefined, { signal: closed });
    }
  }

  #add(raw: RawEntry | null): void {
    if (raw === null) return;
    const entry = readEntry(raw.lines);
    const key = patternKey(entry);
    if (this.#normal.has(key)) return;
    if (this.#context.run.trialCount === 0 || raw.atMs < this.#normalUntilMs) {
      if (this.#normal.size < NORMAL_PATTERNS_MAX) this.#normal.add(key);
      return;
    }
    const known = this.#unusual[entry.level];
    if (!known.has(key) && known.size < PATTERNS_MAX) known.set(key, this.#track(entry));
    const tracked = known.get(key);
    this.#hasSkipped ||= tracked === undefined;
    if (tracked === undefined || Math.abs(raw.atMs - tracked.lastMs) < SPACING_MS[entry.level]) return;
    const { texts } = this.#context;
    texts?.set(tracked.textKey, sharedStartOf(texts.get(tracked.textKey) ?? entry.message, entry.message));
    tracked.pendingMs.push((tracked.lastMs = raw.atMs));
    this.#pending.add(tracked);
  }

  #track(entry: Entry): Tracked {
    const [{ frames, level, code, isShutdown }, id] = [entry, this.#nextId()];
    const textKey = logKey(this.#context.run.startedAtMs, id);
    const tracked: Tracked = { textKey, pattern: null, isRecorded: false, lastMs: 0, pendingMs: [] };
    const traits = {
      ...(code && { code }),
      ...(isShutdown && { isShutdown }),
      ...(frames.length > 0 && { hasTrace: true as const }),
    };
    this.#files
      .originOf(entry)
      .then((origin) => (tracked.pattern = { id, level, ...traits, ...origin }))
      .catch(() => this.#pending.delete(tracked));
    return tracked;
  }
}
