/** Divides a sandbox's writes among several machines, and among the copies of one machine. Pure. */
import { hashText } from '#algorithms/text-hash.ts';
import { message, type ResilienceMessage } from '../../message.ts';
import { withoutNumber, type WriteRow } from './write-row.ts';

/** `index` counts from 1. Part 0 has no writes. */
export type Shard = { index: number; count: number };

export const COPIES_MAX = 8;
const ELSEWHERE = 'resilience.write.untested.elsewhere';

/** By its name alone, so that no write is dropped if the smoke tests differ in their order or their steps. */
const isIn = (request: string, shard: Shard | undefined, seed: number): boolean =>
  shard === undefined || hashText(withoutNumber(request), seed) % shard.count === shard.index - 1;

/** Why this copy does not test the write; undefined if it does. */
export function whyNotOwn(
  request: string,
  { shard, part }: { shard?: Shard; part?: Shard },
): ResilienceMessage | undefined {
  if (!isIn(request, shard, 0)) return message('resilience.write.untested.excluded');
  return isIn(request, part, 1) ? undefined : message(ELSEWHERE);
}

/** Such a row counts as not tested, until that of the other copy replaces it. */
export const isElsewhere = ({ reason }: WriteRow): boolean => reason?.text === ELSEWHERE;
