import { connect } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import type { NodeFaultCommand } from '../../shared/protocol/faults.ts';
import type { ProbeResponse } from '../../shared/protocol/roles.ts';
import { sendFaultCommand } from './probe-client.ts';
import { HttpAccess } from './http/http-access.ts';
import { serveProbe } from './probe-server.ts';

let close = async (): Promise<void> => {};
afterEach(() => close());

const response: ProbeResponse = { node: 'worker-1', role: 'worker', incarnation: 3, ready: true };

async function serve(ready: () => boolean): Promise<string> {
  const orders: NodeFaultCommand[] = [];
  const faults = {
    execute(order: NodeFaultCommand) {
      orders.push(order);
      return Promise.resolve({ rules: [], past: [], heard: [], pings: [], syncsMs: [orders.length] });
    },
  };
  const config = { ORRERY_BIND: '127.0.0.1', ORRERY_PORT_PROBE: 0, ORRERY_SECRET: 's3cret' };
  const server = await serveProbe({ config, faults, access: new HttpAccess() }, response, ready);
  close = server.close;
  return `http://127.0.0.1:${server.port}`;
}

describe('probe port', () => {
  test('returns the process identity, with status 503 until it is ready', async () => {
    let ready = false;
    const url = await serve(() => ready);
    const starting = await fetch(url);
    expect([starting.status, await starting.json()]).toEqual([503, { ...response, ready: false }]);
    ready = true;
    const running = await fetch(`${url}/?from=master`);
    expect([running.status, await running.json()]).toEqual([200, response]);
    const head = await fetch(url, { method: 'HEAD' });
    expect([head.status, await head.text()]).toEqual([200, '']);
  });

  test('returns 404 for other requests', async () => {
    const url = await serve(() => true);
    expect((await fetch(`${url}/secret`)).status).toBe(404);
    expect((await fetch(url, { method: 'POST', body: 'x' })).status).toBe(404);
  });

  test('accepts fault commands only with the secret', async () => {
    const url = await serve(() => false);
    const order = { node: 'worker-1', address: new URL(url).host, order: { do: 'list' } } as const;
    expect(await sendFaultCommand({ ...order, secret: 's3cret' })).toMatchObject({ syncsMs: [1] });
    await expect(sendFaultCommand({ ...order, secret: 'guess' })).rejects.toMatchObject({ code: 'unreachable' });
    const headers = { Authorization: 'Bearer s3cret' };
    const refused = await fetch(`${url}/faults`, { method: 'POST', headers, body: '{"do":' });
    expect(refused.status).toBe(500);
    expect((await fetch(`${url}/faults`, { headers })).status).toBe(404);
  });

  test('rejects cross-site pages and foreign hosts', async () => {
    const port = Number(new URL(await serve(() => true)).port);
    const ask = (headers: string) => talk(port, (write) => write(`GET / HTTP/1.1\r\n${headers}\r\n\r\n`));
    expect(await ask(`Host: 127.0.0.1:${port}`)).toContain('200 OK');
    expect(await ask(`Host: evil.test:${port}`)).toContain('403 Forbidden');
    expect(await ask(`Host: 127.0.0.1:${port}\r\nOrigin: https://evil.test`)).toContain('403 Forbidden');
  });

  test('accepts a fragmented request, and disconnects an oversized one', async () => {
    const url = await serve(() => true);
    const port = Number(new URL(url).port);
    const pieces = await talk(port, async (write) => {
      for (const piece of ['GET / HT', 'TP/1.1\r\nHost: localhost\r', '\n\r\n']) {
        write(piece);
        await new Promise((resolve) => setImmediate(resolve));
      }
    });
    expect(pieces).toMatch(/^HTTP\/1\.1 200 OK\r\n/);
    expect(await talk(port, (write) => write(`GET / HTTP/1.1\r\nX: ${'y'.repeat(20_000)}`))).toBe('');
  });
});

function talk(port: number, say: (write: (text: string) => void) => unknown): Promise<string> {
  return new Promise((resolve) => {
    let heard = '';
    const socket = connect({ port, host: '127.0.0.1' });
    socket.on('data', (chunk) => (heard += chunk.toString()));
    socket.on('error', () => {});
    socket.on('close', () => resolve(heard));
    say((text) => socket.write(text));
  });
}
