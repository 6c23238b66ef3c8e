import { expect, test } from 'vitest';
import type { MessageEffect } from '../../shared/protocol/message-effects.ts';
import type { TapFault } from '../../shared/protocol/tap.ts';
import { attributesIn, encode, errorsIn, messagesIn, text, u32 } from './netlink.ts';
import { addressBytes, countRules, ruleBatch, rulesOf, supportedTable, type RuleTable } from './queue-rules.ts';

const DELAY: MessageEffect = { kind: 'delay', delayMs: 1, jitterMs: 0 };
const LOSS: MessageEffect = { kind: 'loss', share: 1 };
const fault = (effect: MessageEffect, change: Partial<TapFault> = {}): TapFault => ({
  id: 'f',
  direction: 'in',
  peers: ['10.0.0.2'],
  effects: [effect],
  forMs: 1_000,
  ...change,
});

test('only the packets that a fault affects are queued to the tap', () => {
  const peer = '10.0.0.2';
  expect(rulesOf(fault(DELAY))).toEqual([{ hook: 'input', peer }]);
  expect(rulesOf(fault(DELAY, { direction: 'out' }))).toEqual([{ hook: 'output', peer }]);
  expect(rulesOf(fault(LOSS))).toEqual([{ hook: 'input', peer }]);
  expect(rulesOf(fault({ kind: 'hang', share: 1 }))).toEqual([{ hook: 'output', peer }]);
  expect(rulesOf(fault({ kind: 'refusal', share: 1 }))).toEqual([
    { hook: 'input', peer },
    { hook: 'output', peer, sparesRefusals: true },
  ]);
  expect(rulesOf(fault(LOSS, { peers: ['10.0.0.2', '10.0.0.3'] }))).toHaveLength(2);
});

const TABLE: RuleTable = { queue: 7_412, module: 'xt_NFQUEUE', isOwned: true };
const batchOf = (table: RuleTable) => Buffer.from(ruleBatch(4, table, rulesOf(fault(DELAY)), false));

test('a batch replaces the rules and keeps the chains, whose removal would drop queued packets', () => {
  const types = (bytes: Uint8Array) => messagesIn(bytes).map(({ type }) => type & 255);
  const [newTable, newChain, newRule, deleteRule] = [0, 3, 6, 8];
  const empty = [16, newTable, deleteRule, newChain, newChain];
  const rules = rulesOf(fault(DELAY));
  expect(types(ruleBatch(4, TABLE, [], false))).toEqual([...empty, 17]);
  expect(types(ruleBatch(4, TABLE, rules, false))).toEqual([...empty, newRule, 17]);
  expect(types(ruleBatch(4, TABLE, rules, true))).toEqual([
    ...empty,
    newRule,
    newChain,
    newRule,
    newChain,
    newRule,
    17,
  ]);
  expect(types(ruleBatch(6, TABLE, rules, false))).toEqual([...empty, 17]);
});

test('the queue expression has its number, a total of 1 and the bypass flag, in network byte order', () => {
  // NFTA_QUEUE_NUM, NFTA_QUEUE_TOTAL and NFTA_QUEUE_FLAGS of linux/netfilter/nf_tables.h.
  const attributes = ['060001001cf40000', '0600020000010000', '0600030000010000'].join('');
  expect(batchOf({ ...TABLE, module: 'nft_queue' }).toString('hex')).toContain(attributes);
});

test.each([
  ['both modules', [], TABLE],
  ['only nft_queue', ['NFQUEUE'], { ...TABLE, module: 'nft_queue' }],
  ['only xt_NFQUEUE', ['queue\0'], TABLE],
  ['neither', ['NFQUEUE', 'queue\0'], 2],
])('a kernel with %s', (_, missing, found) => {
  const kernel = (batch: Uint8Array) => (missing.some((name) => Buffer.from(batch).includes(name)) ? 2 : 0);
  expect(supportedTable(TABLE.queue, kernel)).toEqual(found);
});

test("the tap's own rules are counted separately from those of other taps", () => {
  const foreign = encode({ type: [10, 6], flags: 0, family: 2, resource: 0, attributes: [text(1, 'nat')] });
  const other = batchOf({ ...TABLE, queue: 7_413 });
  expect(countRules(Buffer.concat([batchOf(TABLE), foreign, other, other]), TABLE.queue)).toEqual({
    own: 1,
    others: 2,
  });
});

test.each([
  ['10.0.0.2', '0a000002'],
  ['fd00:12:0:0:0:0:a:1', 'fd0000120000000000000000000a0001'],
])('encodes the address %s', (address, hex) => {
  expect(Buffer.from(addressBytes(address)).toString('hex')).toBe(hex);
});

test('netlink attributes survive a round trip, and error responses yield their errno', () => {
  const message = encode({ type: [3, 0], flags: 0, family: 0, resource: 1, attributes: [text(5, 'abc'), u32(6, 7)] });
  const found = attributesIn(message, message.length);
  const [start = 0, end = 0] = found.get(5) ?? [];
  expect(Buffer.from(message.subarray(start, end)).toString()).toBe('abc\0');
  expect(found.get(6)).toEqual([32, 36]);
  const response = new Uint8Array(36);
  new DataView(response.buffer).setUint32(0, 36, true);
  new DataView(response.buffer).setUint16(4, 2, true);
  new DataView(response.buffer).setInt32(16, -95, true);
  expect(errorsIn(response)).toEqual([95]);
});
