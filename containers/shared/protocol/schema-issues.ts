/** Turns schema validation issues into messages for users who do not know the schema. */
import type { z } from 'zod';

const TYPES: Record<string, string> = {
  string: 'text',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  object: 'an object {…}',
  undefined: 'nothing',
};

/** Returns the first issue. For a union, descends into the branch with the fewest issues. */
export function firstIssue(
  issues: readonly z.core.$ZodIssue[],
  at: readonly PropertyKey[] = [],
): { path: PropertyKey[]; issue: z.core.$ZodIssue } | null {
  const [issue] = issues;
  if (issue === undefined) return null;
  const path = [...at, ...issue.path];
  if (issue.code !== 'invalid_union' || issue.errors.length === 0) return { path, issue };
  const nearest = issue.errors.reduce((best, errors) => (errors.length < best.length ? errors : best));
  return firstIssue(nearest, path) ?? { path, issue };
}

/** Describes a type mismatch, such as `is missing` or `must be a number, not text`. Returns null for other issues. */
export function typeIssue(issue: z.core.$ZodIssue): string | null {
  const received = issue.code === 'invalid_type' ? /received (\w+)$/.exec(issue.message)?.[1] : undefined;
  if (issue.code !== 'invalid_type' || received === undefined) return null;
  if (received === 'undefined') return 'is missing';
  return `must be ${TYPES[issue.expected] ?? issue.expected}, not ${TYPES[received] ?? received}`;
}

/** Formats the first issue, such as `nom_worker is missing`. `at` is the path of the validated value. */
export function describeIssues(issues: readonly z.core.$ZodIssue[], at: readonly PropertyKey[] = []): string {
  const first = firstIssue(issues, at);
  if (first === null) return 'not valid';
  const where = first.path.map(String).join('.');
  const typeMismatch = typeIssue(first.issue);
  if (typeMismatch !== null) return `${where === '' ? 'the body' : where} ${typeMismatch}`;
  return where === '' ? first.issue.message : `${where}: ${first.issue.message}`;
}
