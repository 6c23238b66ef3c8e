import { expect, test } from 'vitest';
import { HEAD_BYTES, packetFilter, SHORT_BYTES, WHOLE_BYTES, WHOLE_PORTS_MAX } from './packet-filter.ts';
import { ACK, FIN, UDP } from './packet.ts';
import { packetBytes, type Segment } from './packets.testing.ts';

const ETHERNET = 1;
const LOOPBACK = 772;

/** Interprets the subset of classic BPF that our filter uses; returns the number of bytes captured. */
function run(program: Uint8Array, packet: Uint8Array, deviceType = ETHERNET): number {
  const code = new DataView(program.buffer);
  const view = new DataView(packet.buffer);
  const memory: number[] = [];
  let [a, x] = [0, 0];
  for (let at = 0; ; at += 8) {
    const operand = code.getUint32(at + 4, true);
    const jump = (isTrue: boolean) => (at += 8 * code.getUint8(at + (isTrue ? 2 : 3)));
    const steps: Record<number, () => void> = {
      0x20: () => (a = operand === 0xffff_f01c ? deviceType : view.getUint32(operand)),
      0x28: () => (a = view.getUint16(operand)),
      0x30: () => (a = view.getUint8(operand)),
      0x48: () => (a = view.getUint16(x + operand)),
      0x50: () => (a = view.getUint8(x + operand)),
      0x80: () => (a = packet.length),
      0x60: () => (a = memory[operand] ?? Number.NaN),
      0x61: () => (x = memory[operand] ?? Number.NaN),
      0x02: () => (memory[operand] = a),
      0x01: () => (x = operand),
      0x87: () => (a = x),
      0xb1: () => (x = (view.getUint8(operand) & 15) * 4),
      0x1c: () => (a -= x),
      0x74: () => (a >>>= operand),
      0x54: () => (a &= operand),
      0x15: () => jump(a === operand),
      0x25: () => jump(a > operand),
      0x45: () => jump((a & operand) !== 0),
    };
    const instruction = code.getUint16(at, true);
    if (instruction === 0x06) return operand;
    const step = steps[instruction];
    if (step === undefined) throw new Error(`unknown instruction ${instruction}`);
    step();
  }
}

const ALICE = { peer: '10.0.0.2', peerPort: 40_000, localPort: 80 };
const packet = (segment: Partial<Segment>) => packetBytes({ ...ALICE, text: 'hello', ...segment });

test.each([
  ['network', SHORT_BYTES, 0],
  ['loopback', 0, SHORT_BYTES],
  ['nothing', 0, 0],
] as const)('the scope %s captures packets of its own devices only', (watched, ofEthernet, ofLoopback) => {
  expect(run(packetFilter(watched), packet({}), ETHERNET)).toBe(ofEthernet);
  expect(run(packetFilter(watched), packet({}), LOOPBACK)).toBe(ofLoopback);
});

test('long packets are truncated except on selected ports, and bare ACKs are skipped', () => {
  const ports = Array.from({ length: WHOLE_PORTS_MAX }, (_, index) => 9_000 + index);
  const copied = (segment: Partial<Segment>) => run(packetFilter('network', ports), packet(segment));
  const text = 'x'.repeat(SHORT_BYTES);
  expect(copied({ text })).toBe(HEAD_BYTES);
  expect(copied({ text, transport: UDP })).toBe(HEAD_BYTES);
  expect(copied({ text, localPort: 9_099 })).toBe(WHOLE_BYTES);
  expect(copied({ text, localPort: 9_099, isOutgoing: true })).toBe(WHOLE_BYTES);
  expect(copied({ text, peerPort: 9_000, flags: ACK | FIN })).toBe(WHOLE_BYTES);
  expect(copied({ text: '' })).toBe(0);
  expect(copied({ text: '', flags: ACK | FIN })).toBe(SHORT_BYTES);
  expect(copied({ text: '', transport: UDP })).toBe(SHORT_BYTES);
});

test('IPv6: empty packets are skipped too', () => {
  const of6 = (text: string) => {
    const of4 = packet({ text });
    const bytes = new Uint8Array(of4.length + 20);
    new DataView(bytes.buffer).setUint32(0, 0x6000_0000);
    new DataView(bytes.buffer).setUint16(4, of4.length - 20);
    bytes[6] = 6;
    bytes.set(of4.subarray(20), 40);
    return run(packetFilter('network'), bytes);
  };
  expect([of6(''), of6('hello')]).toEqual([0, SHORT_BYTES]);
});

test('while requests are learned, captures them and their responses whole, and no other port', () => {
  const filter = packetFilter({ requestsTo: [8_080, 80] });
  const [request, response] = [run(filter, packet({})), run(filter, packet({ isOutgoing: true }))];
  expect(request).toBeGreaterThanOrEqual(65_535);
  expect(response).toBe(request);
  const others = [packet({ localPort: 5_432 }), packet({ transport: UDP }), packet({ text: '' })];
  expect([...others.map((one) => run(filter, one)), run(filter, packet({}), LOOPBACK)]).toEqual([0, 0, 0, 0]);
});
