import { expect, test } from 'vitest';
import type { GateEvent } from '#protocol/call-gate.ts';
import { Gates } from './gates.ts';
import { systemClock } from '#main/compose/sandbox/host/system-clock.ts';
import { TapNetwork } from '#main/compose/sandbox/host/tap-network.ts';

/** Makes the calls twice, and returns those that an experiment sees the second time. Each is `from to protocol`. */
async function seenOf(calls: string[]): Promise<string[]> {
  const listeners = new Map<string, (event: GateEvent) => void>();
  const tapOf = async (node: string) => ({ gate: async (_: unknown, emit: () => void) => listeners.set(node, emit) });
  const containers = ['api', 'pool', 'db', 'archive'].map((node) => ({
    node,
    container: { addresses: [node], facts: { service: node } },
  }));
  const taps = { listeningPorts: () => [], tapOf, ignoredAddresses: new Set() };
  const session = { containers, taps, find: () => undefined };
  const stores = ['db', 'archive'].map((name) => ({ name, nodes: [name] }));
  const gates = new Gates(new TapNetwork(session as never, []), { stores, untracked: [] } as never, systemClock());
  await gates.refresh();
  const seen: string[] = [];
  for (let round = 0; round < 2; round += 1) {
    for (const [peer, to = '', protocol] of calls.map((call) => call.split(' ')))
      listeners.get(to)?.({
        type: 'call',
        atMs: 0,
        call: { peer, protocol, command: 'SELECT', role: 'read' },
      } as GateEvent);
    gates.decide = ({ call }) => (seen.push(`${call.from} ${call.to}`), 'pass');
  }
  return seen;
}

test.each(['postgres', 'mysql'])('a call through a pooler for %s is one call to its database', async (protocol) => {
  expect(await seenOf([`api pool ${protocol}`, `pool db ${protocol}`])).toEqual(['api db']);
});

test.each([
  ['an application', ['api pool http', 'pool db postgres']],
  ['a database with a foreign table', ['api db postgres', 'db archive postgres']],
  ['a proxy for two servers', ['api pool postgres', 'pool db postgres', 'pool archive postgres']],
])('%s is no pooler', async (_, calls) => {
  expect(await seenOf(calls)).toEqual(calls.map((call) => call.replace(/ \w+$/, '')));
});
