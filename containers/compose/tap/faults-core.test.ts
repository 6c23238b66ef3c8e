import { expect, test } from 'vitest';
import type { MessageEffect } from '../../shared/protocol/message-effects.ts';
import type { TapFault } from '../../shared/protocol/tap.ts';
import { Faults } from './faults-core.ts';
import { ACK, FIN, Packet, RST, SYN } from './packet.ts';
import { packetBytes, type Segment } from './packets.testing.ts';

const ALICE = { peer: '10.0.0.2', peerPort: 40_000, localPort: 8080 };
const BOB = { ...ALICE, peer: '10.0.0.3' };

function faulty(effects: MessageEffect[], scope: Partial<TapFault> = {}) {
  const faults = new Faults();
  faults.apply({ id: 'f', direction: 'in', peers: [ALICE.peer], effects, forMs: 1_000, ...scope });
  const packet = new Packet();
  const decide = (segment: Segment, nowMs = 0, random = 0.5) => {
    const bytes = packetBytes(segment);
    packet.read(bytes, 0, bytes.length, segment.isOutgoing ?? false, false);
    return faults.decide(packet, 'in', nowMs, () => random);
  };
  return { faults, decide };
}

test("a delay affects one caller's messages, but not its handshakes or other callers", () => {
  const { decide } = faulty([{ kind: 'delay', delayMs: 200, jitterMs: 50 }]);
  expect(decide({ ...ALICE, flags: SYN })).toMatchObject({ action: 'pass', delayMs: 0 });
  expect(decide({ ...ALICE, text: 'hello' })).toMatchObject({
    action: 'pass',
    delayMs: 200,
    delays: [{ fault: 'f', addedMs: 200 }],
  });
  expect(decide({ ...BOB, text: 'hello' })).toMatchObject({ action: 'pass', delayMs: 0 });
  expect(decide({ ...ALICE, text: 'answer', isOutgoing: true }).delayMs).toBe(0);
});

test('a delay also applies on connections that the receiver opened, unless it is limited to requests', () => {
  const effects: MessageEffect[] = [{ kind: 'delay', delayMs: 200, jitterMs: 0 }];
  const pushed = { ...ALICE, text: 'replicated write', isOutgoing: true };
  const { decide } = faulty(effects, { direction: 'out' });
  expect([decide(pushed).delayMs, decide({ ...ALICE, text: 'ack' }).delayMs]).toEqual([200, 0]);
  expect(faulty(effects, { direction: 'out', openedBy: 'sender' }).decide(pushed).delayMs).toBe(0);
});

test("a one-way cut drops the sender's packets, except the ACKs that the other direction needs", () => {
  const { decide } = faulty([{ kind: 'loss', share: 1 }], { passesAcks: true });
  for (const lost of [{ text: 'data' }, { flags: SYN }, { flags: FIN | ACK }, { flags: RST | ACK }])
    expect(decide({ ...ALICE, ...lost }).action).toBe('drop');
  for (const kept of [{ flags: ACK }, { flags: SYN | ACK }, { text: 'data', isOutgoing: true }])
    expect(decide({ ...ALICE, ...kept }).action).toBe('pass');
  expect(faulty([{ kind: 'loss', share: 1 }]).decide({ ...ALICE, flags: ACK }).action).toBe('drop');
});

test("jitter does not reorder a connection's messages", () => {
  const { decide } = faulty([{ kind: 'delay', delayMs: 100, jitterMs: 100 }]);
  expect(decide({ ...ALICE, text: 'first' }, 0, 1).delayMs).toBe(200);
  expect(decide({ ...ALICE, text: 'second' }, 10, 0).delayMs).toBe(190);
  expect(decide({ ...ALICE, peerPort: 40_001, text: 'other' }, 10, 0.1).delayMs).toBeCloseTo(20);
});

test('after a delay is healed, a message does not wait for the ones that were released early', () => {
  const { faults, decide } = faulty([{ kind: 'delay', delayMs: 2_000, jitterMs: 0 }]);
  expect(decide({ ...ALICE, text: 'first' }, 0).delayMs).toBe(2_000);
  faults.heal('f');
  expect(decide({ ...ALICE, text: 'second' }, 10).delayMs).toBe(0);
});

test('loss drops a fraction of the packets', () => {
  const { faults, decide } = faulty([{ kind: 'loss', share: 0.3 }]);
  expect(decide({ ...ALICE, text: 'a' }, 0, 0.29).action).toBe('drop');
  expect(decide({ ...ALICE, text: 'a' }, 0, 0.3).action).toBe('pass');
  expect(faults.states[0]).toMatchObject({ packets: 2, dropped: 1 });
});

