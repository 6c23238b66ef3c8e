import { expect, test } from 'vitest';
import type { Call } from '../recording/events.ts';
import type { Usage } from './usage.ts';
import { decisiveCallNumber } from './writes.ts';

/** Each inner list is sent in one packet. */
const callsOf = (protocol: string, packets: string[][], atMs = 0): Call[] =>
  packets.flatMap((commands, index) =>
    commands.map((command) => {
      const write = /^(?:INSERT|RPUSH)/.test(command) && { write: 'once' };
      return { protocol, command, callerPort: 1, startMs: atMs + index, endMs: atMs + index + 0.5, ...write } as Call;
    }),
  );

test('a transaction is cut at its COMMIT, and the tap does not count BEGIN', () => {
  const calls = callsOf('postgres', [['BEGIN'], ['SELECT stock'], ['INSERT orders'], ['COMMIT']]);
  const parents = new Map([['POST /', { samples: [calls], writeRatio: 1 }]]);
  expect(decisiveCallNumber({ parents, calls, roles: new Map() } as unknown as Usage)).toBe(3);
});

test('a job is cut at its write, and a pipeline is one round trip', () => {
  const calls = [0, 1_000].flatMap((atMs) => callsOf('redis', [['GET'], ['MULTI', 'SETEX', 'RPUSH', 'EXEC']], atMs));
  const roles = new Map(calls.map(({ command }) => [command, 'background']));
  expect(decisiveCallNumber({ parents: new Map(), calls, roles } as unknown as Usage)).toBe(2);
});
