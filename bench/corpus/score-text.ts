/** Scores as text: lines for the terminal, and the generated table of the corpus's README. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { CORPUS, type Case } from './cases.ts';
import { deviationsOf, totalsOf, type Score, type Totals } from './score.ts';

export const README = path.join(CORPUS, 'README.md');
const GENERATED = /(?<=<!-- generated: start -->\n)[^]*(?=<!-- generated: end -->)/;

export function summaryOf(totals: Totals): string {
  const { found, defects_to_review, missed, false_alarms, no_verdict, fixed_to_review, fixed_writes } = totals;
  return [
    `${found} found, ${defects_to_review} to review, ${missed} missed`,
    `false alarms: ${false_alarms}`,
    `no verdict: ${no_verdict}`,
    `fixed writes to review: ${fixed_to_review} of ${fixed_writes}`,
  ].join('; ');
}

/** The summary of a case, and everything in it that is not a found defect or a passed write. */
export function describeScore(score: Score): string {
  const details = [
    ...score.defects.flatMap(({ defect: { at, what }, result }) =>
      result === 'found' ? [] : `${result}: ${at.join(', ')}: ${what}`,
    ),
    ...score.falseAlarms.map(({ half, label }) => `false alarm: ${label} (${half})`),
    ...score.noVerdict.map(({ half, label }) => `no verdict: ${label} (${half})`),
    ...score.reviews.map((label) => `review: ${label} (new)`),
    ...deviationsOf(score).map((deviation) => `UNEXPECTED: ${deviation}`),
  ];
  return [`${score.case.name}: ${summaryOf(totalsOf([score]))}`, ...details].join('\n  ');
}

/** Links to the public reports, each named after its repository. */
const creditsOf = ({ defects }: Case): string =>
  [...new Set(defects.flatMap(({ source }) => source ?? []))]
    .map((source) => `[${new URL(source).pathname.split('/')[2]}](${source})`)
    .join(', ');

function figuresOf(scores: readonly Score[]): (string | number)[] {
  const totals = totalsOf(scores);
  const reviews = totals.fixed_writes === 0 ? '' : `${totals.fixed_to_review} of ${totals.fixed_writes}`;
  return [totals.found, totals.defects_to_review, totals.missed, totals.false_alarms, totals.no_verdict, reviews];
}

/** A case without a score keeps its row, for the credits. */
export function scoreTable(cases: readonly Case[], scores: readonly Score[]): string {
  const header = ['Case', 'Found', 'To review', 'Missed', 'False alarms', 'No verdict', 'Fixed writes to review'];
  const rows = cases.map((one) => {
    const own = scores.filter((score) => score.case.name === one.name);
    const figures = own.length > 0 ? figuresOf(own) : ['not recorded', '', '', '', '', ''];
    return [`[${one.name}](${one.name}/expected.json)`, ...figures, creditsOf(one)];
  });
  return [
    [...header, 'Public reports'],
    [...header, ''].map(() => '---'),
    ['**Total**', ...figuresOf(scores), ''],
    ...rows,
  ]
    .map((cells) => `| ${cells.join(' | ')} |\n`)
    .join('');
}

/** The README's text, with this table in place of its own. */
export const readmeWith = (table: string): string => readFileSync(README, 'utf8').replace(GENERATED, () => table);
