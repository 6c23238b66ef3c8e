/** Divides a sandbox's writes among several machines. Pure. */
import { hashText } from '#algorithms/text-hash.ts';
import { withoutNumber } from './write-row.ts';

/** `index` counts from 1. */
export type Shard = { index: number; count: number };

/** By its name alone, so that no write is dropped if the machines' smoke tests differ in their order or their steps. */
export const isInShard = (request: string, shard: Shard | undefined): boolean =>
  shard === undefined || hashText(withoutNumber(request), 0) % shard.count === shard.index - 1;
