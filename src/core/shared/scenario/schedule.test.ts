import { expect, test } from 'vitest';
import { readScenario } from './read-scenario.ts';
import { inPlannedOrder, lengthMs, loadDurationMs } from './schedule.ts';

const read = (text: string) => readScenario(`name: x\n${text}`, 'test.yaml');

test('timed steps run in time order, regardless of their order in the file', () => {
  const { steps } = read('steps: [{ at: 3s, note: b }, { note: c }, { at: 1s, note: a }, { at: 3s, note: d }]');
  expect(inPlannedOrder(steps).map(({ index, step }) => `${index} ${step.note}`)).toEqual(['2 a', '0 b', '1 c', '3 d']);
});

const PAUSE = '{ at: 5s, fault: { kind: pause, nodes: a, for: 30s } }';

test.each([
  [PAUSE, 'errors: under 1%', 35_000],
  [PAUSE, 'recovery: under 1s', 40_000],
  [PAUSE, 'during: [{ from: 5s, to: 8s, errors: under 1% }]', 10_000],
  [`${PAUSE}, { at: 8s, heal: all }`, 'errors: under 1%', 10_000],
  ['{ at: 9900ms, kill: a }', 'errors: under 1%', 12_000],
])('a load of 10 s with %s and %s lasts %i ms', (steps, expected, ms) => {
  expect(loadDurationMs(read(`load: { duration: 10s }\nsteps: [${steps}]\nexpect: { ${expected} }`))).toBe(ms);
});

test('the estimated length includes the last fault and the time to settle', () => {
  const text = `open: { project: . }\nsteps: [${PAUSE}]\nexpect: { guarantees: [{ name: y, kind: orrery-store }] }`;
  expect(lengthMs(read(text))).toBe(65_000);
});
