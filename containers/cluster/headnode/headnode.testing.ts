/** Test fixture: a headnode's core, isolated and in virtual time. */
import { NO_VITALS } from '../../shared/protocol/heartbeat.testing.ts';
import type { DatanodeMessage } from '../protocol/store-messages.ts';
import type { MonitorEvent, ShardView } from '../../shared/protocol/stream.ts';
import { createHeadnode, stepHeadnode, type HeadnodeOptions } from './core.ts';
import type { HeadnodeEffect, HeadnodeEntry, HeadnodeEvent, HeadnodeState } from './types.ts';

export const START_MS = 1_000_000;
export const OPTIONS = {
  node: 'headnode',
  shards: 8,
  replicas: 3,
  minInSync: 2,
  rereplicationDelayMs: 5_000,
  heartbeatIntervalMs: 1_000,
};

/** Drives a headnode core and records its effects. Writes to its log are durable immediately. */
export class HeadnodeRig {
  state: HeadnodeState;
  nowMs = START_MS;
  effects: HeadnodeEffect[] = [];
  log: HeadnodeEntry[] = [];
  readonly #seq = new Map<string, number>();

  constructor(options: Partial<HeadnodeOptions> = {}) {
    this.state = createHeadnode({ ...OPTIONS, ...options });
  }

  dispatch(event: HeadnodeEvent): void {
    this.#execute(stepHeadnode(this.state, event, this.nowMs).effects);
  }

  hello(node: string, options: { incarnation?: number; store?: string; epoch?: number } = {}): void {
    const { incarnation = START_MS, store = `${node}'s disk`, epoch = 0 } = options;
    this.#seq.set(node, 0);
    this.dispatch({
      kind: 'hello',
      node,
      incarnation,
      info: { store, epoch, framesAddress: `${node}:1`, probeAddress: `${node}:2` },
    });
  }

  beat(node: string, incarnation = START_MS): void {
    const seq = (this.#seq.get(node) ?? 0) + 1;
    this.#seq.set(node, seq);
    const beat = { incarnation, seq, inFlight: 0, ...NO_VITALS };
    this.dispatch({ kind: 'heartbeat', node, beat, epochSum: 0 });
  }

  /** Advances virtual time by `forMs`, tick by tick. The nodes in `beating` send a heartbeat every second. */
  pass(forMs: number, beating: readonly string[] = []): void {
    for (let spentMs = 0; spentMs < forMs; spentMs += 200) {
      this.nowMs += 200;
      if (this.nowMs % 1_000 === 0) for (const node of beating) this.beat(node);
      this.dispatch({ kind: 'tick' });
    }
  }

  receive(from: string, message: DatanodeMessage): void {
    this.dispatch({ kind: 'message', from, message });
  }

  get events(): MonitorEvent[] {
    return this.effects.flatMap((effect) => (effect.kind === 'publish' ? [effect.event] : []));
  }

  kinds(): string[] {
    return this.events.map(({ type }) => type);
  }

  get views(): ShardView[] {
    return [...this.state.announced.values()];
  }

  ofKind<Kind extends HeadnodeEffect['kind']>(kind: Kind): Extract<HeadnodeEffect, { kind: Kind }>[] {
    return this.effects.filter((effect): effect is Extract<HeadnodeEffect, { kind: Kind }> => effect.kind === kind);
  }

  #execute(effects: readonly HeadnodeEffect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'persist') {
        this.log.push(...structuredClone(effect.entries));
        this.#execute(effect.then);
      } else if (effect.kind === 'self') this.dispatch(effect.event);
      else this.effects.push(effect);
    }
  }
}
