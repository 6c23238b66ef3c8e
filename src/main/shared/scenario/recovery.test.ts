/** Scenarios with guarantees, on the fake cluster and against a store that the test controls. */
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { readScenario } from '#core/shared/scenario/read-scenario.ts';
import type { LiveScenarioEntry, ScenarioResult } from '#core/shared/scenario/scenario-result.ts';
import { LONG_TASK_MS } from '#scripts/test/timeouts.ts';
import { localClient } from '../command-line/panel-client.ts';
import { PanelBench } from '../../app/panel/panel.testing.ts';
import { runScenario } from './run-scenario.ts';

type Store = Map<string, string[]>;

/** `PUT /name/key?value` adds to a set, `GET /name/key` lists it. */
async function serve(store: Store): Promise<string> {
  const server = http.createServer(({ method, url = '' }, response) => {
    const [key = '', value = ''] = url.split('?');
    if (method === 'PUT') store.set(key, [...(store.get(key) ?? []), value]);
    response.end(JSON.stringify(store.get(key) ?? []));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/**
 * Runs a scenario. `yaml` builds its text, using a helper that returns the YAML of a set guarantee. At `losesAt`, the
 * store loses every element of the guarantee named `a`.
 */
async function run(
  yaml: (set: (name: string) => string) => string,
  losesAt: 'never' | 'step' | 'fault-ended',
): Promise<ScenarioResult> {
  const store: Store = new Map();
  const target = await serve(store);
  const bench = new PanelBench();
  onTestFinished(() => bench.close());
  const client = localClient((await bench.open()).handlers);
  onTestFinished(() => client.close());
  const set = (name: string): string =>
    `{ name: ${name}, kind: set, keys: 1, rate: 200, target: '${target}', add: { request: 'PUT /${name}/{key}?{value}' }, read: { request: 'GET /${name}/{key}' } }`;
  const onTimelineEntry = (moment: LiveScenarioEntry): void => {
    const isRecovering = moment.kind === 'waiting' && moment.until === 'recovery';
    const isNote = losesAt === 'step' && moment.kind === 'step' && moment.action.kind === 'note';
    if (losesAt === 'fault-ended' ? !isRecovering : !isNote) return;
    for (const key of store.keys()) if (key.startsWith('/a/')) store.delete(key);
  };
  const scenario = readScenario(`name: x\nopen: { workers: 1, datanodes: 1 }\n${yaml(set)}`, 'test.yaml');
  return runScenario(scenario, {
    client,
    folder: null,
    signal: new AbortController().signal,
    onTimelineEntry,
  });
}

const PAUSE = (time: string): string =>
  `steps: [{ fault: { kind: pause, nodes: worker-1, for: ${time} } }, { note: in force }]`;

test('a fault in the last step runs to its end, and a correct store passes', { tags: ['slow'] }, async () => {
  const result = await run((set) => `${PAUSE('1s')}\nexpect: { settle: 200ms, guarantees: [${set('a')}] }`, 'never');
  expect(result).toMatchObject({ verdict: 'pass', coverage: { faults: 1, faultsConfirmed: 1 } });
  expect(result.timeline).toContainEqual(
    expect.objectContaining({ body: expect.objectContaining({ reason: 'expired' }) }),
  );
});

test('a store that loses writes after the last fault has ended fails', { tags: ['slow'] }, async () => {
  const expected = (set: (name: string) => string) =>
    `expect: { settle: ${LONG_TASK_MS}ms, guarantees: [${set('a')}] }`;
  const result = await run((set) => `${PAUSE('1s')}\n${expected(set)}`, 'fault-ended');
  expect(result).toMatchObject({ verdict: 'fail', guarantees: [{ verdict: 'broken' }] });
  expect(result.guarantees[0]?.counts.lost).toBeGreaterThan(0);
});

test('when one guarantee breaks, the others are still checked to the end', { tags: ['slow'] }, async () => {
  const expected = (set: (name: string) => string) =>
    `expect: { settle: 200ms, guarantees: [${set('a')}, ${set('b')}], broken: [${set('c')}] }`;
  const { judged, guarantees, coverage } = await run((set) => `${PAUSE('1s')}\n${expected(set)}`, 'step');
  expect(judged.map(({ verdict }) => verdict)).toEqual(['fail', 'pass', 'fail']);
  expect(coverage.faultsConfirmed).toBe(1);
  for (const { keys, keysReadAtEnd } of guarantees.map((result) => result.coverage)) expect(keysReadAtEnd).toBe(keys);
});

test('an expected violation does not end a run that has more to check', { tags: ['slow'] }, async () => {
  const expected = (set: (name: string) => string) =>
    `expect: { settle: 200ms, guarantees: [${set('b')}], broken: [${set('a')}] }`;
  const result = await run((set) => `${PAUSE('1s')}\n${expected(set)}`, 'step');
  expect(result).toMatchObject({ verdict: 'pass', guarantees: [{ verdict: 'kept' }, { verdict: 'broken' }] });
  expect(result.coverage.faultsConfirmed).toBe(1);
});
