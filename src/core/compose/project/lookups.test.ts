import { expect, test } from 'vitest';
import { lookupEvents, NO_LOOKUPS } from './lookups.ts';

test('failed lookups are journaled once per new name, and again when they stop', () => {
  const first = lookupEvents(NO_LOOKUPS, [{ node: 'lb', host: 'web1' }], 1_000);
  expect(first.events).toEqual([{ type: 'service-lookups', node: 'lb', failed: ['web1'] }]);
  const again = lookupEvents(first.lookups, [{ node: 'lb', host: 'web1' }], 10_000);
  expect(again.events).toEqual([]);
  const more = lookupEvents(again.lookups, [{ node: 'lb', host: 'web2' }], 11_000);
  expect(more.events).toEqual([{ type: 'service-lookups', node: 'lb', failed: ['web1', 'web2'] }]);
  expect(lookupEvents(more.lookups, [], 20_000).events).toEqual([]);
  expect(lookupEvents(more.lookups, [], 40_000)).toEqual({
    lookups: NO_LOOKUPS,
    events: [{ type: 'service-lookups', node: 'lb', failed: [] }],
  });
});
