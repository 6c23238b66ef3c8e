/** Fruit orders and pulling workers in the master's core. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { MasterResponse } from '../../master/decisions/core-types.ts';
import { MasterRig } from '../../master/master.testing.ts';
import type { MasterOutbox } from '../../master/decisions/outbox.ts';
import { announceOrder, handOver, pull, acceptOrder, acceptResult } from './orders-core.ts';
import { PullingWorkers } from './pullers-core.ts';

let lastRequest = 0;

/** A master with pulling workers. */
class SaladRig extends MasterRig {
  pullers = new PullingWorkers();

  override boot(): void {
    super.boot();
    this.pullers = new PullingWorkers();
    this.state.external.push(this.pullers);
  }

  /** Runs a decision and returns its result. `responses` has an entry for the request once the decision is durable. */
  decide<T>(request: number, decide: (out: MasterOutbox, request: number) => T): T {
    let result: { value: T } | undefined;
    this.feed({ kind: 'decide', decide: (out) => void (result = { value: decide(out, request) }) });
    return (result ?? expect.fail('nothing was decided')).value;
  }
}

function ready(): SaladRig {
  const rig = new SaladRig();
  rig.boot();
  return rig;
}

/** Runs a decision, asserts that it is durable immediately, and returns its result. */
function settled<T>(rig: SaladRig, decide: (out: MasterOutbox, request: number) => T): T {
  const request = ++lastRequest;
  const result = rig.decide(request, decide);
  expect(rig.responses.get(request)?.kind).toMatch(/^(set|batch)$/);
  return result;
}

function order(rig: SaladRig, ...fruits: string[]): string {
  const request = ++lastRequest;
  rig.decide(request, (out) => acceptOrder(out, request, fruits));
  const response = rig.responses.get(request);
  return response?.kind === 'batch' ? response.batch.id : expect.fail(`answered ${JSON.stringify(response)}`);
}

const ask = (rig: SaladRig, worker = 'w1') => settled(rig, (out, request) => pull(out, request, rig.pullers, worker));
const command = (rig: SaladRig): number | null => settled(rig, announceOrder);
const fetchOrders = (rig: SaladRig): string[] => settled(rig, handOver);

function report(rig: SaladRig, task: { id: number; fruit: string }, worker = 'w1'): MasterResponse | undefined {
  const request = ++lastRequest;
  rig.decide(request, (out) => acceptResult(out, request, rig.pullers, { worker, ...task, result: 'prepared' }));
  return rig.responses.get(request);
}

const SET: MasterResponse = { kind: 'set' };

test('a completed order is announced once, with its duration', () => {
  const rig = ready();
  expect(ask(rig)).toBeNull();
  order(rig, 'mango', 'kiwi');
  const mango = ask(rig) ?? expect.fail('nothing to do');
  expect(mango).toEqual({ id: 1, fruit: 'mango', execution_time: 12 });
  const kiwi = ask(rig, 'w2') ?? expect.fail('nothing to do');
  expect(ask(rig, 'w3')).toBeNull();
  rig.advance(12_000);
  expect(report(rig, mango)).toEqual(SET);
  expect(command(rig)).toBeNull();
  expect(report(rig, kiwi, 'w2')).toEqual(SET);
  rig.advance(1_000);
  expect(command(rig)).toBe(12_000);
  expect(command(rig)).toBeNull();
  expect(rig.state.membership.members.get('pull-w1')).toMatchObject({ external: 'pulling', health: 'ready' });
});

test('a poll counts as a heartbeat, with a rate limit', () => {
  const rig = ready();
  const gaps = () => rig.take('beat').map(({ beat: { node, gapMs } }) => [node, gapMs]);
  ask(rig);
  ask(rig);
  expect(gaps()).toEqual([['pull-w1', null]]);
  rig.advance(3_000);
  ask(rig);
  expect(gaps()).toEqual([['pull-w1', 3_000]]);
});

