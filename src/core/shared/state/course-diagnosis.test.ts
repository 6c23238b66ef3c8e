import { expect, test } from 'vitest';
import type { ExternalStep } from '#protocol/external.ts';
import { PROGRAMS_KEPT, programsAfter, type ObservedProgram } from './course-diagnosis.ts';

type Told = Partial<ExternalStep> & Pick<ExternalStep, 'step'>;

function seen(
  external: ExternalStep['external'],
  peer: string,
  steps: Told[],
  before: ObservedProgram[] = [],
): ObservedProgram[] {
  return steps.reduce<ObservedProgram[]>(
    (programs, step, at) => programsAfter(programs, { atMs: at, external, node: null, peer, ok: true, ...step }),
    before,
  );
}
const marks = (program: ObservedProgram | undefined) =>
  program?.checks.map(({ check, state }) => `${check} ${state}`).join(', ');

test('a correct webhook worker passes each check that it reaches', () => {
  const steps: Told[] = [
    { step: 'health' },
    { step: 'give-id', node: 'slave-1' },
    { step: 'register', node: 'slave-1' },
    { step: 'task-sent', node: 'slave-1', task: 't' },
  ];
  const [program] = seen('webhook', 'http://localhost:6000', steps);
  expect(marks(program)).toBe('health done, give-id done, register done, task-sent done, result waiting');
  expect(program).toMatchObject({ kind: 'webhook', node: 'slave-1', peer: 'http://localhost:6000', ended: false });
});

test.each([
  ['external-unhealthy', 'health failed, give-id waiting, register waiting, task-sent waiting, result waiting'],
  ['external-refused', 'health waiting, give-id failed, register waiting, task-sent waiting, result waiting'],
  ['already-registered', 'health waiting, give-id waiting, register failed, task-sent waiting, result waiting'],
])('a registration rejected with %s fails the matching check', (code, expected) => {
  const [program] = seen('webhook', 'http://w', [{ step: 'register', ok: false, code, reason: 'it answered 500' }]);
  expect(marks(program)).toBe(expected);
  expect(program?.checks.find(({ state }) => state === 'failed')).toMatchObject({ code, reason: 'it answered 500' });
});

test('a fixed check passes again and clears its error', () => {
  const [program] = seen('webhook', 'http://w', [
    { step: 'register', ok: false, code: 'external-unhealthy', reason: 'connection refused' },
    { step: 'health' },
  ]);
  expect(program?.checks[0]).toEqual({
    check: 'health',
    state: 'done',
    times: 1,
    atMs: 1,
    code: null,
    reason: null,
    fixHint: null,
  });
});

test('a pulling worker polls an empty queue, gets a task, reports the result, and goes silent', () => {
  const working = seen('pulling', 'w1', [{ step: 'nothing-to-do' }, { step: 'task-sent' }, { step: 'result' }]);
  expect(marks(working[0])).toBe('ask done, task-sent done, result done');
  expect(working[0]?.checks[0]?.times).toBe(2);
  const silent = seen('pulling', 'w1', [{ step: 'silent', ok: false, reason: 'nothing came from it' }], working);
  expect(silent[0]).toMatchObject({ ended: true });
  expect(marks(silent[0])).toBe('ask failed, task-sent done, result done');
  const [again] = seen('pulling', 'w1', [{ step: 'nothing-to-do' }], silent);
  expect(again).toMatchObject({ ended: false });
});

test('orders are listed as a separate program, regardless of their sender', () => {
  const programs = seen('pulling', '', [{ step: 'order' }, { step: 'command' }]);
  expect(programs.map(({ kind }) => kind)).toEqual(['order']);
  expect(marks(programs[0])).toBe('order done, command done');
});

test('a socket connection has no kind until it identifies itself', () => {
  const strange = seen('socket', '10.0.0.1:5', [
    { step: 'connected' },
    { step: 'strange-word', ok: false, reason: 'received "hi"' },
  ]);
  expect(marks(strange[0])).toBe('connected done, word failed');
  const client = seen('socket', '10.0.0.1:5', [{ step: 'is-client' }, { step: 'stored' }, { step: 'closed' }], strange);
  expect(marks(client[0])).toBe('connected done, word done, stored done');
  expect(client[0]).toMatchObject({ kind: 'client', ended: true });
  const [datanode] = seen('socket', '10.0.0.1:6', [
    { step: 'connected' },
    { step: 'is-datanode' },
    { step: 'heartbeat' },
  ]);
  expect(marks(datanode)).toBe('connected done, word done, heartbeat done');
});

test('unobserved steps are inferred from a later successful step', () => {
  const [webhook] = seen('webhook', 'http://w', [{ step: 'health', node: 'slave-1' }]);
  expect(marks(webhook)).toBe('health done, give-id done, register done, task-sent waiting, result waiting');
  expect(webhook?.checks[1]).toMatchObject({ times: 0, atMs: null });
  const [datanode] = seen('socket', '10.0.0.1:6', [{ step: 'heartbeat', node: 'socket-6' }]);
  expect(marks(datanode)).toBe('connected done, word done, heartbeat done');
  const [failed] = seen('webhook', 'http://w', [{ step: 'task-sent', ok: false, reason: 'it answered 500' }]);
  expect(marks(failed)).toBe('health waiting, give-id waiting, register waiting, task-sent failed, result waiting');
});

