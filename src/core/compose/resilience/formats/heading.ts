/** How every format of a report begins. Pure. */
import { edgeText } from '../edge.ts';
import type { Outcome } from '../baseline/outcome.ts';
import { fixesOf, unconfirmedIn } from '../result/comparison.ts';
import { headlineOf, untestedFindingsOf } from '../result/coverage.ts';
import type { Fix, Unconfirmed } from '../result/fix.ts';
import type { ResilienceReport } from '../result/report.ts';
import { englishText, joinMessages } from '../texts/texts.ts';

export type Heading = {
  /** A run that has retested a part of the findings can exit with 0, and yet the project has not passed. */
  verdict: 'passed' | 'weak spots remain' | 'failed' | 'inconclusive';
  headline: string;
  retest: string[];
};

export function headingOf(report: ResilienceReport, outcome: Outcome): Heading {
  const ofSuccess = untestedFindingsOf(report).length > 0 ? 'weak spots remain' : 'passed';
  return {
    verdict: outcome === 'done' ? ofSuccess : outcome,
    headline: headlineOf(report),
    retest: retestLines(report),
  };
}

export const fixLine = ({ edge, fault, now, was }: Fix): string =>
  `Fixed: ${edgeText(edge)}, ${fault}: ${englishText(now)} (was: ${englishText(was)}).`;

export const unconfirmedLine = ({ edge, fault, was, reason }: Unconfirmed): string =>
  `Fix not confirmed: ${edgeText(edge)}, ${fault}: ${englishText(reason)} (was: ${englishText(was)}).`;

/** What became of the weak spots of the run before. */
export const retestLines = (report: ResilienceReport): string[] => [
  ...fixesOf(report).map(fixLine),
  ...(report.writes ?? []).flatMap(({ request, cells }) =>
    cells.flatMap(({ fault, cleared }) =>
      cleared ? `Partly fixed: ${request}, ${fault}: it no longer shows when ${joinMessages(cleared)}.` : [],
    ),
  ),
  ...unconfirmedIn(report).map(unconfirmedLine),
  ...untestedFindingsOf(report)
    .filter(({ writes }) => !unconfirmedIn(report).some(({ edge }) => writes?.requests.includes(edge.from)))
    .map(({ title, seen }) => `Not tested again: ${englishText(title)}: ${joinMessages(seen.slice(0, 1))}.`),
];
