/** The request log has the code of a store's error, and nothing of its message. */
import { expect, test } from 'vitest';
import { Wire } from './packets.testing.ts';
import { endsOf, replay } from './recorded.testing.ts';

const requestsOf = (wire: Wire) => wire.traffic.log.take((wire.nowMs + 1_000) * 1_000).requests;

function exchange(request: string, response: string) {
  const wire = new Wire();
  wire.traffic.log.switch(true);
  wire.open(endsOf(1));
  wire.send({ ...endsOf(1), text: request });
  wire.send({ ...endsOf(1), isOutgoing: true, text: response });
  return requestsOf(wire).map(({ outcome, errorCode }) => [outcome, errorCode]);
}

test('Redis: the prefix of each pipelined reply, if it is one of the server’s own', () => {
  expect(
    exchange('*1\r\n$4\r\nEVAL\r\n'.repeat(4), '+OK\r\n-NOSCRIPT none\r\n-READONLY no\r\n-SECRET is taken\r\n'),
  ).toEqual([
    ['answered', undefined],
    ['answered', 'NOSCRIPT'],
    ['error', 'READONLY'],
    ['error', undefined],
  ]);
});

test('PostgreSQL: the SQLSTATE of the query that failed', () => {
  const frame = (kind: string, body: string) => `${kind}\0\0\0${String.fromCharCode(body.length + 4)}${body}`;
  const replies = [frame('C', 'COMMIT\0'), frame('E', 'SERROR\0VERROR\0C40001\0Mcould not serialize access\0\0')];
  expect(exchange(frame('Q', 'COMMIT\0').repeat(2), replies.map((one) => one + frame('Z', 'I')).join(''))).toEqual([
    ['answered', undefined],
    ['error', '40001'],
  ]);
});

test('MariaDB: the numbers for a missing table and a duplicate key', () => {
  expect(requestsOf(replay('mariadb').wire).flatMap(({ errorCode }) => errorCode ?? [])).toEqual(['1146', '1062']);
});
