import { expect, test } from 'vitest';
import { ManualClock } from '../kit/manual-clock.testing.ts';
import type { FrameConnection, Frame } from '../kit/ports.ts';
import { VALUE_BYTES_MAX } from '../protocol/record-limits.ts';
import type { DatanodeLinks } from './datanode-links.ts';
import { newTrace, RecordClient } from './record-client.ts';
import { RoutingClient } from './routing-client.ts';
import { ViewTable } from './view-table.ts';

/** Returns a client of one datanode, and the requests that the datanode has not answered. */
function setUp() {
  const clock = new ManualClock();
  const open: { type: string; answer(): void; lose(): void }[] = [];
  const connection = {
    request: ({ t }: { t: string }) =>
      new Promise<Frame>((resolve, reject) => {
        const head = t === 'get' ? { t: 'absent' } : { t: 'nonsense' };
        open.push({
          type: t,
          answer: () => resolve({ head, body: new Uint8Array() }),
          lose: () => reject(new Error()),
        });
      }),
  } as Partial<FrameConnection> as FrameConnection;
  const edge = { from: 'headnode', to: 'datanode-1', sent: 0, ok: 0, failed: 0, inFlight: 0 };
  const links = { to: () => connection, edgeTo: () => edge } as Partial<DatanodeLinks> as DatanodeLinks;
  const table = new ViewTable();
  table.update([{ shard: 0, epoch: 1, primary: 'datanode-1', members: ['datanode-1'] }], {});
  const routing = new RoutingClient({ node: 'headnode', table, links, clock, random: () => 0.5 });
  return { clock, open, table, records: new RecordClient(routing) };
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test('concurrent reads are limited to what the connection can buffer, and all complete', async () => {
  const { open, records } = setUp();
  const reads = Promise.all(Array.from({ length: 1_000 }, (_, at) => records.get(`a/${at}`)));
  let answered = 0;
  for (; answered < 1_000;) {
    await settled();
    // A datanode closes the connection if too many response bytes are unread.
    expect(open.length * VALUE_BYTES_MAX).toBeLessThan(32 * 1024 * 1024);
    expect(open.length).toBeGreaterThan(0);
    for (const { answer } of open.splice(0)) {
      answer();
      answered += 1;
    }
  }
  expect(new Set(await reads)).toEqual(new Set([null]));
});

test('a queued read is not sent after it times out', async () => {
  const { clock, open, records } = setUp();
  const reads = Array.from({ length: 200 }, (_, at) => records.get(`a/${at}`, newTrace()).catch(String));
  await settled();
  const sent = open.length;
  expect(sent).toBeLessThan(200);
  clock.advance(10_000);
  for (const { lose } of open.splice(0)) lose();
  await settled();
  expect(open).toEqual([]);
  expect(new Set(await Promise.all(reads)).size).toBe(1);
});

test('writes do not wait behind reads', async () => {
  const { open, records } = setUp();
  for (let at = 0; at < 200; at += 1) records.get(`a/${at}`).catch(String);
  records.delete({ key: 'a', opId: 'op' }).catch(String);
  await settled();
  expect(open.at(-1)?.type).toBe('delete');
});
