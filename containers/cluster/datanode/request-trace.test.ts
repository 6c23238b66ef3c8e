import { beforeEach, expect, test } from 'vitest';
import { readTraceparent } from '../../shared/algorithms/trace-context.ts';
import type { PeerMessage } from '../protocol/store-messages.ts';
import { DatanodeRig, ME, OTHERS, view } from './datanode.testing.ts';

const CONTEXT = '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01';
const VALUE = new TextEncoder().encode('1');
const PUT = { t: 'put', shard: 0, epoch: 1, key: 'a', contentType: 'text/plain', opId: '', value: VALUE } as const;

let bench: DatanodeRig;
beforeEach(() => {
  bench = new DatanodeRig();
});

const prepares = (from: DatanodeRig): Extract<PeerMessage, { t: 'prepare' }>[] =>
  from.sent.flatMap(({ message }) => (message.t === 'prepare' ? [message] : []));

/** Another node's response to a PREPARE, after its disk has synced. */
function ackOf(node: string, message: PeerMessage): PeerMessage | undefined {
  const replica = new DatanodeRig(node);
  replica.dispatch({ kind: 'views', views: [view(1)] });
  replica.from(ME, { t: 'reconcile', view: view(1), committed: 0, tailEpochs: [] });
  replica.sync();
  replica.takeSent();
  replica.from(ME, message);
  replica.nowMs += 7;
  replica.sync();
  return replica.sent.find(({ message: { t } }) => t === 'ack')?.message;
}

test('a traced write yields one span tree, with a span for each follower and each fsync', () => {
  bench.lead();
  const token = bench.request({ ...PUT, trace: CONTEXT });
  const sent = prepares(bench);
  expect(new Set(sent.map(({ trace }) => readTraceparent(trace)?.traceId))).toEqual(
    new Set(['4bf92f3577b34da6a3ce929d0e0e4736']),
  );
  bench.sync();
  OTHERS.forEach((node, at) => {
    const message = sent[at];
    const ack = message === undefined ? undefined : ackOf(node, message);
    if (ack !== undefined) bench.from(node, ack);
  });
  const { spans = [] } = bench.responses.get(token) ?? {};
  const copies = spans.filter(({ name }) => name === 'prepare');
  expect(copies.map(({ node }) => node)).toEqual(OTHERS);
  // The replica spans share one parent: the primary's span, which its service reports.
  expect(new Set(copies.map(({ parent }) => parent)).size).toBe(1);
  const disks = spans.filter(({ name }) => name === 'fsync');
  expect(disks.map(({ node }) => node).toSorted()).toEqual([ME, ...OTHERS]);
  for (const { node, parent, startMs, endMs } of disks) {
    if (node === ME) continue;
    expect(parent).toBe(copies.find((copy) => copy.node === node)?.id);
    expect(endMs - startMs).toBe(7);
  }
});

test('an untraced write carries no trace context and reports no spans', () => {
  bench.lead();
  const token = bench.request(PUT);
  const [sent] = prepares(bench);
  expect(sent).not.toHaveProperty('trace');
  const ack = sent === undefined ? undefined : ackOf('datanode-2', sent);
  expect(ack).toMatchObject({ t: 'ack', seq: 1 });
  expect(ack).not.toHaveProperty('synced');
  bench.sync();
  for (const node of OTHERS) bench.ack(node, 1);
  expect(bench.responses.get(token)).toMatchObject({ t: 'done' });
  expect(bench.responses.get(token)).not.toHaveProperty('spans');
});
