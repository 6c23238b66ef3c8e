/**
 * Test harness: runs the master's core in virtual time, with a log that syncs on demand. Effects are executed as the
 * driver would and recorded for inspection.
 */
import type { WorkerInfo } from '../protocol/compute-messages.ts';
import type { Random } from '../../shared/protocol/step.ts';
import type { MonitorEvent } from '../../shared/protocol/stream.ts';
import { rebuildState, stepMaster } from './decisions/core.ts';
import type {
  MasterResponse,
  MasterEffect,
  MasterEvent,
  MasterState,
  MasterShellEffect,
} from './decisions/core-types.ts';
import { createWorker, type WorkerMember } from './workers/worker-member.ts';
import { decodeEntry, encodeEntry, encodeSnapshot, type MasterLogEntry } from './queue/log-entry.ts';
import { defaultSettings, type MasterSettings } from './queue/settings.ts';
import { takeSnapshot } from './queue/queue-replay.ts';
import type { TaskSpec } from './queue/task-row.ts';
import { NO_VITALS } from '../../shared/protocol/heartbeat.testing.ts';

export const WORKER_INFO: WorkerInfo = {
  capacity: 1,
  kinds: ['calculator', 'echo', 'work', 'fruit'],
  probe: '127.0.0.1:1',
  standby: false,
  holding: [],
};

/** Creates ready workers, keyed by name. */
export function readyWorkers(names: readonly string[], capacity = WORKER_INFO.capacity): Map<string, WorkerMember> {
  return new Map(
    names.map((node, index) => {
      const hello = { node, incarnation: 1, link: index + 1, info: { ...WORKER_INFO, capacity } };
      return [node, { ...createWorker(hello, 0, defaultSettings(1_000)), health: 'ready' }];
    }),
  );
}

/** Alters the effects of a correct core to produce a deliberately broken variant. */
export type Mutation = (effects: MasterEffect[], event: MasterEvent, state: MasterState) => MasterEffect[];

export class MasterRig {
  mutation: Mutation | null = null;
  state: MasterState;
  nowMs = 1_000_000;
  /** Entries that survive every crash. */
  durable: MasterLogEntry[] = [];
  /** Log appends that are not synced yet, each with the effects that wait for it. */
  unsynced: { entries: MasterLogEntry[]; effects: MasterEffect[] }[] = [];
  /** Effects executed since the last `take`. */
  performed: MasterShellEffect[] = [];
  /** The latest snapshot, which replaces the first `index` entries of `durable`. */
  snapshot: { index: number; parts: Uint8Array[] } | null = null;
  responses = new Map<number, MasterResponse>();
  /** If true, the log is synced after every event, as it would be on an idle disk. */
  autoSync = true;
  readonly settings: MasterSettings;
  readonly #random: Random;
  /** Called for each effect as it is executed. */
  onEffect: (effect: MasterShellEffect) => void = () => {};

  constructor(random: Random = () => 0.5, settings: Partial<MasterSettings> = {}) {
    this.settings = { ...defaultSettings(1_000), ...settings };
    this.#random = random;
    this.state = rebuildState(this.settings, [], [], this.nowMs);
  }

  boot(): void {
    this.feed({ kind: 'boot' });
    this.sync();
  }

