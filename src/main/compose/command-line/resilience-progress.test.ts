/** What the command prints while a run waits. */
import { expect, test } from 'vitest';
import { message, timed } from '#core/compose/resilience/message.ts';
import { progressPrinter } from './resilience-progress.ts';

test('each wait is printed once, however its numbers change', () => {
  const lines: string[] = [];
  const print = progressPrinter((line) => lines.push(line));
  const progress = { trial: { fault: 'kill', edge: 'worker' }, done: 0, of: 1, leftMs: 0 } as const;
  const overdue = timed('resilience.wait.overdue', 12_000, { check: 'kill: worker' });
  for (const count of [60, 52]) {
    const waitsFor = message('resilience.wait.backlog', { count, place: 'db: members' });
    print({ ...progress, step: 'trying', waits: [{ overdue, waitsFor }] });
  }
  const waitsFor = message('resilience.wait.restart', { names: 'worker' });
  print({ ...progress, step: 'restoring', waits: [{ overdue: null, waitsFor }] });
  expect(lines.slice(1)).toEqual([
    '  kill: worker takes longer than the estimated 12 s; waiting for a backlog of 60 writes to reach db: members\n',
    'checking that the project works again\n',
    '  waiting for worker to restart\n',
  ]);
});
