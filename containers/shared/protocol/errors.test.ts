import { expect, test } from 'vitest';
import { clauseOf, failedOutcome, OrreryError, throwIfRefused, type NodeOutcome } from './errors.ts';

test('an outcome keeps the details of its error, with their types, even if the message is ambiguous', () => {
  const details = { node: 'a exited with code 2.', hook: 'pre_stop', exitCode: 1, unprinted: true };
  const original = new OrreryError('hook-failed', details);
  const received = JSON.parse(JSON.stringify(failedOutcome('a', original))) as NodeOutcome;
  expect(() => throwIfRefused([{ node: 'b', ok: true }, received])).toThrow(
    expect.objectContaining({ code: 'hook-failed', message: original.message, details }),
  );
  expect(() => throwIfRefused([{ node: 'b', ok: true }])).not.toThrow();
});

test('the message of an outcome without details becomes the reason', () => {
  expect(() => throwIfRefused([{ node: 'a', ok: false, code: 'engine-failed', error: 'gone' }])).toThrow(
    expect.objectContaining({ code: 'engine-failed', message: 'gone', details: { reason: 'gone' } }),
  );
});

test('a clause lacks only the last full stop of the message', () => {
  expect([new Error('db.local refuses. Try later.'), 'no space left'].map(clauseOf)).toEqual([
    'db.local refuses. Try later',
    'no space left',
  ]);
});
