/** The routes of docs/protocols.md, called as a user's program does. A response may gain fields, but lose none. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ProcessCluster } from '../headnode/store-processes.testing.ts';

/** `call` is `<server> <method> <path>`. A string body is sent as it is, any other as JSON. */
type Call = [call: string, body?: unknown, headers?: Record<string, string>];
type Exchange = [request: Call, status: number, body: unknown];

const text: unknown = expect.any(String);
const number: unknown = expect.any(Number);
const error = (code: string) => ({ error: text, code, definite: true });
const task = { id: text, assigned_to: 'worker-1', created_at: text, updated_at: text };
const sum = { task_id: '12345', payload: { operation: 'addition', operands: [5, 3] } };
const fruits = [{ fruit: 'mango' }, { fruit: 'kiwi' }];
const listed = { key: 'a/b', version: 2, size: 7, contentType: 'application/json', updatedAt: text };

const SECTIONS: Record<string, Exchange[]> = {
  calculator: [
    [['master POST /submit-task?wait=60s', { payload: '4 * (2 + 3)' }], 200, { ...task, status: 'done', result: '20' }],
    [['master POST /submit-task?wait=60s', { payload: '1/0' }], 200, { status: 'failed', error: text }],
    [['master POST /submit-task', { payload: '2 +' }], 400, error('bad-expression')],
    [['master POST /submit-task', sum], 201, { message: text, taskId: '12345' }],
    [['master POST /submit-task', sum], 201, { taskId: '12345' }],
    [['master POST /submit-task', { ...sum, payload: '1' }], 409, error('conflict')],
    [['master GET /tasks/12345?wait=60s'], 200, { task_id: '12345', result: 8, status: 'completed' }],
    [['master GET /tasks?status=failed'], 200, [{ ...task, payload: '1/0', result: null }]],
    [['master GET /tasks/none'], 404, error('not-found')],
    [['master GET /slaves'], 200, { 'worker-1': { id: 'worker-1', webhook: null, status: text } }],
    [['master POST /register-slave', {}], 400, { error: text }],
    [['master POST /complete-task/none', { result: '1' }], 404, error('not-found')],
  ],
  'fruit salad': [
    [['salad GET /send_command'], 202, { message: 'No command' }],
    [['salad POST /send_task', { nom_worker: 'w1' }], 202, { message: 'No more tasks' }],
    [['shared POST /create_task/', fruits], 200, { message: 'Task created' }],
    [['shared GET /get_tasks_to_do/'], 200, fruits],
    [['shared GET /get_tasks_to_do/'], 202, []],
    [['shared POST /create_task/', fruits[0]], 422, { error: text }],
  ],
  'batches and labels': [
    [
      ['master POST /tasks/batch', { batch_id: 'b', name: 'B', sealed: false, tasks: [{ payload: '1' }] }],
      201,
      { batch: { id: 'b' }, ids: ['b.1'] },
    ],
    [['master POST /batches/b/tasks', { tasks: [{ payload: '2' }] }], 201, { batch: { total: 2 } }],
    [['master POST /batches/b/seal'], 200, { batch: { sealed: true } }],
    [
      ['master POST /submit-task', { payload: '1', priority: 5 }, { 'Orrery-Tenant': 'bar' }],
      201,
      { no_effect: ['priority', 'tenant'] },
    ],
    [['master GET /tasks?tenant=bar&_=1'], 200, [{ payload: '1' }]],
    [['master GET /tenants'], 200, expect.arrayContaining([expect.objectContaining({ tenant: 'bar', done: number })])],
    [['master GET /tasks?owner=bar'], 400, error('bad-request')],
  ],
  records: [
    [['headnode PUT /records/a%2Fb', 'hello'], 201, { key: 'a/b', version: 1, replicas: ['datanode-1'] }],
    [['master GET /records/a/b'], 200, 'hello'],
    [['headnode PUT /records/a/b', 'again', { 'If-None-Match': '*' }], 412, error('precondition-failed')],
    [
      ['headnode PUT /records/a/b', '{"n":1}', { 'If-Match': '"1"', 'Content-Type': 'application/json' }],
      200,
      { version: 2 },
    ],
    [
      ['headnode POST /records', { records: [{ key: 'a/c', valueBase64: 'AP8=' }, { key: 'a/d' }] }],
      207,
      {
        results: [
          { key: 'a/c', status: 201 },
          { key: 'a/d', status: 422 },
        ],
      },
    ],
    [
      ['headnode GET /records?prefix=a/&limit=1&values=true'],
      200,
      { records: [{ ...listed, value: { n: 1 } }], next: 'a/b' },
    ],
    [
      ['headnode GET /records?prefix=a/&after=a/b&values=true'],
      200,
      { records: [{ valueBase64: 'AP8=' }], next: null },
    ],
    [['headnode HEAD /records/a/c'], 200, ''],
    [['headnode DELETE /records/a/c'], 204, ''],
    [['headnode DELETE /records/a/c'], 404, error('not-found')],
  ],
  weather: [
    [
      ['master GET /weather?city=Paris'],
      200,
      {
        city: 'Paris',
        country: 'France',
        latitude: 48.85,
        longitude: 2.35,
        temperature_c: number,
        observed_at: text,
        source: 'demo',
        age_s: number,
      },
    ],
    [['master GET /weather?city=Paris&country=US'], 200, { country: 'United States' }],
    [['master GET /weather?lat=48.85&lon=2.35'], 200, { latitude: 48.85, longitude: 2.35 }],
    [['master GET /weather?city=Atlantis'], 404, error('unknown-city')],
    [['master GET /weather'], 400, error('bad-request')],
  ],
  reference: ['master', 'headnode'].map((server) => [
    [`${server} GET /openapi.json`],
    200,
    { paths: { '/records': { get: {}, post: {} } } },
  ]),
};

const cluster = new ProcessCluster({ ORRERY_REPLICAS: '1', ORRERY_MIN_IN_SYNC: '1', ORRERY_WEATHER_SOURCE: 'demo' });

beforeAll(async () => {
  await cluster.start('headnode');
  await cluster.tolerateSlowNodes();
  await cluster.start('datanode-1');
  await cluster.start('master', { ORRERY_PORT_SALAD: '0', ORRERY_PORT_SHARED: '0' });
  await cluster.start('worker-1', { ORRERY_MASTER: `127.0.0.1:${cluster.portOf('master', 'frames')}` });
  await cluster.replicated(1);
});
afterAll(() => cluster.stop());

async function send([call, body, headers = {}]: Call): Promise<{ status: number; body: unknown }> {
  const [server = '', method = '', path = ''] = call.split(' ');
  const port = ['salad', 'shared'].includes(server) ? cluster.portOf('master', server) : cluster.portOf(server, 'http');
  const response = await fetch(`http://127.0.0.1:${port}${path}`, {
    method,
    headers,
    ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  });
  const content = await response.text();
  const isJson = content !== '' && response.headers.get('content-type') === 'application/json';
  return { status: response.status, body: isJson ? JSON.parse(content) : content };
}

test.each(Object.entries(SECTIONS))('%s', async (_, exchanges) => {
  for (const [request, status, body] of exchanges)
    expect(await send(request), request[0]).toMatchObject({ status, body });
});
