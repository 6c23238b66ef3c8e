import { expect, test } from 'vitest';
import type { TapFlow } from '#protocol/tap.ts';
import { OutsideCalls } from './outside-calls.ts';

const FLOW = {
  direction: 'out',
  peer: '10.0.0.9',
  port: 80,
  group: null,
  protocol: 'http',
  requests: 1,
  pushed: 0,
  opened: 0,
  refused: 0,
};

function callsOf(...reports: Partial<TapFlow>[]): string[] {
  const calls = new OutsideCalls(() => ['10.0.0.2']);
  for (const change of reports) calls.add('api', [{ ...FLOW, ...change } as TapFlow]);
  return calls.list.map(({ host, calls: count }) => `${host} ${count}`);
}

test('leaves out the project, its clients, lookups, multicast and idle connections', () => {
  expect(
    callsOf({ peer: '10.0.0.2' }, { direction: 'in' }, { port: 53 }, { group: '224.0.0.1' }, { requests: 0 }),
  ).toEqual([]);
});

test('adds up the addresses of one name, and counts an attempt that was refused', () => {
  const peerName = 'pay.test';
  expect(callsOf({ peerName }, { peerName, peer: '10.0.0.8', requests: 0, refused: 1 })).toEqual(['pay.test:80 2']);
});

test('the dialogue of one mail is one call, also across reports', () => {
  const smtp = { protocol: 'tcp', port: 25, requests: 3 } as const;
  expect(callsOf({ ...smtp, opened: 1 }, smtp)).toEqual(['10.0.0.9:25 1']);
});
