import { expect, test } from 'vitest';
import { readCommand } from './arguments.ts';

test.each([
  [
    ['ps', '--json'],
    ['ps', '--json'],
  ],
  [
    ['--no-sandbox', 'up', '--workers', '2'],
    ['up', '--workers', '2'],
  ],
  [
    ['--no-sandbox', '--', 'records', 'put', '--', '-key'],
    ['records', 'put', '--', '-key'],
  ],
  [['--', '--help'], ['--help']],
  [['--help'], ['--help']],
  [['nonsense'], ['nonsense']],
])('%j is a command', (args, command) => {
  expect(readCommand(args)).toEqual(command);
});

test.each([
  [[]],
  [['--workers', '2']],
  [['--no-sandbox']],
  [['--']],
  [['--', 'desktop']],
  [['--', '--workers', '2']],
  [['desktop', '--workers', '2']],
  [['orrery://page/tasks']],
  [['/home/ada/run.orrery']],
  [['run.orrery']],
  [['--watchdog']],
])('%j opens the window', (args) => {
  expect(readCommand(args)).toBeNull();
});
