import { expect, test } from 'vitest';
import { tapRulesOf } from '../../compose/project/tap-faults.ts';
import { OUTSIDE, type Connection } from '../services/traffic.ts';
import { readScenario } from '../scenario/read-scenario.ts';
import { inEnglish } from '../texts.ts';
import { kindOf, validateFault, type FaultSpec } from './fault-kinds.ts';
import type { LinkSpec } from './kinds/link.ts';
import { measureLeftOut, resolveOutside, withLeftOut } from './link-ends.ts';

const NODES = ['web', 'api'].map((node) => ({ node, role: 'service' as const, isUp: true }));
const describe = (spec: FaultSpec) => kindOf(spec).describe(spec, inEnglish);

function hang(ends: string): LinkSpec {
  const [step] = readScenario(`name: x\nsteps: [{ fault: { kind: link, hang: 100%, ${ends} } }]`, 'a.yaml').steps;
  if (step?.action.kind !== 'fault') throw new Error('not a fault');
  return resolveOutside(step.action.spec, NODES) as LinkSpec;
}

function rulesOf(spec: LinkSpec) {
  const addressesOf = (node: string) => (node === OUTSIDE ? ['ip-web', 'ip-api'] : [`ip-${node}`]);
  return tapRulesOf('f', spec, NODES, { addressesOf, isTapped: () => true }, 1).rules;
}

test.each(['to: "api:9000"', 'to: api, port: 9000'])('%s limits a fault to one port', (ends) => {
  const spec = hang(`from: web, one-way: true, ${ends}`);
  expect(describe(spec)).toMatch(/^web → api, port 9000: /);
  expect(rulesOf(spec)).toMatchObject([{ node: 'api', fault: { port: 9000 } }]);
  expect(kindOf(spec).step.write(spec)).toMatchObject({ to: 'api', port: 9000 });
});

test('two ports, or a port or the outside in a built-in cluster, are rejected', () => {
  expect(validateFault(hang('from: web, to: "api:1", port: 2'), NODES)?.code).toBe('bad-fault');
  const cluster = (['master', 'worker'] as const).map((role) => ({ node: role, role, isUp: true }));
  for (const to of ['master:80', 'outside']) {
    const spec = { ...hang(`from: worker, to: "${to}", loss: 1%`), hangShare: 0 };
    expect(validateFault(spec, cluster)?.code).toBe('bad-fault');
  }
});

test.each([
  ['from: outside, to: api', 'api', 'in'],
  ['from: web, to: (outside)', 'web', 'out'],
])("%s is applied by the project's end, to all foreign addresses", (ends, node, direction) => {
  const spec = hang(`${ends}, one-way: true`);
  expect(validateFault(spec, NODES)).toBeNull();
  expect(rulesOf(spec)).toMatchObject([{ node, fault: { direction, peers: ['ip-web', 'ip-api'], isInverted: true } }]);
});

test('a service named outside keeps its name', () => {
  const spec = { ...hang('from: web'), to: ['outside'] };
  expect(resolveOutside(spec, [{ node: 'outside', role: 'service' }])).toEqual(spec);
});

test('a fault on all names the connections with the outside that it leaves out', () => {
  const connections = [
    { from: 'web', to: OUTSIDE, port: 443, open: 0, requestsPerS: 2, requests: 9 },
    { from: 'web', to: OUTSIDE, port: 25, open: 0, requestsPerS: 0, requests: 1 },
    { from: 'api', to: OUTSIDE, port: 443, open: 1, requestsPerS: 2, requests: 9 },
  ] as Connection[];
  const spec = hang('from: web');
  const measures = measureLeftOut(spec, connections);
  expect(measures).toMatchObject([{ subject: 'web→(outside):443', quantity: 'left-out', ok: null }]);
  expect(describe(withLeftOut(spec, measures))).toContain('web – everyone but (outside)');
  expect(measureLeftOut(hang('from: web, to: api'), connections)).toEqual([]);
});
