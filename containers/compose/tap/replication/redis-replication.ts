/**
 * Redis and Valkey replication. After PSYNC, the primary sends a snapshot and then every write command. The replica
 * sends `REPLCONF ACK` once a second. Pure.
 */
import { commandAt, hasSentinelChannel } from '../decoders/redis.ts';
import { ValueReader } from '../decoders/resp.ts';
import type { ReplicationStream, StreamReader } from './replication-stream.ts';

const REPLICA_COMMANDS = /^(REPLCONF|P?SYNC)$/i;
/** Commands in the stream that change no data. */
const NOT_WRITES = /^(PING|SELECT|REPLCONF|MULTI|EXEC)$/i;

export const redisReplication: ReplicationStream = {
  protocol: 'redis',
  matches: (isOfCaller, bytes, start, end) => isOfCaller && REPLICA_COMMANDS.test(commandAt(bytes, start, end) ?? ''),
  reader,
};

function reader(): StreamReader {
  const values = new ValueReader();
  /**
   * Whether the first command has arrived. Until then, the parser is reset for each segment, because the stream starts
   * with a snapshot that is not valid RESP.
   */
  let hasCommands = false;
  return {
    read(isOfCaller, ...segment) {
      if (isOfCaller) return { hasHeartbeat: true };
      if (!hasCommands) values.miss();
      const { bytes, end, starts } = values.read(...segment);
      const commands = starts.flatMap((at) =>
        hasSentinelChannel(bytes, at, end) ? [] : (commandAt(bytes, at, end) ?? []),
      );
      hasCommands ||= commands.length > 0;
      return {
        changes: commands.filter((name) => !NOT_WRITES.test(name)).map((name) => `replicate ${name.toUpperCase()}`),
      };
    },
    miss: () => values.miss(),
  };
}