  feed(...events: MasterEvent[]): void {
    for (const event of events) {
      const { state, effects } = stepMaster(this.state, event, this.nowMs, this.#random);
      this.state = state;
      this.#execute(this.mutation === null ? effects : this.mutation(effects, event, state));
      if (this.autoSync) this.sync();
    }
  }

  /** Advances the clock, calling `beating` and feeding a tick every tickMs. */
  advance(ms: number, beating: () => void = () => {}): void {
    const endMs = this.nowMs + ms;
    while (this.nowMs < endMs) {
      this.nowMs = Math.min(endMs, this.nowMs + this.settings.tickMs);
      beating();
      this.feed({ kind: 'tick' });
    }
  }

  /** Makes the first `count` appends durable and runs the effects waiting for them. */
  sync(count = Number.POSITIVE_INFINITY): void {
    for (let done = 0; done < count; done++) {
      const append = this.unsynced.shift();
      if (append === undefined) return;
      // Round-trip through bytes, as on disk, so nothing is shared with the live state.
      this.durable.push(...append.entries.map((entry) => decodeEntry(encodeEntry(entry))));
      this.#execute(append.effects);
    }
  }

  /** Simulates kill -9: everything synced survives, plus the first `lucky` unsynced appends. */
  crash(lucky = 0): void {
    for (const append of this.unsynced.slice(0, lucky)) {
      this.durable.push(...append.entries.map((entry) => decodeEntry(encodeEntry(entry))));
    }
    this.unsynced = [];
    const { index, parts } = this.snapshot ?? { index: 0, parts: [] };
    const entries = this.durable.slice(index).map((entry) => decodeEntry(encodeEntry(entry)));
    this.state = rebuildState(this.settings, parts, entries, this.nowMs);
  }

  join(node: string, options: { link?: number; incarnation?: number; info?: Partial<WorkerInfo> } = {}): void {
    const { link = 1, incarnation = 1, info = {} } = options;
    this.feed({ kind: 'hello', link, node, incarnation, info: { ...WORKER_INFO, ...info } });
    this.beat(node, 1, { link, incarnation, holding: info.holding ?? [] });
  }

  beat(
    node: string,
    seq: number,
    options: { link?: number; incarnation?: number; holding?: WorkerInfo['holding'] } = {},
  ): void {
    const { link = 1, incarnation = 1, holding = [] } = options;
    const beat = { incarnation, seq, inFlight: holding.length, ...NO_VITALS, holding };
    this.feed({ kind: 'heartbeat', link, node, beat });
  }

  submit(
    request: number,
    spec: Partial<TaskSpec> = {},
    options: { wait?: boolean; queue?: boolean; deadlineMs?: number } = {},
  ): void {
    const { wait = false, queue = true, deadlineMs } = options;
    const fullSpec: TaskSpec = { id: `t${request}`, kind: 'echo', form: 'kind', payload: 'x', keyed: false, ...spec };
    this.feed({
      kind: 'submit',
      request,
      spec: fullSpec,
      wait,
      queue,
      ...(deadlineMs !== undefined && { deadlineMs }),
    });
  }

  /** Returns the task assignments since the last call and discards all other effects. */
  takeOrders(): { link: number; task: string; token: readonly [number, number] }[] {
    return this.take('send').flatMap(({ link, message }) =>
      message.t === 'tasks' ? message.tasks.map(({ task, token }) => ({ link, task, token })) : [],
    );
  }

  /** Returns the effects of one kind since the last call and discards all others. */
  take<Kind extends MasterShellEffect['kind']>(kind: Kind): Extract<MasterShellEffect, { kind: Kind }>[] {
    const taken = this.performed.filter(
      (effect): effect is Extract<MasterShellEffect, { kind: Kind }> => effect.kind === kind,
    );
    this.performed = [];
    return taken;
  }

  takeEvents(): MonitorEvent[] {
    return this.take('publish').map(({ event }) => event);
  }

  /**
   * Takes a snapshot. The log is synced first, because a snapshot must not become durable before the entries it covers.
   */
  #takeSnapshot(): void {
    const parts = [...encodeSnapshot(takeSnapshot(this.state.queue))];
    this.sync();
    this.snapshot = { index: this.durable.length, parts };
  }

  #execute(effects: readonly MasterEffect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'persist') this.unsynced.push({ entries: effect.entries, effects: effect.then });
      else if (effect.kind === 'self') this.feed(effect.event);
      else {
        if (effect.kind === 'snapshot') this.#takeSnapshot();
        if (effect.kind === 'call') effect.call();
        if (effect.kind === 'respond') this.responses.set(effect.request, effect.response);
        this.onEffect(effect);
        this.performed.push(effect);
      }
    }
  }
}
