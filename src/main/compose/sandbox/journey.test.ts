import { expect, test } from 'vitest';
import type { Gates, SeenCall } from './gates.ts';
import { Journey } from './journey.ts';
import { capturedOf } from './smoke-test.testing.ts';
import type { TrackedStores } from './tracked-stores.ts';

test('keeps the page that preceded each write, and no static file', async () => {
  const stores = { changes: async () => [], save: async () => 0 } as unknown as TrackedStores;
  const gates = { quietMs: Infinity } as Gates;
  const journey = new Journey(stores, gates, 0, () => undefined);
  const read = (target: string, body: string) =>
    journey.add(capturedOf({ target, response: { status: 200, headers: {}, body } }));
  read('/form', 'first token');
  read('/form', 'second token');
  read('/logo.png', 'image');
  await gates.decide({ isEntry: true, call: { role: 'write' }, ended: Promise.resolve() } as unknown as SeenCall);
  read('/form', 'third token');
  await journey.end();
  expect([...journey.reads.values()].map(({ captured }) => captured?.response.body)).toEqual([
    'second token',
    'third token',
  ]);
});
