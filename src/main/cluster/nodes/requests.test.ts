import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';
import { recordHandlers } from './record-handlers.ts';
import { taskHandlers } from './task-handlers.ts';

type Seen = { line: string; body: string; type: string | undefined; condition?: string };

let server: Server;
let base: string;
let seen: Seen[] = [];
let answer: (request: IncomingMessage, response: ServerResponse) => void;
let noted: UserRequest | null = null;
const panel = {
  ...taskHandlers(
    () => ({ base, secret: '' }),
    (sent) => sent,
  ),
  ...recordHandlers(
    () => ({ base, secret: '' }),
    async (sent) => {
      const request = await sent;
      noted = request;
      return request;
    },
  ),
};
const calculate = (expression: string) => panel['tasks.calculate']({ expression });

const json = (status: number, body: unknown, headers: Record<string, string> = {}) => {
  answer = (_, response) => response.writeHead(status, headers).end(JSON.stringify(body));
};

beforeEach(async () => {
  seen = [];
  server = createServer((request, response) => {
    let body = '';
    request.on('data', (chunk) => (body += String(chunk)));
    request.on('end', () => {
      const { 'content-type': type, 'if-match': match, 'if-none-match': none } = request.headers;
      const condition = match === undefined ? none && `if-none-match ${none}` : `if-match ${match}`;
      seen.push({ line: `${request.method} ${request.url}`, body, type, ...(condition && { condition }) });
      answer(request, response);
    });
  });
  const port = await new Promise<number>((resolve) =>
    server.listen(0, '127.0.0.1', () => resolve((server.address() as { port: number }).port)),
  );
  base = `http://127.0.0.1:${port}`;
});
afterEach(async () => {
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

describe('calculate', () => {
  test('returns the result, worker and duration', async () => {
    json(200, { status: 'done', result: 20, assigned_to: 'worker-2' });
    // Other code reads this clock too, so it moves with the request, and not with each reading.
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (seen.length === 0 ? 1 : 8));
    onTestFinished(() => clock.mockRestore());
    const request = await calculate('4 * (2 + 3)');
    expect(request).toMatchObject({
      kind: 'calculate',
      subject: '4 * (2 + 3)',
      outcome: 'ok',
      answer: '20',
      worker: 'worker-2',
      tookMs: 7,
    });
    expect(seen).toEqual([
      { line: 'POST /submit-task?wait=10s', body: '{"payload":"4 * (2 + 3)"}', type: 'application/json' },
    ]);
  });

  test('a failed task is an error with its reason and its worker', async () => {
    json(200, { status: 'failed', error: 'division by zero', result: null, assigned_to: 'worker-1' });
    expect(await calculate('1/0')).toMatchObject({
      outcome: 'error',
      answer: 'division by zero',
      worker: 'worker-1',
    });
  });

  test('a task that no worker takes is reported as queued', async () => {
    json(202, { status: 'pending', result: null, assigned_to: null });
    expect(await calculate('1')).toMatchObject({ outcome: 'unknown', code: 'task-queued' });
  });

  test('a task that times out has an unknown outcome', async () => {
    json(202, { status: 'assigned', result: null, assigned_to: 'worker-1' });
    expect(await calculate('1')).toMatchObject({
      outcome: 'unknown',
      code: 'deadline-exceeded',
    });
  });

  test('an error response keeps its code and message', async () => {
    json(400, new OrreryError('bad-expression', { reason: 'a number is missing' }).toBody());
    expect(await calculate('4 *')).toMatchObject({
      outcome: 'error',
      code: 'bad-expression',
      answer: 'This is not an expression: a number is missing.',
    });
  });

  test.each<[string, (request: IncomingMessage, response: ServerResponse) => void, string, string]>([
    [
      'may or may not have taken effect',
      (_, response) => response.writeHead(503).end(JSON.stringify(new OrreryError('outcome-unknown').toBody())),
      'unknown',
      'outcome-unknown',
    ],
    ['was cut off', (request) => request.socket.destroy(), 'unknown', 'outcome-unknown'],
    ['is not from us', (_, response) => response.writeHead(502).end('<html>'), 'unknown', 'internal'],
    ['is no JSON', (_, response) => response.writeHead(200).end('nonsense'), 'unknown', 'internal'],
  ])('a response that %s', async (_, reply, outcome, code) => {
    answer = reply;
    expect(await calculate('1')).toMatchObject({ outcome, code });
  });

  test('a refused connection is a definite error', async () => {
    base = 'http://127.0.0.1:1';
    expect(await calculate('1')).toMatchObject({ outcome: 'error', code: 'starting' });
  });
});

const textUnder = (key: string) => ({
  key,
  value: 'hello',
  encoding: 'text' as const,
  contentType: 'text/plain; charset=utf-8',
  ifVersion: null,
});

describe('records', () => {
  test('put: returns the replicas and a curl command', async () => {
    json(201, { key: "it's", version: 4, replicas: ['datanode-1', 'datanode-3'] });
    const request = await panel['records.put'](textUnder("it's/ü"));
    expect(request).toMatchObject({
      outcome: 'ok',
      answer: '4',
      replicas: ['datanode-1', 'datanode-3'],
      subject: "it's/ü",
    });
    expect(seen).toEqual([{ line: "PUT /records/it's%2F%C3%BC", body: 'hello', type: 'text/plain; charset=utf-8' }]);
    expect(request.curl).toContain(`-X PUT '${base}/records/it'\\''s%2F%C3%BC'`);
  });

  test('put: sends binary data with its content type, only if the key is absent', async () => {
    json(201, { key: 'k', version: 1, replicas: [] });
    const bytes = { key: 'k', value: 'aGVsbG8=', encoding: 'base64', contentType: 'image/png' } as const;
    const { curl } = await panel['records.put']({ ...bytes, ifVersion: 'absent' });
    expect(seen).toEqual([{ line: 'PUT /records/k', body: 'hello', type: 'image/png', condition: 'if-none-match *' }]);
    expect(curl).toContain('--data-binary @value');
  });

  test('read: returns the bytes and metadata, or null for a missing record', async () => {
    const headers = { ETag: '"7"', 'Content-Type': 'a/b', 'Last-Modified': 'Thu, 26 Nov 2026 00:00:00 GMT' };
    answer = (_, response) => response.writeHead(200, headers).end(Buffer.from([0, 255]));
    expect(await panel['records.read']({ key: 'a' })).toEqual({
      key: 'a',
      version: 7,
      contentType: 'a/b',
      updatedAt: '2026-11-26T00:00:00.000Z',
      replicas: [],
      valueBase64: 'AP8=',
    });
    json(404, new OrreryError('not-found', { what: 'Record a' }).toBody());
    expect(await panel['records.read']({ key: 'a' })).toBeNull();
    json(503, new OrreryError('views-lost', { nodes: 'datanode-2' }).toBody());
    await expect(panel['records.read']({ key: 'a' })).rejects.toMatchObject({ code: 'views-lost' });
  });

  test('versions: returns each version, or null for a missing record', async () => {
    answer = (request, response) =>
      request.url === '/records/b' ? response.writeHead(404).end() : response.writeHead(200, { ETag: '"2"' }).end();
    expect(await panel['records.versions']({ keys: ['a', 'b', 'c'] })).toEqual([2, null, 2]);
  });

  test('import: returns one result per record, and journals one request with the failure', async () => {
    const refused = { key: 'b', status: 503, error: 'Nobody knows.', code: 'outcome-unknown', definite: false };
    json(207, { results: [{ key: 'a', status: 201, version: 1, replicas: [] }, refused] });
    const records = [
      { key: 'a', value: 'x' },
      { key: 'b', value: 'y' },
    ];
    const results = await panel['records.import']({ records });
    expect(results.map(({ status }) => status)).toEqual([201, 503]);
    expect(noted).toMatchObject({ subject: '2', outcome: 'unknown', code: 'outcome-unknown' });
    expect(noted?.answer).toContain('Nobody knows');
  });

  test('get: returns the value, version and replicas, or null for a missing record', async () => {
    answer = (_, response) =>
      response
        .writeHead(200, { ETag: '"7"', 'Content-Type': 'text/plain', 'X-Record-Replicas': 'datanode-1, datanode-2' })
        .end('hello');
    expect(await panel['records.get']({ key: 'a' })).toMatchObject({
      outcome: 'ok',
      answer: 'hello',
      record: {
        key: 'a',
        version: 7,
        value: 'hello',
        contentType: 'text/plain',
        replicas: ['datanode-1', 'datanode-2'],
      },
    });
    json(404, new OrreryError('not-found', { what: 'Record a' }).toBody());
    expect(await panel['records.get']({ key: 'a' })).toMatchObject({
      outcome: 'error',
      code: 'not-found',
      record: null,
    });
  });

  test.each(['..', '.', 'a/../b'])('accepts the record key %s', async (key) => {
    answer = (_, response) => response.writeHead(200, { ETag: '"1"' }).end('dots');
    expect(await panel['records.get']({ key })).toMatchObject({ outcome: 'ok', answer: 'dots' });
    expect(seen.map(({ line }) => decodeURIComponent(line))).toEqual([`GET /records/${key}`]);
  });

  test('delete', async () => {
    answer = (_, response) => response.writeHead(204).end();
    expect(await panel['records.delete']({ key: 'a', ifVersion: 3 })).toMatchObject({
      kind: 'record-delete',
      outcome: 'ok',
    });
    expect(seen).toMatchObject([{ line: 'DELETE /records/a', condition: 'if-match "3"' }]);
  });

  test('rejects a key that is not valid Unicode', async () => {
    await expect(panel['records.put'](textUnder('\ud800'))).rejects.toMatchObject({ code: 'bad-key' });
  });

  test('list: forwards the query, and rejects with the node’s error', async () => {
    json(200, { records: [], next: 'b' });
    expect(
      await panel['records.list']({ prefix: 'a b', contains: 'ü', search: 'é', after: 'k&', limit: 5, values: true }),
    ).toEqual({
      records: [],
      next: 'b',
    });
    expect(seen[0]?.line).toBe(
      'GET /records?prefix=a+b&limit=5&contains=%C3%BC&search=%C3%A9&after=k%26&values=base64',
    );
    json(503, new OrreryError('starting', { node: 'headnode' }).toBody());
    await expect(
      panel['records.list']({ prefix: '', contains: '', search: '', after: null, limit: 5, values: false }),
    ).rejects.toMatchObject({
      code: 'starting',
    });
  });
});
