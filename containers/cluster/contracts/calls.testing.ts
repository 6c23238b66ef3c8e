/**
 * HTTP calls that users' programs make. Each release's responses are stored in a file named after its commit, written
 * by scripts/generate/record-responses.ts. Later releases must give the same responses, but may add fields.
 */
import { LOAD_HEADER } from '../../shared/protocol/balancing.ts';

type Server = 'master' | 'headnode' | 'salad' | 'shared';
/** A call: `<server> <method> <path>`, its body and its headers. A string body is sent as is, any other as JSON. */
export type Call = [call: `${Server} ${string} /${string}`, body?: unknown, headers?: Record<string, string>];

const tasks = [
  { payload: '1+1' },
  { payload: '1/0' },
  { kind: 'fruit', payload: { fruit: 'kiwi', execution_time: 0 } },
];

const orderOf = (effect: object) => {
  const rule = { fault: 'f1', peer: 'master', direction: 'out', effect, forMs: 60_000 };
  return { node: 'worker-1', order: { do: 'set', rules: [rule] } };
};

const calls9079512: readonly Call[] = [
  ['master GET /openapi.json'],
  ['headnode GET /openapi.json'],
  ['master GET /health'],
  ['headnode GET /health'],
  ['master GET /no-such-path'],
  ['master DELETE /tasks'],

  ['master POST /submit-task?wait=20s', { payload: '2 * (3 + 4)' }],
  ['master POST /submit-task?wait=20s', { payload: '1/0', task_id: 'divided' }],
  ['master POST /submit-task?wait=20s', { task_id: 'sum', payload: { operation: 'add', operands: [1, 2] } }],
  ['master POST /submit-task?wait=20s', { kind: 'echo', payload: 'héllo' }],
  ['master POST /submit-task', { payload: '1+1', task_id: 'first' }],
  ['master GET /tasks/first?wait=20s'],
  ['master POST /submit-task', { payload: '1+1', task_id: 'first' }],
  ['master POST /submit-task', { payload: '1+2', task_id: 'first' }],
  ['master POST /submit-task', { payload: '2 +' }],
  ['master POST /submit-task', { payload: '1', colour: 'red' }],
  ['master POST /submit-task', 'no JSON'],
  ['master POST /submit-task?wait=20', { payload: '1' }],
  ['master POST /submit-task', { payload: '1+5', task_id: 'keyed' }, { 'Idempotency-Key': 'once' }],
  ['master POST /submit-task', { payload: '1+6', task_id: 'keyed' }, { 'Idempotency-Key': 'once' }],

  // Tenants and priorities
  ['master POST /submit-task', { payload: '1+1', task_id: 'urgent', priority: 5 }],
  ['master GET /tasks/urgent?wait=20s'],
  ['master POST /submit-task?wait=20s', { payload: '1+1', task_id: 'theirs', tenant: 'kitchen' }],
  [
    'master POST /submit-task?wait=20s',
    { kind: 'echo', payload: 'a', task_id: 'barred', priority: 0 },
    { 'Orrery-Tenant': 'bar' },
  ],
  ['master GET /tasks?tenant=kitchen'],
  ['master GET /tasks?tenant=nobody'],
  ['master POST /submit-task', { payload: '1', priority: 10 }],
  ['master POST /submit-task', { payload: '1', tenant: 'two words' }],
  ['master POST /submit-task', { payload: '1' }, { 'Orrery-Tenant': 'two words' }],
  ['master POST /submit-task', { payload: '1' }, { 'Idempotency-Key': 'k', 'Orrery-Tenant': 'a' }],
  ['master POST /submit-task', { payload: '2' }, { 'Idempotency-Key': 'k', 'Orrery-Tenant': 'b' }],
  ['master POST /control/tenants', { tenant: 'kitchen', weight: 3 }],
  ['master POST /control/tenants', { tenant: 'kitchen', weight: 0 }],

  // Batches
  ['master POST /tasks/batch', { batch_id: 'salad', name: 'Lunch', tenant: 'kitchen', priority: 3, tasks }],
  ['master GET /tasks/salad.1?wait=20s'],
  ['master GET /tasks/salad.2?wait=20s'],
  ['master GET /tasks/salad.3?wait=20s'],
  ['master GET /batches/salad'],
  ['master GET /tasks?status=dead&batch=salad&search=1/0'],
  ['master POST /tasks/batch', { batch_id: 'open', sealed: false, tasks: [{ payload: '1+1' }] }],
  ['master GET /tasks/open.1?wait=20s'],
  ['master GET /batches/open'],
  ['master GET /batches?state=open'],
  ['master POST /batches/open/tasks', { priority: 2, tasks: [{ payload: '2+2' }] }],
  ['master GET /tasks/open.2?wait=20s'],
  ['master POST /batches/open/seal'],
  ['master POST /batches/open/seal'],
  ['master POST /batches/open/tasks', { tasks: [{ payload: '3+3' }] }],
  ['master POST /batches/none/tasks', { tasks: [{ payload: '3+3' }] }],
  ['master POST /batches/none/seal'],
  ['master GET /batches/open'],
  ['master GET /batches?limit=2'],
  ['master GET /batch-events?after=0'],
  ['master POST /tasks/batch', { tasks: [{ payload: '1' }, { payload: 'x' }] }],
  ['master POST /tasks/batch', { tenant: 'a', tasks: [{ payload: '1', tenant: 'b' }] }],

  // Failed tasks
  ['master GET /tasks?status=failed&limit=1'],
  ['master GET /tasks?after=none'],
  ['master GET /tasks?limit=0'],
  ['master GET /tasks/none'],
  ['master GET /tasks/divided/attempts'],
  ['master POST /tasks/redrive', { filter: { tenant: 'kitchen' }, preview: true }],
  ['master POST /tasks/redrive', { ids: ['divided', 'first'], preview: true }],

  // The course's programs
  ['master GET /slaves'],
  ['master POST /register-slave', { url: 'http://127.0.0.1:9' }],
  ['master POST /register-slave', { webhook_url: 'http://127.0.0.1:9' }],
  ['master POST /complete-task/none', { result: 1 }],
  ['salad GET /send_command'],
  ['salad POST /send_task', { nom_worker: 'w1' }],
  ['shared POST /create_task/', [{ fruit: 'mango' }, { fruit: 'kiwi' }]],
  ['shared GET /get_tasks_to_do/'],
  ['shared GET /get_tasks_to_do/'],
  ['shared POST /create_task/', { fruit: 'mango' }],

  // Control
  ['master GET /control/detector'],
  ['master POST /control/detector', { thresholdDead: 9 }],
  ['master GET /control/balancer'],
  ['master POST /control/balancer', { policy: 'round-robin' }],
  ['master GET /control/autoscaler'],
  ['master POST /control/lines', { quitStops: false }],
  ['master POST /control/orders', { secondsMin: 1 }],
  ['master POST /control/drain', { node: 'none' }],
  ['master POST /control/faults', orderOf({ kind: 'drop', probability: 0.01 })],
  ['master POST /control/faults', { node: 'worker-1', order: { do: 'list' } }],
  ['master POST /control/faults', { node: 'worker-1', order: { do: 'heal', fault: 'all' } }],

  // Records
  ['headnode PUT /records/a%2Fb', 'hello', { 'Content-Type': 'text/plain' }],
  ['headnode GET /records/a/b'],
  ['headnode PUT /records/a/b', 'again', { 'If-None-Match': '*' }],
  ['headnode PUT /records/a/b', '{"n":1}', { 'If-Match': '"1"', 'Content-Type': 'application/json' }],
  [
    'headnode POST /records',
    {
      records: [
        { key: 'c', value: { n: 2 } },
        { key: 'd', valueBase64: 'AAE=', contentType: 'image/png' },
        { key: 'e' },
      ],
    },
  ],
  ['headnode GET /records?values=true'],
  ['headnode GET /records?values=base64&limit=1'],
  ['headnode GET /records?values=false&prefix=a'],
  ['headnode DELETE /records/c'],
  ['headnode DELETE /records/c'],
  ['headnode GET /records/c'],
  ['master GET /records/d'],
  ['headnode POST /control/verify', { key: 'd' }],
  ['headnode POST /control/unsafe-recovery', { preview: true }],

  // Weather
  ['master GET /weather?city=Paris&source=demo'],
  ['master GET /weather?city=Atlantis&source=demo'],
  ['master GET /weather?lat=48.85&lon=2.35&source=demo'],
  ['master GET /weather?lat=48.85&source=demo'],
  ['master GET /weather'],
  ['master GET /weather?city=Paris&source=open-meteo', undefined, { [LOAD_HEADER]: '1' }],
  ['master GET /weather/status'],
];

