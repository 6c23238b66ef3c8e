/** Test fixture: one datanode's core, on a disk that syncs on demand. */
import type { StoreResponse, ClientRequest, PeerMessage, Precondition } from '../protocol/store-messages.ts';
import type { ShardView } from '../../shared/protocol/stream.ts';
import { createDatanode, stepDatanode } from './core.ts';
import { encodeLogEntry } from './recovery-core.ts';
import type { Shard } from './shard-state.ts';
import type { DatanodeEffect, DatanodeEvent, DatanodeState } from './types.ts';

export const ME = 'datanode-1';
export const OTHERS = ['datanode-2', 'datanode-3'];
export const view = (epoch: number, members = [ME, ...OTHERS], primary: string = ME): ShardView => ({
  shard: 0,
  epoch,
  primary,
  members,
});

export class DatanodeRig {
  state: DatanodeState;
  nowMs = 1_000_000;
  log: Uint8Array[] = [];
  sent: { to: string; message: PeerMessage }[] = [];
  responses = new Map<number, StoreResponse>();
  reports: unknown[] = [];
  #unsynced: { bytes: Uint8Array[]; then: DatanodeEffect[] }[] = [];
  #token = 0;

  constructor(node = ME) {
    this.state = createDatanode({ node, minInSync: 2 });
  }

  dispatch(event: DatanodeEvent): void {
    this.#execute(stepDatanode(this.state, event, this.nowMs).effects);
  }

  from(peer: string, message: PeerMessage): void {
    this.dispatch({ kind: 'peer', from: peer, message });
  }

  request(request: ClientRequest): number {
    this.#token += 1;
    this.dispatch({ kind: 'request', from: this.#token, request });
    return this.#token;
  }

  sync(): void {
    const done = this.#unsynced;
    this.#unsynced = [];
    for (const { bytes, then } of done) {
      this.log.push(...bytes);
      this.#execute(then);
    }
  }

  /** Returns and clears the messages sent since the last call. */
  takeSent(): string[] {
    const mail = this.sent.map(({ to, message }) => `${message.t} ${to}`);
    this.sent = [];
    return mail;
  }

  #execute(effects: readonly DatanodeEffect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'persist')
        this.#unsynced.push({ bytes: effect.entries.map(encodeLogEntry), then: effect.then });
      else if (effect.kind === 'self') this.dispatch(effect.event);
      else if (effect.kind === 'send') this.sent.push(effect);
      else if (effect.kind === 'respond') this.responses.set(effect.to, effect.response);
      else this.reports.push(effect.message);
    }
  }

  put(key: string, value: string, extra: { opId?: string; epoch?: number; precondition?: Precondition } = {}): number {
    const { opId = '', epoch = 1, precondition } = extra;
    const bytes = new TextEncoder().encode(value);
    const request = { t: 'put', shard: 0, epoch, key, contentType: 'text/plain', opId, value: bytes } as const;
    return this.request(precondition === undefined ? request : { ...request, precondition });
  }

  get(key: string, epoch = 1): number {
    return this.request({ t: 'get', shard: 0, epoch, key });
  }

  get shard(): Shard {
    const found = this.state.shards.get(0);
    if (found === undefined) throw new Error('no shard');
    return found;
  }

  ack(node: string, seq: number, epoch = 1): void {
    this.from(node, { t: 'ack', shard: 0, epoch, seq, committed: 0 });
  }

  /** Makes this node the primary of epoch 1, and completes reconciliation with the other members. */
  lead(members = [ME, ...OTHERS]): void {
    this.dispatch({ kind: 'views', views: [view(1, members)] });
    this.sync();
    for (const node of members) {
      if (node !== ME) this.from(node, { t: 'reconciled', shard: 0, epoch: 1, last: 0, lacks: false });
    }
    this.takeSent();
  }

  /** Confirms the pending read rounds on behalf of up-to-date followers. */
  confirm(nodes = OTHERS): void {
    for (const { to, message } of this.sent.splice(0)) {
      if (message.t === 'confirm' && nodes.includes(to)) this.from(to, { ...message, t: 'confirmed' });
    }
  }

  /** Writes, syncs and acks on all replicas; returns the response. */
  write(key: string, value: string, extra: Parameters<DatanodeRig['put']>[2] = {}): StoreResponse | undefined {
    const token = this.put(key, value, extra);
    this.sync();
    for (const node of OTHERS) this.ack(node, this.shard.last);
    return this.responses.get(token);
  }
}
