import { expect, test } from 'vitest';
import { OrreryError, ReportedError } from './errors.ts';

test.each(['', 'db: '])('a reported error keeps its details, so that it can be formatted again (%j)', (prefix) => {
  const original = new OrreryError('engine-failed', { reason: 'no such container (db).\nIt was removed' });
  const { code, details } = new ReportedError(original.code, prefix + original.message);
  expect(new OrreryError(code, details).message).toBe(original.message);
});

test('a message of another form becomes the reason', () => {
  expect(new ReportedError('engine-failed', 'db').details).toEqual({ reason: 'db' });
});
