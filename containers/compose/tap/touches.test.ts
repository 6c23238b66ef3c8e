import { expect, test } from 'vitest';
import { Query } from './decoders/sql.ts';
import { Wire } from './packets.testing.ts';
import { isTouch } from './touches.ts';

const NOW_MS = Date.UTC(2026, 4, 5, 12);
const bytesOf = (write: (bytes: Buffer) => unknown): Buffer => {
  const bytes = Buffer.alloc(16);
  write(bytes.subarray(4));
  return bytes;
};
const TEXT_TIME = Buffer.from('\0\0\0\x132026-05-05 12:00:00\0\0\0\x017');

test.each<[boolean, string, Buffer?]>([
  [true, 'SET "vu_le" = now() WHERE id = 7'],
  [true, "SET a = '2026-05-05T12:00:00.1+00:00'::timestamptz, b = CURRENT_TIMESTAMP WHERE id = 7 RETURNING id"],
  [true, `SET gesehen = ${NOW_MS / 1_000}`],
  [true, 'SET a = $1 WHERE id = $2', TEXT_TIME],
  [true, 'SET a = $1', bytesOf((bytes) => bytes.writeBigInt64BE(BigInt(NOW_MS - Date.UTC(2000, 0)) * 1_000n))],
  [true, 'SET a = ?', bytesOf((bytes) => bytes.writeBigInt64LE(BigInt(NOW_MS / 1_000)))],
  [true, 'SET a = ?', bytesOf((bytes) => bytes.set([7, 0xea, 0x07, 5, 5, 12, 0, 0]))],
  [false, 'SET credits_used = credits_used + 1 WHERE id = 7'],
  [false, 'SET credits_used = 5, updated_at = now() WHERE id = 7'],
  [false, 'SET last_used = $1 WHERE id = $2', bytesOf((bytes) => bytes.writeInt32BE(5))],
  [false, 'SET credits = $1, updated_at = $2 WHERE id = $3', TEXT_TIME],
  [false, 'SET credits = $1 WHERE expires > $2', TEXT_TIME],
  [false, 'SET n = $1, at = $2 WHERE at = $3', Buffer.concat([TEXT_TIME, TEXT_TIME])],
  [false, 'SET a = now(); UPDATE t SET n = 1'],
])('a touch is %s for UPDATE t %s', (expected, rest, parameters) => {
  const query = new Query(Buffer.from(`UPDATE t ${rest}`), 'postgres');
  const decoded = { count: 1, isTimed: true, queries: [query], contentOf: () => [query.sql, parameters ?? ''] };
  expect(isTouch(decoded, 0, NOW_MS)).toBe(expected);
});

const message = (kind: string, body: string): string => `${kind}\0\0\0${String.fromCodePoint(body.length + 4)}${body}`;
const simple = (value: string): string => message('Q', `UPDATE t SET a = '${value}'\0`);
const prepared = (value: string): string =>
  message('P', '\0UPDATE t SET a = $1\0\0\0') +
  message('B', `\0\0\0\0\0\x01\0\0\0${String.fromCodePoint(value.length)}${value}\0\0`) +
  message('E', '\0\0\0\0\0') +
  message('S', '');

test.each([simple, prepared])('the log tells a touch from a change with the same statement: %o', (requestOf) => {
  const wire = new Wire();
  wire.traffic.log.switch(true, 'salt');
  for (const [index, value] of ['2026-05-05 12:00:00', '5'].entries())
    wire.send({ peer: '10.0.0.2', peerPort: 40_000 + index, localPort: 1, text: requestOf(value) });
  const { requests } = wire.traffic.log.take((wire.nowMs + 2_000) * 1_000);
  expect(requests.map((group) => group.isTouch)).toEqual([true, undefined]);
});
