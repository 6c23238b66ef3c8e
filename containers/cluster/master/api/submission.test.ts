import { describe, expect, test } from 'vitest';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import { admitCalls, readSubmission, readSubmitQuery } from './submission.ts';

const read = (body: unknown) =>
  readSubmission(
    body,
    () => 'made',
    () => 0.5,
  );

/** Returns the code and the reason of a validation error. */
function refusal(run: () => unknown): string {
  try {
    run();
  } catch (error) {
    if (error instanceof OrreryError) return `${error.code}: ${error.details['reason']}`;
    throw error;
  }
  return expect.fail('was not refused');
}

describe('bodies', () => {
  test.each([
    [{ payload: '1+1' }, { id: 'made', keyed: false, kind: 'calculator', form: 'expression', payload: '1+1' }],
    [
      { payload: '1+1', task_id: 'k' },
      { id: 'k', keyed: true, kind: 'calculator', form: 'expression', payload: '1+1' },
    ],
    [
      { task_id: '12345', payload: { operation: 'addition', operands: [5, 3] } },
      {
        id: '12345',
        keyed: true,
        kind: 'calculator',
        form: 'operation',
        payload: { operation: 'addition', operands: [5, 3] },
      },
    ],
    [
      { kind: 'echo', payload: 'hi' },
      { id: 'made', keyed: false, kind: 'echo', form: 'kind', payload: 'hi' },
    ],
    [
      { kind: 'work', payload: { serviceMs: 5 } },
      {
        id: 'made',
        keyed: false,
        kind: 'work',
        form: 'kind',
        payload: { serviceMs: 5, distribution: 'constant', as: 'sleep' },
      },
    ],
    [
      { kind: 'fruit', payload: { fruit: 'kiwi' } },
      { id: 'made', keyed: false, kind: 'fruit', form: 'kind', payload: { fruit: 'kiwi', execution_time: 12 } },
    ],
  ])('%j', (body, spec) => {
    expect(read(body)).toEqual(spec);
  });

  test.each([
    [null, 'bad-request: the body must be a JSON object'],
    [[], 'bad-request: the body must be a JSON object'],
    ['1+1', 'bad-request: the body must be a JSON object'],
    [{}, 'bad-request: payload is missing'],
    [{ payload: 12 }, 'bad-request: payload must be an expression or'],
    [{ payload: '' }, 'bad-expression: it is empty'],
    [{ payload: '2 +' }, 'bad-expression: a number is missing at the end'],
    [{ payload: 'process.exit()' }, 'bad-expression: it holds a character'],
    [{ payload: '1'.repeat(1_001) }, 'bad-expression: it is longer than 1000'],
    [{ payload: '1', extra: 1 }, 'bad-request: the field extra is not known'],
    [{ payload: '1', task_id: 7.5 }, 'bad-request: task_id must be text'],
    [{ payload: '1', task_id: '' }, 'bad-request: task_id must be text'],
    [{ task_id: 'x', payload: { operation: 'addition' } }, 'bad-request: payload must be {"operation"'],
    [{ task_id: 'x', payload: { operation: 'integral', operands: [1] } }, 'bad-request: the operation integral'],
    [{ task_id: 'x', payload: { operation: 'sqrt', operands: [1, 2] } }, 'bad-request: sqrt takes 1'],
    [JSON.parse('{"payload":"1","__proto__":{}}'), 'bad-request: the field __proto__ is not known'],
    [{ kind: 'echo', payload: 1 }, 'bad-request: payload must be text, not a number'],
    [{ kind: 'work', payload: { serviceMs: -1 } }, 'bad-request: payload.serviceMs: '],
    [{ kind: 'work', payload: { serviceMs: 60_001 } }, 'bad-request: payload.serviceMs: '],
    [{ kind: 'calculator', payload: '1 +' }, 'bad-expression: a number is missing'],
  ])('%j is rejected: %s', (body, reason) => {
    expect(refusal(() => read(body))).toContain(reason);
  });

  test("an operation may have a numeric task id or none, as in the course's programs", () => {
    const payload = { operation: 'addition', operands: [1] };
    expect(read({ task_id: 7, payload })).toMatchObject({ id: '7', keyed: true, form: 'operation' });
    expect(read({ payload })).toMatchObject({ id: 'made', keyed: false, form: 'operation' });
  });

  test('a deeply nested expression within the length limit is accepted at submission', () => {
    expect(read({ payload: `${'('.repeat(400)}1${')'.repeat(400)}` })).toMatchObject({ kind: 'calculator' });
  });
});

describe('queries', () => {
  test.each([
    ['', { waitMs: null, queue: true }],
    ['wait=5s', { waitMs: 5_000, queue: true }],
    ['wait=250ms&queue=false', { waitMs: 250, queue: false }],
    ['wait=0ms', { waitMs: 0, queue: true }],
  ])('%s', (text, expected) => {
    expect(readSubmitQuery(text)).toEqual(expected);
  });

  test.each(['wait=5', 'wait=', 'wait=-1s', 'wait=1.5s', 'wait=301s', 'queue=maybe'])('%s is rejected', (text) => {
    expect(refusal(() => readSubmitQuery(text))).toMatch(/^bad-request: /);
  });
});

test('a kind that is not built in must be a loaded function', () => {
  const body = { kind: 'soup', payload: 1 };
  const admit = (functions: string[]) => admitCalls([read(body)], Buffer.from(JSON.stringify(body)), functions);
  expect(refusal(() => admit(['stew']))).toMatch(/^bad-request: kind must be one of .*, stew$/);
  expect(() => admit(['soup'])).not.toThrow();
});
