/** Claim: requests work without a cache, because the caller falls back to the source of the data. */
import { edgeOf } from '../edge.ts';
import { isDatabase, isHousekeeping, nameOf } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { isFailing, namesOf } from '../facts/operations.ts';
import type { Usage } from '../facts/usage.ts';
import { message } from '../message.ts';
import { holds, notApplicable, violated, type Claim, type Result } from './claim.ts';

/** Redis commands typical of a cache. Queues and counters use others. */
const CACHE_COMMANDS = /^(?:GET|MGET|SET|SETEX|PSETEX|SETNX|GETEX|DEL|UNLINK|EXISTS|EXPIRE|PEXPIRE|TTL|PTTL)\b/;

function worksWithoutCache({ edge, usage, upstream, normal, calls }: CheckFacts): Result {
  if (!isCache(usage)) return notApplicable('the callee is not used like a cache');
  // Without a source there is nothing to fall back to: the callee is then the primary store.
  const hasSource = normal.usages.some((other) => other.from === edge.from && other.to !== edge.to && isSource(other));
  if (!hasSource) return notApplicable('the caller has no other source of data');
  if (upstream.length === 0) return notApplicable('no request uses the cache');
  const failing = upstream.filter(({ result }) => isFailing(result));
  if (failing.length === 0) return holds(upstream.flatMap(({ ended }) => ended));
  const names = namesOf(failing.map(({ result }) => result));
  const examples = [...(failing[0]?.begun.slice(0, 1) ?? []), ...calls.slice(0, 1)];
  return violated(message('resilience.weak.cache-needed', { ...edgeOf(edge), names }), 'operations', examples);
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
