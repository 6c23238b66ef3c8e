/** Finds the name of the client library in a connection's first messages. Pure. */
import type { TapProtocol } from '../../shared/protocol/tap.ts';
import { textAt } from './decoders/decoder.ts';

const SEARCHED_BYTES = 1_024;

/**
 * For each protocol, the pattern that finds the client library. The first capture group is the name, without a version.
 */
const ANNOUNCEMENTS: Partial<Record<TapProtocol, RegExp>> = {
  http: /\r\nuser-agent: *([A-Za-z][\w.-]{0,39})/i,
  redis: /\r\nlib-name\r\n\$\d+\r\n([A-Za-z][\w.-]{0,39})/i,
  mongodb: /driver\0.{4}.name\0.{4}([A-Za-z][\w .|-]{0,39})/s,
  mysql: /_client_name.([A-Za-z][\w ./-]{0,39})/s,
  postgres: /application_name\0(PostgreSQL JDBC Driver|postgres\.js)\0/,
  amqp: /productS.{4}([A-Za-z][\w ./-]{0,39})/s,
};

export function clientLibraryIn(protocol: TapProtocol, bytes: Uint8Array, start: number, end: number): string | null {
  return ANNOUNCEMENTS[protocol]?.exec(textAt(bytes, start, Math.min(end, start + SEARCHED_BYTES)))?.[1] ?? null;
}
