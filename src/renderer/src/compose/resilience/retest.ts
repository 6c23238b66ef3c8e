/** What a retest runs, and what it showed. Pure. */
import type { ResilienceRun, ResilienceStart } from '#contract/resilience-schema.ts';
import { connectionKey, isService, type ServiceEdge } from '#core/compose/resilience/edge.ts';
import { raceKey } from '#core/compose/resilience/legacy/stored-results.ts';
import type { Weakness } from '#core/compose/resilience/claims/cell.ts';
import { withoutNumber } from '#core/compose/resilience/experiments/model/write-row.ts';
import type { AnyFault } from '#core/compose/resilience/recording/events.ts';
import { WRITE_FAULTS } from '#core/compose/resilience/recording/experiment-events.ts';
import type { Finding } from '#core/compose/resilience/result/finding.ts';
import { retestedWrites } from '#core/compose/resilience/result/write-retest.ts';
import {
  checksShowing,
  checksToRepeat,
  fixesOf,
  fixOf,
  type WeakSpot,
} from '#core/compose/resilience/result/comparison.ts';
import { weakSpotKey, checksOf, weaknessesOf, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { isWritePattern } from '#core/compose/workload/write-pattern.ts';
import { reportLines, type ProjectChanges } from '#core/shared/services/project-changes.ts';
import { t } from '../messages/i18n.ts';
import { translate } from './resilience-view.ts';

export type Checks = Pick<ResilienceStart, 'faults' | 'only' | 'sandbox'>;

/** Identifies a weak spot across runs. One check can hold the races of several writes. */
const retestKey = (weakness: Weakness & WeakSpot): string => raceKey(weakness) ?? weakSpotKey(weakness);

const writeKey = (request: string, fault: AnyFault): string => `${request} ${fault}`;

/** Identifies the weak spots of a finding across runs. */
export const retestKeys = ({ key, weaknesses, writes }: Finding): string[] =>
  writes?.requests.map((request) => `${key} ${request}`) ?? weaknesses.map(retestKey);

/** The keys of what a retest of this finding can show to be fixed. */
export const fixKeys = (finding: Finding): string[] => [
  ...retestKeys(finding),
  ...(finding.writes?.requests.flatMap((one) => finding.writes?.faults.map((fault) => writeKey(one, fault)) ?? []) ??
    []),
];

/** `known` are the labels of the learned and the pasted writes. Without a pattern, every write is tested. */
export function writeRetestOf(
  { requests, faults }: Pick<NonNullable<Finding['writes']>, 'requests' | 'faults'>,
  known: readonly string[],
): Checks {
  // The number that tells equal labels apart is no part of a pattern.
  const writes = requests.map(withoutNumber);
  const canName = requests.every((one) => known.includes(one)) && writes.every(isWritePattern);
  return { faults: [], only: [], sandbox: { faults, writes: canName ? [...new Set(writes)] : [] } };
}

/** An earlier release found wrong writes under traffic. Only experiments can show them now. */
export function countedWritesOf(weaknesses: readonly Weakness[]): Parameters<typeof writeRetestOf>[0] | undefined {
  const requests = [...new Set(weaknesses.flatMap(({ proof, race }) => (proof ?? race)?.request ?? []))];
  return requests.length === 0 ? undefined : { requests, faults: [...WRITE_FAULTS] };
}

/** Selects every check that showed a finding, because it is fixed only when none of them does, and what led to them. */
export function retestOf(report: ResilienceReport, weakSpots: readonly WeakSpot[]): Checks {
  const { edges, faults } = checksToRepeat(report, weakSpots);
  return { faults, only: [...new Set(edges.map((edge) => (isService(edge) ? edge.from : connectionKey(edge))))] };
}

export const describeChanges = (changes: ProjectChanges | undefined): string =>
  (changes === undefined ? [] : reportLines(changes))
    .map(({ kind, ...values }) => t(`projects.updated.${kind}`, values))
    .join(' ');

/** Why a finding is still in `report` after `run` has retested it. */
export function describeRetest(
  report: ResilienceReport,
  run: ResilienceRun | undefined,
  weakSpots: readonly WeakSpot[],
): string {
  if (!run?.report) return t('resilience.retest.missed');
  const showing = (one: ResilienceReport) => weakSpots.flatMap((weakSpot) => checksShowing(one, weakSpot));
  if (showing(run.report).length > 0) return t('resilience.retest.fails');
  const remaining = new Set(showing(report).map(({ edge, cell }) => connectionKey(edge) + cell.fault));
  const doubt = checksOf(run.report)
    .flatMap(({ edge, cell }) => (remaining.has(connectionKey(edge) + cell.fault) ? (cell.unconfirmed ?? []) : []))
    .find(({ kind }) => weakSpots.some((weakSpot) => weakSpot.kind === kind));
  return doubt === undefined
    ? t('resilience.retest.missed')
    : t('resilience.retest.unclear', { reason: translate(doubt.reason) });
}

/** Why a finding of a sandbox is still open after `run` has retested it. */
export function describeWriteRetest(
  run: ResilienceRun | undefined,
  { requests, faults }: NonNullable<Finding['writes']>,
): string {
  const rows = run?.report?.writes?.filter(({ request }) => requests.includes(request)) ?? [];
  const cells = rows.flatMap((row) => row.cells.filter(({ fault }) => faults.includes(fault)));
  if (cells.some(({ state }) => state === 'weak')) return t('resilience.retest.fails');
  const { reason } = [...cells.flatMap(({ retested = [] }) => retested), ...rows].find((one) => one.reason) ?? {};
  return reason ? t('resilience.retest.unclear', { reason: translate(reason) }) : t('resilience.retest.missed');
}

export type FixedSpot = { key: string; edge: ServiceEdge; fault: AnyFault; atMs: number | undefined; sentence: string };

const fixedWrites = ({ writes, startedAtMs, tookMs }: ResilienceReport): FixedSpot[] =>
  retestedWrites(writes).fixed.map(({ edge, fault, was, now }) => ({
    key: writeKey(edge.from, fault),
    edge,
    fault,
    atMs: startedAtMs + tookMs,
    sentence: t('resilience.fixed-plain', { was: translate(was), now: translate(now) }),
  }));

/** The weak spots that are gone, newest first. One that another check still shows is not fixed. */
export function fixedIn(report: ResilienceReport): FixedSpot[] {
  const listed = new Set(weaknessesOf(report).map(retestKey));
  const fixed = checksOf(report).flatMap(({ edge, cell }) =>
    (cell.fixed ?? []).flatMap((weakness) => {
      const key = retestKey({ ...weakness, edge });
      if (listed.has(key)) return [];
      listed.add(key);
      const ofRace = weakness.race && fixesOf(report).find(({ was }) => was === weakness.label);
      const fix = ofRace ?? fixOf(edge, cell, weakness.kind);
      const values = { was: translate(fix.was), now: translate(fix.now) };
      // A timeout reads as a sentence about the caller.
      const sentence =
        fix.now.text === 'resilience.said.gives-up'
          ? t('resilience.fixed', { from: edge.from, ...values })
          : t('resilience.fixed-plain', values);
      return { key, edge, fault: cell.fault, atMs: cell.atMs, sentence };
    }),
  );
  return [...fixedWrites(report), ...fixed].toSorted((a, b) => (b.atMs ?? 0) - (a.atMs ?? 0));
}
