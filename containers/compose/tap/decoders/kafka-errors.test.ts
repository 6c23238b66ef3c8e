/** Kafka responses, constructed field by field from the protocol's schemas. */
import { expect, test } from 'vitest';
import { kafka } from './kafka.ts';

const bytes = (text: string) => Uint8Array.from(text, (letter) => letter.charCodeAt(0));
const int16 = (value: number) => String.fromCharCode((value >> 8) & 255, value & 255);
const int32 = (value: number) => int16(value >>> 16) + int16(value);
const int64 = (value: number) => int32(value < 0 ? -1 : 0) + int32(value);
const UUID = 'sixteen bytes id';
const [OK, UNKNOWN_TOPIC, NOT_LEADER, REBALANCE, MEMBER_ID_REQUIRED] = [0, 3, 6, 27, 79];

/** Classic and compact encodings; in the latter, each struct ends with its tagged fields. */
const classic = {
  string: (text: string | null) => (text === null ? int16(-1) : int16(text.length) + text),
  array: (entries: readonly string[] | null) => int32(entries?.length ?? -1) + (entries ?? []).join(''),
  struct: (...fields: string[]) => fields.join(''),
  records: (text: string) => int32(text.length) + text,
};
const varint = (value: number): string =>
  value < 128 ? String.fromCharCode(value) : String.fromCharCode((value & 127) | 128) + varint(value >> 7);
const compact: typeof classic = {
  string: (text) => (text === null ? '\0' : varint(text.length + 1) + text),
  array: (entries) => (entries === null ? '\0' : varint(entries.length + 1) + entries.join('')),
  struct: (...fields) => `${fields.join('')}\x01\x05\x03tag`,
  records: (text) => varint(text.length + 1) + text,
};

type Types = typeof classic;
type Layout = [apiKey: number, version: number, types: Types, content: (types: Types, code: number) => string];

/** Two topics with two partitions each. Only the last partition has the error `code`. */
function topics(types: Types, id: string, code: number, partition: (code: number) => string): string {
  const partitions = (last: number) => types.array([OK, last].map((one) => partition(one)));
  return types.array([types.struct(id, partitions(OK)), types.struct(id, partitions(code))]);
}

const produced =
  (id: (types: Types) => string) =>
  (types: Types, code: number): string => {
    const partition = (one: number) => types.struct(int32(0), int16(one), int64(-1), int64(-1), int64(0));
    return types.struct(topics(types, id(types), code, partition), int32(0));
  };
const producedWithReasons =
  (id: (types: Types) => string) =>
  (types: Types, code: number): string => {
    const reasons = types.array([types.struct(int32(0), types.string('bad record'))]);
    const partition = (one: number) =>
      types.struct(int32(0), int16(one), int64(-1), int64(-1), int64(0), reasons, types.string(null));
    return types.struct(topics(types, id(types), code, partition), int32(0));
  };
const fetched =
  (id: (types: Types) => string) =>
  (types: Types, code: number): string => {
    const aborted = types.array([types.struct(int64(7), int64(9))]);
    const partition = (one: number) =>
      types.struct(
        int32(0),
        int16(one),
        int64(5),
        int64(5),
        int64(0),
        aborted,
        int32(-1),
        types.records('x'.repeat(150)),
      );
    return types.struct(int32(0), int16(OK), int32(77), topics(types, id(types), code, partition));
  };
const described =
  (id: string, more: string, rights: string) =>
  (types: Types, code: number): string => {
    const nodes = types.array([int32(1), int32(2)]);
    const partition = types.struct(int16(NOT_LEADER), int32(0), int32(1), more, nodes, nodes, nodes);
    const topic = (one: number) =>
      types.struct(int16(one), types.string('orders'), id, '\0', types.array([partition, partition]), rights);
    const broker = types.struct(int32(1), types.string('broker-1'), int32(9092), types.string(null));
    const header = [types.array([broker]), types.string('cluster'), int32(1)];
    return types.struct(int32(0), ...header, types.array([topic(OK), topic(code)]));
  };
const codeOnly = (types: Types, code: number): string => types.struct(int32(0), int16(code), int32(1));
const committed = (types: Types, code: number): string =>
  types.struct(
    int32(0),
    topics(types, types.string('orders'), code, (one) => types.struct(int32(0), int16(one))),
  );
const name = (types: Types): string => types.string('orders');

test.each<Layout>([
  [0, 7, classic, produced(name)],
  [0, 8, classic, producedWithReasons(name)],
  [0, 9, compact, producedWithReasons(name)],
  [0, 13, compact, producedWithReasons(() => UUID)],
  [1, 11, classic, fetched(name)],
  [1, 12, compact, fetched(name)],
  [1, 17, compact, fetched(() => UUID)],
  [3, 5, classic, described('', '', '')],
  [3, 8, classic, described('', int32(4), int32(0))],
  [3, 9, compact, described('', int32(4), int32(0))],
  [3, 12, compact, described(UUID, int32(4), int32(0))],
  [8, 7, classic, committed],
  [8, 8, compact, committed],
  [11, 5, classic, codeOnly],
  [11, 9, compact, codeOnly],
  [12, 3, classic, codeOnly],
  [12, 4, compact, codeOnly],
  [13, 4, compact, codeOnly],
  [14, 3, classic, codeOnly],
  [14, 5, compact, codeOnly],
  [68, 0, compact, codeOnly],
])('API key %i, version %i: an error code is a failure, unless it is benign', (apiKey, version, types, content) => {
  const { request, response } = kafka.decoder();
  const isError = (code: number): boolean | undefined => {
    // No transactional id; acks=all.
    const wish = apiKey === 0 ? (types === compact ? '\0\0' : int16(-1)) + int16(-1) : '';
    const asked = int16(apiKey) + int16(version) + int32(5) + int16(3) + 'app' + wish;
    const answered = int32(5) + (types === compact ? '\0' : '') + content(types, code);
    const [question, reply] = [bytes(int32(asked.length) + asked), bytes(int32(answered.length) + answered)];
    request(question, 0, question.length);
    return response(reply, 0, reply.length)?.streams?.[0]?.isError;
  };
  expect([OK, UNKNOWN_TOPIC, REBALANCE, MEMBER_ID_REQUIRED].map(isError)).toEqual([false, true, false, false]);
});
