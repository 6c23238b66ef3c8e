import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { EngineTime } from '../../shared/engine/engine-time.ts';
import { StoreClient, type StorePush } from './store-client.ts';

test("passes a client's writes on in panel time, and reads its clock when that is due", async () => {
  const [lines, time, calls] = [new PassThrough({ objectMode: true }), new EngineTime(), [] as unknown[]];
  time.record(1_000, 1_500);
  const client = new StoreClient({
    lines,
    time,
    write: (line) => void calls.push(JSON.parse(line)),
    close: async () => void lines.end(),
    errors: () => '',
    join: async () => [],
  });
  const pushed = new Promise<StorePush>((resolve) => client.subscribe(resolve));
  lines.write(JSON.stringify({ type: 'writes', writes: [{ value: 'a1', startMs: 2_000, endMs: 2_004 }] }));
  expect(await pushed).toEqual({ type: 'writes', writes: [{ value: 'a1', startMs: 2_500, endMs: 2_504 }] });
  expect(calls).toMatchObject([{ call: 'now' }]);
  await client.close();
});
