import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { acrossDomains, rendezvous, shardOf, unitHash } from './rendezvous.ts';

const nodes = (count: number) => Array.from({ length: count }, (_, at) => `datanode-${at + 1}`);

describe('rendezvous', () => {
  test('ranks every node once, regardless of input order', () => {
    fc.assert(
      fc.property(fc.nat(1_000), fc.shuffledSubarray(nodes(9), { minLength: 1 }), (shard, some) => {
        const ranked = rendezvous(shard, some);
        expect(ranked.toSorted()).toEqual(some.toSorted());
        expect(rendezvous(shard, some.toReversed())).toEqual(ranked);
      }),
    );
  });

  test('removing a node keeps the order of the others', () => {
    for (let shard = 0; shard < 200; shard++) {
      const [gone, ...rest] = rendezvous(shard, nodes(6));
      expect(
        rendezvous(
          shard,
          nodes(6).filter((node) => node !== gone),
        ),
      ).toEqual(rest);
    }
  });

  test('distributes the shards evenly', () => {
    const wins = new Map<string, number>();
    for (let shard = 0; shard < 6_000; shard++) {
      const first = rendezvous(shard, nodes(4))[0] ?? '';
      wins.set(first, (wins.get(first) ?? 0) + 1);
    }
    // Each node expects 1,500 of 6,000; 5 standard deviations are 168.
    for (const node of nodes(4)) expect(Math.abs((wins.get(node) ?? 0) - 1_500)).toBeLessThan(168);
  });
});

describe('acrossDomains', () => {
  const ranked = ['a1', 'a2', 'b1', 'a3', 'c1', 'b2'];
  const domainOf = (node: string) => node[0];

  test('the best node of each domain comes first', () => {
    expect(acrossDomains(ranked, domainOf)).toEqual(['a1', 'b1', 'c1', 'a2', 'b2', 'a3']);
  });

  test('domains that already hold a replica come last', () => {
    expect(acrossDomains(ranked, domainOf, ['a9', 'c9'])).toEqual(['b1', 'a1', 'c1', 'b2', 'a2', 'a3']);
  });

  test('without domains the ranking is unchanged', () => {
    expect(acrossDomains(ranked, () => undefined, ['a9'])).toEqual(ranked);
  });
});

describe('shardOf', () => {
  test('stays in range and spreads sequential keys evenly', () => {
    const counts = Array.from({ length: 64 }, () => 0);
    for (let at = 0; at < 64_000; at++) {
      const shard = shardOf(`messages/${at}`, 64);
      counts[shard] = (counts[shard] ?? Number.NaN) + 1;
    }
    expect(counts).toHaveLength(64);
    // Each shard expects 1,000 keys; 6 standard deviations are 188.
    for (const count of counts) expect(Math.abs(count - 1_000)).toBeLessThan(188);
  });

  test('uses a hash strictly between 0 and 1', () => {
    fc.assert(
      fc.property(fc.string(), (text) => {
        const hash = unitHash(text);
        expect(hash).toBeGreaterThan(0);
        expect(hash).toBeLessThan(1);
      }),
    );
  });
});