test('orders complete independently, in any order', () => {
  const rig = ready();
  const [first, second] = [order(rig, 'mango', 'kiwi'), order(rig, 'fig')];
  const [mango, kiwi, fig] = [ask(rig), ask(rig), ask(rig)];
  if (!mango || !kiwi || !fig) expect.fail('too little to do');
  report(rig, fig);
  expect(rig.state.queue.batches.get(second)?.endedAtMs).not.toBeNull();
  expect(rig.state.queue.batches.get(first)?.endedAtMs).toBeNull();
  report(rig, mango);
  report(rig, kiwi);
  expect([command(rig), command(rig), command(rig)]).toEqual([expect.any(Number), expect.any(Number), null]);
});

test('a dead worker’s task is reassigned when its lease expires, and a late result counts once', () => {
  const rig = ready();
  order(rig, 'mango');
  const mango = ask(rig) ?? expect.fail('nothing to do');
  const leaseMs = mango.execution_time * 1_500 + 10_000;
  rig.advance(leaseMs - 500);
  expect(ask(rig, 'w2')).toBeNull();
  rig.advance(1_000);
  expect(rig.state.membership.members.get('pull-w1')?.health).toBe('dead');
  expect(ask(rig, 'w2')).toEqual(mango);
  expect(report(rig, mango, 'w1')).toEqual(SET);
  expect(report(rig, mango, 'w2')).toEqual(SET);
  expect(rig.state.queue.batches.values().next().value).toMatchObject({ done: 1, dead: 0, round: 1 });
  expect([command(rig), command(rig)]).toEqual([expect.any(Number), null]);
});

test('a task is requeued when its worker polls again after the result is overdue', () => {
  const rig = ready();
  order(rig, 'mango');
  const mango = ask(rig) ?? expect.fail('nothing to do');
  // The poll may come from another worker with the same name, while the first is still working.
  rig.advance(mango.execution_time * 1_000 + 2_000);
  expect(ask(rig)).toBeNull();
  rig.advance(1_500);
  expect(ask(rig, 'w2')).toBeNull();
  expect(ask(rig)).toEqual(mango);
  expect(report(rig, mango)).toEqual(SET);
  expect([command(rig), command(rig)]).toEqual([expect.any(Number), null]);
});

test('a task is retried however many workers die while running it', () => {
  const rig = ready();
  order(rig, 'mango');
  for (let n = 0; n < 10; n++) {
    expect(ask(rig, `w${n}`)).not.toBeNull();
    rig.advance(60_000);
  }
  expect(rig.state.queue.rows.get('fruit-1')?.state).toBe('READY');
});

test('results for an unknown task, an unassigned task or the wrong fruit are rejected', () => {
  const rig = ready();
  order(rig, 'mango', 'kiwi');
  const mango = ask(rig) ?? expect.fail('nothing to do');
  expect(report(rig, { id: 99, fruit: 'mango' })).toMatchObject({ code: 'not-found' });
  expect(report(rig, { id: 2, fruit: 'kiwi' })).toMatchObject({ code: 'conflict' });
  expect(report(rig, { ...mango, fruit: 'kiwi' })).toMatchObject({ code: 'conflict' });
});

test('an external master can take over only whole orders that have not started', () => {
  const rig = ready();
  const begun = order(rig, 'mango', 'kiwi');
  ask(rig);
  const fetched = order(rig, 'fig', 'lime');
  expect(fetchOrders(rig)).toEqual(['fig', 'lime']);
  expect(fetchOrders(rig)).toEqual([]);
  expect(rig.state.queue.batches.get(fetched)).toMatchObject({ order: 'handed-over' });
  expect(rig.state.queue.batches.get(begun)).toMatchObject({ order: 'open' });
  expect(ask(rig)?.fruit).toBe('kiwi');
  expect(ask(rig)).toBeNull();
  const { accepted, done, failed, handedOver } = rig.state.counters;
  expect(accepted - done - failed - handedOver).toBe(2);
  expect(rig.state.queue.readyCount.pulled).toBe(0);
  rig.crash();
  rig.boot();
  expect(fetchOrders(rig)).toEqual([]);
  order(rig, 'plum');
  expect(ask(rig)).toMatchObject({ id: 5, fruit: 'plum' });
});

