/** Turns the engine's events into those of nodes. Does no I/O. */
import type { EngineEvent } from '../engine.ts';
import { keyOf, nodeOfLabels } from '../engine-names.ts';
import type { LabelKeys } from '../engine-names.ts';

/** Maps the engine's event names to Orrery's event types. `died` and `remove` are Podman's names. */
const TYPES: Record<string, 'started' | 'paused' | 'unpaused' | 'removed' | 'exited' | 'oom'> = {
  start: 'started',
  pause: 'paused',
  unpause: 'unpaused',
  destroy: 'removed',
  remove: 'removed',
  die: 'exited',
  died: 'exited',
  oom: 'oom',
};
/** Names of the engine events to subscribe to. */
export const DOCKER_EVENTS = [...Object.keys(TYPES), 'kill'];
const SIGKILL = '9';
/** How long the engine's container list may lag behind an exit event, even on a busy machine. */
const LIST_LAG_MS = 30_000;

export type RawEvent = {
  Type?: string;
  Action?: string;
  /** Podman's name for `Action`. */
  status?: string;
  Actor?: { ID?: string; Attributes?: Record<string, string> };
  time?: number;
  timeNano?: number;
};

const actionOf = ({ Action, status }: RawEvent): string => Action ?? status ?? '';

/**
 * Docker reports an OOM kill and its exit independently, so the exit may come first. For an exit by SIGKILL that no event
 * has explained, this asks `wasOomKilled`, and puts the OOM event before it.
 */
export async function* withOomFirst(
  events: AsyncIterable<RawEvent> | Iterable<RawEvent>,
  wasOomKilled: (exit: RawEvent) => Promise<boolean>,
): AsyncGenerator<RawEvent> {
  const explained = new Set<string>();
  for await (const event of events) {
    const [action, { ID: id = '', Attributes: attributes } = {}] = [actionOf(event), event.Actor];
    const type = TYPES[action];
    if (action === 'kill' || type === 'oom') explained.add(id);
    else if (type === 'started' || type === 'removed') explained.delete(id);
    const isUnexplained = type === 'exited' && attributes?.['exitCode'] === '137' && !explained.has(id);
    if (isUnexplained && (await wasOomKilled(event))) yield { ...event, Action: 'oom' };
    yield event;
  }
}

export class DockerEventDecoder {
  #keys: LabelKeys;
  /**
   * Ids of containers that ran out of memory and have not exited yet. The engine sends separate events for the OOM and
   * the exit.
   */
  #outOfMemory = new Set<string>();
  /** Containers whose exit was already reported. */
  #ended = new Set<string>();

  constructor(keys: LabelKeys) {
    this.#keys = keys;
  }

  decode(raw: RawEvent): EngineEvent[] {
    const node = nodeOfLabels(this.#keys, raw.Actor?.Attributes);
    if (!node) return [];
    const id = raw.Actor?.ID ?? '';
    const atMs = raw.timeNano === undefined ? (raw.time ?? 0) * 1_000 : Math.round(raw.timeNano / 1e6);
    const action = actionOf(raw);
    // A `kill` event has no exit code. Use 137 for SIGKILL, and otherwise -1 (unknown).
    const { signal, exitCode = signal === SIGKILL ? 137 : -1 } = raw.Actor?.Attributes ?? {};
    // Report the exit as soon as a SIGKILL is sent. The engine's `die` event comes only later, after it has torn down
    // the container's network.
    const isSigkill = action === 'kill' && signal === SIGKILL;
    const type = isSigkill ? 'exited' : TYPES[action];
    if (type === undefined) return [];
    if (type === 'oom') {
      // Do not emit an out-of-memory event. Remember it, and flag the container's exit event instead.
      this.#outOfMemory.add(id);
      return [];
    }
    if (type === 'started' || type === 'removed') {
      this.#ended.delete(id);
      // Discard any OOM event that arrived after the exit, because it belongs to the previous run.
      this.#outOfMemory.delete(id);
    }
    if (type !== 'exited') return [{ ...node, type, atMs }];
    // Report each exit once, although a SIGKILL is followed by a `die` event.
    if (this.#ended.has(id)) return [];
    this.#ended.add(id);
    const outOfMemory = this.#outOfMemory.delete(id);
    return [{ ...node, type, atMs, exitCode: Number(exitCode), outOfMemory }];
  }
}

/**
 * Remembers exits reported by events, because the engine's container list shows them only later. Exits are timestamped,
 * since an exit event can arrive after the node has already restarted.
 */
export class ReportedExits {
  readonly #exits = new Map<string, { exitCode: number; atMs: number; emittedMs: number }>();

  note(event: EngineEvent): void {
    if (event.type === 'exited') this.#exits.set(keyOf(event), { ...event, emittedMs: performance.now() });
    else if (event.type === 'started' || event.type === 'removed') this.#exits.delete(keyOf(event));
  }

  /**
   * Returns the reported exit code of the run that started at `startedAtMs` (engine clock), or null if no exit was
   * reported. A report expires after LIST_LAG_MS, because it may be wrong: sending SIGKILL counts as an exit, but a
   * process in uninterruptible disk sleep survives the signal.
   */
  codeOf(node: { cluster: string; node: string }, startedAtMs: number | null): number | null {
    const exit = this.#exits.get(keyOf(node));
    if (exit === undefined || exit.atMs < (startedAtMs ?? 0)) return null;
    return performance.now() - exit.emittedMs < LIST_LAG_MS ? exit.exitCode : null;
  }

  clear(): void {
    this.#exits.clear();
  }
}
