/** Interprets the result of a Redis, SQL or MongoDB command that a store client ran in a project's network. */
import type { CommandResult } from '#protocol/store-client.ts';
import type { RequestDescription } from './guarantee.ts';
import { listText, type ParsedResponse, type RequestRole, shortened, valuesIn } from './request-text.ts';

export function parseCommandResult(
  description: RequestDescription,
  role: RequestRole,
  result: CommandResult,
): ParsedResponse {
  if (result.status !== 'ok')
    return { outcome: { kind: result.status === 'unknown' ? 'unknown' : 'refused' }, note: shortened(result.error) };
  const problem = mongoResponseProblem(result.value);
  if (problem !== null) return { outcome: { kind: 'unknown' }, note: problem };
  if (role === 'write') return { outcome: { kind: 'done', values: [] }, note: 'acknowledged' };
  // Flatten SQL rows and nested Redis replies into one list. Keep the structure if the request has a `value` path,
  // which selects from it.
  const isFlattened = description.value === undefined && Array.isArray(result.value);
  const json = JSON.stringify(isFlattened ? [result.value].flat(Infinity) : (result.value ?? null));
  const values = valuesIn(description, role, json);
  // On failure, `valuesIn` returns the reason as a string.
  if (typeof values === 'string') return { outcome: { kind: 'unknown' }, note: values };
  const emptyNote = description.value === undefined ? 'nothing' : `nothing at ${description.value}: ${shortened(json)}`;
  return { outcome: { kind: 'done', values }, note: listText(values) || emptyNote };
}

type MongoResult = {
  writeErrors?: { errmsg?: string }[];
  writeConcernError?: { errmsg?: string };
  cursor?: { id?: unknown };
};

/** MongoDB reports failed writes and partial reads inside a successful response. Returns the problem, or null. */
function mongoResponseProblem(value: unknown): string | null {
  if (typeof value !== 'object' || value === null) return null;
  const { writeErrors, writeConcernError, cursor } = value as MongoResult;
  const error = writeErrors?.[0] ?? writeConcernError;
  if (error !== undefined) return shortened(error.errmsg ?? 'write error');
  const hasMoreBatches = cursor?.id !== undefined && cursor.id !== 0 && cursor.id !== '0';
  return hasMoreBatches ? 'the result has more than one batch: raise `batchSize`' : null;
}
