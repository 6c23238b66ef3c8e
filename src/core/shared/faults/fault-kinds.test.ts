import { expect, test } from 'vitest';
import { z } from 'zod';
import type { FaultTarget } from './fault-kind.ts';
import { validateFault, faultSpec } from './fault-kinds.ts';
import type { FaultSpec } from './fault.ts';
import { link as linkKind } from './kinds/link.ts';

const targets: FaultTarget[] = [
  { node: 'master', role: 'master', isUp: true },
  { node: 'worker-1', role: 'worker', isUp: true },
  { node: 'worker-2', role: 'worker', isUp: false },
  { node: 'headnode', role: 'headnode', isUp: true },
  { node: 'datanode-1', role: 'datanode', isUp: true },
];
const pause = (change: object = {}): FaultSpec => ({ kind: 'pause', nodes: ['worker-1'], forMs: 30_000, ...change });
const partition = (change: object = {}): FaultSpec => ({
  kind: 'partition',
  sideA: ['worker-1'],
  sideB: ['master'],
  oneWay: false,
  forMs: 30_000,
  ...change,
});
const link = (change: object = {}): FaultSpec => ({
  kind: 'link',
  from: ['worker-1'],
  to: 'all',
  bothWays: true,
  delayMs: 100,
  jitterMs: 10,
  lossShare: 0.1,
  forMs: 30_000,
  ...change,
});
const slowDisk = (change: object = {}): FaultSpec => ({
  kind: 'slow-disk',
  nodes: ['datanode-1'],
  delayMs: 50,
  forMs: 30_000,
  ...change,
});

test.each([pause(), partition(), partition({ oneWay: true }), link(), link({ to: ['master'] }), slowDisk()])(
  'accepts $kind',
  (spec) => expect(validateFault(spec, targets)).toBeNull(),
);

test.each<[FaultSpec, string]>([
  [pause({ nodes: [] }), 'no node is named'],
  [partition({ sideA: [] }), 'side A of the partition is empty'],
  [partition({ sideB: [] }), 'side B of the partition is empty'],
  [partition({ sideB: ['master', 'worker-1'] }), 'worker-1 is on both sides'],
  [partition({ sideB: ['headnode'] }), 'these nodes do not talk to each other'],
  [link({ from: [] }), 'the link has no source node'],
  [link({ to: [] }), 'the link has no destination node'],
  [link({ to: ['worker-1'] }), 'worker-1 is at both ends of the link'],
  [link({ jitterMs: 101 }), 'the jitter is larger than the delay'],
  [link({ delayMs: 0, jitterMs: 0, lossShare: 0 }), 'specify a delay or a percentage of messages'],
  [slowDisk({ nodes: ['worker-1'] }), 'worker-1 has no disk that can be slowed'],
])('rejects %j: %s', (spec, reason) =>
  expect(validateFault(spec, targets)).toEqual({ code: 'bad-fault', details: { reason } }),
);

test.each<[FaultSpec, string]>([
  [pause({ forMs: 0 }), 'must be from 1 s to 1 h'],
  [pause({ forMs: Number.NaN }), 'must be from 1 s to 1 h'],
  [pause({ forMs: 3_600_001 }), 'must be from 1 s to 1 h'],
  [link({ delayMs: -1 }), 'must be from 0 to 60 s'],
  [link({ jitterMs: 60_001 }), 'must be from 0 to 60 s'],
  [link({ lossShare: 1.1 }), 'must be from 0 to 100 %'],
  [slowDisk({ delayMs: 0 }), 'must be from 1 ms to 60 s'],
])('the schema rejects an out-of-range number: %j', (spec, message) =>
  expect(faultSpec.safeParse(spec).error?.issues).toMatchObject([{ message }]),
);

test('rejects packet duplication in a Compose project', () => {
  const services = ['web', 'api'].map((node): FaultTarget => ({ node, role: 'service', isUp: true }));
  const spec = link({ from: ['web'], duplicationShare: 0.1 });
  expect(validateFault(spec, services)?.details).toEqual({
    reason: 'duplication is not possible in a Compose project',
  });
});

test.each([
  [{ cut: '100%', 'in-turn': true }, { cutsInTurn: true }, undefined],
  [{ cut: '50%', halfway: true }, { halfway: true }, undefined],
  [{ hang: '100%', halfway: 'some' }, { halfway: 'some' }, undefined],
  [{ cut: '50%', 'in-turn': true }, { cutsInTurn: true }, 'cutting in turn needs a cut of 100%'],
  [{ cut: '50%', halfway: 'some' }, { halfway: 'some' }, '"halfway: some" needs a hang'],
  [{ loss: '50%', halfway: true }, { halfway: true }, 'halfway needs a hang or a cut'],
])('the step %j becomes a spec and back, and is validated', (fields, variant, reason) => {
  const services = ['web', 'api'].map((node): FaultTarget => ({ node, role: 'service', isUp: true }));
  const { step } = linkKind;
  const spec = step.read(z.object(step.fields).parse({ from: 'web', to: 'api', ...fields }) as never);
  expect(faultSpec.parse(spec)).toMatchObject(variant);
  expect(step.write(spec)).toMatchObject(fields);
  expect(validateFault(spec, services)?.details['reason']).toBe(reason);
});

test('rejects nodes that are unknown or not running', () => {
  expect(validateFault(pause({ nodes: ['worker-9'] }), targets)?.code).toBe('unknown-node');
  expect(validateFault(partition({ sideB: ['worker-2'] }), targets)).toEqual({
    code: 'node-busy',
    details: { reason: 'worker-2 is not running' },
  });
});
