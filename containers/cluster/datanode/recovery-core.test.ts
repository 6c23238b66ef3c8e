import { expect, test } from 'vitest';
import { createDatanode } from './core.ts';
import { DatanodeRig, ME, OTHERS, view } from './datanode.testing.ts';
import { decodeLogEntry, encodeSnapshot, finishReplay, replay } from './recovery-core.ts';
import { chunksOf } from './snapshot-chunks-core.ts';

/** Returns the two snapshot chunks of a primary's shard that has two records. */
function copyOfTwo() {
  const bench = new DatanodeRig();
  bench.lead();
  for (const key of ['a', 'b']) bench.write(key, `value of ${key}`);
  return [...chunksOf(bench.shard, { chunkBytes: 1, chunkOperations: 100 })];
}

test('a snapshot taken mid-transfer keeps the received chunks, and the rest of the log completes the replica', () => {
  const [first, second] = copyOfTwo();
  if (first === undefined || second === undefined) throw new Error('the copy has two chunks');
  const learner = new DatanodeRig();
  const led = view(1, OTHERS, 'datanode-2');
  learner.from('datanode-2', { t: 'learn-begin', view: led, chunks: 2, base: 2, versionFloor: 0 });
  learner.from('datanode-2', { t: 'learn-chunk', shard: 0, epoch: 1, base: 2, number: 1, ...first });
  learner.sync();
  const snapshot = [...encodeSnapshot(learner.state)];
  learner.log = [];
  learner.from('datanode-2', { t: 'learn-chunk', shard: 0, epoch: 1, base: 2, number: 2, ...second });
  learner.sync();

  const rebuilt = createDatanode({ node: ME, minInSync: 2 });
  for (const part of snapshot) replay(rebuilt, decodeLogEntry(part));
  for (const bytes of learner.log) replay(rebuilt, decodeLogEntry(bytes));
  finishReplay(rebuilt);
  expect(rebuilt.shards.get(0)).toMatchObject({ role: 'restarted', committed: 2, last: 2 });
  expect([...(rebuilt.shards.get(0)?.records.keys() ?? [])]).toEqual(['a', 'b']);
});