const callsB7882f45: readonly Call[] = [
  ['master GET /openapi.json'],
  ['headnode GET /openapi.json'],
  ['master GET /no-such-path'],
  ['master POST /register-slave', { webhook_url: 'http://127.0.0.1:9' }],
  ['master POST /control/lines', {}],
  ['master POST /control/origins', { origins: [] }],
  ['master POST /control/faults', orderOf({ kind: 'loss', share: 0.01 })],
  ['master POST /control/faults', { node: 'worker-1', order: { do: 'heal', fault: 'all' } }],
  ['headnode PUT /records/conditional', 'one', { 'Content-Type': 'text/plain' }],
  ['headnode GET /records/conditional', undefined, { 'If-None-Match': '"1"' }],
  ['headnode GET /records/conditional', undefined, { 'If-Match': '"2"' }],
  ['headnode PUT /records/conditional', 'two', { 'Content-Encoding': 'gzip' }],
];

/** This release renamed error codes and added fields, so its responses to all earlier calls are pinned as well. */
const callsA295cf7c: readonly Call[] = [...calls9079512, ...callsB7882f45];

const calls9c288f00: readonly Call[] = [
  ...callsA295cf7c,
  ['master POST /control/origins', { origins: [' HTTP://Localhost:5173/ '] }],
  ['master POST /control/origins', { origins: ['http://localhost:5173/app'] }],
];

/**
 * For each release, by commit: the calls that programs written for it make. They run in this order, on a new cluster
 * with one worker.
 */
export const CALLS = {
  '9079512': calls9079512,
  b7882f45: callsB7882f45,
  a295cf7c: callsA295cf7c,
  '9c288f00': calls9c288f00,
  // These releases added no route, and the earlier calls are pinned above.
  c42178da: callsB7882f45,
  '2c20a8f8': callsB7882f45,
  '1a7a61bd': callsB7882f45,
};
export type Release = keyof typeof CALLS;
