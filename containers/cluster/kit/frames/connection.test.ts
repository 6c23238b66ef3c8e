import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { expect, test } from 'vitest';
import { SocketConnection } from './connection.ts';
import { FaultShim } from '../fault-shim.ts';
import { FrameDecoder } from './frames.ts';
import { ManualClock } from '../manual-clock.testing.ts';

const turn = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

function setUp() {
  const clock = new ManualClock(1_000);
  const shim = new FaultShim(clock, () => 0);
  const decoder = new FrameDecoder();
  const written: unknown[][] = [];
  const socket = Object.assign(new EventEmitter(), {
    writableLength: 0,
    setNoDelay: () => undefined,
    write: (bytes: Uint8Array) => written.push(decoder.push(bytes).map(({ head }) => head)),
  });
  const connection = new SocketConnection({ socket: socket as unknown as Socket, shim, clock });
  connection.accept('master');
  const sendAll = (): void => {
    connection.send({ t: 'first' });
    connection.send({ t: 'last' });
  };
  return { clock, shim, written, sendAll };
}

test('frames sent in one event-loop turn are written together, in order', async () => {
  const { written, sendAll } = setUp();
  sendAll();
  expect(written).toEqual([]);
  await turn();
  expect(written).toEqual([[{ t: 'first' }, { t: 'last' }]]);
});

test('a fault delays the frames of one turn together', async () => {
  const { clock, shim, written, sendAll } = setUp();
  const effect = { kind: 'delay', delayMs: 20, jitterMs: 0 } as const;
  shim.set({ fault: 'f1', peer: 'master', direction: 'out', effect, endsAtMs: clock.monotonicMs() + 60_000 });
  sendAll();
  await turn();
  expect(written).toEqual([]);
  clock.advance(20);
  await turn();
  expect(written).toEqual([[{ t: 'first' }, { t: 'last' }]]);
});
