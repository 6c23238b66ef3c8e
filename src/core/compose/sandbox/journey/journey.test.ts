import { expect, test } from 'vitest';
import { updated } from '../../resilience/experiments/experiments.testing.ts';
import { Catalog } from '../calls/catalog.ts';
import { inProcessCall, pastCall, type Gates, type SeenCall } from '../calls/gates.ts';
import { Journey } from './journey.ts';
import { writesOf } from './learned-writes.ts';
import { capturedOf } from './smoke-test.testing.ts';
import type { Stores } from '../host.ts';
import { systemClock } from '#main/compose/sandbox/host/system-clock.ts';
import { EVERY_WRITE } from './write-choice.ts';

const quietGates = () => ({ quietMs: Infinity, catalog: new Catalog(), catchUp: async () => undefined }) as Gates;

test('keeps the page that preceded each write, and no static file', async () => {
  const stores = { changes: async () => [], save: async () => 0 } as unknown as Stores;
  const gates = quietGates();
  const journey = new Journey({ stores, clock: systemClock() }, gates, 0, () => undefined);
  const read = (target: string, body: string) =>
    journey.add(capturedOf({ target, response: { status: 200, headers: {}, body } }));
  read('/form', 'first token');
  read('/form', 'second token');
  read('/logo.png', 'image');
  await gates.decide({ isEntry: true, call: { role: 'write' }, callee: 'app', callerPort: 1 } as SeenCall);
  journey.add({ method: 'POST', node: 'app', callerPort: 1 } as never);
  read('/form', 'third token');
  await journey.end();
  expect([...journey.reads.values()].map(({ captured }) => captured?.response.body)).toEqual([
    'second token',
    'third token',
  ]);
});

test.each([
  ['another state', { state: 'paid' }, { state: 'cancelled' }, 2],
  ['a number that falls', { balance: 15 }, { balance: 5 }, 2],
  ['the same state', { state: 'paid' }, { state: 'paid', balance: 12 }, 1],
  ['another title', { title: 'A lamp' }, { title: 'A rug' }, 1],
])('a second write to one route, with %s', async (_, first, second, count) => {
  const row = { id: 1, state: 'open', balance: 10, title: '' };
  const seen = [first, second].flatMap((columns) => [[], [updated('orders', row, columns)]]);
  const stores = { changes: async () => seen.shift(), save: async () => 0 } as unknown as Stores;
  const gates = quietGates();
  const journey = new Journey({ stores, clock: systemClock() }, gates, 0, () => undefined);
  for (const id of [1, 2]) {
    await gates.decide({ isEntry: true, call: { role: 'write' }, ended: Promise.resolve() } as unknown as SeenCall);
    const captured = capturedOf({
      target: `/orders/${id}`,
      body: {},
      response: { status: 200, headers: {}, body: '' },
    });
    Object.assign(journey.steps.at(-1) ?? {}, { captured });
  }
  await journey.end();
  expect(writesOf(journey, EVERY_WRITE, [])).toHaveLength(count);
});

test('logs a job that writes after the end of the smoke test', async () => {
  const gates = {} as Gates;
  const journey = new Journey({ stores: {} as Stores, clock: systemClock() }, gates, 0, () => undefined);
  await journey.end();
  await gates.decide({ call: { role: 'write', command: 'UPDATE scans' } } as SeenCall);
  expect(journey.calls.map(({ call }) => call.command)).toEqual(['UPDATE scans']);
});

test('the pages before and after a write get their own states, whenever their captures arrive', async () => {
  let state = 0;
  const stores = { changes: async () => [], save: async () => (state += 1) };
  const gates = quietGates();
  const journey = new Journey({ stores: stores as never, clock: systemClock() }, gates, state, () => undefined);
  await gates.decide({ isEntry: true, call: { role: 'write' }, callee: 'app', callerPort: 1 } as SeenCall);
  const exchange = { node: 'app', callerPort: 1, target: '/', status: 200, contentType: '', headers: [], body: '' };
  for (const method of ['GET', 'POST', 'GET']) journey.add({ ...exchange, method, response: {} } as never);
  await journey.end();
  expect([...journey.reads.values()].map((read) => read.state)).toEqual([0, 2]);
});

test('a worker waits for the response to the request that has queued its job', async () => {
  const stores = { changes: async () => [], save: async () => 0, stores: [{ name: 'redis', system: 'redis' }] };
  const gates = quietGates();
  const journey = new Journey({ stores: stores as unknown as Stores, clock: systemClock() }, gates, 0, () => undefined);
  const { promise: ended, resolve: respond } = Promise.withResolvers<void>();
  const write = (to: string, isJob?: true) => gates.decide({ call: { role: 'write', to, isJob } } as SeenCall);
  await gates.decide({ isEntry: true, call: { role: 'write' }, ended } as SeenCall);
  expect([write('redis', true), write('redis'), write('db', true)]).toEqual(['pass', 'pass', 'pass']);
  const held = write('redis', true);
  expect(await Promise.race([Promise.resolve(held), Promise.resolve('held')])).toBe('held');
  respond();
  expect(await held).toBe('pass');
  await journey.end();
});

test('a write settles if its statements to SQLite are seen while the next GET is being served', async () => {
  const [stores, gates] = [{ stores: [], changes: async () => [], save: async () => 0 }, quietGates()];
  const journey = new Journey({ stores: stores as never, clock: systemClock() }, gates, 0, () => undefined);
  const entry = (role: string, ended: Promise<void>) =>
    ({ isEntry: true, call: { role }, callee: 'app', ended }) as SeenCall;
  await gates.decide(entry('write', Promise.resolve()));
  await gates.decide(entry('read', new Promise(() => undefined)));
  gates.catchUp = async () => {
    await gates.decide(pastCall(inProcessCall('app', 'app.db', 'INSERT stars'), 0));
  };
  await expect.poll(() => journey.steps[0]?.ownCalls).toMatchObject([{ command: 'INSERT stars' }]);
});
