import { describe, expect, test } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import { WINDOW } from './frames.ts';
import { createMemoryPair } from './memory-channel.ts';
import { serveChannel } from './server.ts';
import { event, fakeHandlers, flush, forever, readSome, reason, settled, setUp } from './bridge.testing.ts';

describe('calls', () => {
  test('return the handler’s result and fill in the contract’s defaults', async () => {
    const inputs: unknown[] = [];
    const { client } = setUp({
      'cluster.start': (input) => {
        inputs.push(input);
        return Promise.resolve({ cluster: 'c1' });
      },
    });
    expect(await client.call('cluster.start', { workers: 5 })).toEqual({ cluster: 'c1' });
    expect(inputs).toEqual([{ engine: 'auto', workers: 5, datanodes: 4, name: null, coursePorts: [] }]);
  });

  test('get the right responses when these arrive out of order', async () => {
    const responses = new Map<string, (node: string) => void>();
    const { client, pair } = setUp(
      {
        'nodes.hold-down': ({ node }) =>
          new Promise((resolve) => responses.set(node, () => resolve({ node, ok: true }))),
      },
      { auto: false },
    );
    const first = client.call('nodes.hold-down', { node: 'master', held: true });
    const second = client.call('nodes.hold-down', { node: 'headnode', held: true });
    await flush(pair());
    responses.get('headnode')?.('');
    await flush(pair());
    responses.get('master')?.('');
    await flush(pair());
    expect((await first).node).toBe('master');
    expect((await second).node).toBe('headnode');
  });

  test('carry coded errors with their details', async () => {
    const { client } = setUp({
      'nodes.kill': () => Promise.reject(new OrreryError('unknown-node', { node: 'worker-9' })),
    });
    const error = await reason(client.call('nodes.kill', { nodes: ['worker-9'] }));
    expect(error).toBeInstanceOf(OrreryError);
    expect(error).toMatchObject({ code: 'unknown-node', details: { node: 'worker-9' }, definite: true });
  });

  test('hide an unexpected error’s details from the client, and pass them to onFault', async () => {
    const faults: unknown[] = [];
    const { client } = setUp(
      { 'cluster.kept': () => Promise.reject(new Error('password is 1234')) },
      { serve: { onFault: (method, error) => faults.push([method, String(error)]) } },
    );
    const error = await reason(client.call('cluster.kept', undefined));
    expect(error).toMatchObject({ code: 'internal', details: { reason: 'unexpected failure' } });
    expect(String(error)).not.toContain('1234');
    expect(faults).toEqual([['cluster.kept', 'Error: password is 1234']]);
  });

  test.each([
    ['a value out of bounds', 'tasks.batches', { limit: 0 }, /limit/],
    ['a field too many', 'tasks.batches', { limit: 1, more: 1 }, /more/],
    ['no input', 'nodes.kill', undefined, /missing/],
    ['an unknown method', 'nodes.eat', {}, /nodes\.eat/],
    ['a name every object has', 'constructor', {}, /constructor/],
    ['a stream', 'samples.follow', undefined, /is a stream/],
  ])('with %s are rejected before any handler runs', async (_, method, input, text) => {
    const { client } = setUp({ 'tasks.batches': () => Promise.resolve([]) });
    const call = client.call as (method: string, input: unknown) => Promise<unknown>;
    const error = await reason(call(method, input));
    expect(error).toMatchObject({ code: 'bad-request', details: { reason: expect.stringMatching(text) } });
  });

  test('signal an abort to the handler and reject with its reason', async () => {
    let seen: AbortSignal | undefined;
    const { client } = setUp({
      'cluster.kept': (_, context) => {
        seen = context?.signal;
        return new Promise(() => {});
      },
    });
    const controller = new AbortController();
    const outcome = reason(client.call('cluster.kept', undefined, { signal: controller.signal }));
    await settled();
    controller.abort(new Error('enough'));
    expect(await outcome).toEqual(new Error('enough'));
    await settled();
    expect(seen?.aborted).toBe(true);
  });

  test('pass the actor to the handler', async () => {
    const actors: unknown[] = [];
    const { client } = setUp(
      {
        'nodes.kill': (_, context) => {
          actors.push(context?.actor);
          return Promise.resolve([]);
        },
      },
      { serve: { actor: 'command-line' } },
    );
    await client.call('nodes.kill', { nodes: ['worker-1'] });
    expect(actors).toEqual(['command-line']);
  });
});

