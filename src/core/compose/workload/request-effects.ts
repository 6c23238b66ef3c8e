/** Says from a request's calls whether it stores data, before any copy of it is sent. Pure. */
import { OUTSIDE } from '../../shared/services/traffic.ts';
import type { ObservedRequest } from '../project/requests.ts';
import { isDatabase } from '../resilience/facts/calls.ts';

type Call = Pick<ObservedRequest, 'to' | 'port' | 'protocol' | 'command' | 'statement' | 'write' | 'isTouch'>;

const MIN_LOGGED_READS = 3;
const MAIL_PORTS = [25, 465, 587, 1025, 2525];
const SESSION_TABLE = /(?:^|[\s._])(?:sessions?|cache)(?:_?(?:data|store|entries|attributes))?$/i;
const TOKEN_TABLE = /^UPDATE .*tokens?$/i;
const WHOLE_ROW_COLUMNS = 5;
const DNS_PORT = 53;

function touchesSession({ command, statement = '', write, isTouch }: Call): boolean {
  // Some libraries write every column of a token's row to note its use.
  const rewritesToken =
    TOKEN_TABLE.test(command ?? '') &&
    write === 'idempotent' &&
    statement.split(/= ?[?$]/).length > WHOLE_ROW_COLUMNS + 1;
  return isTouch === true || rewritesToken || SESSION_TABLE.test(command ?? '');
}

/** Whether a call leaves the project with an unknown effect: even a GET may cost money. A hosted store's calls are known. */
export const callsOutside = ({ to, port, protocol }: Call): boolean =>
  to === OUTSIDE && port !== DNS_PORT && !isDatabase(protocol) && protocol !== 'redis' && protocol !== 'memcached';

/** The calls that may leave something behind. A touched session, a filled cache and a rate limiter's counter do not. */
export function storingCalls<One extends Call>(calls: readonly One[]): One[] {
  const expires = calls.some(({ command }) => /^P?EXPIRE/.test(command ?? ''));
  return calls.filter((call) => {
    const { protocol, command, write, port } = call;
    if (MAIL_PORTS.includes(port) || callsOutside(call)) return true;
    if (write === undefined || protocol === 'memcached') return false;
    if (protocol === 'redis') return write === 'once' && !(expires && /INCR|DECR/.test(command ?? ''));
    // Services also read with POST. What one of them stores shows in its own calls.
    if (/^(?:http|fastcgi)/.test(protocol)) return !command?.startsWith('POST');
    return !touchesSession(call);
  });
}

/** The commands of an access log: most reads make them, each by itself. `byRead` has the calls of each kind of read. */
export function accessLogOf(byRead: readonly (readonly Call[])[]): Call['command'][] {
  const active = byRead.filter(({ length }) => length > 0);
  const inserts = [...new Set(active.flat())].filter(({ command }) => /^insert /i.test(command ?? ''));
  return [...Map.groupBy(inserts, ({ command }) => command)].flatMap(([command, same]) => {
    const reads = Math.min(
      same.length,
      active.filter((calls) => calls.some((call) => call.command === command)).length,
    );
    return reads >= MIN_LOGGED_READS && 2 * reads > active.length ? [command] : [];
  });
}

export const beginsByDeleting = (calls: readonly Call[]): boolean =>
  /^delete\b/i.test(storingCalls(calls)[0]?.command ?? '');
