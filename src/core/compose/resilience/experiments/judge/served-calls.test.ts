import { expect, test } from 'vitest';
import { at, call, Notes } from '../experiments.testing.ts';

const PLAIN = { write: 0, sent: [0] };
const charge = call('POST /charges', { to: 'pay', write: 'once', hash: 'same' });

test('a charge that is served twice stays a repeat after a plain run that an open circuit breaker has refused', () => {
  const notes = new Notes([{ request: 'POST /a', appended: [] }]).learn(0, { rows: [], calls: [charge] });
  const cut = notes.run({ ...PLAIN, action: at('cut-after', charge) }, { rows: [], calls: [charge, charge] });
  notes.run(PLAIN, { rows: [], statuses: [503] });
  expect(notes.experiments.judge(cut).kind).toBe('repeated-write');
});
