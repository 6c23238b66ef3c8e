/** The cases of the corpus: each folder of `public-bugs` that has an `expected.json`. Its README describes the format. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { readRecording } from '#main/compose/resilience/recording-file.ts';

export const CORPUS = path.join(import.meta.dirname, '../public-bugs');
export const RECORDINGS = path.join(CORPUS, 'recordings');

export const HALVES = ['old', 'new'] as const;
export type Half = (typeof HALVES)[number];

const texts = z.array(z.string().min(1)).min(1);
const finding = z.strictObject({ what: z.string(), at: texts, damage: texts });
const defect = finding.extend({
  faults: texts,
  source: z.url().optional(),
  known: z.strictObject({ result: z.enum(['missed', 'review']), why: z.string() }).optional(),
});
const knownResults = z.array(z.strictObject({ at: z.string(), why: z.string() })).default([]);
const expected = z.strictObject({
  about: z.string(),
  args: texts.optional(),
  defects: z.array(defect).min(1),
  otherDefects: z.array(finding).default([]),
  falseAlarms: knownResults,
  noVerdict: knownResults,
});

export type Defect = z.infer<typeof defect>;
export type Case = z.infer<typeof expected> & { name: string };
export type Reports = Partial<Record<Half, ResilienceReport>>;

export function readCase(name: string): Case {
  const file = path.join(CORPUS, name, 'expected.json');
  if (!existsSync(file)) throw new Error(`${name} is none of ${caseNames().join(', ')}`);
  const parsed = expected.safeParse(JSON.parse(readFileSync(file, 'utf8')));
  if (!parsed.success) throw new Error(`${file}:\n${z.prettifyError(parsed.error)}`);
  return { name, ...parsed.data };
}

export const caseNames = (): string[] =>
  globSync('*/expected.json', { cwd: CORPUS })
    .map((file) => path.dirname(file))
    .toSorted();

export const recordingOf = (name: string, half: Half, folder = RECORDINGS): string =>
  path.join(folder, `${name}-${half}.jsonl.gz`);

export const replayFile = (file: string): ResilienceReport => replay(readRecording(readFileSync(file), file));

/** Evaluates the recorded halves of a case with the current source. */
export const replayCase = (name: string, folder = RECORDINGS): Reports =>
  Object.fromEntries(
    HALVES.flatMap((half) => {
      const file = recordingOf(name, half, folder);
      return existsSync(file) ? [[half, replayFile(file)]] : [];
    }),
  );
