/** Describes each cause of weak spots as one finding: what was seen, when, what was logged, and the fix. Pure. */
import { adviceFor } from '../advice/settings.ts';
import type { CutPoint } from '../logs/circumstances.ts';
import { LOG_LINES_MAX } from '../logs/log-index.ts';
import { isService } from '../edge.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { causesOf, countOf, culpritOf, needsNoFault } from './causes.ts';
import { edgeLabel } from './coverage.ts';
import type { Finding, ServiceSetting } from './finding.ts';
import { releaseHint, withoutOverlap } from './remedy.ts';
import { checksOf, serviceOf, type ReportedWeakness, type ResilienceReport } from './report.ts';
import { writeFindingsOf } from './write-findings.ts';

/** With more weak spots than this, a finding describes only those that differ. Its `when` names all. */
const DESCRIBED_MAX = 3;
const CALLS_NAMED_MAX = 2;

const distinct = <Item>(items: readonly Item[], keyOf: (item: Item) => unknown = JSON.stringify): Item[] =>
  [...Map.groupBy(items, (item) => keyOf(item)).values()].flatMap((group) => group.slice(0, 1));

export const findingsOf = (report: ResilienceReport): Finding[] => [
  ...writeFindingsOf(report.writes),
  ...trafficFindingsOf(report),
];

/** Those of the checks under continuous traffic. `only` limits them to these weak spots. */
export const trafficFindingsOf = (report: ResilienceReport, only?: readonly ReportedWeakness[]): Finding[] =>
  causesOf(report, only).map(({ sightings, ...cause }) => ({
    ...cause,
    isKnown: sightings.some(({ isKnown }) => isKnown),
    title: message(`resilience.title.${cause.kind}`),
    seen: seenIn(cause.weaknesses, sightings),
    when: whenOf(report, sightings),
    ...logOf(cause.weaknesses),
    fix: fixOf(sightings),
    ...settingsOf(report, sightings),
    strips: stripsOf(report, sightings),
  }));

function seenIn(weaknesses: readonly ReportedWeakness[], sightings: readonly ReportedWeakness[]): ResilienceMessage[] {
  // For wrong writes, report the largest count of each kind.
  if (weaknesses.every(({ proof }) => proof))
    return [...Map.groupBy(sightings, ({ kind }) => kind).values()].map(
      (group) => group.reduce((a, b) => (countOf(b) > countOf(a) ? b : a)).said,
    );
  const all = distinct(weaknesses.map(({ said }) => said));
  return all.length <= DESCRIBED_MAX ? all : distinct(all, ({ text }) => text).slice(0, DESCRIBED_MAX);
}

function whenOf(report: ResilienceReport, sightings: readonly ReportedWeakness[]): ResilienceMessage[] {
  if (sightings.some(needsNoFault)) return [message('resilience.when.always')];
  const subjectOf = ({ edge, fault }: ReportedWeakness): string =>
    fault === 'restarted' ? edge.to : edgeLabel(report, edge);
  const checks = [...Map.groupBy(sightings, (one) => `${one.fault} ${subjectOf(one)}`).values()];
  const cutsIn = (group: readonly ReportedWeakness[]): CutPoint[] =>
    group.flatMap((one) => one.circumstances?.cuts ?? []);
  const located = checks.flatMap((group) => group.slice(0, 1).flatMap((one) => whenCut(subjectOf(one), cutsIn(group))));
  const rest = checks.flatMap((group) => (cutsIn(group).length > 0 ? [] : group.slice(0, 1)));
  const byFault = [...Map.groupBy(rest, ({ fault }) => fault)].map(([fault, group]) => {
    // With a single check, the description has the count already.
    const { count = 0, total = 0 } =
      (checks.length > 1 && group.length === 1 && group[0]?.proof && group[0].said.values) || {};
    return message(`resilience.when.${fault}`, {
      names: group.map(subjectOf).join(', '),
      number: group.length,
      count,
      total,
    });
  });
  return [...located, ...byFault];
}

