import { describe, expect, test } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import { FakeEngine } from '../../shared/engine/fake-engine.testing.ts';
import { FleetHost } from './fleet-host.ts';

test('a host that timed out once is used again when it responds, even if its nodes are never listed', async () => {
  const back = Promise.withResolvers<FleetHost>();
  const host = new FleetHost({
    name: 'lab',
    engine: new FakeEngine(),
    ping: () => Promise.resolve(),
    onRecovered: back.resolve,
  });
  const late = () => Promise.reject(new OrreryError('engine-unavailable', { reason: 'no answer within 30000 ms' }));
  const refusal = { code: 'host-unavailable', details: { host: 'lab' } };
  await expect(host.call(late)).rejects.toMatchObject(refusal);
  await expect(host.call((engine) => engine.list())).rejects.toMatchObject(refusal);
  await back.promise;
  expect(await host.call((engine) => engine.list())).toEqual([]);
});

describe('a slow response', () => {
  const response = Promise.withResolvers<string>();

  test('is awaited if the host responds on a new connection', async () => {
    const ping = () => Promise.resolve(response.resolve('late'));
    const host = new FleetHost({ name: 'busy', engine: new FakeEngine(), ping });
    expect(await host.call(() => response.promise, 1)).toBe('late');
    expect(host.trouble).toBeNull();
  });

  test('is abandoned if the host is unreachable, and pending calls fail', async () => {
    const waiting = Promise.withResolvers<string>();
    const engine = new FakeEngine();
    engine.close = () => Promise.resolve(waiting.reject(new OrreryError('engine-unavailable', { reason: 'closed' })));
    const ping = () => Promise.reject(new OrreryError('engine-unavailable', { reason: 'no route' }));
    const host = new FleetHost({ name: 'gone', engine, ping });
    await expect(host.call(() => waiting.promise, 1)).rejects.toMatchObject({ code: 'host-unavailable' });
    expect(host.trouble).toBe('no route');
  });
});
