/** Checks that a guarantee's targets and requests fit together, so that nothing is sent in the wrong protocol. */
import { splitCommand } from './redis-command.ts';
import { parameterize } from './sql-statement.ts';
import {
  type GuaranteeProtocol,
  parseTargetAddress,
  protocolOf,
  protocolOfTarget,
  schemeOf,
} from './target-address.ts';

const SQL = /^(?:INSERT INTO|UPSERT INTO|UPDATE \S+ SET|DELETE FROM|CREATE TABLE|SELECT \D)/;

export const isDatabase = (protocol: GuaranteeProtocol | undefined): boolean =>
  protocol === 'postgres' || protocol === 'mongodb';

/** Returns what is wrong with the targets, or null. */
export function targetProblem(targets: readonly string[]): string | null {
  const unsupported = targets.find((target) => schemeOf(target) !== undefined && !protocolOfTarget(target));
  if (unsupported !== undefined)
    return `${schemeOf(unsupported)}:// is not supported; use http://, https://, redis://, postgres:// or mongodb://`;
  const protocols = new Set(targets.map(protocolOfTarget));
  if (![...protocols].some(isDatabase)) return null;
  if (protocols.size > 1) return 'all targets need the same scheme';
  // Reject a query string. A `?` that comes before an `@` is allowed, because it is part of the password.
  if (targets.some((target) => target.includes('?') && !/\?.*@/.test(target)))
    return 'options after ? are not supported; put a write or read concern in the command';
  return targets.every((target) => parseTargetAddress(target) !== null)
    ? null
    : 'write one service per target, like postgres://user:password@db:5432/shop or mongodb://leader/shop';
}

/** Returns what is wrong with a request to these targets, or null. */
export function requestProblem(targets: readonly string[], request: string): string | null {
  const protocol = protocolOf(targets, request);
  const isHttpRequest = /^[A-Z]+ +\/(?!\*)/.test(request);
  const nonHttpTarget = targets.find((target) => (protocolOfTarget(target) ?? 'http') !== 'http');
  if (isHttpRequest && nonHttpTarget !== undefined)
    return `this is an HTTP request, but the target is ${schemeOf(nonHttpTarget)}://`;
  if (protocol === 'postgres')
    return parameterize(request) === null
      ? '{key} and {value} can only stand for values, or be in a plain string'
      : null;
  if (protocol === 'mongodb')
    return isJsonObject(request) ? null : 'write a command as JSON, like {"find": "items", "filter": {"key": "{key}"}}';
  if (SQL.test(request)) return 'SQL needs a postgres:// target';
  if (request.trimStart().startsWith('{')) return 'a MongoDB command needs a mongodb:// target';
  if (!/^[A-Z]+ +\S/.test(request)) return 'write a method and a path, like PUT /settings/{key}, or a Redis command';
  return protocol === 'redis' && splitCommand(request) === null ? 'a quote is not closed' : null;
}

function isJsonObject(text: string): boolean {
  try {
    return text.trimStart().startsWith('{') && Object.keys(JSON.parse(text) as object).length > 0;
  } catch {
    return false;
  }
}
