/** Races over the items of a document's list, and over the fields of a Redis hash. */
import { expect, test } from 'vitest';
import type { Cell } from '#protocol/store-changes.ts';
import { at, call, Notes, updated } from '../experiments.testing.ts';
import { holdsOf } from '../cases/hold-points.ts';

const [WRITES, TWICE] = [[{ request: 'POST /', appended: [] }], { write: 0, sent: [0, 0] }];

test.each(['likes.1', 'views.1'])('two equal likes must not leave %s too', (column) => {
  const rows = (more = {}) => [updated('posts', { id: 1 }, { 'likes.0': 'ada', ...more })];
  const notes = new Notes(WRITES).learn(0, { rows: rows() });
  notes.run(TWICE, { rows: rows() });
  const race = notes.run({ ...TWICE, action: at('hold', call('update posts')) }, { rows: rows({ [column]: 'ada' }) });
  expect(notes.experiments.judge(race).kind).toBe('race');
});

test.each([
  ['HSET', -1, 'race'],
  ['HSET', 1, 'race'],
  ['EVALSHA', 1, null],
])('beside a queue and a time, %s moves a number by %i once for two requests', (command, by, kind) => {
  const field = (name: string, value: Cell) => ({
    ...updated('redis.item:*', { key: 'item:1', field: name, value: 10 }, { value }),
    key: ['key', 'field'],
  });
  const write = call(command, { to: 'redis' });
  let ms = 1_800_000_000_000;
  const seen = (times: number) => ({ rows: [field('n', 10 + times * by), field('at', (ms += 1))], calls: [write] });
  const notes = new Notes(WRITES, { background: [call('BRPOP', { from: 'worker', to: 'redis' })] }).learn(
    0,
    seen(1),
    seen(1),
  );
  notes.run(TWICE, seen(2));
  expect(holdsOf(notes.experiments.normalOf(0))).toHaveLength(kind ? 1 : 0);
  expect(notes.experiments.judge(notes.run({ ...TWICE, action: at('hold', write) }, seen(1))).kind).toBe(kind);
});
