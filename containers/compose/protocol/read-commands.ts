/** Commands that plainly store nothing. Any other may, such as a script or a gRPC call. SQL is judged by its statement. */
import type { TapProtocol } from '../../shared/protocol/tap.ts';

const HTTP_READ = /^(?:GET|HEAD|OPTIONS) /;
const READS: Partial<Record<TapProtocol, RegExp>> = {
  http: HTTP_READ,
  http2: HTTP_READ,
  fastcgi: HTTP_READ,
  redis:
    /^(?:[HM]?GET|HMGET|HGETALL|H?EXISTS|P?TTL|TYPE|KEYS|[HSZ]?SCAN|[HLX]LEN|[SZ]CARD|[LXZ](?:REV)?RANGE\w*|SMEMBERS|SISMEMBER|ZSCORE|ZCOUNT|XREAD)$/,
  mongodb: /^(?:find|aggregate|count|distinct|getMore|list\w+)\b/,
  memcached: /^(?:gets?|mg)$/,
  kafka: /^(?:Fetch|ListOffsets|OffsetFetch)\b/,
  nats: /^PUB \$JS\.API\.CONSUMER\.MSG\.NEXT\b/,
};

export const isReadCommand = (protocol: TapProtocol, command: string | null | undefined): boolean =>
  READS[protocol]?.test(command ?? '') === true;
