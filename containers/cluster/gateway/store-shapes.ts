/**
 * Validates store messages. A malformed frame closes its connection instead of crashing the process. The checks do not
 * use the schema library, which would take a third of a datanode's startup time.
 */
import type { FrameHead } from '../kit/ports.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import type { StoreMessage } from './store-frames.ts';

type Check = (value: unknown) => boolean;
type Shape = Record<string, Check>;

const count: Check = (value) => typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
const number: Check = (value) => typeof value === 'number' && Number.isFinite(value);
const text: Check = (value) => typeof value === 'string';
const flag: Check = (value) => typeof value === 'boolean';
const bytes: Check = (value) => value instanceof Uint8Array;
const record: Check = (value) => typeof value === 'object' && value !== null && !Array.isArray(value);
const nullOr =
  (check: Check): Check =>
  (value) =>
    value === null || check(value);
const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value);
const oneOf =
  (...allowed: unknown[]): Check =>
  (value) =>
    allowed.includes(value);
const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check);
const tuple =
  (...checks: Check[]): Check =>
  (value) =>
    Array.isArray(value) && value.length === checks.length && checks.every((check, at) => check(value[at]));
const shaped =
  (shape: Shape): Check =>
  (value) =>
    record(value) && firstInvalidField(value as Record<string, unknown>, shape) === null;

const shardEpoch = { shard: count, epoch: count };
const shardEpochPairs = listOf(tuple(count, count));
const view = shaped({ ...shardEpoch, primary: nullOr(text), members: listOf(text), joiner: optional(text) });
const condition = shaped({ match: (value) => value === 'any' || value === 'none' || listOf(count)(value) });
const write = { ...shardEpoch, key: text, opId: text, precondition: optional(condition), trace: optional(text) };
const operation = shaped({
  id: text,
  seq: count,
  version: count,
  isCreation: flag,
  fingerprint: text,
  atMs: number,
});
const hop = shaped({ to: text, startMs: number, endMs: number });
const report = shaped({ ...shardEpoch, view: nullOr(view), hasData: flag, last: count });

const SHAPES: Record<StoreMessage['t'] | 'verify', Shape> = {
  put: { ...write, contentType: text, value: bytes },
  delete: write,
  get: { ...shardEpoch, key: text, trace: optional(text) },
  list: {
    shards: shardEpochPairs,
    prefix: text,
    contains: optional(text),
    search: optional(text),
    after: text,
    limit: count,
    withValues: flag,
    trace: optional(text),
  },
  done: { version: count, isCreation: flag, replicas: listOf(text), hops: optional(listOf(hop)) },
  value: { replicas: listOf(text) },
  absent: {},
  page: { sizes: listOf(count), more: flag, missing: listOf(count), searchedTo: optional(text) },
  refused: { code: text, details: record },
  elsewhere: shardEpoch,
  unsure: shardEpoch,
  prepare: { epoch: count, committed: count, trace: optional(text) },
  committed: { ...shardEpoch, committed: count },
  confirm: { ...shardEpoch, round: count },
  compare: { ...shardEpoch, committed: count },
  reconcile: { view, committed: count, tailEpochs: listOf(count) },
  'learn-begin': { view, chunks: count, base: count, versionFloor: count },
  'learn-chunk': { ...shardEpoch, base: count, number: count, operations: listOf(operation) },
  ack: { ...shardEpoch, seq: count, committed: count, synced: optional(shaped({ seq: count, span: record })) },
  nack: { ...shardEpoch, last: count, reason: oneOf('epoch', 'gap', 'restarted', 'disk-full') },
  confirmed: { ...shardEpoch, round: count },
  reconciled: { ...shardEpoch, last: count, lacks: flag },
  compared: { ...shardEpoch, committed: count, digest: number, records: count },
  memory: { isFull: flag },
  learned: { ...shardEpoch, base: count, number: count },
  views: { views: listOf(view), addresses: record, mode: optional(text), lostTo: optional(listOf(text)) },
  'ask-blocks': {},
  verify: { shard: count, key: nullOr(text) },
  learn: { ...shardEpoch, node: text, store: text },
  add: { ...shardEpoch, node: text, store: text, records: count, bytes: count },
  complain: { ...shardEpoch, node: text, reason: oneOf('silent', 'lacks', 'disk-full') },
  learning: { ...shardEpoch, node: text, sentBytes: count, totalBytes: count },
  corrupt: {
    node: text,
    shard: nullOr(count),
    epoch: count,
    key: nullOr(text),
    place: text,
    remedy: nullOr(text),
    reason: text,
  },
  blocks: { reports: listOf(report) },
  'ask-views': { epochSum: nullOr(count) },
  'disk-trouble': { code: text, reason: text },
};

/** Returns the message if it has the shape of its type. Throws `bad-request`. */
export function checkedMessage(message: FrameHead): StoreMessage {
  const shape = Object.hasOwn(SHAPES, message.t) ? SHAPES[message.t as StoreMessage['t']] : null;
  const field = shape === null ? 't' : firstInvalidField(message, shape);
  if (field === null) return message as unknown as StoreMessage;
  throw new OrreryError('bad-request', { reason: `a frame of type ${message.t.slice(0, 40)} has a wrong ${field}` });
}

/** Returns the name of the first field that fails its check, or null if all pass. */
function firstInvalidField(value: Record<string, unknown>, shape: Shape): string | null {
  for (const field in shape) if (shape[field]?.(value[field]) !== true) return field;
  return null;
}
