import { describe, expect, test } from 'vitest';
import { readScenario } from './read-scenario.ts';

const TEXT = `name: A worker dies
load: { rate: 100 }
steps:
  - at: 5s
    kill: worker-1
expect:
  p99: under 250ms
  errors: under 1%
`;

test('parses durations, percentages and node names', () => {
  const { load, steps, expect: expected } = readScenario(TEXT, 'a.yaml');
  expect(load).toMatchObject({ rate: 100, duration: 20_000, warmup: 1_000 });
  expect(steps).toEqual([{ atMs: 5_000, note: null, action: { kind: 'kill', nodes: ['worker-1'] } }]);
  expect(expected.p99).toEqual({ side: 'under', value: 250 });
  expect(expected.errors).toEqual({ side: 'under', value: 0.01 });
});

test('a fault step yields the same spec as `orrery fault`', () => {
  const fault = (text: string) => readScenario(`name: x\nsteps: [{ fault: { ${text} } }]`, 'a.yaml').steps[0]?.action;
  expect(fault('kind: link, from: worker-1, delay: 200ms, loss: 5%, for: 10s')).toEqual({
    kind: 'fault',
    spec: {
      kind: 'link',
      from: ['worker-1'],
      to: 'all',
      bothWays: true,
      delayMs: 200,
      jitterMs: 0,
      lossShare: 0.05,
      duplicationShare: 0,
      hangShare: 0,
      cutShare: 0,
      refusalShare: 0,
      forMs: 10_000,
    },
  });
  expect(fault('kind: partition, between: datanode-1, and: [headnode, datanode-2], one-way: true')).toEqual({
    kind: 'fault',
    spec: {
      kind: 'partition',
      sideA: ['datanode-1'],
      sideB: ['headnode', 'datanode-2'],
      oneWay: true,
      forMs: 30_000,
    },
  });
});

test('accepts a fault after the load if a guarantee, detection check or wait observes it', () => {
  const late = (rest: string) => readScenario(`${TEXT.replace('5s', '25s')}${rest}`, 'a.yaml').steps[0]?.atMs;
  expect(late('  guarantees: [{ name: Nothing is lost, kind: orrery-store }]')).toBe(25_000);
  expect(late('  detection: under 2s')).toBe(25_000);
  const waits = TEXT.replace('5s', '25s').replace('expect:', '  - wait: worker-1 is dead\nexpect:');
  expect(readScenario(waits, 'a.yaml').steps).toHaveLength(2);
});

test('accepts loosely formatted values', () => {
  const text = `name: x
open: { workers: '3' }
load: { rate: 1 000, duration: 1m30s, target: Sync, work: '20 ms, exponential' }
steps: [{ at: '5 s', kill: 'worker-1, worker-2' }]
expect:
  p95: '< 250 ms'
  errors: Under 0,5 %`;
  const { open, load, steps, expect: expected } = readScenario(text, 'a.yaml');
  expect(open).toMatchObject({ workers: 3 });
  expect(load).toMatchObject({ rate: 1_000, duration: 90_000, work: { serviceMs: 20, distribution: 'exponential' } });
  expect(steps[0]).toMatchObject({ atMs: 5_000, action: { kind: 'kill', nodes: ['worker-1', 'worker-2'] } });
  expect(expected).toMatchObject({ p95: { side: 'under', value: 250 }, errors: { side: 'under', value: 0.005 } });
});

test('accepts YAML anchors, merge keys and numeric paths, but not a second document', () => {
  const text = 'name: x\nopen: { project: 123 }\nload: &load { rate: 5 }\n';
  expect(readScenario(text, 'a.yaml').open).toEqual({ project: '123' });
  const merged = readScenario(`${text}expect: { p95: under 1s, during: [{ <<: { from: 1s }, to: 2s }] }`, 'a.yaml');
  expect(merged.expect.during[0]).toMatchObject({ from: 1_000, to: 2_000 });
  expect(() => readScenario(`${text}---\nname: y`, 'a.yaml')).toThrow('4:1: a second document begins here');
});

test.each([
  ['line ends of old editors', 'name: x\rseed: 1'],
  ['spaces of web pages', 'name:\u00a0x\nseed: 1'],
  ['a fence', '```yaml\nname: x\nseed: 1\n```\n'],
])('reads a text with %s', (_, text) => {
  expect(readScenario(text, 'a.yaml')).toMatchObject({ name: 'x', seed: '1' });
});

