import { expect, test } from 'vitest';
import type { Cell } from '#core/compose/resilience/claims/cell.ts';
import type { RequestCheck } from '#core/compose/resilience/facts/preflight.ts';
import { message } from '#core/compose/resilience/message.ts';
import { connectionsOf, callerBehaviourOf, requestsOf, thirdPartiesOf } from './resilience-view.ts';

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
  ].map((pair) => ({ ...pair, port: 80 }));
  expect(connectionsOf(edges, nodes)).toEqual([{ from: 'web', to: 'store', port: 80 }]);
});

const NODES = [{ node: 'web-1', service: { service: 'web' } }] as never[];

test('offers a third party by its port, but not the port of a client', () => {
  const leaving = [443, 51_000].map((port) => ({ from: 'web-1', to: '(outside)', port }));
  expect(thirdPartiesOf([...leaving, { from: 'web-1', to: 'db', port: 80 }], NODES)).toEqual(['web → (outside):443']);
});

test('restores the requests of a report only if it holds all of their parts', () => {
  const check = { request: 'GET web:80/', isRedacted: false } as RequestCheck;
  expect(requestsOf({ requests: [check] })).toBe('GET web:80/');
  expect(requestsOf({ requests: [check, { ...check, isRedacted: true }] })).toBeNull();
  expect(requestsOf({ requests: [check, { ...check, request: 'POST web:80/' }] })).toBeNull();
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
