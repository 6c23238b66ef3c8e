/**
 * Which weak spots the release that wrote a baseline could find. A baseline states its *revision*, and `FINDS_SINCE` lists
 * what each revision added. A release that finds more in an unchanged project raises `REVISION` and adds an entry. Pure.
 */
import type { Cell, Weakness } from '../claims/cell.ts';
import { CLAIMS } from '../claims/claims.ts';
import { FIRST_FAULTS } from '../result/coverage.ts';
import type { ResilienceReport } from '../result/report.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import type { BaselineEntry } from './baseline-entry.ts';
import { isOnlyInExcusedPlaces } from './excused-places.ts';

export const REVISION = 3;
/** From this revision on, a response can be a failure by its body. */
export const READS_BODIES = 2;
/** From this revision on, its name does not make a rare final state a weak spot. */
export const ACCEPTS_RARE_STATES = 3;

/** Before revision 1, baselines had neither `revision` nor `requests`. The first ones have no `services`. */
export function revisionOf({
  revision = 0,
  services,
  requests,
}: {
  revision?: number | undefined;
  services?: unknown;
  requests?: unknown;
}): number {
  if (services === undefined) return -1;
  return requests === undefined ? 0 : revision;
}

/** `before` is the baseline's entry for the same check. */
type Means = (
  weakness: Weakness,
  cell: Cell,
  before: BaselineEntry | undefined,
  report: ResilienceReport,
) => boolean | undefined;

const ofKinds =
  (...kinds: WeaknessKind[]): Means =>
  ({ kind }) =>
    kinds.includes(kind);
/** Each rule of a claim has a message of its own. */
const byRules =
  (...rules: string[]): Means =>
  ({ said }) =>
    rules.some((rule) => `${said.text}.`.startsWith(`resilience.weak.${rule}.`));

/** The outage of `refused` before revision 1. */
const SHORT_OUTAGE_MS = 6_000;

const afterLongOutage: Means = ({ said, evidence }, { fault }) => {
  const { steps = [], faultMs = 0 } = evidence ?? {};
  const end = said.text.endsWith('no-recovery.gives-up') ? steps.at(-1) : steps.find(({ type }) => type === 'exit');
  return fault === 'refused' && end !== undefined && end.atMs > SHORT_OUTAGE_MS && end.atMs < faultMs;
};

const afterRepair: Means = ({ kind, isCountedOnly }, { weaknesses }) =>
  isCountedOnly &&
  kind !== 'repeated-write' &&
  CLAIMS.some((claim) => claim.needsRestart && weaknesses.some((one) => one.kind === claim.kind));

/** After a network fault, such a check used to be inconclusive. So an entry that passed shows that it did recover. */
const keepsFailing: Means = ({ said }, { fault }, before) =>
  said.text === 'resilience.weak.no-recovery.failing' &&
  (fault === 'restarted' || before === undefined || before.state === 'weak');

/** The claims that rest on failed requests. */
const ON_FAILURES: readonly WeaknessKind[] = [
  'no-recovery',
  'drops-requests',
  'health-check-lies',
  'cache-needed',
  'fails-when-slow',
];

/** Whether only numbers show it that share their place with marks, or that preparing steps move too. */
const inSharedNumbers: Means = ({ said }, _cell, _before, { audit }) => {
  const shared = (audit?.requests ?? []).flatMap(({ destinations }) =>
    destinations.flatMap(({ name, isShared }) => (isShared ? name : [])),
  );
  const places = String(said.values?.['places']).split(', ');
  return places.every((place) => shared.includes(place));
};

const FINDS_SINCE: Readonly<Record<number, readonly Means[]>> = {
  0: [
    ofKinds('crashes', 'false-success', 'repeated-write', 'pool-leak'),
    (_, { fault }) => !FIRST_FAULTS.includes(fault),
    ({ kind }, { fault }) => kind === 'no-timeout' && fault !== 'hung',
  ],
  1: [
    ofKinds('lost-work', 'partial-write'),
    (_, { fault }) => fault === 'kill',
    ({ isCountedOnly }) => isCountedOnly,
    byRules('no-timeout.body', 'no-timeout.login', 'no-timeout.stranded'),
    afterLongOutage,
  ],
  2: [
    ofKinds('race', 'wrong-response'),
    (_, { fault }) => fault === 'twice',
    byRules('lost-work.state', 'unfaulted', 'repeated-write.unkeyed', 'misleading-status.start'),
    byRules('no-recovery.stalled', 'no-recovery.down', 'drops-requests.overtaken'),
    ({ kind }, { fault }) => kind === 'no-recovery' && ['stop', 'start', 'kill'].includes(fault),
    ({ kind }, { operations }) => ON_FAILURES.includes(kind) && operations.some(({ failsByBody }) => failsByBody),
    keepsFailing,
    afterRepair,
    (weakness, _cell, _before, report) => isOnlyInExcusedPlaces(weakness, report),
  ],
  3: [
    byRules('partial-write.total', 'repeated-write.uneven', 'repeated-write.key.partly', 'balance'),
    inSharedNumbers,
    ({ remedy }) => remedy?.text === 'resilience.remedy.lost-work.queue',
    // Overlapping writes that are missing used to be a weak spot of another kind.
    ({ kind, proof }) => kind === 'race' && proof?.writes.some(({ steps }) => steps !== undefined),
  ],
};

/** The weak spots of a check that take means which this revision lacked. */
export function unknownTo(
  revision: number,
  cell: Cell,
  before: BaselineEntry | undefined,
  report: ResilienceReport,
): Weakness[] {
  const later = Object.entries(FINDS_SINCE).flatMap(([since, means]) => (Number(since) > revision ? means : []));
  return cell.weaknesses.filter((weakness) => later.some((isFoundBy) => isFoundBy(weakness, cell, before, report)));
}
