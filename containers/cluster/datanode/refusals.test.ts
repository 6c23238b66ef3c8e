/** Regressions found by the simulator: rejections that amplified messages, and an ack from too few replicas. */
import { expect, test } from 'vitest';
import type { PeerMessage } from '../protocol/store-messages.ts';
import { DatanodeRig, ME, OTHERS, view } from './datanode.testing.ts';

const gap = (last: number): PeerMessage => ({ t: 'nack', shard: 0, epoch: 1, last, reason: 'gap' });

test('repeated nacks for one gap cause one resend, and another only after the resend timeout', () => {
  const bench = new DatanodeRig();
  bench.lead();
  for (const value of ['1', '2', '3', '4']) bench.put('a', value);
  bench.takeSent();
  for (let refusal = 0; refusal < 3; refusal += 1) bench.from('datanode-2', gap(0));
  expect(bench.takeSent()).toEqual(Array.from({ length: 4 }, () => 'prepare datanode-2'));
  bench.nowMs += bench.state.settings.resendAfterMs;
  bench.from('datanode-2', gap(0));
  expect(bench.takeSent()).toEqual(Array.from({ length: 4 }, () => 'prepare datanode-2'));
  bench.from('datanode-2', gap(1));
  expect(bench.takeSent()).toEqual(Array.from({ length: 3 }, () => 'prepare datanode-2'));
});

test('a follower with a full disk nacks every entry with disk-full, never with gap', () => {
  const leader = new DatanodeRig();
  leader.lead();
  leader.put('a', '1');
  leader.put('a', '2');
  const prepares = leader.sent.filter(({ to }) => to === 'datanode-2').map(({ message }) => message);
  const follower = new DatanodeRig();
  const led = view(1, [ME, ...OTHERS], 'datanode-2');
  follower.dispatch({ kind: 'views', views: [led] });
  follower.from('datanode-2', { t: 'reconcile', view: led, committed: 0, tailEpochs: [] });
  follower.sync();
  follower.sent = [];
  follower.dispatch({ kind: 'disk', state: 'failed' });
  for (const message of prepares) follower.from('datanode-2', message);
  expect(follower.sent.map(({ message }) => 'reason' in message && message.reason)).toEqual(['disk-full', 'disk-full']);
});

test('a write committed after the view shrank is acknowledged only once there are enough replicas', () => {
  const bench = new DatanodeRig();
  bench.lead();
  const first = bench.put('a', '1', { opId: 'once' });
  bench.sync();
  bench.dispatch({ kind: 'views', views: [view(2, [ME])] });
  bench.sync();
  expect(bench.shard.committed).toBe(1);
  expect(bench.responses.get(first)).toEqual({ t: 'unsure', shard: 0, epoch: 2 });
  expect(bench.responses.get(bench.put('a', '1', { opId: 'once', epoch: 2 }))).toMatchObject({ t: 'unsure' });
  bench.dispatch({ kind: 'views', views: [view(3, [ME, 'datanode-2'])] });
  bench.sync();
  bench.from('datanode-2', { t: 'reconciled', shard: 0, epoch: 3, last: 1, lacks: false });
  expect(bench.responses.get(bench.put('a', '1', { opId: 'once', epoch: 3 }))).toMatchObject({ t: 'done', version: 1 });
});
