import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { readScenario } from '#core/shared/scenario/read-scenario.ts';
import { describeAction, describeExpected } from '#core/shared/scenario/result-text.ts';
import type { ScenarioResult } from '#core/shared/scenario/scenario-result.ts';
import { localClient } from '../command-line/panel-client.ts';
import { snapshotOf, PanelBench } from '../../app/panel/panel.testing.ts';
import { runScenario } from './run-scenario.ts';

const server = http.createServer((_, response) => response.end('ok'));
let url = '';
let bench: PanelBench;
beforeAll(async () => {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});
beforeEach(() => {
  bench = new PanelBench();
});
afterEach(() => bench.close());

/** A faulty store: acknowledges every write, but keeps only the first value of each key. */
function forgetfulServer() {
  const values = new Map<string, string>();
  const forgetful = http.createServer((request, response) => {
    const key = request.url ?? '';
    text(request).then(
      (written) => {
        if (request.method === 'PUT' && !values.has(key)) values.set(key, written);
        response.end(request.method === 'GET' ? values.get(key) : '');
      },
      () => response.destroy(),
    );
  });
  return {
    async listen() {
      forgetful.listen(0, '127.0.0.1');
      await once(forgetful, 'listening');
      return `http://127.0.0.1:${(forgetful.address() as AddressInfo).port}`;
    },
    close() {
      forgetful.closeAllConnections();
      forgetful.close();
    },
  };
}

async function run(yaml: string): Promise<{ result: ScenarioResult; said: string[] }> {
  const panel = await bench.open();
  const client = localClient(panel.handlers);
  const said: string[] = [];
  try {
    const result = await runScenario(readScenario(yaml, 'test.yaml'), {
      client,
      folder: import.meta.dirname,
      signal: new AbortController().signal,
      onTimelineEntry: (moment) => {
        if (moment.kind === 'step') said.push(moment.note ?? describeAction(moment.action));
        if (moment.kind === 'violation') said.push(moment.violation.sentence);
      },
    });
    expect((await snapshotOf(panel)).phase).toMatch(/stopped|none/);
    return { result, said };
  } finally {
    client.close();
  }
}
const verdicts = ({ judged }: ScenarioResult) =>
  judged.map(({ verdict, expected }) => `${verdict}: ${describeExpected(expected)}`);

test('opens the system, applies load, runs the steps in order and evaluates the expectations', async () => {
  const { result, said } = await run(`
name: A worker dies and comes back
open: { workers: 2, datanodes: 2 }
load: { target: '${url}', rate: 100, duration: 8s, warmup: 0s }
steps:
  - { at: 1s, note: it begins }
  - { at: 3s, kill: worker-1 }
  - { wait: worker-1 is dead }
  - { respawn: worker-1 }
  - { wait: all nodes are ready }
expect: { errors: under 5%, detection: under 2m }`);
  expect(said).toEqual([
    'it begins',
    'kill worker-1',
    'wait until worker-1 is dead',
    'respawn worker-1',
    'wait until all nodes are ready',
  ]);
  expect(verdicts(result)).toEqual([
    'pass: step 3: wait until worker-1 is dead',
    'pass: step 5: wait until all nodes are ready',
    'pass: errors under 5 %',
    'pass: detection under 2min',
  ]);
  expect(result.verdict).toBe('pass');
  expect(result.coverage).toMatchObject({ checksDecided: 4, faults: 1, faultsConfirmed: 1 });
  expect(result.timeline.some(({ kind }) => kind === 'event')).toBe(true);
  expect(result.load?.summary?.offered).toBe(result.load?.summary?.sent);
});

test('a step that cannot be executed fails the scenario and stops its load', async () => {
  const { result } = await run(`
name: Nobody is there
open: { workers: 1, datanodes: 1 }
load: { target: '${url}', rate: 50, duration: 20s, warmup: 0s }
steps:
  - { at: 1s, kill: worker-9 }
  - { at: 19s, note: never }`);
  expect(result).toMatchObject({ verdict: 'fail', judged: [{ reason: { text: 'There is no node worker-9.' } }] });
  expect(result.load?.state).toBe('stopped');
});

test('a wait that times out is a failed expectation', async () => {
  const { result } = await run(`
name: Patience
open: { workers: 1, datanodes: 1 }
steps: [{ wait: 4 workers are ready, within: 100ms }]`);
  expect(result.judged).toMatchObject([{ verdict: 'fail', reason: { text: 'not within 100ms: 1 worker is ready' } }]);
});

test('a guarantee violation is reported immediately and ends the scenario', async () => {
  const lossy = forgetfulServer();
  const address = await lossy.listen();
  const { result, said } = await run(`
name: A service that forgets
open: { workers: 1, datanodes: 1 }
load: { target: '${url}', rate: 20, duration: 60s, warmup: 0s }
steps: [{ at: 50s, note: never }]
expect:
  guarantees:
    - name: What was written stays
      kind: register
      target: ${address}
      write: { request: 'PUT /{key}', body: '{value}' }
      read: { request: 'GET /{key}' }`);
  lossy.close();
  expect(result).toMatchObject({ verdict: 'fail', guarantees: [{ verdict: 'broken' }] });
  expect(said).toEqual([result.guarantees[0]?.reason]);
});

test('a runtime that cannot open the system gives no verdict', async () => {
  const { result } = await run(`
name: Nothing there
open: { project: ./no-such-project }`);
  expect(verdicts(result)).toEqual(['inconclusive: the scenario can be run']);
  expect(result.judged[0]?.reason).toEqual({ text: expect.stringMatching(/Compose/) });
});
