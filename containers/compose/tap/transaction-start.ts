/** Recognizes a call inside a transaction that has no BEGIN call of its own. Pure. */
import type { TapProtocol } from '../../shared/protocol/tap.ts';
import type { DecodedRequests } from './decoders/decoder.ts';

const SQL_BEGIN = /^\s*(?:BEGIN|START\s+TRANSACTION)\b/i;
const SQL_END = /^\s*(?:COMMIT|END|ROLLBACK(?!\s+TO\b))\b/i;
/** The BSON field that each command of a MongoDB transaction has. */
const AUTOCOMMIT = '\x08autocommit\0';
/** The field `lsid`, up to the end of its UUID. */
const SESSION = /lsid\0.{4}.id\0.{21}/s;
const MONGODB_END = /^(?:commit|abort)Transaction\b/;

/** The id of the session, if the segment has a command of a MongoDB transaction. */
export function sessionOf(protocol: TapProtocol, text: () => string): string | undefined {
  return protocol === 'mongodb' && text().includes(AUTOCOMMIT) ? SESSION.exec(text())?.[0] : undefined;
}

/** JDBC and Npgsql send BEGIN together with the first statement. `text` returns the segment's bytes. */
export function leavesTransactionOpen(protocol: TapProtocol, decoded: DecodedRequests, text: () => string): boolean {
  if (protocol === 'mongodb') return !MONGODB_END.test(decoded.commands?.[0] ?? '') && text().includes(AUTOCOMMIT);
  const statements = decoded.queries?.flatMap((query) => query?.redacted.split(';') ?? []) ?? [];
  return statements.findLastIndex((one) => SQL_BEGIN.test(one)) > statements.findLastIndex((one) => SQL_END.test(one));
}
