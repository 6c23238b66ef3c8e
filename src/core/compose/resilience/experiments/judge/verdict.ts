/** What the judge is given, and what it returns. */
import type { ResilienceMessage } from '../../message.ts';
import type { Change, Experiment } from '../../recording/experiment-events.ts';
import type { Difference } from '../model/differences.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import type { Reason } from '../model/write-row.ts';

/** An outcome beside one that a run without a fault gives. */
export type Comparison = {
  /** The changes of that run. */
  expected: readonly Change[];
  /** Set if that run sends no request. */
  isNothing?: boolean;
  differences: Difference[];
  /** The differences that are no weak spot by themselves. */
  loose?: Review[];
  /** False if that run does not give the experiment's responses, as when it refuses a request that has succeeded. */
  isPossible: boolean;
  /** The fields of reads that show the differences, where those only name tables. */
  shown?: Difference[];
  /** Why a match would be no pass. */
  doubt?: ResilienceMessage;
};

export type Case = {
  experiment: Experiment;
  /** The normal outcome of each write that was sent. */
  normals: readonly [NormalOutcome, ...NormalOutcome[]];
  /** The experiment's changes, without noise. */
  seen: readonly Change[];
  /** With each allowed outcome. A finding is stated against the first. */
  comparisons: readonly [Comparison, ...Comparison[]];
  /** The updates that a read makes from the same state, if it makes no other change. */
  byReads: readonly Change[];
  /** What differs only in the bookkeeping of a queue, and may show that a job is still pending. */
  pending: Difference[];
  /** Set if the request had taken effect before: `delivery` by its identity, `count` or `amount` by what its repeat moves. */
  repeats?: 'delivery' | 'count' | 'amount';
};

export type Review = { by: Reason; difference: Difference };

export type Verdict = Pick<Comparison, 'isPossible' | 'shown' | 'doubt'> & {
  state: 'fine' | 'review' | 'weak' | 'unclear';
  /** What makes it weak. */
  differences: Difference[];
  /** The differences that an allowance covers. */
  reviews: Review[];
  loose: Review[];
};