test('built-in workers leave tasks to an idle pulling worker, and take them otherwise', () => {
  const rig = ready();
  rig.join('worker-1');
  rig.feed({ kind: 'set-orders', request: 999, change: { native: true, secondsMin: 60, secondsMax: 60 } });
  const beating = () => rig.beat('worker-1', Math.round(rig.nowMs));
  expect(ask(rig)).toBeNull();
  order(rig, 'mango', 'kiwi');
  rig.advance(3_000, beating);
  expect(rig.takeOrders()).toEqual([]);
  expect(ask(rig)?.fruit).toBe('mango');
  expect(rig.takeOrders().map(({ task }) => task)).toEqual(['fruit-2']);
  expect(ask(rig, 'w2')).toBeNull();
  order(rig, 'fig');
  rig.join('worker-2', { link: 2 });
  expect(rig.takeOrders()).toEqual([]);
  // The idle pulling worker stops polling.
  rig.advance(4_500, () => {
    beating();
    rig.beat('worker-2', Math.round(rig.nowMs), { link: 2 });
  });
  expect(rig.takeOrders().map(({ task }) => task)).toEqual(['fruit-3']);
});

test('built-in workers take orders only if enabled, and the setting survives a restart', () => {
  const rig = ready();
  rig.join('worker-1');
  order(rig, 'mango');
  expect(rig.takeOrders()).toEqual([]);
  rig.feed({ kind: 'set-orders', request: 999, change: { native: true, secondsMin: 0, secondsMax: 1 } });
  expect(rig.takeOrders().map(({ task }) => task)).toEqual(['fruit-1']);
  rig.feed({ kind: 'set-orders', request: 1_000, change: { secondsMin: 9 } });
  expect(rig.responses.get(1_000)).toMatchObject({ code: 'bad-request' });
  rig.crash();
  rig.boot();
  expect(rig.state.settings.orders).toEqual({ native: true, secondsMin: 0, secondsMax: 1 });
});

test('any number of workers is served, but at most 200 are listed, and silent ones are removed', () => {
  const rig = ready();
  for (let n = 0; n < 1_000; n++) expect(ask(rig, `w${n}`)).toBeNull();
  expect(rig.state.membership.members.size).toBe(200);
  order(rig, 'mango');
  expect(ask(rig, 'one-more')).not.toBeNull();
  rig.advance(120_000);
  expect(rig.state.membership.members.size).toBe(0);
  ask(rig, 'the next');
  expect(rig.state.membership.members.size).toBe(1);
});

test('different worker names map to distinct, valid node names', () => {
  const rig = ready();
  const names = ['w1', 'w 1', 'w_1', 'ü', 'û', '\u0000', 'x'.repeat(100), 'x'.repeat(99), 'master', '../..'];
  for (const name of names) ask(rig, name);
  expect(rig.state.membership.members.size).toBe(names.length);
  for (const node of rig.state.membership.members.keys()) expect(node).toMatch(/^pull-[\w.-]{1,50}$/);
});

