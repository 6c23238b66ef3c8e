import { OrreryError } from '#protocol/errors.ts';

const CODES: ReadonlySet<string> = new Set([
  'starting',
  'outcome-unknown',
  'deadline-exceeded',
  'too-many',
  'overloaded',
]);

/** Whether a request failed because the master is away, or has no room at the moment. */
export const isTransient = (error: unknown): boolean => error instanceof OrreryError && CODES.has(error.code);