/** Describes the first of the calls, and names the next. */
function whenCut(names: string, cuts: readonly CutPoint[]): ResilienceMessage[] {
  const [first] = cuts;
  if (first === undefined) return [];
  const { name, after = 'none' } = first;
  const sides = distinct(
    cuts.filter((cut) => cut.name === name && cut.after === first.after),
    ({ lost }) => lost,
  );
  const sum = (field: 'count' | 'total'): number => sides.reduce((all, side) => all + side[field], 0);
  const others = distinct(cuts.map((cut) => cut.name)).slice(1);
  const listed =
    others.length > CALLS_NAMED_MAX
      ? [...others.slice(0, CALLS_NAMED_MAX), `+${others.length - CALLS_NAMED_MAX}`]
      : others;
  const lost = sides.length > 1 ? 'both' : first.lost;
  return [
    message('resilience.when.call', {
      names,
      name,
      after,
      lost,
      count: sum('count'),
      total: sum('total'),
      others: listed.join(', ') || 'none',
    }),
  ];
}

function logOf(weaknesses: readonly ReportedWeakness[]): Pick<Finding, 'log' | 'logNotes'> {
  const located = weaknesses.filter(({ circumstances }) => circumstances?.cuts);
  const lists = (located.length > 0 ? located : weaknesses).map(({ circumstances }) => circumstances?.log);
  // Each weak spot's best line comes before any second best.
  const lines = lists
    .flatMap((list = []) => list.map((line, rank) => ({ line, rank })))
    .toSorted((a, b) => a.rank - b.rank);
  const log = distinct(
    lines.map(({ line }) => line),
    ({ source, key }) => source ?? key,
  ).slice(0, LOG_LINES_MAX);
  const names = distinct(weaknesses.map(serviceOf)).join(', ');
  const codes = weaknesses.flatMap(({ edge, circumstances }) =>
    circumstances?.codes && !isService(edge)
      ? message('resilience.log.codes', { names: edge.to, codes: circumstances.codes.join(', ') })
      : [],
  );
  const isSilent = lists.every((list) => list?.length === 0);
  return { log, logNotes: [...(isSilent ? [message('resilience.log.nothing', { names })] : []), ...codes.slice(0, 1)] };
}

function fixOf(sightings: readonly ReportedWeakness[]): ResilienceMessage[] {
  // A kind's general advice adds nothing to a specific one.
  const specific = sightings.filter(
    ({ kind, remedy }, index) => index === 0 || remedy.text !== `resilience.remedy.${kind}`,
  );
  const remedies = distinct(
    specific.map(({ remedy }) => remedy),
    ({ text }) => text,
  );
  return [...withoutOverlap(remedies), ...sightings.slice(0, 1).flatMap((one) => releaseHint(one) ?? [])];
}

function settingsOf(
  report: ResilienceReport,
  weaknesses: readonly ReportedWeakness[],
): Pick<Finding, 'settings' | 'moreSettings'> {
  const all = distinct(
    weaknesses
      .filter((one) => culpritOf(one) === one.edge.from)
      .flatMap((one) => adviceFor(report, one).map((advice) => ({ advice, service: one.edge.from }))),
    ({ advice, service }) => `${service} ${advice.setting}`,
  );
  const first = distinct(
    all.filter(({ advice }) => !advice.isPresent),
    ({ service }) => service,
  );
  const merged = (some: typeof all): ServiceSetting[] =>
    [...Map.groupBy(some, ({ advice }) => advice.setting).values()].flatMap((group) =>
      group.slice(0, 1).map(({ advice }) => ({ ...advice, services: group.map(({ service }) => service) })),
    );
  return { settings: merged(first), moreSettings: merged(all.filter((one) => !first.includes(one))) };
}

const stripsOf = (report: ResilienceReport, sightings: readonly ReportedWeakness[]): Finding['strips'] =>
  checksOf(report)
    .flatMap(({ cell }) => cell.strips ?? [])
    .filter(({ request, from, to }) =>
      sightings.some(
        ({ fault, edge, proof }) =>
          fault === 'cut' && edge.from === from && edge.to === to && proof?.request === request,
      ),
    );