/** Guarantees for clients of orders, whichever process crashes. */
test('crashes never lose an order or a result, or repeat an announcement', () => {
  const step = fc.oneof(
    { weight: 3, arbitrary: fc.record({ do: fc.constant('order' as const), size: fc.integer({ min: 1, max: 4 }) }) },
    { weight: 8, arbitrary: fc.record({ do: fc.constant('pull' as const), worker: fc.integer({ min: 1, max: 3 }) }) },
    { weight: 8, arbitrary: fc.record({ do: fc.constant('report' as const), which: fc.nat(20) }) },
    { weight: 2, arbitrary: fc.constant({ do: 'command' as const }) },
    { weight: 1, arbitrary: fc.constant({ do: 'hand-over' as const }) },
    {
      weight: 2,
      arbitrary: fc.record({ do: fc.constant('time' as const), ms: fc.integer({ min: 100, max: 50_000 }) }),
    },
    { weight: 2, arbitrary: fc.record({ do: fc.constant('crash' as const), lucky: fc.nat(3) }) },
    { weight: 2, arbitrary: fc.constant({ do: 'sync' as const }) },
  );
  fc.assert(
    fc.property(fc.array(step, { maxLength: 120 }), (steps) => {
      const rig = ready();
      rig.autoSync = false;
      const orders = new Set<string>();
      const reported = new Set<string>();
      const given: { id: number; fruit: string }[] = [];
      let [commands, handedOver, asked] = [0, 0, 0];
      const waiting = new Map<number, (response: MasterResponse) => void>();
      const request = (take: (response: MasterResponse) => void): number => {
        waiting.set(++asked, take);
        return asked;
      };
      const collect = (): void => {
        for (const [number, take] of waiting) {
          const response = rig.responses.get(number);
          if (response === undefined) continue;
          waiting.delete(number);
          take(response);
        }
      };
      for (const one of steps) {
        switch (one.do) {
          case 'order':
            rig.decide(
              request((response) => response.kind === 'batch' && orders.add(response.batch.id)),
              (out, asked) =>
                acceptOrder(
                  out,
                  asked,
                  Array.from({ length: one.size }, () => 'mango'),
                ),
            );
            break;
          case 'pull': {
            const fruit = rig.decide(
              request(() => fruit !== null && given.push(fruit)),
              (out, asked) => pull(out, asked, rig.pullers, `w${one.worker}`),
            );
            break;
          }
          case 'report': {
            const task = given[one.which % Math.max(1, given.length)];
            if (task === undefined) break;
            rig.decide(
              request((response) => {
                expect(response, `result of ${task.id}`).toEqual(SET);
                reported.add(`fruit-${task.id}`);
              }),
              (out, asked) => acceptResult(out, asked, rig.pullers, { worker: 'w1', ...task, result: 'prepared' }),
            );
            break;
          }
          case 'command': {
            const tookMs = rig.decide(
              request(() => tookMs !== null && commands++),
              announceOrder,
            );
            break;
          }
          case 'hand-over': {
            const fruits = rig.decide(
              request(() => (handedOver += fruits.length)),
              handOver,
            );
            break;
          }
          case 'time':
            rig.advance(one.ms);
            break;
          case 'crash':
            rig.crash(one.lucky);
            waiting.clear();
            rig.boot();
            break;
          case 'sync':
            rig.sync();
        }
        collect();
      }
      rig.sync();
      collect();
      const { batches, rows } = rig.state.queue;
      for (const id of orders) expect(batches.has(id), `${id} is there`).toBe(true);
      for (const id of reported) expect(rows.get(id)?.state, `${id} is done`).toBe('DONE');
      const all = [...batches.values()];
      const announced = all.filter((batch) => batch.order === 'announced').length;
      expect(commands, 'no command twice').toBeLessThanOrEqual(announced);
      const handed = all.filter((batch) => batch.order === 'handed-over').reduce((sum, { total }) => sum + total, 0);
      expect(handedOver, 'nothing handed over twice').toBeLessThanOrEqual(handed);
      for (const batch of all) {
        if (batch.order === 'handed-over') continue;
        const own = [...rows.values()].filter((row) => row.batch === batch.id);
        expect(own.length, `${batch.id} is whole`).toBe(batch.total);
        expect(batch.done, `count of ${batch.id}`).toBe(own.filter(({ state }) => state === 'DONE').length);
      }
      const numbers = new Set(given.map(({ id }) => id));
      expect(Math.max(0, ...numbers)).toBeLessThanOrEqual(rig.state.queue.lastFruit);
    }),
    { numRuns: 150 },
  );
});
