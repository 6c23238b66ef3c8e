/** Classifies a request as a write, and says whether repeating it would change the result. Pure. */
import type { TapProtocol, TapWrite } from '../../shared/protocol/tap.ts';
import type { DecodedRequests } from './decoders/decoder.ts';

type Commands = { once?: RegExp; idempotent?: RegExp };

/** A POST to a search or GraphQL endpoint is usually a read. */
const HTTP: Commands = {
  once: /^(?:POST|PATCH) (?!.*\/(?:graphql|_?m?search|query)$)/i,
  idempotent: /^(?:PUT|DELETE) /,
};

/**
 * By command name. A publish is never `once`, because a producer should retransmit. Kafka's Produce is missing, because
 * the decoder cannot tell whether the broker deduplicates it.
 */
const WRITES: Partial<Record<TapProtocol, Commands>> = {
  http: HTTP,
  fastcgi: HTTP,
  // Every gRPC call is a POST, and the decoder does not see an idempotency key.
  http2: { idempotent: /^(?:PUT|DELETE) / },
  redis: {
    once: /^(?:[HZ]?INCR\w*|DECR\w*|[LR]PUSHX?|LINSERT|XADD|APPEND|JSON\.(?:NUMINCRBY|\w+APPEND))$/,
    idempotent:
      /^(?:[MP]?SET(?:EX|NX|BIT|RANGE)?|GETSET|HM?SET(?:NX)?|LSET|(?:S|Z|PF|GEO)ADD|[HX]?DEL|UNLINK|[SZ]REM|S?PUBLISH|JSON\.(?:SET|DEL))$/,
  },
  memcached: { once: /^(?:incr|decr|append|prepend)$/, idempotent: /^(?:set|add|replace|cas|delete|md)$/ },
  smtp: { once: /^message$/ },
  mongodb: { once: /^insert /, idempotent: /^(?:update|delete|findAndModify) /i },
  amqp: { idempotent: /^publish / },
  'amqp-1.0': { idempotent: /^send / },
  mqtt: { idempotent: /^PUBLISH / },
  // Subjects that start with `$` are the server's API, and an inbox receives replies.
  nats: { idempotent: /^PUB (?![$_])/ },
};

/** Returns null for a read, and for a request whose effect is unknown. */
export function writeOf(protocol: TapProtocol, decoded: DecodedRequests, index: number): TapWrite | null {
  const query = decoded.queries?.[index];
  if (query) return sqlWriteOf(query.redacted, query.isTruncated);
  const command = decoded.commands?.[index] ?? '';
  const { once, idempotent } = WRITES[protocol] ?? {};
  const byName = once?.test(command) ? 'once' : idempotent?.test(command) ? 'idempotent' : null;
  return byName === null || decoded.refineWrite === undefined ? byName : decoded.refineWrite(index, byName);
}

const SINGLE_SELECT = /^SELECT [^;]*$/i;
const SQL_WRITE =
  /^[\s(]*(?:INSERT|UPDATE|DELETE|MERGE|REPLACE|WITH\b.*\b(?:(?:INSERT|MERGE) INTO|DELETE FROM|UPDATE\b.*\bSET))\b/i;
const INSERT = /^[\s(]*INSERT\b|^[\s(]*WITH\b.*\bINSERT INTO\b/i;
const GUARDED_INSERT = /\bON (?:CONFLICT|DUPLICATE KEY)\b|\bINSERT (?:\w+ )?IGNORE\b|\bNOT EXISTS\b/i;
/** The schema and table before a column. `EXCLUDED` stays, because it names the new row. */
const QUALIFIER = /\b(?!EXCLUDED\.)\w+\./gi;
/** An assignment that computes a column from itself: `n = n + ?`, `n = coalesce(n, ?) - ?`, `log = concat(log, ?)`. */
const ACCUMULATION =
  /(?:\bSET|\bUPDATE|,) ?(\w+) ?= ?\(*(?:(?:COALESCE\(|IFNULL\()?\1\b(?:, ?[?$\d]+\))? ?(?:[-+*/]|\|\|)|[?$\d]+ ?[+*] ?\1\b|(?:CONCAT|ARRAY_APPEND)\(\1\b)/i;

export function sqlWriteOf(redacted: string, isTruncated: boolean): TapWrite | null {
  // Most queries are a single read, which needs none of the rewriting below.
  if (SINGLE_SELECT.test(redacted)) return null;
  const statements = redacted.replaceAll(/["`]/g, '').replaceAll(/\s+/g, ' ').split(';');
  const writes = statements.filter((statement) => SQL_WRITE.test(statement));
  if (writes.length === 0) return null;
  if (!writes.some(changesWhenRepeated)) return 'idempotent';
  // The clause that makes the statement idempotent would be at its end.
  return isTruncated ? null : 'once';
}

function changesWhenRepeated(statement: string): boolean {
  if (INSERT.test(statement) && !GUARDED_INSERT.test(statement)) return true;
  const [, condition = ''] = /\bWHERE\b(.*)/i.exec(statement) ?? [];
  const assigned = [...statement.slice(0, statement.length - condition.length).matchAll(/(\w+) ?=/g)];
  // Optimistic locking: the condition tests a column that the statement changes, so a repeat matches no row.
  const isGuarded = assigned.some(([, column]) => new RegExp(`\\b${column} ?= ?[?$]`, 'i').test(condition));
  return !isGuarded && ACCUMULATION.test(statement.replaceAll(QUALIFIER, ''));
}

export const readsToo = (query: { redacted: string } | null): boolean =>
  /\b(?:SELECT|CALL)\b/i.test(query?.redacted ?? '');

export const setsInsertId = (query: { redacted: string } | null): boolean =>
  /\bLAST_INSERT_ID ?\((?! ?\))/i.test(query?.redacted ?? '');

const HASH_CHARACTERS = 12;

/** Identifies a request's content. Without the salt, which stays in memory, a value cannot be guessed from it. */
export function hashOf(salt: string, parts: readonly (Uint8Array | string)[]): string {
  // Loaded on first use, to keep an idle tap small.
  const hash = process.getBuiltinModule('node:crypto').createHmac('sha256', salt);
  for (const part of parts) hash.update(part);
  return hash.digest('base64url').slice(0, HASH_CHARACTERS);
}
