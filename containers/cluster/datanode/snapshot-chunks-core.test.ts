import { expect, test } from 'vitest';
import { DatanodeRig } from './datanode.testing.ts';
import { beginTransfer, nextChunk } from './snapshot-chunks-core.ts';

test('a transfer includes exactly the operations known at its start, despite concurrent writes', () => {
  const bench = new DatanodeRig();
  bench.lead();
  for (let at = 0; at < 6; at++) bench.write('a', `${at}`, { opId: `named ${at}` });
  for (let at = 0; at < 4; at++) bench.write('a', `${at}`, { opId: `~retry.${at}` });
  const { operations, retries } = bench.shard;
  const known = [...operations.values(), ...retries.values()].map(({ id }) => id);
  const copying = beginTransfer(bench.shard, { chunkBytes: 1_000, chunkOperations: 5 });
  const brought: string[] = [];
  while (copying.number < copying.chunks) {
    brought.push(...nextChunk(copying).operations.map(({ id }) => id));
    bench.write('b', 'x', { opId: `later ${copying.number}` });
  }
  expect(brought).toEqual(known);
});
