import { expect, test } from 'vitest';
import type { TapFaultState } from '#protocol/tap.ts';
import type { MessageFault } from '../../shared/faults/fault-rules.ts';
import type { LinkSpec } from '../../shared/faults/kinds/link.ts';
import { tapRulesOf, evaluateTapRules } from './tap-faults.ts';

const nodes = ['web', 'api', 'store', 'host'].map((node) => ({ node, role: 'service' as const }));
const taps = {
  addressesOf: (node: string) => [`ip-${node}`],
  isTapped: (node: string) => node !== 'host' && node !== 'other-host',
};
const link: LinkSpec = {
  kind: 'link',
  from: ['web'],
  to: ['api'],
  bothWays: false,
  delayMs: 200,
  jitterMs: 0,
  lossShare: 0,
  forMs: 5_000,
};
const cut: MessageFault = { kind: 'partition', sideA: ['web'], sideB: ['api'], oneWay: true, forMs: 1_000 };
const partsOf = (spec: MessageFault) => tapRulesOf('f', spec, nodes, taps, 5_000).rules;
const where = (spec: MessageFault) =>
  partsOf(spec).map(({ node, fault }) => `${node} ${fault.direction} ${fault.peers.join()} ${fault.openedBy ?? 'any'}`);
const judge = (spec: MessageFault, state?: Partial<TapFaultState>) =>
  evaluateTapRules(
    spec,
    partsOf(spec),
    () => state && { id: 'f', packets: 50, dropped: 0, meanDelayMs: null, ...state },
  );

test.each<[string, Partial<LinkSpec>, string[]]>([
  ['one way: on any connection', {}, ['api in ip-web any']],
  ['two-way: once per round trip', { bothWays: true }, ['api in ip-web any']],
  ['in both directions', { bothWays: true, delayOn: 'both' }, ['api in ip-web any', 'web in ip-api any']],
  ['of requests', { bothWays: true, delayOn: 'requests' }, ['api in ip-web sender', 'web in ip-api sender']],
  ['at the sender where the receiver has no tap', { to: ['host'] }, ['web out ip-host any']],
])('a delay is applied %s', (_, change, parts) => {
  expect(where({ ...link, ...change })).toEqual(parts);
});

test('two nodes that are both delayed towards all still add one delay per round trip', () => {
  const parts = where({ ...link, from: ['web', 'api'], to: 'all', bothWays: true });
  expect(parts).toContain('api in ip-web any');
  expect(parts).not.toContain('web in ip-api any');
});

test('a one-way cut covers the connections of both ends, and only a two-way cut drops acknowledgements', () => {
  expect(where(cut)).toEqual(['api in ip-web any', 'web out ip-api receiver']);
  expect(partsOf(cut).map(({ fault }) => fault.passesAcks)).toEqual([true, true]);
  expect(partsOf({ ...cut, oneWay: false }).map(({ fault }) => fault.passesAcks)).toEqual(Array(4).fill(undefined));
});

test('partial loss applies to each packet once', () => {
  expect(where({ ...link, delayMs: 0, lossShare: 0.1 })).toEqual(['api in ip-web sender', 'web out ip-api receiver']);
});

test('an edge without any tap is reported as untapped', () => {
  const others = [...nodes, { node: 'other-host', role: 'service' as const }];
  const spec = { ...link, from: ['host'], to: ['other-host'] };
  expect(tapRulesOf('f', spec, others, taps, 5_000)).toEqual({
    rules: [],
    untapped: [{ from: 'host', to: 'other-host' }],
  });
});

test.each([
  ['as requested', 205, true],
  ['more, on a busy machine', 260, true],
  ['too little', 150, false],
  ['nothing to measure', null, null],
])('a delay is evaluated: %s', (_, meanDelayMs, ok) => {
  expect(judge(link, { meanDelayMs })).toMatchObject([{ asked: 200, ok }]);
});

test('a fault on a silent connection is neither confirmed nor failed', () => {
  for (const spec of [link, cut])
    expect(judge(spec)).toMatchObject([{ subject: 'web→api', found: null, ok: null, of: 0 }]);
});

test('a cut is confirmed only if no packet passes', () => {
  expect(judge(cut, { dropped: 50 })).toMatchObject([{ found: 0, ok: true }]);
  expect(judge(cut, { dropped: 49 })).toMatchObject([{ found: 2, ok: false }]);
});

test('one connection confirms a hang of all connections', () => {
  const hang = { ...link, delayMs: 0, hangShare: 1 };
  expect(judge(hang, { connections: { of: 1, affected: 1 } })).toMatchObject([{ ok: true }]);
  expect(judge(hang, { connections: { of: 1, affected: 0 } })).toMatchObject([{ ok: false }]);
});

test('any cut confirms cutting in turn, unlike a cut of all calls', () => {
  const all = { ...link, delayMs: 0, cutShare: 1 };
  const inTurn = { ...all, cutsInTurn: true } as const;
  expect(partsOf(inTurn).map(({ fault }) => fault.effects)).toEqual([[{ kind: 'cut', share: 1, isInTurn: true }]]);
  expect(judge(inTurn, { calls: { of: 200, affected: 2 } })).toMatchObject([{ asked: null, found: 0.01, ok: true }]);
  expect(judge(inTurn, { calls: { of: 0, affected: 0 } })).toMatchObject([{ ok: null }]);
  expect(judge(all, { calls: { of: 200, affected: 2 } })).toMatchObject([{ ok: false }]);
});
