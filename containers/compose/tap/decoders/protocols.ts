/**
 * Registry of the protocols that the tap (the packet capture sidecar) decodes. To add one, create its decoder file and
 * list it here. Pure.
 */
import type { TapProtocol } from '../../../shared/protocol/tap.ts';
import { amqp } from './amqp.ts';
import { amqp1 } from './amqp1.ts';
import type { Protocol } from './decoder.ts';
import { dns } from './dns.ts';
import { fastcgi } from './fastcgi.ts';
import { http } from './http.ts';
import { http2 } from './http2.ts';
import { kafka } from './kafka.ts';
import { memcached } from './memcached.ts';
import { mongodb } from './mongodb.ts';
import { mqtt } from './mqtt.ts';
import { mysql } from './mysql.ts';
import { nats } from './nats.ts';
import { postgres } from './postgres.ts';
import { redis } from './redis.ts';
import { smtp } from './smtp.ts';
import { tls } from './tls.ts';

export type DecodedProtocol = Exclude<TapProtocol, 'tcp' | 'udp'>;

/** All decoded protocols, in detection order: those with the more specific checks come first. */
export const PROTOCOLS: Readonly<Record<DecodedProtocol, Protocol>> = {
  mongodb,
  nats,
  smtp,
  http,
  fastcgi,
  tls,
  redis,
  postgres,
  mysql,
  amqp,
  'amqp-1.0': amqp1,
  kafka,
  memcached,
  http2,
  mqtt,
  dns,
};
const BY_NAME = Object.entries(PROTOCOLS) as [DecodedProtocol, Protocol][];

/** Looks up a protocol's definition by name. Undefined for plain TCP and UDP, which have no decoder. */
export const protocolOf = (name: TapProtocol): Protocol | undefined =>
  name === 'tcp' || name === 'udp' ? undefined : PROTOCOLS[name];

/** Detects the protocol of a caller's message; null if it is unknown. */
export function recognize(bytes: Uint8Array, start: number, end: number): DecodedProtocol | null {
  return BY_NAME.find(([, protocol]) => protocol.isRequest(bytes, start, end))?.[0] ?? null;
}

/** Returns the protocol that uses this UDP port; null if it is unknown. */
export const datagramProtocol = (port: number): DecodedProtocol | null =>
  BY_NAME.find(([, { datagramPort }]) => datagramPort === port)?.[0] ?? null;

/** Detects the protocol of a message that the callee pushes; null if it is unknown. */
export function recognizeUnsolicited(bytes: Uint8Array, start: number, end: number): DecodedProtocol | null {
  return BY_NAME.find(([, protocol]) => protocol.isUnsolicited?.(bytes, start, end) === true)?.[0] ?? null;
}