test('a calculator client is rejected, then accepted; its task fails, then one succeeds', () => {
  const refused = seen('calculator', '::1 curl', [
    { step: 'submit', ok: false, code: 'bad-json', reason: 'not JSON', times: 3 },
  ]);
  expect(marks(refused[0])).toBe('submit failed, outcome waiting');
  const failed = seen('calculator', '::1 curl', [{ step: 'submit' }, { step: 'outcome', ok: false }], refused);
  expect(marks(failed[0])).toBe('submit done, outcome failed');
  const [done] = seen('calculator', '::1 curl', [{ step: 'outcome', times: 40 }], failed);
  expect(done).toMatchObject({ checks: [{ times: 1 }, { state: 'done', times: 40 }] });
});

test('a line client omits the line ending, then sends it, and quits', () => {
  const open = seen('lines', '::1', [{ step: 'connected' }, { step: 'line', ok: false, reason: 'no line end' }]);
  expect(marks(open[0])).toBe('connected done, line failed, quit waiting');
  expect(marks(seen('lines', '::1', [{ step: 'line' }, { step: 'quit' }], open)[0])).toBe(
    'connected done, line done, quit done',
  );
  const hasty = seen('lines', '::2', [{ step: 'connected' }, { step: 'quit' }]);
  expect(marks(hasty[0])).toBe('connected done, line waiting, quit done');
});

test('malformed requests fail their check, regardless of their sender', () => {
  const refusal = { ok: false, code: 'unprocessable', reason: 'nom_worker: expected string' };
  const [asker] = seen('pulling', '::1 node', [{ step: 'ask', ...refusal }]);
  expect(marks(asker)).toBe('ask failed, task-sent waiting, result waiting');
  expect(asker?.checks[0]).toMatchObject({ fixHint: 'shape' });
  const [astray] = seen('pulling', '::1', [{ step: 'result', ok: false, code: 'not-found', astray: true }]);
  expect(astray?.checks[2]).toMatchObject({ fixHint: 'path' });
  const [order] = seen('pulling', '::1 node', [{ step: 'order', ...refusal }]);
  expect(order).toMatchObject({ kind: 'order', peer: '' });
  expect(marks(order)).toBe('order failed, command waiting');
});

test('ended programs are evicted before active ones', () => {
  let programs = seen('socket', 'gone', [{ step: 'connected' }, { step: 'closed' }]);
  for (let n = 0; n < PROGRAMS_KEPT; n++) programs = seen('pulling', `w${n}`, [{ step: 'nothing-to-do' }], programs);
  expect(programs.map(({ peer }) => peer)).not.toContain('gone');
  expect(programs).toHaveLength(PROGRAMS_KEPT);
});

test('only the newest programs are kept, the most recently active first', () => {
  let programs: ObservedProgram[] = [];
  for (let n = 0; n <= PROGRAMS_KEPT; n++) programs = seen('pulling', `w${n}`, [{ step: 'nothing-to-do' }], programs);
  expect(programs).toHaveLength(PROGRAMS_KEPT);
  expect(programs[0]?.peer).toBe(`w${PROGRAMS_KEPT}`);
  expect(programs.some(({ peer }) => peer === 'w0')).toBe(false);
});

test('a rejected page is listed by its origin, and passes once it is allowed', () => {
  const call = { atMs: 1, external: 'page', node: null, peer: 'http://localhost:5173', step: 'page-call' } as const;
  const refused = programsAfter([], { ...call, ok: false, code: 'foreign-page', reason: 'GET /tasks' });
  expect(refused).toMatchObject([
    { kind: 'page', peer: call.peer, checks: [{ state: 'failed', reason: 'GET /tasks' }] },
  ]);
  expect(programsAfter(refused, { ...call, ok: true })).toMatchObject([{ checks: [{ state: 'done' }] }]);
});

const registered = (name: string, more: Told[] = [], before: ObservedProgram[] = []) =>
  seen(
    'webhook',
    name,
    [{ step: 'register' as const }, ...more].map((step) => ({ ...step, node: name })),
    before,
  );
const failedResults = (programs: ObservedProgram[]) =>
  programs.filter((program) => marks(program)?.includes('result failed')).map(({ peer }) => peer);

test.each<[string, Told]>([
  ['10.0.0.7 python-requests', { step: 'result', ok: false, code: 'bad-request', task: 't' }],
  ['10.0.0.7 python-requests', { step: 'result', ok: false, code: 'unknown-path', astray: true }],
  ['', { step: 'result', ok: false, code: 'not-found', task: 'wrong' }],
])('a bad result from "%s" belongs to the worker that owes one', (peer, result) => {
  const before = registered('idle', [], registered('busy', [{ step: 'task-sent', task: 't' }]));
  const programs = seen('webhook', peer, [result], before);
  expect([programs.length, failedResults(programs)]).toEqual([2, ['busy']]);
});

test('among several busy workers, a bad result is placed by its task, or else blamed on none', () => {
  const busy = registered(
    'b',
    [{ step: 'task-sent', task: 't2' }],
    registered('a', [{ step: 'task-sent', task: 't1' }]),
  );
  const after = (task: string) => seen('webhook', '', [{ step: 'result', ok: false, task }], busy);
  expect(failedResults(after('t1'))).toEqual(['a']);
  expect(failedResults(after('wrong'))).toEqual(['']);
  expect(after('wrong')[0]).toMatchObject({ isAnonymous: true, checks: [{ check: 'result' }] });
});

test('a worker that stops after it has registered is not told to listen earlier', () => {
  const [stopped] = registered('w', [{ step: 'health', ok: false, code: 'silent' }]);
  const [early] = seen('webhook', 'w', [{ step: 'register', ok: false, code: 'external-unhealthy' }]);
  expect([stopped?.checks[0]?.fixHint, early?.checks[0]?.fixHint]).toEqual(['stopped', null]);
});