describe('streams', () => {
  test('deliver every item in order and end when the producer ends', async () => {
    const { client } = setUp({
      'journal.follow': async function* () {
        for (let seq = 1; seq <= 1_000; seq += 1) yield [event(seq)];
      },
    });
    const seen = await readSome(client, Infinity);
    expect(seen).toEqual(Array.from({ length: 1_000 }, (_, index) => index + 1));
  });

  test('produce at most one window ahead of a stalled reader', async () => {
    let produced = 0;
    const { client, pair } = setUp(
      {
        'journal.follow': async function* () {
          for (;;) yield [event((produced += 1))];
        },
      },
      { auto: false },
    );
    const items = client.stream('journal.follow', { afterSeq: 0 }, forever)[Symbol.asyncIterator]();
    const first = items.next();
    await settled();
    await flush(pair());
    await first;
    await flush(pair());
    expect(produced).toBe(WINDOW);
    for (let taken = 2; taken < 500; taken += 1) {
      const next = items.next();
      await flush(pair());
      await next;
      expect(produced - taken).toBeLessThanOrEqual(WINDOW);
    }
    expect(produced).toBeGreaterThan(500);
    await items.return?.();
  });

  test.each(['break', 'abort'] as const)('stop their producer on %s', async (how) => {
    let ended = false;
    const { client } = setUp({
      'samples.follow': async function* (_, signal) {
        try {
          yield [];
          await new Promise((resolve) => signal.addEventListener('abort', resolve));
        } finally {
          ended = true;
        }
      },
    });
    const controller = new AbortController();
    let items = 0;
    for await (const _ of client.stream('samples.follow', undefined, controller.signal)) {
      items += 1;
      if (how === 'break') break;
      controller.abort();
    }
    await settled();
    expect({ items, ended }).toEqual({ items: 1, ended: true });
  });

  test('are released even if their producer ignores the abort', async () => {
    const { client, pair } = setUp({
      'samples.follow': async function* () {
        yield [];
        await new Promise(() => {});
      },
    });
    for await (const _ of client.stream('samples.follow', undefined, forever)) break;
    await settled();
    expect(pair().queued).toEqual({ toServer: [], toClient: [] });
    expect(await reason(client.call('cluster.kept', undefined))).toMatchObject({ code: 'no-cluster' });
  });

  test('throw the producer’s error after the preceding items', async () => {
    const { client } = setUp({
      'journal.follow': async function* () {
        yield [event(1)];
        throw new OrreryError('journal-failed', { reason: 'disk full' });
      },
    });
    const seen: number[] = [];
    const read = async () => {
      for await (const [first] of client.stream('journal.follow', { afterSeq: 0 }, forever)) seen.push(first?.seq ?? 0);
    };
    expect(await reason(read())).toMatchObject({ code: 'journal-failed', details: { reason: 'disk full' } });
    expect(seen).toEqual([1]);
  });
});

describe('a misbehaving peer', () => {
  test.each([
    'nonsense',
    '[]',
    '{"t":"call"}',
    '{"t":"call","id":0,"method":"cluster.kept"}',
    '{"t":"open","id":1,"method":"samples.follow","credits":1000}',
    '{"t":"call","id":1,"method":"cluster.kept","extra":1}',
  ])('is disconnected by the server: %s', (text) => {
    const pair = createMemoryPair();
    serveChannel(pair.server, fakeHandlers());
    let closed = false;
    pair.client.onClose(() => (closed = true));
    pair.client.send(text);
    pair.step('toServer');
    expect(closed).toBe(true);
  });

  test.each(['nonsense', 'null', '{"t":"item"}', '{"t":"error","id":1}'])(
    'is disconnected by the client, which reconnects: %s',
    async (text) => {
      const { pair, pairs } = setUp({});
      await settled();
      pair().server.send(text);
      while (pairs.length < 2) await settled();
      expect(pairs.length).toBe(2);
    },
  );

  test('cannot exceed the limit on concurrent requests', async () => {
    const pair = createMemoryPair();
    serveChannel(pair.server, fakeHandlers({ 'cluster.kept': () => new Promise(() => {}) }));
    const replies: string[] = [];
    pair.client.onMessage((text) => replies.push(text));
    for (let id = 1; id <= 513; id += 1) pair.client.send(JSON.stringify({ t: 'call', id, method: 'cluster.kept' }));
    await flush(pair);
    expect(replies.map((text): unknown => JSON.parse(text))).toMatchObject([{ t: 'error', id: 513, code: 'too-many' }]);
  });

  test('has its handlers aborted when it disconnects', async () => {
    let signal: AbortSignal | undefined;
    const pair = createMemoryPair();
    serveChannel(
      pair.server,
      fakeHandlers({
        'cluster.kept': (_, context) => {
          signal = context?.signal;
          return new Promise(() => {});
        },
      }),
    );
    pair.client.send(JSON.stringify({ t: 'call', id: 1, method: 'cluster.kept' }));
    await flush(pair);
    expect(signal?.aborted).toBe(false);
    pair.cut();
    expect(signal?.aborted).toBe(true);
  });
});
