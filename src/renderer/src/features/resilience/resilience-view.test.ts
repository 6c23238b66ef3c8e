import { expect, test } from 'vitest';
import type { Cell } from '#core/resilience/report/cell.ts';
import type { ConnectionRow } from '#core/resilience/report/report.ts';
import { message } from '#core/resilience/message.ts';
import { connectionsOf, callerBehaviourOf, shownRows } from './resilience-view.ts';

const patience = { requests: 4, givesUpAfterMs: 5_000, longestWaitMs: 5_100, attempts: 3, pauseMs: 20, perS: 1 };
const cell = (change: Partial<Cell>): Cell => ({
  fault: 'hung',
  state: 'fine',
  said: [],
  weaknesses: [],
  operations: [],
  patience,
  recoveredMs: 400,
  ...change,
});

test('lists connections between services, excluding traffic to and from outside the project', () => {
  const node = (name: string, service: string) => ({ node: name, service: { service } }) as never;
  const nodes = [node('web-1', 'web'), node('web-2', 'web'), node('store', 'store')];
  const edges = [
    { from: 'web-1', to: 'store' },
    { from: 'web-2', to: 'store' },
    { from: 'web-1', to: 'web-2' },
    { from: '(outside)', to: 'web-1' },
    { from: 'store', to: '(outside)' },
  ];
  expect(connectionsOf(edges, nodes)).toEqual(['web → store']);
});

test('connections without a result follow those of the report', () => {
  const row = { from: 'web', to: 'store' } as ConnectionRow;
  const untested = { from: 'web', to: 'feed', port: 80, reason: 'one-way' } as const;
  expect(shownRows({ rows: [row], untested: [untested] }, ['api → store', 'web → feed', 'web → store'])).toEqual([
    { edge: 'web → store', row, untested: null },
    { edge: 'web → feed', row: null, untested },
    { edge: 'api → store', row: null, untested: null },
  ]);
});

test('caller behaviour lists only what the fault can reveal, including a missing timeout or recovery', () => {
  expect(callerBehaviourOf(cell({}))).toEqual([
    ['Timeout', '5.00 s'],
    ['Attempts per request', '3.0'],
    ['Backoff', '20.0 ms'],
    ['Recovery time', '400 ms'],
  ]);
  const waits = { ...patience, givesUpAfterMs: null, longestWaitMs: 33_000, attempts: null, pauseMs: null };
  const never = ['Timeout', 'none within 33.00 s'];
  expect(callerBehaviourOf(cell({ patience: waits, recoveredMs: null }))).toEqual([never]);
  const weaknesses = [{ kind: 'no-recovery' as const, said: message('resilience.weak.no-recovery') }];
  expect(callerBehaviourOf(cell({ patience: waits, recoveredMs: null, weaknesses }))).toEqual([
    never,
    ['Recovery time', 'did not recover'],
  ]);
  expect(callerBehaviourOf(cell({ fault: 'slow' }))).toEqual([]);
});
