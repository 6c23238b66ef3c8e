import { expect, test } from 'vitest';
import type { ObservedRequest } from '../../project/requests.ts';
import { jobCalls, proposeRequests, reachOf, usualCalls } from './propose-requests.ts';

const call = (from: string, to: string, askedUs: number, tookUs = 10) =>
  ({ from, to, askedUs, endedUs: askedUs + tookUs, seenBy: 'caller', command: 'GET' }) as ObservedRequest;

test('a request reaches what most of its copies call, also through another service', () => {
  const starts = [0, 1_000, 2_000];
  const copies = starts.map((atUs) => call('(outside)', 'web', atUs, 100));
  const usual = starts.flatMap((atUs) => [call('web', 'api', atUs + 10, 50), call('api', 'db', atUs + 20)]);
  const unrelated = starts.flatMap((atUs) => [call('worker', 'db', atUs + 20), call('api', 'mail', atUs + 80)]);
  const cacheMiss = call('web', 'search', 5);
  const nameOf = ({ from, to }: ObservedRequest): string => `${from} ${to}`;
  expect(reachOf(usualCalls(copies, [...usual, ...unrelated, cacheMiss], nameOf), nameOf)).toEqual({
    connections: ['api db', 'web api'],
    commands: 2,
  });
});

test('a write reaches what a worker calls for each copy, but not what it polls', () => {
  const calls = (from: string, to: string, ...times: number[]) => times.map((atUs) => call(from, to, atUs));
  const [copies, jobs] = [calls('(outside)', 'web', 100, 200), calls('worker', 'db', 500, 600)];
  expect(jobCalls(copies, [...jobs, ...calls('cron', 'db', 50, 300, 550)], 100)).toEqual(jobs);
});

const CANDIDATES = Object.entries({ ping: '', a: 'x', b: 'xy', c: 'x', d: 'x', e: 'z' }).map(([label, reach]) => ({
  label,
  connections: reach.split(''),
  commands: label === 'd' ? 9 : 1,
}));
const labelsOf = (...args: Parameters<typeof proposeRequests>) => proposeRequests(...args).map(({ label }) => label);

test('proposes the requests that reach the most, in whatever order they were learned', () => {
  expect(labelsOf(CANDIDATES)).toEqual(['b', 'e', 'd']);
  expect(labelsOf(CANDIDATES.toReversed())).toEqual(['b', 'e', 'd']);
  expect(labelsOf(CANDIDATES.slice(0, 1))).toEqual([]);
});

test('keeps the requests of a baseline, and adds others only for further connections', () => {
  expect(labelsOf(CANDIDATES, ['b', 'e', 'gone'])).toEqual(['b', 'e']);
  expect(labelsOf(CANDIDATES, ['a', 'e'])).toEqual(['a', 'e', 'b']);
});

test('adds requests to a heavy page only for further connections', () => {
  const heavy = { label: 'issues', connections: ['x', 'y'], commands: 20 };
  expect(labelsOf([...CANDIDATES, heavy])).toEqual(['issues', 'e']);
});
