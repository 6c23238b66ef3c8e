/** What the command prints while a run waits. */
import { expect, test } from 'vitest';
import { message, timed } from '#core/compose/resilience/message.ts';
import { progressPrinter } from './resilience-progress.ts';

test('each wait is printed once', () => {
  const lines: string[] = [];
  const print = progressPrinter((line) => lines.push(line));
  const progress = { trial: { fault: 'stop', edge: 'worker' }, done: 0, of: 1, leftMs: 0 } as const;
  const overdue = timed('resilience.wait.overdue', 12_000, { check: 'stop: worker' });
  const waits = [{ overdue, waitsFor: message('resilience.wait.recovery', { names: 'worker' }) }];
  for (const leftMs of [9_000, 8_000]) print({ ...progress, leftMs, step: 'trying', waits });
  const waitsFor = message('resilience.wait.restart', { names: 'worker' });
  print({ ...progress, step: 'restoring', waits: [{ overdue: null, waitsFor }] });
  expect(lines.slice(1)).toEqual([
    '  stop: worker takes longer than the estimated 12 s; waiting for worker to recover\n',
    'checking that the project works again\n',
    '  waiting for worker to restart\n',
  ]);
});
