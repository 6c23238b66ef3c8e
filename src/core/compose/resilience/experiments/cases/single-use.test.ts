/** Two equal requests at once that both succeed, where a repeat is refused. The rows alone do not show the second use. */
import { expect, test } from 'vitest';
import { at, call, Notes, updated } from '../experiments.testing.ts';

const rows = [updated('tokens', { id: 1, is_used: false }, { is_used: true })];

test.each([
  [true, [200, 200], 'race'],
  [true, [200, 409], null],
  [false, [200, 200], null],
])('single use: %s; the statuses %j give the finding %s', (isSingleUse, statuses, kind) => {
  const notes = new Notes([{ request: 'POST /reset', appended: [], ...(isSingleUse && { isSingleUse }) }]);
  const plan = { write: 0, sent: [0, 0] };
  notes.learn(0, { rows }).run(plan, { rows, statuses: [200, 409] });
  const race = notes.run({ ...plan, action: at('hold', call('UPDATE tokens')) }, { rows, statuses });
  expect(notes.experiments.judge(race).kind).toBe(kind);
});
