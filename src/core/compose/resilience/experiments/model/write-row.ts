/** The results of a sandbox's experiments, as they are stored and printed as JSON. They hold no value of any row. */
import type { ServiceEdge } from '../../edge.ts';
import type { LogLine } from '../../logs/circumstances.ts';
import { message, type ResilienceMessage } from '../../message.ts';
import type { Setup, WriteFault } from '../../recording/experiment-events.ts';
import type { WeaknessKind } from '../../weakness-kind.ts';
import type { Difference } from './differences.ts';

/** The defects that are a kind of their own, whichever tables they damage. Up to `stale-edit`, they are named after their experiment. */
export const TRIGGERS = [
  'delay',
  'lag',
  'replicas',
  'read-during',
  'write-during',
  'follow-up',
  'stale-edit',
  'rolled-back',
  'left-entry',
  'left-key',
  'left-row',
  'left-open',
  'fallback',
  'renewed-key',
  'second-deletion',
  'second-transition',
  'second-count',
  'deviation',
] as const;

type Allowance = 'log' | 'record' | 'count' | 'optional' | 'call' | 'content' | 'message' | 'queue' | 'file';
/** Why a difference is shown for review: an allowance covers it, it is a loose one, or a retry has completed the write. */
export type Reason = Allowance | 'varying' | 'expiring' | 'repeat' | 'retry';

/** What tells one defect from another. */
export type Cause = {
  kind: WeaknessKind;
  /** The tables that went wrong, sorted. */
  places: string[];
  /** Set if only appended rows differ, in a table to which many kinds of write append. */
  isShared?: true;
  /** Set if the fault met a call of a job, which other code makes than that of the request. */
  isInJob?: true;
  trigger?: (typeof TRIGGERS)[number];
};

export type Conditions = {
  /** The write, and for `pair` the one that ran meanwhile. */
  requests: string[];
  setup?: Setup;
  /** The read that was cut. */
  read?: string;
  /** The statement that the database has failed. */
  statement?: string;
  /** The smoke test's reads that have shown it, if no store has. */
  shownBy?: string[];
};

/** The races that a check has run, the reads that it had no room for, and the statements that it could not fail. */
export type Coverage = { races?: Conditions[]; uncut?: string[]; unfailed?: string[] };

export type WriteWeakness = Cause &
  Conditions & {
    /** The request that lost a race, failed, and kept some of its changes all the same. */
    loser?: string;
    /** The tables and columns that a failed request has left, if it wrote all of them only after its failure. */
    leftover?: string;
    /** Set if a response that counts as a success differed from the normal ones. */
    isUnusual?: true;
    /** Set if the run before has shown it too. */
    isKnown?: true;
    said: ResilienceMessage;
    when: ResilienceMessage;
    /** Every fault that shows it, if there are several. */
    points?: ResilienceMessage[];
    /** What a failed request has deleted. */
    lost?: string;
    /** Set if a worker takes its jobs from one of its tables. */
    holdsJobs?: true;
    /** The statements around the fault. */
    order?: ResilienceMessage[];
    remedy: ResilienceMessage;
    /** The connection of the call that met the fault. */
    edge: ServiceEdge;
    differences: Difference[];
    /** When the run began. The texts of the differences' values are known under it. */
    runMs: number;
    log: LogLine[];
  };

export type WriteCell = Coverage & {
  fault: WriteFault;
  /** `review`: an outcome differs in a way that a correct design may. `none`: the write has no call at which the fault could do harm. */
  state: 'fine' | 'review' | 'weak' | 'unclear' | 'none';
  said: ResilienceMessage[];
  weaknesses: WriteWeakness[];
  /** The wrong outcomes that have not had their long wait, in which a late job may repair them. */
  provisional?: WriteWeakness[];
  /** What was logged during a race that is shown for review. */
  log?: LogLine[];
  /** Why a check may have further weak spots. */
  doubt?: ResilienceMessage;
  /** The weak spots that an earlier run found here. `reason` says why this run does not show the fix. */
  retested?: (Cause & { reason?: ResilienceMessage })[];
  /** The faults that showed a weak spot in an earlier run, and no longer do, although others still show it. */
  cleared?: ResilienceMessage[];
};

