/**
 * Presents the result of a scenario run for teaching: fills in the lesson's result sentence, and renders an HTML sheet.
 */
import { escapeText, htmlPage, section, table } from '../html-page.ts';
import type { CheckResult, ScenarioResult } from './scenario-result.ts';
import { type Lesson, PLACEHOLDER } from './lesson-schema.ts';

/** Whether the scenario ran at all; false if the system under test could not be opened or never became ready. */
export const hasRun = ({ judged }: Pick<ScenarioResult, 'judged'>): boolean =>
  !judged.some(({ expected, verdict }) => expected.kind === 'open' && verdict !== 'pass');

/**
 * Returns the checks of measured values, in report order: percentiles, errors, detection, recovery, then those limited
 * to a time range (`during`).
 */
export const figuresOf = (judged: readonly CheckResult[]): CheckResult[] =>
  judged.filter(({ expected }) => expected.kind === 'figure');

/**
 * Fills in the placeholders of a lesson's result sentence. Returns null if a value is missing.
 * - `{errors}`, `{p95}`: the measured value of that metric.
 * - `{p95#2}`: the value from the second check of p95.
 * - `{1}`: the value from the first check of any metric.
 * - `{lost}`, `{acknowledged}`: the counts of a guarantee.
 */
export function resultSentence(
  template: string,
  judged: readonly CheckResult[],
  describe: (one: CheckResult) => string,
): string | null {
  const figures = figuresOf(judged);
  let isComplete = true;
  const sentence = template.replace(PLACEHOLDER, (text, position?: string, name?: string, nth?: string) => {
    const indexAmongNamed = Number(nth ?? 1) - 1;
    const guaranteeCounts = judged.flatMap((check) => check.counts ?? []);
    if ((name === 'lost' || name === 'acknowledged') && guaranteeCounts.length > 0) {
      const count = guaranteeCounts[indexAmongNamed]?.[name] ?? null;
      isComplete &&= count !== null;
      return String(count);
    }

    const named = figures.filter(({ expected }) => expected.kind === 'figure' && expected.figure === name);
    // Leave a placeholder such as `{p95}` as it is if the scenario has no expectation for that metric.
    if (position === undefined && named.length === 0) return text;
    const figure = position === undefined ? named[indexAmongNamed] : figures[Number(position) - 1];
    const measuredValue = figure?.found?.value ?? null;
    if (figure !== undefined && measuredValue !== null) return describe(figure);
    isComplete = false;
    return text;
  });
  return isComplete ? sentence : null;
}

export const lessonTextIn = (lesson: Lesson, language: 'en' | 'fr' | 'es'): Lesson['en'] =>
  lesson[language] ?? lesson.en;

type LessonSheet = {
  title: string;
  person: string;
  when: string;
  question: string | null;
  /** Label and value pairs, such as the user's prediction of the result. */
  facts: readonly (readonly [string, string])[];
  /** Results of the run, one sentence each. */
  findings: readonly string[];
  explanation: string | null;
  head: readonly string[];
  rows: readonly (readonly string[])[];
};

/**
 * Renders a lesson's results as HTML. `page` is a complete document; `body` is the content alone, for embedding in
 * another page.
 */
export function lessonHtml(sheet: LessonSheet): { page: string; body: string } {
  const { title, person, when, question, facts, findings, explanation, head, rows } = sheet;
  const paragraph = (text: string | null): string => (text === null ? '' : `<p>${escapeText(text)}</p>`);
  const body = [
    `<h1>${escapeText(title)}</h1>`,
    paragraph([person.trim(), when].filter(Boolean).join(', ')),
    paragraph(question),
    ...facts.map(([name, value]) => section(name, paragraph(value))),
    ...findings.map((finding) => `<p class="verdict">${escapeText(finding)}</p>`),
    paragraph(explanation),
    table(head, rows, false),
  ];
  return { page: htmlPage([title, person.trim()].filter(Boolean).join(': '), body), body: body.join('\n') };
}
