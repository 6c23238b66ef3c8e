/**
 * Commands that prepare a connection or a transaction. A `cut` fault neither cuts nor counts them, or a retry could not
 * get as far as its call. Logins are missing here, because the decoders do not report them.
 */
import type { TapProtocol } from '../../shared/protocol/tap.ts';

const SQL_SETUP = /^(?:SET|SHOW|USE|PING|RESET|DISCARD|DEALLOCATE|LISTEN|BEGIN|START|SAVEPOINT|ROLLBACK)\b/;
const SETUP: Partial<Record<TapProtocol, RegExp>> = {
  postgres: SQL_SETUP,
  mysql: SQL_SETUP,
  redis: /^(?:HELLO|CLIENT|AUTH|SELECT|INFO|PING|COMMAND|CLUSTER|READONLY|ROLE|SENTINEL|SCRIPT|MULTI|WATCH|QUIT)$/,
  mongodb: /^(?:ping|buildInfo)$/i,
  memcached: /^(?:version|noop)$/,
  amqp: /^(?!publish |get$|commit$)/,
  kafka: /^(?:ApiVersions|Metadata|Sasl\w+|FindCoordinator|InitProducerId|Heartbeat|GetTelemetrySubscriptions)$/,
  mqtt: /SUBSCRIBE$/,
  smtp: /^(?!message$)/,
};

export const isSetupCommand = (protocol: TapProtocol, command: string | null | undefined): boolean =>
  SETUP[protocol]?.test(command ?? '') === true;