export type WriteRow = {
  request: string;
  /** The tables and calls that are compared, such as `db: orders`. */
  changes: string[];
  /** What only its races compare: the reads that show its change, and the tables that a second request changes. */
  raced?: string[];
  /** The further tables that are compared, in which its steps normally cancel out. */
  transient?: string[];
  /** The smoke test's reads that may show its change. */
  reads?: string[];
  cells: WriteCell[];
  /** Why it was not tested. */
  reason?: ResilienceMessage;
};

/** By write, the tables that it changed in an earlier run, and the faults that may wait because they have had their turn. */
export type Covered = Record<string, { changes?: string[] | undefined; faults: WriteFault[] }>;

export type SandboxSummary = {
  faults: WriteFault[];
  experiments: number;
  shard?: { index: number; count: number };
  /** The weak spots of earlier runs that this one has not tested again. They count nowhere, but can still be fixed. */
  earlier?: WriteRow[];
};

export const hasVerdict = ({ state }: WriteCell): boolean => state !== 'unclear' && state !== 'none';

export const suspicionOf = ({ said, when }: WriteWeakness): ResilienceMessage[] => [
  said,
  when,
  message('resilience.write.provisional'),
];

export const UNFINISHED = 'resilience.write.unfinished';
/** False for a check that had found or suspected something when the run was stopped. */
export const isFinished = ({ doubt }: WriteCell): boolean => !doubt?.text.startsWith(UNFINISHED);

/** Whether the user has chosen other writes. */
export const isUnchosen = ({ reason }: WriteRow): boolean => reason?.text === 'resilience.write.untested.excluded';
export const isExcluded = (row: WriteRow): boolean =>
  isUnchosen(row) || row.reason?.text === 'resilience.write.untested.skipped';

/** Whether the user has chosen it, and no check could judge it. A fault that does not apply needs no verdict. */
export const lacksVerdict = (row: WriteRow): boolean =>
  !isExcluded(row) &&
  !row.cells.some(hasVerdict) &&
  (row.reason !== undefined || row.cells.some(({ state }) => state === 'unclear'));

/** A number tells the rows of equal labels apart. */
export const withoutNumber = (request: string): string => request.replace(/ \(\d+\)$/, '');

/** A label without what tells the variants of a route apart. That depends on the other writes of the smoke test. */
export const routeOf = (request: string): string => withoutNumber(request).replace(/ #\S+$/, '');

export const valueKey = (runMs: number, id: number): string => `${runMs}.v${id}`;

/** A failed request's half and an acknowledged request's loss are two sides of one missing transaction. */
export const familyOf = ({ kind }: Pick<Cause, 'kind'>): string =>
  kind === 'false-success' || kind === 'lost-work' || kind === 'partial-write' ? 'loss' : kind;

/** Within one write, a later cut leaves out fewer tables than an earlier one. */
export function isSameCause(a: Cause, b: Cause, isSameWrite: boolean): boolean {
  const traitsOf = (cause: Cause): string => String([familyOf(cause), cause.isShared, cause.isInJob, cause.trigger]);
  if (traitsOf(a) !== traitsOf(b)) return false;
  // Two races in one table usually need two locks.
  if (a.places.join() === b.places.join()) return isSameWrite || a.kind !== 'race' || a.isShared === true;
  return isSameWrite && a.places.some((place) => b.places.includes(place));
}

/** For one write in two runs. Whether a table is shared depends on the other writes of each. */
export const isStillCause = (a: Cause, b: Cause): boolean =>
  isSameCause({ ...a, isShared: true }, { ...b, isShared: true }, true);

/** A fix may leave no two steps between which a kill or a stop could fall, and no job that waits. */
export const hasLostVerdict = ({ state, fault }: WriteCell): boolean =>
  state === 'unclear' || (state === 'none' && !['kill', 'stop', 'restarted'].includes(fault));

/** Whether two wrong outcomes of one check say the same. */
export const isSameSighting = (a: Cause, b: Cause): boolean => a.kind === b.kind && isSameCause(a, b, true);

/** Whether the check shows no weak spot, but cannot show that an earlier one is fixed. It is then no pass. */
export const isUnconfirmed = ({ state, retested = [] }: WriteCell): boolean =>
  state === 'fine' && retested.some(({ reason }) => reason !== undefined);
