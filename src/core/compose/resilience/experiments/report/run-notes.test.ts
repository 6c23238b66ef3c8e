import { expect, test } from 'vitest';
import { inserted, Notes, updated } from '../experiments.testing.ts';
import { idleEditsOf } from './run-notes.ts';

const set = (state: string) => ({ rows: [updated('orders', { id: 1, state: 'open' }, { state })] });

test('an edit that only adds a row to a shared log is named', () => {
  const requests = ['PATCH /dags/*', 'PATCH /pools/*', 'POST /events'];
  const notes = new Notes(requests.map((request) => ({ request, appended: ['db: log'] })));
  const logged = inserted('log', { id: 1 });
  for (const [write, rows] of [[logged], [logged, ...set('paused').rows], [logged]].entries())
    notes.learn(write, { rows });
  expect(idleEditsOf(notes.experiments)).toEqual(['PATCH /dags/*']);
});
