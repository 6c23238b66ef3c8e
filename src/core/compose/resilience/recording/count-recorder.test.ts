import { expect, test } from 'vitest';
import { fieldOfState, STATES, stateOfField } from '#protocol/row-state.ts';
import { CountRecorder } from './count-recorder.ts';

test('a state is recorded once its number of rows has moved, also if it is new or has emptied', () => {
  const recorder = new CountRecorder();
  const record = (counts: Record<string, number>) => {
    const fields = [[STATES, 0] as const, ...Object.entries(counts).map(([one, n]) => [fieldOfState(one), n] as const)];
    const numbers = fields.map(([field, value]) => ({
      store: 'db',
      name: 'jobs',
      kind: 'table' as const,
      field,
      value,
    }));
    const event = recorder.record({ stores: ['db'], marks: [], numbers, unread: [] }, false, 0, 0);
    return Object.fromEntries(
      event.numbers.flatMap(({ field, offset }) => (field === STATES ? [] : [[stateOfField(field), offset]])),
    );
  };
  expect(record({ private: 7, done: 5 })).toEqual({});
  expect(record({ private: 7, done: 6, taken: 2 })).toEqual({ done: 1, taken: 2 });
  expect(record({ private: 7, done: 8 })).toEqual({ done: 3, taken: 0 });
});
