/**
 * Bugs that are injected into the record store, to prove that the checkers catch them (docs/algorithms.md 5).
 *
 * Several tamper with a shard's `lead`, the primary's state about its followers:
 * - `isLearner` marks a new replica that is catching up. Once it has caught up, the primary sends ADD to make it a
 *   member.
 * - `isInAckSet` marks the followers that commits and reads must wait for.
 */
import { Follower, PrimaryState } from '../datanode/lead-state.ts';
import type { DatanodeSimulation } from './adapters/datanode.ts';
import type { HeadnodeSimulation } from './adapters/headnode.ts';

export type StoreSabotage = {
  /** Describes the injected bug. */
  breaks: string;
  /** Runs after each step of a datanode's core. May change its state, and returns the effects to execute. */
  datanode?: DatanodeSimulation['sabotage'];
  /** Changes the state that a datanode has recovered from its log at startup. */
  rebuilt?: DatanodeSimulation['rebuilt'];
  /** Like `datanode`, for the headnode's core. */
  headnode?: HeadnodeSimulation['sabotage'];
};

export const STORE_SABOTAGES: Readonly<Record<string, StoreSabotage>> = {
  'reply-after-majority': {
    breaks: 'a write is acknowledged once a majority of the members has it, instead of all',
    datanode: (effects, event, state) => {
      if (event.kind !== 'peer' || event.message.t !== 'ack') return effects;
      const lead = state.shards.get(event.message.shard)?.lead;
      for (const follower of lead?.followers.values() ?? [])
        if (follower.node !== event.from) follower.isInAckSet = false;
      return effects;
    },
  },
  'read-without-confirm': {
    breaks: 'a primary serves reads without confirming that it is still the primary',
    datanode: (effects, event, state) => {
      if (event.kind !== 'request' || event.request.t !== 'get') return effects;
      const { shard: number, key } = event.request;
      const shard = state.shards.get(number);
      if (shard?.role !== 'primary' || shard.lead === null) return effects;
      const entry = shard.records.get(key);
      const isLive = entry !== undefined && !entry.isDelete;
      shard.lead.nextReads = shard.lead.nextReads.filter((read) => !('from' in read) || read.from !== event.from);
      if (shard.lead.round !== null) {
        shard.lead.round.reads = shard.lead.round.reads.filter((read) => !('from' in read) || read.from !== event.from);
      }
      return [
        { kind: 'respond', to: event.from, response: isLive ? { t: 'value', entry, replicas: [] } : { t: 'absent' } },
      ];
    },
  },
  'add-before-catch-up': {
    breaks: 'a joining replica becomes a member before it has caught up',
    datanode: (effects, event) => {
      if (event.kind !== 'learn') return effects;
      const { shard, epoch, node, store } = event;
      return [...effects, { kind: 'report', message: { t: 'add', shard, epoch, node, store, records: 0, bytes: 0 } }];
    },
  },
  'restart-resumes-epoch': {
    breaks: 'a restarted primary resumes as the primary of its old epoch',
    rebuilt: (state) => {
      for (const shard of state.shards.values()) {
        const { view } = shard;
        if (shard.role !== 'restarted' || view?.primary !== state.settings.node) continue;
        shard.role = 'primary';
        shard.lead = new PrimaryState();
        shard.lead.isAdopted = true;
        for (const node of view.members.filter((member) => member !== state.settings.node)) {
          const { last } = shard;
          const streaming = { state: 'streaming', unackedSinceMs: null, acked: last, sent: last } as const;
          shard.lead.followers.set(node, Object.assign(new Follower(node, false, 0), streaming));
        }
      }
    },
  },
  'ack-before-sync': {
    breaks: 'a member acknowledges entries before they are durable',
    datanode: (effects) =>
      effects.flatMap((effect) => (effect.kind === 'persist' ? [...effect.then, { ...effect, then: [] }] : [effect])),
  },
  'accepts-old-epochs': {
    breaks: 'a secondary confirms reads and acknowledges writes for the primary of a stale view',
    datanode: (effects, event) => {
      if (event.kind !== 'peer') return effects;
      const { message, from } = event;
      return effects.map((effect) => {
        if (effect.kind !== 'send' || effect.to !== from) return effect;
        if (effect.message.t !== 'nack' || effect.message.reason !== 'epoch') return effect;
        if (message.t === 'confirm') return { ...effect, message: { ...message, t: 'confirmed' } };
        if (message.t !== 'prepare') return effect;
        const { shard, seq } = message.entry;
        return { ...effect, message: { t: 'ack', shard, epoch: message.epoch, seq, committed: 0 } };
      });
    },
  },
  'announce-before-sync': {
    breaks: 'the headnode announces views before they are durable',
    headnode: (effects) =>
      effects.flatMap((effect) => (effect.kind === 'persist' ? [...effect.then, { ...effect, then: [] }] : [effect])),
  },
  'confirm-skips-joiner': {
    breaks: 'a read is served without confirmation from a joining replica for which ADD was sent',
    datanode: (effects, _, state) =>
      effects.map((effect) => {
        if (effect.kind !== 'send' || effect.message.t !== 'confirm') return effect;
        const { message, to } = effect;
        if (state.shards.get(message.shard)?.lead?.followers.get(to)?.isLearner !== true) return effect;
        return { kind: 'self', event: { kind: 'peer', from: to, message: { ...message, t: 'confirmed' } } };
      }),
  },
  'joiner-leaves': {
    breaks: 'the primary stops waiting for acknowledgements from a joining replica after it sent ADD',
    datanode: (effects, _, state) => {
      for (const shard of state.shards.values()) {
        for (const follower of shard.lead?.followers.values() ?? []) {
          if (follower.isLearner && follower.addSentMs !== null && follower.unackedSinceMs !== null)
            follower.isInAckSet = false;
        }
      }
      return effects;
    },
  },
};