test('a fault ends when it is healed', () => {
  const { faults, decide } = faulty([{ kind: 'loss', share: 1 }]);
  expect(decide({ ...ALICE, text: 'a' }).action).toBe('drop');
  faults.heal('f');
  expect(decide({ ...ALICE, text: 'a' }).action).toBe('pass');
  expect(faults.list).toEqual([]);
});

test('each of several faults reports its own mean delay', () => {
  const { faults, decide } = faulty([{ kind: 'delay', delayMs: 200, jitterMs: 0 }]);
  const held = (moreMs: number) => {
    const { delayMs, delays } = decide({ ...ALICE, text: 'hello' });
    faults.delayed(delays, delayMs + moreMs);
  };
  held(0);
  held(4);
  expect(faults.states).toMatchObject([{ meanDelayMs: 202 }]);
  const second = { id: 'g', direction: 'in', peers: [ALICE.peer], forMs: 1_000 } as const;
  faults.apply({ ...second, effects: [{ kind: 'delay', delayMs: 300, jitterMs: 0 }] });
  held(2);
  expect(faults.states).toMatchObject([{ meanDelayMs: 202 }, { meanDelayMs: 302 }]);
});

test('a hanging connection opens and accepts requests, but its responses are held', () => {
  const { faults, decide } = faulty([{ kind: 'hang', share: 1 }]);
  expect(decide({ ...ALICE, flags: SYN }).action).toBe('pass');
  expect(decide({ ...ALICE, flags: SYN | ACK, isOutgoing: true }).action).toBe('pass');
  expect(decide({ ...ALICE, text: 'request' }).action).toBe('pass');
  const until = faults.list[0]?.id;
  expect(decide({ ...ALICE, text: 'answer', isOutgoing: true })).toMatchObject({ action: 'drop', until });
  expect(decide({ ...ALICE, flags: FIN | ACK, isOutgoing: true })).toMatchObject({ action: 'drop', until });
  expect(decide({ ...ALICE, flags: FIN | ACK }).action).toBe('pass');
  expect(faults.states[0]).toMatchObject({ connections: { of: 1, affected: 1 } });
});

test("a refusal rejects the caller's packets and the callee's data, but passes resets", () => {
  const { decide } = faulty([{ kind: 'refusal', share: 1 }]);
  expect(decide({ ...ALICE, flags: SYN }).action).toBe('refuse');
  expect(decide({ ...ALICE, text: 'on an open one' }).action).toBe('refuse');
  expect(decide({ ...ALICE, flags: RST }).action).toBe('pass');
  expect(decide({ ...ALICE, flags: RST, isOutgoing: true }).action).toBe('pass');
  expect(decide({ ...ALICE, text: 'answer', isOutgoing: true })).toMatchObject({ action: 'refuse', cut: 'after' });
});

test('a fraction of the connections is refused, decided once per connection', () => {
  const { faults, decide } = faulty([{ kind: 'refusal', share: 0.5 }]);
  expect(decide({ ...ALICE, peerPort: 1, flags: SYN }, 0, 0.4).action).toBe('refuse');
  expect(decide({ ...ALICE, peerPort: 2, flags: SYN }, 0, 0.6).action).toBe('pass');
  expect(decide({ ...ALICE, peerPort: 2, text: 'request' }, 0, 0.4).action).toBe('pass');
  expect(faults.states[0]).toMatchObject({ connections: { of: 2, affected: 1 } });
});

test("a fault on one port leaves the callee's other ports alone", () => {
  const { decide } = faulty([{ kind: 'refusal', share: 1 }], { port: 9000 });
  expect(decide({ ...ALICE, localPort: 9000, flags: SYN }).action).toBe('refuse');
  expect(decide({ ...ALICE, flags: SYN }).action).toBe('pass');
  expect(decide({ ...ALICE, peerPort: 9000, flags: SYN }).action).toBe('pass');
});

test('an inverted fault affects all other peers, except loopback and DNS', () => {
  const { decide } = faulty([{ kind: 'refusal', share: 1 }], { isInverted: true });
  const spared = [ALICE, { ...BOB, peer: '127.0.0.5' }, { ...BOB, localPort: 53 }];
  expect(spared.map((ends) => decide({ ...ends, flags: SYN }).action)).toEqual(['pass', 'pass', 'pass']);
  expect(decide({ ...BOB, flags: SYN }).action).toBe('refuse');
});
