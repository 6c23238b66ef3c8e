/** Shared setup for the RPC tests. */
import { OrreryError } from '#protocol/errors.ts';
import { contract, type Client, type Handlers, type Method } from '../contract.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { createClient } from './client.ts';
import { createMemoryPair, type MemoryPair } from './memory-channel.ts';
import { serveChannel, type ServeOptions } from './server.ts';

/** Resolves after all pending microtasks have run. */
export const settled = () => new Promise<void>((resolve) => setImmediate(resolve));

export async function flush(pair: MemoryPair): Promise<void> {
  for (;;) {
    await settled();
    if (!pair.step('toServer') && !pair.step('toClient')) return;
  }
}

/** A client and a server over in-memory channels. With `auto` (the default), messages are delivered without `flush`. */
export function setUp(overrides: Partial<Handlers>, options: { auto?: boolean; serve?: ServeOptions } = {}) {
  const pairs: MemoryPair[] = [];
  const sleeps: number[] = [];
  let refuse = 0;
  const client = createClient(
    () => {
      if (refuse-- > 0) return Promise.reject(new Error('refused'));
      const pair = createMemoryPair({ auto: options.auto ?? true });
      serveChannel(pair.server, fakeHandlers(overrides), options.serve);
      pairs.push(pair);
      return Promise.resolve(pair.client);
    },
    {
      random: () => 0,
      sleep: (ms) => {
        sleeps.push(ms);
        return settled();
      },
    },
  );
  const pair = () => {
    const last = pairs.at(-1);
    if (!last) throw new Error('not connected yet');
    return last;
  };
  return { client, pair, pairs, sleeps, refuseNext: (count: number) => (refuse = count) };
}

export const event = (seq: number): JournalEvent => ({
  seq,
  hlc: String(seq),
  atMs: seq,
  body: { type: 'engine-back' },
});
export const forever = new AbortController().signal;
/** Resolves to the reason with which a promise rejects. */
export const reason = (promise: Promise<unknown>) =>
  promise.then(
    () => 'resolved',
    (error: unknown) => error,
  );

/** Reads at least `count` journal events and returns their sequence numbers. */
export async function readSome(client: Client, count: number): Promise<number[]> {
  const seen: number[] = [];
  for await (const events of client.stream('journal.follow', { afterSeq: 0 }, forever)) {
    seen.push(...events.map(({ seq }) => seq));
    if (seen.length >= count) break;
  }
  return seen;
}

/** Handlers that reject with `no-cluster`, except for the given overrides. */
export function fakeHandlers(overrides: Partial<Handlers> = {}): Handlers {
  const refuse = () => Promise.reject(new OrreryError('no-cluster'));
  const refuseStream = () => ({ [Symbol.asyncIterator]: () => ({ next: refuse }) });
  const methods = Object.keys(contract) as Method[];
  const refusing = methods.map((method) => [method, contract[method].kind === 'call' ? refuse : refuseStream]);
  return { ...(Object.fromEntries(refusing) as Handlers), ...overrides };
}
