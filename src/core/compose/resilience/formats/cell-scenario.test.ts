import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { readScenario } from '../../../shared/scenario/read-scenario.ts';
import type { ClusterSnapshot } from '../../../shared/state/cluster-snapshot.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import { message } from '../message.ts';
import { cellScenario } from './cell-scenario.ts';
import type { Cell, Weakness } from '../claims/cell.ts';
import { cellOf, EDGE, missingTimeout, operation } from '../result/example-report.testing.ts';

const nodes = ['web', 'api', 'store'].map((service) => ({
  node: service,
  service: { service, ports: [{ protocol: 'tcp', container: 8_000 }] },
}));
const SNAPSHOT = { project: { name: 'shop', folder: '/shop' }, nodes } as unknown as ClusterSnapshot;

function scenarioOf(cell: Cell): unknown {
  const text = cellScenario(SNAPSHOT, EDGE, cell);
  if (text === null) return null;
  // Throws if the file is not a valid scenario.
  readScenario(text, 'check.yaml');
  return parse(text);
}

const weak = (kind: WeaknessKind, change: Partial<Weakness> = {}): Partial<Cell> => ({
  weaknesses: [{ kind, said: message(`resilience.weak.${kind}`), ...change }],
});

test('a missing timeout expects a response, if only an error, from the operation that waited', () => {
  const operations = [operation({ name: 'GET /other' }), operation()];
  expect(scenarioOf(cellOf('hung', { weaknesses: [missingTimeout()], operations }))).toMatchObject({
    load: { target: 'api:8000/products', timeout: '33s', good: expect.arrayContaining([200, 502]) },
    steps: [{ fault: { kind: 'link', port: 9_000, for: '43s' } }],
    expect: { errors: 0 },
  });
});

test('a timeout that is too short expects no failure, and nothing of the latency', () => {
  const scenario = scenarioOf(cellOf('slow', weak('fails-when-slow')));
  expect(scenario).toHaveProperty('expect', { errors: 0 });
  expect(scenario).not.toHaveProperty('load.good');
});

test.each(['refused', 'restarted'] as const)('%s: a missing recovery allows failures during the fault', (fault) => {
  expect(scenarioOf(cellOf(fault, weak('no-recovery')))).toHaveProperty('expect', {
    during: [{ from: '48s', to: '58s', errors: 0 }],
  });
});

test.each<[string, Cell]>([
  [
    'a timeout upstream would hide the missing one',
    cellOf('hung', { weaknesses: [missingTimeout()], operations: [operation({ to: 'web' })] }),
  ],
  [
    'only a POST was seen to wait',
    cellOf('hung', {
      weaknesses: [missingTimeout('POST /orders')],
      operations: [operation(), operation({ name: 'POST /orders' })],
    }),
  ],
  [
    'a fallback hides the lost connection',
    cellOf('refused', { ...weak('no-recovery'), operations: [operation({ state: 'same' })] }),
  ],
  ['the weak spot needs a new address', cellOf('restarted', weak('no-recovery', { topic: 'address' }))],
  ['responses do not show retries', cellOf('refused', weak('retry-storm'))],
  ['the check was inconclusive', cellOf('refused', { state: 'unclear' })],
])('offers no scenario if %s', (_, cell) => expect(scenarioOf(cell)).toBeNull());
