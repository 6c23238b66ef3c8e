/** Frames whose fields violate their type: each is rejected, or is harmless to the receiving datanode. */
import { expect, test } from 'vitest';
import { fromWire, toWire, type StoreMessage } from '../gateway/store-frames.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import type { ClientRequest, HeadnodeMessage, PeerMessage } from '../protocol/store-messages.ts';
import { DatanodeRig, ME, OTHERS, view } from './datanode.testing.ts';

const led = view(2, [ME, ...OTHERS], 'datanode-2');
const place = { shard: 0, epoch: 1 };
const span = { name: 'sync', node: ME, startMs: 1, endMs: 2 };

const requests: ClientRequest[] = [
  { t: 'get', ...place, key: 'a' },
  { t: 'list', shards: [[0, 1]], prefix: '', contains: 'a', after: '', limit: 5, withValues: true },
  { t: 'delete', ...place, key: 'a', opId: 'x', precondition: { match: [1] } },
  { t: 'put', ...place, key: 'a', opId: 'y', contentType: 'a/b', value: new Uint8Array([1]) },
];
const messages: PeerMessage[] = [
  { t: 'committed', ...place, committed: 0 },
  { t: 'confirm', ...place, round: 1 },
  { t: 'compare', ...place, committed: 0 },
  { t: 'reconcile', view: led, committed: 0, tailEpochs: [1] },
  { t: 'learn-begin', view: led, chunks: 2, base: 8, versionFloor: 0 },
  { t: 'learn-chunk', ...place, base: 8, number: 1, entries: [], operations: [] },
  { t: 'ack', ...place, seq: 1, committed: 0, synced: { seq: 1, span: span as never } },
  { t: 'nack', ...place, last: 0, reason: 'gap' },
  { t: 'confirmed', ...place, round: 1 },
  { t: 'reconciled', ...place, last: 0, lacks: false },
  { t: 'compared', ...place, committed: 0, digest: 1, records: 1 },
  { t: 'memory', isFull: true },
  { t: 'learned', ...place, base: 0, number: 0 },
];
const orders: HeadnodeMessage[] = [
  { t: 'views', views: [led], addresses: {} },
  { t: 'learn', ...place, node: 'datanode-4', store: 'disk' },
];
const ODD: unknown[] = [undefined, null, true, -1, 0.5, 1e300, 'x', [], [null], [[]], {}, { a: 1 }];

function take(bench: DatanodeRig, message: StoreMessage): void {
  if (requests.some(({ t }) => t === message.t)) bench.request(message as ClientRequest);
  else if (message.t === 'views') bench.dispatch({ kind: 'views', views: message.views });
  else if (message.t === 'learn') bench.dispatch({ kind: 'learn', ...message });
  else bench.from('datanode-2', message as PeerMessage);
}

/** Delivers `message` as a peer would; returns whether it was rejected. */
function isRefused(message: StoreMessage): boolean {
  const bench = new DatanodeRig();
  bench.lead();
  bench.put('a', '1');
  const { head, body = new Uint8Array() } = toWire(message);
  let read: StoreMessage;
  try {
    read = fromWire({ head: JSON.parse(JSON.stringify(head)) as typeof head, body });
  } catch (error) {
    expect(error).toBeInstanceOf(OrreryError);
    return true;
  }
  take(bench, read);
  bench.sync();
  return false;
}

test.each<StoreMessage>([...requests, ...messages, ...orders])(
  '$t with any one invalid field does not crash the datanode',
  (message) => {
    expect(isRefused(message)).toBe(false);
    let refused = 0;
    for (const field of Object.keys(message)) {
      if (field === 't' || field === 'value' || field === 'entries') continue;
      for (const odd of ODD) refused += isRefused({ ...message, [field]: odd } as StoreMessage) ? 1 : 0;
    }
    expect(refused).toBeGreaterThan(0);
  },
);

test('an unknown message type is rejected', () => {
  for (const t of ['nothing', 'constructor', '__proto__', '']) {
    expect(() => fromWire({ head: { t }, body: new Uint8Array() }), t).toThrow(OrreryError);
  }
});
