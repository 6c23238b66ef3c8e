/** Compares the reports of a case with its expected result. Only states, faults and kinds count, never a text. */
import { edgeText } from '#core/compose/resilience/edge.ts';
import { isExcluded } from '#core/compose/resilience/experiments/model/write-row.ts';
import { checksOf, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { HALVES, type Case, type Defect, type Half, type Reports } from './cases.ts';

type Check = { fault: string; state: string; weaknesses: readonly { kind: string }[] };
/** A write, a connection or a service, with its checks. */
export type Subject = { label: string; isWrite: boolean; isUntested: boolean; checks: readonly Check[] };
type Sighting = { half: Half; label: string };

export type Score = {
  case: Case;
  /** Empty if the old half has no report. */
  defects: { defect: Defect; result: 'found' | 'review' | 'missed' }[];
  falseAlarms: Sighting[];
  noVerdict: Sighting[];
  /** The tested writes of the fixed half, and those of them whose worst state is `review`. */
  fixedWrites: number;
  reviews: string[];
};

/** Which of these kinds a defect gets depends on the response, which is incidental. Any other kind is its own family. */
const FAMILIES: Record<string, string> = {
  'false-success': 'loss',
  'lost-work': 'loss',
  'partial-write': 'loss',
  'repeated-write': 'repeat',
};

const damageOf = ({ state, weaknesses }: Check): string[] =>
  state === 'weak' ? weaknesses.map(({ kind }) => FAMILIES[kind] ?? kind) : [];

const has = ({ checks }: Subject, state: string): boolean => checks.some((check) => check.state === state);

/** `POST /hooks` also names `POST /hooks #opened` and `POST /hooks (2)`, which are variants of one route. */
const isNamed = (label: string, names: readonly string[]): boolean =>
  names.some((name) => label === name || label.startsWith(`${name} #`) || label.startsWith(`${name} (`));

export function subjectsOf(report: ResilienceReport): Subject[] {
  const writes = (report.writes ?? [])
    .filter((write) => !isExcluded(write))
    .map(({ request, reason, cells }) => ({
      // Without the host and the query.
      label: request.replace(/ [^ /]+\//, ' /').replace(/\?\S*/, ''),
      isWrite: true,
      isUntested: reason !== undefined,
      checks: cells,
    }));
  const connections = [...Map.groupBy(checksOf(report), ({ edge }) => edgeText(edge))].map(([label, checks]) => ({
    label,
    isWrite: false,
    isUntested: false,
    checks: checks.map(({ cell }) => cell),
  }));
  return [...writes, ...connections];
}

function resultOf({ at, faults, damage }: Defect, subjects: readonly Subject[]): 'found' | 'review' | 'missed' {
  const checks = subjects
    .filter(({ label }) => isNamed(label, at))
    .flatMap((subject) => subject.checks.filter(({ fault }) => faults.some((name) => name === fault)));
  if (checks.flatMap(damageOf).some((family) => damage.includes(family))) return 'found';
  return checks.some(({ state }) => state === 'review') ? 'review' : 'missed';
}

/** A defect usually does several kinds of damage, so in the old half every finding at its subjects is true. */
function isFalseAlarm({ defects, otherDefects }: Case, half: Half, { label, checks }: Subject): boolean {
  if (half === 'old' && defects.some(({ at }) => isNamed(label, at))) return false;
  const trueDamage = otherDefects.flatMap(({ at, damage }) => (isNamed(label, at) ? damage : []));
  return checks.flatMap(damageOf).some((family) => !trueDamage.includes(family));
}

export function scoreSubjects(expected: Case, halves: Partial<Record<Half, readonly Subject[]>>): Score {
  const sightings = (is: (subject: Subject, half: Half) => boolean): Sighting[] =>
    HALVES.flatMap((half) => (halves[half] ?? []).filter((one) => is(one, half)).map(({ label }) => ({ half, label })));
  const { old, new: fixed = [] } = halves;
  const fixedWrites = fixed.filter(({ isWrite, isUntested }) => isWrite && !isUntested);
  return {
    case: expected,
    defects: old ? expected.defects.map((defect) => ({ defect, result: resultOf(defect, old) })) : [],
    falseAlarms: sightings((subject, half) => isFalseAlarm(expected, half, subject)),
    noVerdict: sightings((subject) => subject.isUntested || has(subject, 'unclear')),
    fixedWrites: fixedWrites.length,
    reviews: fixedWrites.filter((write) => has(write, 'review') && !has(write, 'weak')).map(({ label }) => label),
  };
}

export const scoreOf = (expected: Case, { old, new: fixed }: Reports): Score =>
  scoreSubjects(expected, { ...(old && { old: subjectsOf(old) }), ...(fixed && { new: subjectsOf(fixed) }) });

/** Where a score differs from `expected.json`, for better or worse. */
export function deviationsOf(score: Score): string[] {
  const compare = (field: 'falseAlarms' | 'noVerdict'): string[] => {
    const known = score.case[field].map(({ at }) => at);
    return [
      ...score[field].flatMap(({ half, label }) =>
        isNamed(label, known) ? [] : `${label} (${half}) is not listed in ${field}`,
      ),
      ...known.flatMap((at) =>
        score[field].some(({ label }) => isNamed(label, [at])) ? [] : `${at} no longer belongs in ${field}`,
      ),
    ];
  };
  return [
    ...score.defects.flatMap(({ defect: { at, what, known }, result }) => {
      const expected = known?.result ?? 'found';
      return result === expected ? [] : `${at.join(', ')}: ${result}, expected ${expected} (${what})`;
    }),
    ...compare('falseAlarms'),
    ...compare('noVerdict'),
  ];
}

export type Totals = Record<
  'found' | 'defects_to_review' | 'missed' | 'false_alarms' | 'no_verdict' | 'fixed_to_review' | 'fixed_writes',
  number
>;

/** A write that is accused in both halves, or has no verdict in both, counts once. */
export function totalsOf(scores: readonly Score[]): Totals {
  const sum = (count: (score: Score) => number): number => scores.reduce((total, score) => total + count(score), 0);
  const defects = (is: string): number => sum((score) => score.defects.filter(({ result }) => result === is).length);
  const distinct = (sightings: Sighting[]): number => new Set(sightings.map(({ label }) => label)).size;
  return {
    found: defects('found'),
    defects_to_review: defects('review'),
    missed: defects('missed'),
    false_alarms: sum(({ falseAlarms }) => distinct(falseAlarms)),
    no_verdict: sum(({ noVerdict }) => distinct(noVerdict)),
    fixed_to_review: sum(({ reviews }) => reviews.length),
    fixed_writes: sum(({ fixedWrites }) => fixedWrites),
  };
}
