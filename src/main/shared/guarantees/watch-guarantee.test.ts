import { createServer } from 'node:http';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, expect, test } from 'vitest';
import type { GuaranteeResult, Violation } from '#core/shared/guarantees/guarantee-result.ts';
import type { Guarantee } from '#core/shared/guarantees/guarantee.ts';
import { BROKEN_SERVICES, correctService } from '#core/shared/guarantees/simulated-service.testing.ts';
import type { SimulatedService } from '#core/shared/guarantees/simulated-service.testing.ts';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import { hostConnection } from './connection.ts';
import { watchGuarantee } from './watch-guarantee.ts';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});

/** PUT writes, adds or increments; GET reads. Time advances per request, so machine speed is irrelevant. */
async function serve(service: SimulatedService): Promise<string> {
  let requests = 0;
  const server = createServer((request, response) => {
    const answer = (body: string): void => {
      const written = request.method === 'PUT' ? body : null;
      const values = service(request.url ?? '', written, (requests += 1) * 10);
      response.end(JSON.stringify({ values }));
    };
    text(request).then(answer, (error: Error) => response.destroy(error));
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const change = { request: 'PUT /things/{key}', body: '{value}' };
const look = { request: 'GET /things/{key}', value: 'values' };
const common = { name: 'things stay', target: 'api:80', clients: 4, keys: 2, rate: 1_000, timeout: WAIT_TIMEOUT_MS };
const GUARANTEES = {
  register: { ...common, kind: 'register', write: change, read: look },
  set: { ...common, kind: 'set', add: change, read: look, within: 0 },
  counter: { ...common, kind: 'counter', increment: change, read: look },
  queue: { ...common, kind: 'queue', add: change, take: look, within: 0 },
} satisfies Record<string, Guarantee>;

/** Watches until a violation is found. */
async function untilBroken(guarantee: Guarantee, url: string): Promise<[Violation, GuaranteeResult]> {
  const found = Promise.withResolvers<Violation>();
  const watch = watchGuarantee(guarantee, {
    connect: async () => hostConnection(url),
    seed: 1,
    onViolation: found.resolve,
  });
  return [await found.promise, await watch.stop()];
}

const callsOf = ({ operations }: Violation): string[] =>
  operations.map(({ call, answer }) => `${call} → ${answer}`.replace(/orrery-\w+-\d+/, 'key'));

test('detects a write lost because it was acknowledged before replication', async () => {
  const url = await serve(BROKEN_SERVICES['acknowledges before replicating']('set'));
  const [violation] = await untilBroken(GUARANTEES.set, url);
  const [, value = ''] = /did not find (\d+) after/.exec(violation.sentence) ?? [];
  const [evidence, read] = violation.operations;
  expect(violation.operations).toHaveLength(2);
  expect(evidence?.call).toMatch(new RegExp(` ${value}$`));
  expect(read?.answer?.replace(/^200 /, '').split(', ')).not.toContain(value);
});

test('detects a stale read after a pause', async () => {
  const url = await serve(BROKEN_SERVICES['reads stale values after a pause']('register'));
  const [violation, result] = await untilBroken(GUARANTEES.register, url);
  expect(violation.sentence).toMatch(/read \d+ after/);
  const [, stale = ''] = /read (\d+) after/.exec(violation.sentence) ?? [];
  expect(callsOf(violation).at(-1)).toBe(`GET /things/key → 200 ${stale}`);
  expect(result).toMatchObject({ name: 'things stay', verdict: 'broken', violation });
});

test('detects a task that was delivered twice', async () => {
  const url = await serve(BROKEN_SERVICES['does a task twice']('queue'));
  const [violation] = await untilBroken(GUARANTEES.queue, url);
  const [, value = ''] = /^(\d+) was added once/.exec(violation.sentence) ?? [];
  const taken = `GET /things/key → 200 ${value}`;
  expect(callsOf(violation)).toEqual([`PUT /things/key ${value} → 200`, taken, taken]);
});

test('detects a counter that loses its last increment', async () => {
  const url = await serve(BROKEN_SERVICES['forgets a write']('counter'));
  // If reads overlap the lost increment, only the total shows the loss, and its evidence omits old increments.
  const [violation] = await untilBroken({ ...GUARANTEES.counter, clients: 1 }, url);
  const [, last, first, increments] =
    /read (\d+) after client \d had read (\d+) and (\d+) increments?/.exec(violation.sentence) ?? [];
  expect(Number(first) + Number(increments)).toBe(Number(last) + 1);
  expect(violation.operations).toHaveLength(Number(increments) + 2);
});

test('a correct service passes, and an unreachable one gets no verdict', async () => {
  const unused = { seed: 1, onViolation: () => undefined };
  const url = await serve(correctService('register'));
  const answered = Promise.withResolvers<void>();
  let requests = 0;
  servers[0]?.on('request', () => (requests += 1) === 80 && answered.resolve());
  // Two watches started together with the same seed do not collide in the service.
  const watches = [1, 2].map(() =>
    watchGuarantee(GUARANTEES.register, { ...unused, connect: async () => hostConnection(url) }),
  );
  await answered.promise;
  for (const watch of watches)
    expect(await watch.stop()).toMatchObject({ verdict: 'kept', violation: null, unknownOutcomes: 0 });

  const away = watchGuarantee(GUARANTEES.register, {
    ...unused,
    connect: async () => Promise.reject(new Error('api is not running')),
  });
  expect(await away.stop()).toMatchObject({
    verdict: 'unknown',
    reason: 'No write was acknowledged. Last response: no address: api is not running.',
  });
});

test.each([
  ['http://[api]/', 'PUT /{key}'],
  ['redis://:100%@127.0.0.1:1', 'SET {key} {value}'],
])('an invalid address such as %s gives an unknown verdict instead of throwing', async (url, request) => {
  const guarantee = { ...GUARANTEES.register, write: { request }, read: { request } };
  const watch = watchGuarantee(guarantee, {
    connect: async () => hostConnection(url),
    seed: 1,
    onViolation: () => undefined,
  });
  const { verdict, reason } = await watch.stop();
  expect([verdict, reason]).toEqual(['unknown', expect.stringContaining('Last response: no connection: ')]);
});

const KINDS = ['register', 'set', 'counter', 'queue'] as const;

test.each(KINDS.flatMap((kind) => ['Values', 'values.wrong'].map((value) => [kind, value] as const)))(
  'a %s with the wrong value path %s reports no violation',
  async (kind, value) => {
    const url = await serve(correctService(kind));
    const answered = Promise.withResolvers<void>();
    let requests = 0;
    servers[0]?.on('request', () => (requests += 1) === 80 && answered.resolve());
    const wrong = { ...look, value };
    const guarantee = { ...GUARANTEES[kind], [kind === 'queue' ? 'take' : 'read']: wrong };
    const watch = watchGuarantee(guarantee, {
      connect: async () => hostConnection(url),
      seed: 1,
      onViolation: () => undefined,
    });
    await answered.promise;
    const { verdict, reason } = await watch.stop();
    expect([verdict, reason]).toEqual(['unknown', expect.stringContaining(`nothing at ${value}: {"values":[`)]);
  },
);

test('reading from a different path than the write reports no violation', async () => {
  const url = await serve(correctService('register'));
  const answered = Promise.withResolvers<void>();
  let requests = 0;
  servers[0]?.on('request', () => (requests += 1) === 80 && answered.resolve());
  const guarantee = { ...GUARANTEES.register, read: { ...look, request: 'GET /thing/{key}' } };
  const watch = watchGuarantee(guarantee, {
    connect: async () => hostConnection(url),
    seed: 1,
    onViolation: () => undefined,
  });
  await answered.promise;
  expect(await watch.stop()).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringContaining('No read returned a written value: check both requests'),
  });
});

test('every target must be reached, even with fewer clients than targets', async () => {
  const url = await serve(correctService('set'));
  const answered = Promise.withResolvers<void>();
  let requests = 0;
  servers[0]?.on('request', () => (requests += 1) === 80 && answered.resolve());
  const watch = watchGuarantee(
    { ...GUARANTEES.set, clients: 1, target: ['a:80', 'b:80'] },
    {
      connect: async (target) => (target === 'a:80' ? hostConnection(url) : Promise.reject(new Error('b is down.'))),
      seed: 1,
      onViolation: () => undefined,
    },
  );
  await answered.promise;
  expect(await watch.stop()).toMatchObject({
    verdict: 'unknown',
    reason: 'No request to b:80 succeeded. Last response: no address: b is down.',
  });
});
