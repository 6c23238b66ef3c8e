/** Registry of the replication streams that the tap (the packet capture sidecar) decodes. Pure. */
import type { TapProtocol } from '../../../shared/protocol/tap.ts';
import { mongodbOplog } from './mongodb-oplog.ts';
import { mysqlBinlog } from './mysql-binlog.ts';
import { postgresWal } from './postgres-wal.ts';
import { raftStream } from './raft-stream.ts';
import { redisReplication } from './redis-replication.ts';
import type { ReplicationStream } from './replication-stream.ts';

export const STREAMS: readonly ReplicationStream[] = [
  mongodbOplog,
  mysqlBinlog,
  postgresWal,
  raftStream,
  redisReplication,
];

/**
 * Returns the type of replication stream that the segment belongs to, if any. `protocol` is the connection's protocol,
 * or null if it has not been detected yet.
 */
export function recognizeStream(
  protocol: TapProtocol | null,
  isOfCaller: boolean,
  bytes: Uint8Array,
  start: number,
  end: number,
): ReplicationStream | undefined {
  return STREAMS.find(
    (stream) => (protocol ?? stream.protocol) === stream.protocol && stream.matches(isOfCaller, bytes, start, end),
  );
}
