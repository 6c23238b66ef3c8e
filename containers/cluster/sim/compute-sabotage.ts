/**
 * Deliberate bugs (sabotages) for the compute scenario. They are negative controls: each breaks the master or a worker,
 * and an invariant must catch it. A sabotage is called after every step of the core, with the step's effects, event and
 * state. It may change the state, and returns the effects to execute.
 */
import { RetryBudget } from '../master/balancing/retry-budget.ts';
import type { MasterEffect } from '../master/decisions/core-types.ts';
import type { MasterLogEntry } from '../master/queue/log-entry.ts';
import { isRequest } from '../master/queue/task-row.ts';
import type { MasterSimulation } from './adapters/master.ts';
import type { WorkerSettings } from './adapters/worker.ts';

type MasterSabotage = MasterSimulation['sabotage'];

/** Returns a sabotage that rewrites log entries and leaves all other effects unchanged. */
function rewriting(rewrite: (entry: MasterLogEntry) => MasterLogEntry): MasterSabotage {
  return (effects) =>
    effects.map((effect) => (effect.kind === 'persist' ? { ...effect, entries: effect.entries.map(rewrite) } : effect));
}

/** Returns a sabotage that runs the selected effects before the log entries they depend on are durable. */
function skippingSync(skipsSync: (effect: MasterEffect) => boolean): MasterSabotage {
  return (effects) =>
    effects.flatMap((effect) => {
      if (effect.kind !== 'persist') return [effect];
      const then = effect.then.filter((deferred) => !skipsSync(deferred));
      return [...effect.then.filter(skipsSync), { ...effect, then }];
    });
}

export type ComputeSabotage = {
  /** Describes the injected bug. */
  breaks: string;
  master?: MasterSabotage;
  worker?: WorkerSettings['sabotage'];
};

export const COMPUTE_SABOTAGES: Readonly<Record<string, ComputeSabotage>> = {
  'ack-before-sync': {
    breaks: 'the master responds before its entries are durable',
    master: skippingSync(() => true),
  },
  'forgets-results': {
    breaks: 'the master acknowledges results without logging them',
    master: (effects, event) =>
      effects.flatMap((effect) => {
        if (effect.kind !== 'persist' || event.kind !== 'results') return [effect];
        return [{ ...effect, entries: effect.entries.filter(({ e }) => e !== 'finished') }];
      }),
  },
  'accepts-stale-tokens': {
    breaks: 'a result is accepted even with a stale token',
    master: (effects, event, state) => {
      if (event.kind !== 'results') return effects;
      for (const { task, outcome } of event.results) {
        const row = state.queue.rows.get(task);
        if (row === undefined || !outcome.ok) continue;
        row.result = outcome.result;
      }
      return effects;
    },
  },
  'one-epoch': {
    breaks: 'lease tokens are reused after a restart of the master',
    master: (effects, event, state) => {
      if (event.kind === 'boot') state.queue.epoch = 1;
      return effects;
    },
  },
  'retries-for-ever': {
    breaks: 'attempts are not counted',
    master: (effects, _, state) => {
      for (const row of state.queue.rows.values()) if (row.state === 'READY') row.attempts = 0;
      return effects;
    },
  },
  'answers-twice': {
    breaks: 'a request gets two responses',
    master: (effects) => [...effects, ...effects.filter(({ kind }) => kind === 'respond')],
  },
  'does-twice': {
    breaks: 'requests that are not idempotent are retried',
    master: (effects, event, state) => {
      const row = event.kind === 'submit' ? state.queue.rows.get(event.spec.id) : undefined;
      if (row !== undefined && isRequest(row)) row.keyed = true;
      return effects;
    },
  },
  'forgets-batches': {
    breaks: 'a result is logged without the new counts of its batch',
    master: rewriting((entry) => {
      if (entry.e !== 'finished') return entry;
      const { tally: _, ...result } = entry;
      return result;
    }),
  },
  'ends-batches-again': {
    breaks: 'the last batch-end event is published again after a restart',
    master: (effects, event, { queue }) => {
      const last = queue.events.at(-1);
      if (event.kind === 'booted' && last !== undefined) {
        queue.lastEvent += 1;
        queue.events.push({ ...last, number: queue.lastEvent });
      }
      return effects;
    },
  },
  'tells-ends-early': {
    breaks: 'the end of a batch is published before it is durable',
    master: skippingSync((effect) => effect.kind === 'self' && effect.event.kind === 'batch-ended'),
  },
  'writes-half-batches': {
    breaks: 'only the first task of a batch is logged',
    master: rewriting((entry) => (entry.e === 'batch' ? { ...entry, specs: entry.specs.slice(0, 1) } : entry)),
  },
  'forgets-keys': {
    breaks: 'idempotency keys of batches are not logged',
    master: rewriting((entry) => (entry.e === 'batch' ? { ...entry, idempotency: null } : entry)),
  },
  'revives-the-dead': {
    breaks: 'an incarnation that was declared dead rejoins',
    master: (effects, event, { membership }) => {
      const member = event.kind === 'hello' ? membership.members.get(event.node) : undefined;
      if (event.kind === 'hello' && member?.health === 'dead' && member.incarnation === event.incarnation) {
        member.health = 'suspect';
      }
      return effects;
    },
  },
  'revises-outcomes': {
    breaks: 'a permanently failed task gets a result later',
    master: (effects, event, { queue }) => {
      if (event.kind !== 'tick') return effects;
      for (const row of queue.rows.values()) if (row.state === 'DEAD') row.result = 'after all';
      return effects;
    },
  },
  'ignores-deadlines': {
    breaks: 'requests get results after their deadline',
    master: (effects, _, { queue, deadlines }) => {
      deadlines.clear();
      for (const row of queue.rows.values()) delete row.deadlineAtMs;
      return effects;
    },
  },
  'ignores-ejections': {
    breaks: 'ejected workers still get tasks',
    master: (effects, _, { membership }) => {
      for (const { record } of membership.members.values()) record.ejectedUntilMs = 0;
      return effects;
    },
  },
  'retries-without-budget': {
    breaks: 'requests are retried regardless of the retry budget',
    master: (effects, _, { balancing }) => {
      balancing.budget = new RetryBudget();
      return effects;
    },
  },
  'drops-tasks': {
    breaks: 'a worker never reports its results, but keeps renewing their leases',
    worker: (effects) => effects.filter((effect) => effect.kind !== 'report'),
  },
};
