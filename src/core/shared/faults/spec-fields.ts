/** Schema fields that several kinds of faults share. */
import { z } from 'zod';
import { FAULT_MS_MAX } from '#protocol/faults.ts';
import { DELAY_MS_MAX } from '#protocol/message-effects.ts';
import { duration } from '../input/value-schemas.ts';

const between = (min: number, max: number, error: string) =>
  z.number({ error }).min(min, { error }).max(max, { error });

export const nodes = z
  .array(z.string().min(1).max(100))
  .max(1_000)
  .transform((names) => [...new Set(names)]);
export const FAULT_MS_MIN = 1_000;
export const forMs = between(FAULT_MS_MIN, FAULT_MS_MAX, 'must be from 1 s to 1 h');
export const delayMs = between(0, DELAY_MS_MAX, 'must be from 0 to 60 s');
export const addedMs = between(1, DELAY_MS_MAX, 'must be from 1 ms to 60 s');
export const ratio = between(0, 1, 'must be from 0 to 100 %');

/** The scenario step field of a fault that has a duration. */
export const lasting = { for: duration('The fault expires after this time.').prefault('30s') };
export const oneWay = (description: string) => z.boolean().default(false).describe(description);

/** Formats node names for a scenario step: a single name is written without a list. */
export const writeNames = (names: readonly string[]): string | readonly string[] =>
  names.length === 1 ? (names[0] ?? '') : names;
