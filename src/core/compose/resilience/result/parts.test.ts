import { expect, test } from 'vitest';
import { message, type ResilienceMessage } from '../message.ts';
import { combineParts } from './parts.ts';
import { REPORT_VERSION, type ResilienceReport } from './report.ts';

const part = (end: ResilienceReport['end'], ...notes: ResilienceMessage[]): ResilienceReport => ({
  version: REPORT_VERSION,
  project: 'shop',
  startedAtMs: 0,
  tookMs: 1,
  faults: [],
  rows: [],
  sandbox: { faults: ['cut'], experiments: 1 },
  notes,
  ...(end && { end }),
});

test.each([
  ['complete', 'complete', 'complete'],
  ['complete', 'stopped', 'stopped'],
  ['aborted', 'stopped', 'aborted'],
  ['complete', undefined, undefined],
] as const)('copies that end as %s and %s end the run as %s', (first, other, end) => {
  expect(combineParts(part(first), [part(other)]).end).toBe(end);
});

test('a note that every copy has appears once, with the requests of all', () => {
  const leftOut = message('resilience.write.pairs-left-out', { count: 24 });
  const oneUser = (...names: string[]) =>
    message('resilience.write.one-user', { request: names.join(', '), count: names.length });
  const [first, other] = [
    part('complete', leftOut, oneUser('PUT /a', 'PUT /b')),
    part('complete', leftOut, oneUser('PUT /c')),
  ];
  expect(combineParts(first, [other]).notes).toEqual([leftOut, oneUser('PUT /a', 'PUT /b', 'PUT /c')]);
});
