import { describe, expect, test } from 'vitest';
import type { FrameConnection, Frame, FrameHead } from '../kit/ports.ts';
import { createHeadnode } from './core.ts';
import { OPTIONS } from './headnode.testing.ts';
import { Peers } from './peers.ts';
import type { HeadnodeService } from './service.ts';
import type { HeadnodeEvent } from './types.ts';

const INFO = { store: 's1', framesAddress: '127.0.0.1:1', probeAddress: '127.0.0.1:2', epoch: 0 };

class FakeConnection implements FrameConnection {
  peer: string | null = null;
  open = true;
  readonly sent: string[] = [];
  #receive: (frame: Frame) => void = () => undefined;
  #closed: (reason: string) => void = () => undefined;
  send(head: FrameHead): void {
    this.sent.push(head.t);
  }
  request(): Promise<Frame> {
    return Promise.reject(new Error('not asked here'));
  }
  reply(): void {}
  onFrame(listener: (frame: Frame) => void): void {
    this.#receive = listener;
  }
  onClose(listener: (reason: string) => void): void {
    this.#closed = listener;
  }
  close(): void {
    if (!this.open) return;
    this.open = false;
    this.#closed('closed');
  }
  receive(head: FrameHead): void {
    this.#receive({ head, body: new Uint8Array() });
  }
}

function peersOf(lostTo?: string[]) {
  const events: HeadnodeEvent['kind'][] = [];
  const service = {
    state: createHeadnode(OPTIONS),
    dispatch: ({ kind }: HeadnodeEvent) => events.push(kind),
    allViews: () => ({ t: 'views', views: [], addresses: {}, ...(lostTo && { lostTo }) }),
  };
  const peers = new Peers(service as unknown as HeadnodeService);
  const join = (role: 'datanode' | 'master'): FakeConnection => {
    const connection = new FakeConnection();
    peers.accept(connection, { node: `${role}-1`, role, incarnation: 1, info: INFO } as never);
    return connection;
  };
  return { peers, events, join, state: service.state };
}

describe('a connecting datanode', () => {
  test('receives announcements only after its hello is handled', async () => {
    const { peers, events, join } = peersOf();
    const connection = join('datanode');
    peers.broadcast({ t: 'views', views: [], addresses: {} });
    expect([events, connection.sent]).toEqual([[], []]);
    await Promise.resolve();
    expect(events).toEqual(['hello']);
    peers.broadcast({ t: 'views', views: [], addresses: {} });
    expect(connection.sent).toEqual(['views']);
  });

  test('is rejected if its disk has a newer epoch than the headnode knows', () => {
    const { peers, state } = peersOf();
    state.views.set(0, { shard: 0, epoch: 3, primary: 'datanode-2', members: ['datanode-2'] });
    const hello = (epoch: number) => ({ node: 'datanode-1', role: 'datanode', info: { ...INFO, epoch } }) as never;
    expect(() => peers.accept(new FakeConnection(), hello(4))).toThrow(
      'The volume of datanode-1 holds records of another',
    );
    expect(() => peers.accept(new FakeConnection(), hello(3))).not.toThrow();
  });

  test('is ignored if it disconnects before its hello is handled', async () => {
    const { events, join } = peersOf();
    join('datanode').close();
    await Promise.resolve();
    expect(events).toEqual([]);
  });

  test('replaces its earlier connection without a disconnect event', async () => {
    const { events, join } = peersOf();
    const first = join('datanode');
    await Promise.resolve();
    const second = join('datanode');
    await Promise.resolve();
    expect([first.open, second.open, events]).toEqual([false, true, ['hello', 'hello']]);
    second.close();
    expect(events.at(-1)).toBe('disconnected');
  });
});

test("a router's request for views gets a response while views are lost, but not if it is up to date", async () => {
  for (const [lostTo, answers] of [
    [undefined, 1],
    [['datanode-2'], 2],
  ] as const) {
    const connection = peersOf(lostTo && [...lostTo]).join('master');
    await Promise.resolve();
    connection.receive({ t: 'ask-views', epochSum: 0 });
    expect(connection.sent).toHaveLength(answers);
  }
});
