/** The lesson of a scenario: a question before the run, and an explanation after it. */
import { z } from 'zod';
import { typeIssue } from '#protocol/schema-issues.ts';
import { numberOrText } from '../input/value-schemas.ts';

const lessonText = z.strictObject({
  name: z.string().min(1).max(200).optional().describe('The name of the scenario in this language.'),
  topic: z.string().min(1).max(60).optional().describe('A word or two. The list groups scenarios by topic.'),
  predict: z.string().min(1).max(1_000).describe('A question to answer before the run.'),
  choices: z
    .array(z.union([z.string().min(1).max(300), z.number().transform(String)]))
    .min(2)
    .max(5)
    .describe('Two to five possible answers.'),
  result: z
    .string()
    .min(1)
    .max(1_000)
    .optional()
    .describe(
      'A sentence with measured values, such as {errors}, {p95} or {lost}. {p95#2} is the second p95 that is expected.',
    ),
  explain: z.string().min(1).max(3_000).describe('What happened, and why; shown after the run.'),
});

/**
 * The schema of `lesson`. Its texts appear either directly under `lesson` or once per language. In the parsed result,
 * `en` is always set and is the fallback for the other languages.
 */
export const lessonSchema = lessonText
  .partial()
  .extend({
    answer: numberOrText(z.int().min(1).max(5)).describe('The number of the right choice.'),
    en: lessonText.optional(),
    fr: lessonText.optional(),
    es: lessonText.optional(),
  })
  .transform(({ answer, en, fr, es, ...direct }, context) => {
    const refuse = (path: PropertyKey[], message: string): never => {
      context.issues.push({ code: 'custom', path, message, input: direct });
      return z.NEVER;
    };
    const [directKey] = Object.keys(direct);
    if (directKey !== undefined && en !== undefined) return refuse([directKey], 'belongs under en');
    const fallback = lessonText.safeParse(directKey === undefined ? (en ?? fr ?? es ?? {}) : direct);
    if (!fallback.success) {
      const [issue] = fallback.error.issues;
      return refuse(issue?.path ?? [], (issue && typeIssue(issue)) ?? 'is missing');
    }
    const count = Math.min(...[fallback.data, fr, es].map((text) => text?.choices.length ?? Infinity));
    if (answer > count) return refuse(['answer'], `there are only ${count} choices`);
    return { answer, en: fallback.data, fr, es };
  });
export type Lesson = z.output<typeof lessonSchema>;

/**
 * Matches a placeholder in a lesson's result sentence: `{p95}`, `{p95#2}` (the second p95 expectation) or `{1}` (the
 * first measured value of any metric).
 */
export const PLACEHOLDER = /\{(?:(\d)|([a-z][a-z\d.-]*)(?:#(\d+))?)\}/g;