describe('reports the position and cause of an error', () => {
  test.each([
    [TEXT.replace('5s', '5'), '4:5', 'steps #1 at: 5 is not a duration'],
    [TEXT.replace('kill', 'kil'), '5:5', 'steps #1 kil: is not known here'],
    [TEXT.replace('under 250ms', '250ms'), '7:3', 'expect p99: 250ms is not a limit'],
    [TEXT.replace('rate: 100', 'shape: wave'), '2:9', 'load shape: wave is not a shape'],
    [TEXT.replace('rate: 100', 'target: nowhere'), '2:9', 'load target: nowhere is not a target'],
    [TEXT.replace('load: { rate: 100 }', 'seed: 1'), '7:3', 'expect p99: p99 is measured by a load'],
    ['name: x\nsteps: [', '2:9', ''],
    ['name: x\nseed: 1\nname: y', '3:1', 'name is given twice'],
    ['name: x\nlesson: { answer: 1, choices: [a, b], explain: x }', '2:1', 'lesson predict: is missing'],
    [
      "name: x\nlesson: { answer: 1, predict: x, choices: [a, b], explain: x, result: '{p95}' }",
      '2:1',
      'result uses {p95}, which is not under expect',
    ],
    ['steps: []', '1:1', 'name: is missing'],
    ['', '1:1', 'name: is missing'],
    ['name: x\nopen: { workers: many }', '2:9', 'open workers: many is not a number; write it like 1000'],
    ['name: x\nsteps: [{ fault: { kind: pause } }]', '2:11', 'steps #1 fault nodes: is missing'],
    ['name: x\nsteps: [{ fault: { kind: pause, nodes: a, for: 2h } }]', '2:11', 'forMs must be from 1 s to 1 h'],
    ['name: x\nsteps: [{ kill: a, respawn: b }]', '2:20', 'a step does one thing'],
    ['name: x\nsteps: [{ at: 1s }]', '2:9', 'a step needs one of'],
    ['about: why\nname: *star', '2:7', 'star'],
    [`${TEXT}  during: [{ from: 9s, to: 2s, errors: under 1% }]`, '9:24', 'during #1 to: must be later than from'],
    [TEXT.replace('5s', '25s'), '4:5', 'steps #1 at: the load ends at 20s, so nothing measures this step'],
    [
      `${TEXT}  during: [{ from: 0s, to: 1s, errors: under 0% }]`,
      '9:32',
      'nothing is under 0%; to allow none, write 0',
    ],
    [`${TEXT}  during: [{ from: 0s, to: 1s, errors: 5 }]`, '9:32', '5 is not a limit; write it like under 1%'],
    [`${TEXT}  recovery: under 0s`, '9:3', 'expect recovery: nothing is under 0s'],
    ['name: x\nopen: { datanodes: 200 }', '2:9', 'open datanodes: Too big'],
    ['name: x\nload: { rate: "1,000" }', '2:9', 'load rate: 1,000 can mean 1000 or 1'],
    ['name: x\nsteps: [{ wait: for godot }]', '2:11', 'for godot is not a condition'],
    [
      'name: x\nlesson: { answer: 3, en: { name: x, predict: x, choices: [a, b], explain: x } }',
      '2:11',
      'lesson answer: there are only 2 choices',
    ],
  ])('%j: %s %s', (text, place, reason) => {
    expect(() => readScenario(text, 'a.yaml')).toThrow(
      expect.objectContaining({ code: 'bad-scenario', message: expect.stringContaining(reason) }),
    );
    expect(() => readScenario(text, 'a.yaml')).toThrow(`a.yaml:${place}:`);
  });
});

test.each([
  ['directly', '{ answer: 1, TEXT }'],
  ['in English', '{ answer: 1, en: { TEXT } }'],
  ['in French only', '{ answer: 1, fr: { TEXT } }'],
])('a lesson may be written %s', (_, lesson) => {
  const text = `name: x\nlesson: ${lesson.replace('TEXT', 'predict: Q, choices: [1, two], explain: E')}`;
  expect(readScenario(text, 'a.yaml').lesson?.en).toEqual({ predict: 'Q', choices: ['1', 'two'], explain: 'E' });
});

test.each([
  ['larger than 1 MB', `name: x\n#${'x'.repeat(1_000_000)}`],
  ['nested more than 100 levels', `name: ${'['.repeat(100_000)}${']'.repeat(100_000)}`],
  ['nested more than 100 levels', `name:\n${'- '.repeat(100_000)}x`],
])('rejects a text that is %s', (reason, text) => {
  expect(() => readScenario(text, 'a.yaml')).toThrow(reason);
});
