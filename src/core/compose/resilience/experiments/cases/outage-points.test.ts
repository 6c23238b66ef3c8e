import { expect, test } from 'vitest';
import type { ExperimentCall, Outage } from '../../recording/experiment-events.ts';
import { at, call, inserted, Notes } from '../experiments.testing.ts';
import { busyKillsOf, killsOf } from './kill-points.ts';
import { outagesOf } from './outage-points.ts';

const job = { from: 'worker', isJob: true } as const;
const [order, line] = [call('INSERT orders', { write: 'once' }), call('INSERT lines', { write: 'once' })];
const publish = call('basic.publish', { to: 'broker', write: 'once' });
const ack = call('ack', { ...job, to: 'broker', command: null, isOneWay: true });
const [invoice, total] = [call('INSERT invoices', job), call('INSERT totals', job)];
const mail = call('message', { to: 'mail', write: 'once', isOneWay: true });

function normalsOf(...writes: ExperimentCall[][]) {
  const notes = new Notes(writes.map((_, index) => ({ request: `POST /${index}`, appended: [] })));
  for (const [write, calls] of writes.entries()) {
    const rows = calls.flatMap(({ to, name }) => (to === 'db' ? inserted(name.replace('INSERT ', ''), { id: 1 }) : []));
    notes.learn(write, { rows, calls });
  }
  return new Map(writes.map((_, write) => [write, notes.experiments.normalOf(write)]));
}

/** By write, the names of its calls. */
const chosen = (outage: Outage, ...writes: ExperimentCall[][]) =>
  Object.fromEntries(
    [...outagesOf(outage, normalsOf(...writes), () => true)].map(([write, actions]) => [
      write,
      actions.map(({ point, workers = [] }) => [point.name, ...workers].join(' ')),
    ]),
  );

test('each connection is refused once, and a write that adds none is left out', () => {
  expect(chosen('refused', [order], [order, publish, invoice, ack], [order, call('POST /', { to: 'pay' })])).toEqual({
    1: ['INSERT orders', 'basic.publish', 'INSERT invoices', 'ack'],
    2: ['POST /'],
  });
});

test('a refusal begins between two steps, but not after a mail', () => {
  expect(chosen('refused', [order, line])).toEqual({ 0: ['INSERT lines'] });
  expect(chosen('refused', [order, mail, line])).toEqual({ 0: ['INSERT orders', 'message'] });
});

test('a call hangs that must not be repeated, and no mail does', () => {
  expect(chosen('hung', [call('INSERT tags', { write: 'idempotent' }), order, mail])).toEqual({ 0: ['INSERT orders'] });
});

test('a stop does not apply to a single step', () => {
  expect(chosen('stop', [order], [publish, invoice, ack])).toEqual({ 0: [], 1: ['INSERT invoices', 'ack'] });
});

test('a broker restarts without its worker, and a worker inside the API leaves the write out', () => {
  const inApi = [publish, { ...invoice, from: 'api' }];
  expect(chosen('restarted', [order, mail], inApi, [publish, invoice, ack])).toEqual({
    0: [],
    2: ['basic.publish worker'],
  });
});

test('a worker that acknowledges first is killed between that and its work', () => {
  const namesOf = (calls: ExperimentCall[]) =>
    [...normalsOf(calls).values()].flatMap((normal) => killsOf(normal, () => true).map(({ point }) => point.name));
  expect(namesOf([publish, ack, invoice, total])).toEqual(['ack', 'INSERT invoices', 'INSERT totals']);
  expect(namesOf([publish, invoice, total, ack])).toEqual(['INSERT invoices', 'ack']);
});

test('a worker that seems to acknowledge late is also killed while it has a second job', () => {
  const killsIn = (calls: ExperimentCall[]) =>
    [...normalsOf(calls).values()].flatMap((normal) => busyKillsOf(normal, () => true));
  expect(killsIn([publish, invoice, ack])).toMatchObject([{ point: { name: 'INSERT invoices' }, isBusy: true }]);
  expect([...killsIn([publish, ack, invoice]), ...killsIn([publish, invoice])]).toEqual([]);
});

test('a busy worker that is killed must do both jobs', () => {
  const notes = new Notes([{ request: 'POST /', appended: [] }]);
  const [calls, twice] = [[publish, invoice, ack], { write: 0, sent: [0, 0] }];
  const rows = (count: number) => ({
    rows: [1, 2].slice(0, count).map((id) => inserted('invoices', { id })),
    calls: [...calls, ...calls],
  });
  notes.learn(0, { ...rows(1), calls }).run(twice, rows(2));
  const action = { ...at('kill', invoice), isBusy: true as const };
  const kindAfter = (count: number) => notes.experiments.judge(notes.run({ ...twice, action }, rows(count))).kind;
  expect([kindAfter(1), kindAfter(2)]).toEqual(['lost-work', null]);
});
