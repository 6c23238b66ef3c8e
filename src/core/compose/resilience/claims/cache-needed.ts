/** Claim: requests work without a cache, because the caller falls back to the source of the data. */
import { edgeOf } from '../edge.ts';
import { isDatabase, isHousekeeping, nameOf } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import type { Normal } from '../facts/normal.ts';
import { isFailing, namesOf } from '../facts/operations.ts';
import { keyOfCall, type Usage } from '../facts/usage.ts';
import { isWriteRequest } from '../facts/writes.ts';
import { message } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { holds, notApplicable, violated, type Claim, type Result } from './claim.ts';

/** Redis commands typical of a cache. Queues and counters use others. */
const CACHE_COMMANDS = /^(?:GET|MGET|SET|SETEX|PSETEX|SETNX|GETEX|DEL|UNLINK|EXISTS|EXPIRE|PEXPIRE|TTL|PTTL)\b/;

function worksWithoutCache({ edge, usage, upstream, normal, calls }: CheckFacts): Result {
  if (!isCache(usage)) return notApplicable('the callee is not used like a cache');
  // Without a source there is nothing to fall back to: the callee is then the primary store.
  const hasSource = normal.usages.some((other) => other.from === edge.from && other.to !== edge.to && isSource(other));
  if (!hasSource) return notApplicable('the caller has no other source of data');
  if (upstream.length === 0) return notApplicable('no request uses the cache');
  const editors = editorsOf(normal, usage);
  const failing = upstream.filter(
    ({ result, failed, begun }) =>
      isFailing(result) && (failed.length > 0 ? failed : begun).some((one) => !editors.has(kindOf(one))),
  );
  if (failing.length === 0) return holds(upstream.flatMap(({ ended }) => ended));
  const names = namesOf(failing.map(({ result }) => result));
  const examples = [...(failing[0]?.begun.slice(0, 1) ?? []), ...calls.slice(0, 1)];
  return violated(message('resilience.weak.cache-needed', { ...edgeOf(edge), names }), 'operations', examples);
}

/** GraphQL's reads and writes share a name. */
const kindOf = (request: Call): string | number => request.own ?? keyOfCall(request);

/** The write requests that invalidate or replace entries. They are right to fail, or the cache would be stale. */
function editorsOf({ trees }: Normal, { calls }: Usage): Set<string | number> {
  const byRequest = Map.groupBy(calls, (call) => trees.pathOf(call).at(-1) ?? call);
  const edits = ([request, made]: [Call, Call[]]): boolean =>
    isWriteRequest(nameOf(request)) &&
    (made.some((call) => /^(?:DEL|UNLINK)/i.test(nameOf(call))) || !made.some((call) => /^M?GET/i.test(nameOf(call))));
  const byKind = Map.groupBy(byRequest, ([request]) => kindOf(request));
  return new Set([...byKind].flatMap(([kind, group]) => (2 * group.filter(edits).length > group.length ? kind : [])));
}

function isCache({ protocol, calls }: Usage): boolean {
  const commands = calls.filter((call) => call.command !== null && !isHousekeeping(call)).map(nameOf);
  const hasCacheCommands =
    commands.some((name) => /^M?GET/.test(name)) && commands.every((name) => CACHE_COMMANDS.test(name));
  return protocol === 'memcached' || (protocol === 'redis' && hasCacheCommands);
}

/** An idle connection to a database counts, because a warm cache leaves it unused. */
const isSource = ({ protocol, calls }: Usage): boolean =>
  isDatabase(protocol) || calls.some((call) => nameOf(call).startsWith('GET /'));

export const cacheNeeded: Claim = {
  kind: 'cache-needed',
  faults: ['refused'],
  evaluate: worksWithoutCache,
  texts: {
    'resilience.title.cache-needed': ['Cache without fallback', 'Cache sans repli', 'Caché sin alternativa'],
    'resilience.kind.cache-needed': ['needs its cache', 'dépend de son cache', 'depende de su caché'],
    'resilience.weak.cache-needed': [
      '{names} fails without {to}, which is used like a cache',
      '{names} échoue sans {to}, utilisé comme un cache',
      '{names} falla sin {to}, que se usa como una caché',
    ],
    'resilience.remedy.cache-needed': [
      'If it is only a cache, fall back to the source of the data when it is unavailable.',
      'Si ce n’est qu’un cache, lisez la source des données quand il est indisponible.',
      'Si solo es una caché, lea de la fuente de datos cuando no esté disponible.',
    ],
  },
};
