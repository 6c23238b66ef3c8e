/** An application on the host. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { docker } from '../tap/tapped-project.testing.ts';
import { openWeakProject, RUN_LIMIT_MS, statesOf, weakSpots } from './weak-project.testing.ts';

test(
  'an application on the host that fails cleanly passes its cuts',
  { tags: ['redis'], timeout: RUN_LIMIT_MS },
  async () => {
    const kiosk = await openWeakProject('kiosk');
    onTestFinished(() => kiosk.close(), RUN_LIMIT_MS);
    const address = (await docker('port', `${kiosk.name}-till-1`, '6379')).trim();
    const redis = new Redis(`redis://${address}`, { autoResendUnfulfilledCommands: false, commandTimeout: 2_000 });
    redis.on('error', () => undefined);
    const server = createServer((_, response) => {
      redis.get('sales').then(
        () => response.end(),
        () => response.writeHead(503).end(),
      );
    }).listen(0, '127.0.0.1');
    onTestFinished(() => {
      redis.disconnect();
      server.close();
    });
    await once(server, 'listening');

    const request = `GET 127.0.0.1:${(server.address() as AddressInfo).port}/sales`;
    const report = await kiosk.report([], ['cut'], { requests: [request] });
    expect(weakSpots(report)).toEqual({});
    expect(statesOf(report, '(host)')).toEqual({ cut: 'broken' });
  },
);
