/** Detects a caller that fails without its cache instead of falling back to the data source. Pure. */
import type { ObservedRequest } from '../compose/requests.ts';
import type { Finding } from './check.ts';
import { startedIn, isOnEdge, type Evidence } from './evidence.ts';
import { isFailing, namesOf, type OperationResult } from './operations.ts';
import { message } from './messages.ts';

/** Redis commands typical of a cache. Queues and counters use others. */
const CACHE_COMMANDS = /^(GET|MGET|SET|SETEX|PSETEX|SETNX|GETEX|DEL|UNLINK|EXISTS|EXPIRE|PEXPIRE|TTL|PTTL)\b/;
/** Redis commands that clients send when they connect. They say nothing about what the server is used for. */
const HANDSHAKE_COMMANDS = /^(HELLO|CLIENT|AUTH|SELECT|PING|INFO|COMMAND|ECHO)\b/;

export function findRequiredCache(evidence: Evidence, operations: readonly OperationResult[]): Finding[] {
  const { edge, before, requests } = evidence;
  // Count stalled operations as failing too. Some clients keep reconnecting to the cache while the upstream request
  // waits.
  const failing = operations
    .filter(isFailing)
    // Ignore the caller's own calls to the cache, which always fail during the fault. Only the effect on the caller's
    // clients matters.
    .filter(({ from, to }) => from !== edge.from || to !== edge.to);
  const requestsBefore = startedIn(requests, before);
  const calls = requestsBefore.filter((request) => isOnEdge(edge, request));
  const isCache = calls.some(({ protocol }) => protocol === 'memcached') || isRedisCache(calls);
  // Require that the caller also reads from another service. Otherwise it has nothing to fall back to, and the callee
  // is its primary store rather than a cache.
  const hasSource = requestsBefore.some((call) => call.from === edge.from && call.to !== edge.to && readsData(call));
  if (failing.length === 0 || !isCache || !hasSource) return [];
  const description = message('resilience.weak.cache-needed', { names: namesOf(failing), to: edge.to });
  return [{ kind: 'cache-needed', description }];
}

const DATABASES: ReadonlySet<string> = new Set(['postgres', 'mysql', 'mongodb']);
const readsData = ({ protocol, command }: ObservedRequest): boolean =>
  DATABASES.has(protocol) || (protocol.startsWith('http') && command?.startsWith('GET ') === true);

function isRedisCache(calls: readonly ObservedRequest[]): boolean {
  const commands = calls
    .filter(({ protocol }) => protocol === 'redis')
    .flatMap(({ command }) => (command === null || HANDSHAKE_COMMANDS.test(command) ? [] : command));
  return (
    commands.some((command) => /^M?GET/.test(command)) && commands.every((command) => CACHE_COMMANDS.test(command))
  );
}
