/** Divides a sandbox's writes among several machines, and among the copies of one machine. Pure. */
import { hashText } from '#algorithms/text-hash.ts';
import { message, type ResilienceMessage } from '../../message.ts';
import { meetsFewWrites, OUTAGES, type WriteFault } from '../../recording/experiment-events.ts';
import { withoutNumber, type WriteRow } from './write-row.ts';

/** `index` counts from 1. Part 0 has no writes. */
export type Shard = { index: number; count: number };
type Division = { shard?: Shard; part?: Shard };

export const COPIES_MAX = 8;
const ELSEWHERE = 'resilience.write.untested.elsewhere';

/** By its name alone, so that no write is dropped if the smoke tests differ in their order or their steps. */
const isIn = (request: string, shard: Shard | undefined, seed: number): boolean =>
  shard === undefined || hashText(withoutNumber(request), seed) % shard.count === shard.index - 1;

/** Why this copy does not test the write; undefined if it does. */
export function whyNotOwn(request: string, { shard, part }: Division): ResilienceMessage | undefined {
  if (!isIn(request, shard, 0)) return message('resilience.write.untested.excluded');
  return isIn(request, part, 1) ? undefined : message(ELSEWHERE);
}

/** An outage belongs to one copy as a whole. Two might choose different writes for it, and each leave it to the other. */
export const triesFault = (fault: WriteFault, { part }: Division): boolean =>
  part === undefined ||
  !meetsFewWrites(fault) ||
  Object.values<WriteFault>(OUTAGES).indexOf(fault) % part.count === part.index - 1;

export const isOwnCheck = (request: string, fault: WriteFault, division: Division): boolean =>
  meetsFewWrites(fault)
    ? triesFault(fault, division) && isIn(request, division.shard, 0)
    : whyNotOwn(request, division) === undefined;

/** Such a row counts as not tested, until that of the other copy replaces it. */
export const isElsewhere = ({ reason }: WriteRow): boolean => reason?.text === ELSEWHERE;
