import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import type { Client, InputOf } from '#contract/contract.ts';
import { EMPTY_SNAPSHOT } from '#core/shared/state/cluster-snapshot.ts';
import type { JournalBody, JournalEvent } from '#core/shared/state/journal.ts';
import { readScenario } from '#core/shared/scenario/read-scenario.ts';
import { runScenario } from './run-scenario.ts';

/** A fake panel with an open project. `events` is its journal, oldest first. */
function panelWith(events: readonly JournalEvent[], other: Record<string, () => unknown> = {}): Client {
  const responses: Record<string, (input: never) => unknown> = {
    'cluster.picture': () => EMPTY_SNAPSHOT,
    'faults.inject': () => ({ fault: 'f' }),
    'journal.page': ({ beforeSeq, limit }: InputOf<'journal.page'>) =>
      events
        .filter(({ seq }) => beforeSeq === null || seq < beforeSeq)
        .slice(-limit)
        .reverse(),
    ...other,
  };
  const call = async (method: string, input: unknown) => responses[method]?.(input as never) ?? null;
  return { call } as unknown as Client;
}
/** A label of 64 characters cannot be encoded in a DNS query, so no request for it leaves this machine. */
const NO_HOST = `${'x'.repeat(64)}.invalid`;
const unheard = { folder: import.meta.dirname, signal: new AbortController().signal, onTimelineEntry: () => undefined };

test('keeps running until every expected violation has occurred', async () => {
  const values = new Map<string, string>();
  let isLateUp = false;
  // A faulty store: acknowledges every write, but keeps only the first value of each key.
  const server = http.createServer((request, response) => {
    const key = request.url ?? '';
    if (key.startsWith('/late') && !isLateUp) response.statusCode = 503;
    text(request).then(
      (written) => {
        if (request.method === 'PUT' && !values.has(key)) values.set(key, written);
        response.end(request.method === 'GET' ? values.get(key) : '');
      },
      () => response.destroy(),
    );
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  const target = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const register = (name: string) => `
    - name: ${name}
      kind: register
      target: ${target}
      write: { request: 'PUT /${name}/{key}', body: '{value}' }
      read: { request: 'GET /${name}/{key}' }`;
  const scenario = readScenario(
    `
name: Two promises that nobody keeps
open: { project: nowhere }
steps: [{ at: 1h, note: never }]
expect:
  broken:${register('early')}${register('late')}`,
    'test.yaml',
  );
  const result = await runScenario(scenario, {
    ...unheard,
    client: panelWith([]),
    onTimelineEntry: () => (isLateUp = true),
  });
  expect(result.guarantees.map(({ name, verdict }) => [name, verdict])).toEqual([
    ['early', 'broken'],
    ['late', 'broken'],
  ]);
  expect(result.verdict).toBe('pass');
});

test('does not start the load until the project responds', async () => {
  let asked = 0;
  const server = http.createServer((_, response) => {
    asked += 1;
    if (asked === 1) response.destroy();
    else response.writeHead(asked === 2 ? 502 : 404).end();
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const target = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const scenario = readScenario(`name: x\nopen: { project: nowhere }\nload: { target: '${target}' }`, 'test.yaml');
  let askedBefore = 0;
  const client = panelWith([], {
    'cluster.picture': () => ({ ...EMPTY_SNAPSHOT, project: { name: 'x', folder: null, before: 'absent' } }),
    'load.start': () => {
      askedBefore = asked;
      throw new OrreryError('load-running');
    },
  });
  await runScenario(scenario, { ...unheard, client });
  expect(askedBefore).toBe(3);
});

test('finds a failure detection even if thousands of events follow it', async () => {
  const laterMs = Date.now() + 60_000;
  const suspected = { type: 'monitor-event', event: { type: 'member-suspect', node: 'worker-1' } } as JournalBody;
  const events = Array.from({ length: 2_500 }, (_, index): JournalEvent => {
    const body = index === 0 ? suspected : ({ type: 'node-respawn-asked', node: 'worker-2', by: 'user' } as const);
    return { seq: index + 1, hlc: '', atMs: laterMs + index, body };
  });
  const scenario = readScenario(
    'name: x\nopen: { project: nowhere }\nsteps: [{ kill: worker-1 }]\nexpect: { detection: under 1h }',
    'test.yaml',
  );
  const { judged } = await runScenario(scenario, { ...unheard, client: panelWith(events) });
  expect(judged.at(-1)).toMatchObject({ expected: { figure: 'detection' }, found: { value: expect.any(Number) } });
});

test.each([
  ['conflict', 'fail'],
  ['engine-failed', 'inconclusive'],
  ['engine-unavailable', 'inconclusive'],
] as const)('a system whose stop ends with %s gives %s, and the earlier results are kept', async (code, expected) => {
  let phase = 'none';
  const client = panelWith([], {
    'cluster.picture': () => ({ ...EMPTY_SNAPSHOT, phase }),
    'projects.open': () => (phase = 'running'),
    'cluster.stop': () => {
      throw new OrreryError(code, { reason: 'it was stopped' });
    },
  });
  const scenario = readScenario('name: x\nopen: { project: nowhere }\nsteps: [{ note: done }]', 'test.yaml');
  const { verdict, judged, timeline } = await runScenario(scenario, { ...unheard, client });
  expect(verdict).toBe(expected);
  expect(timeline).toMatchObject([{ note: 'done' }]);
  expect(judged).toMatchObject([
    { expected: { kind: 'something' } },
    { expected: { kind: 'close' }, reason: { text: expect.stringContaining('it was stopped') } },
  ]);
});

test.each([
  ['open: { workers: 1 }', `http://${NO_HOST}:46051`],
  ['open: { project: nowhere }', `http://${NO_HOST}:8000/`],
])('%s: sends no request to a remote host unless it is allowed', async (open, target) => {
  const opened: string[] = [];
  const note = (what: string) => () => {
    opened.push(what);
    return null;
  };
  const project = open.includes('project') ? { name: 'x', folder: null, before: 'absent' } : null;
  const client = panelWith([], {
    'cluster.picture': () => ({ ...EMPTY_SNAPSHOT, project, phase: opened.length > 0 ? 'running' : 'none' }),
    'cluster.start': note('cluster'),
    'projects.open': note('project'),
  });
  const guarantee = `{ name: y, kind: register, target: '${target}', write: { request: 'PUT /{key}' }, read: { request: 'GET /{key}' } }`;
  const text = `name: x\n${open}\nsteps: [{ note: end }]\nexpect: { settle: 0s, guarantees: [${guarantee}] }`;
  const { judged, guarantees } = await runScenario(readScenario(text, 'test.yaml'), { ...unheard, client });
  const host = new URL(target).hostname;
  // Whether a name is one of the project's services is known only once the project is open.
  if (project === null) {
    expect(judged).toMatchObject([{ expected: { kind: 'open' }, reason: { text: `${host} is not this machine.` } }]);
    expect(opened).toEqual([]);
  } else
    expect(guarantees).toMatchObject([{ verdict: 'unknown', reason: expect.stringContaining(`${host} is not this`) }]);
});

/** Serves one register for each key. `isFaulty`: it acknowledges every write, but keeps only the first. */
async function serveRegisters(isFaulty: boolean): Promise<number> {
  const values = new Map<string, string>();
  const server = http.createServer(({ method, url = '' }, response) => {
    const [key = '', value = ''] = url.split('?');
    if (method === 'PUT' && !(isFaulty && values.has(key))) values.set(key, value);
    response.end(values.get(key));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}
const registerAt = (target: string): string =>
  `{ name: y, kind: register, rate: 500, target: '${target}', write: { request: 'PUT /{key}?{value}' }, read: { request: 'GET /{key}' } }`;

test('an expected violation before the first fault does not end the run', async () => {
  const guarantee = registerAt(`http://127.0.0.1:${await serveRegisters(true)}`);
  const text = `name: x\nopen: { project: nowhere }\nsteps: [{ kill: a }, { note: reached }]\nexpect: { settle: 0s, broken: [${guarantee}] }`;
  const violated = Promise.withResolvers<void>();
  const client = panelWith([], { 'faults.inject': () => violated.promise.then(() => ({ fault: 'f' })) });
  const { timeline } = await runScenario(readScenario(text, 'test.yaml'), {
    ...unheard,
    client,
    onTimelineEntry: ({ kind }) => kind === 'violation' && violated.resolve(),
  });
  expect(timeline).toContainEqual(expect.objectContaining({ note: 'reached' }));
});

test('a guarantee on a scaled service finds replicas that share no state', async () => {
  const replica = async (node: string) => ({
    node,
    engineState: 'running',
    service: { service: 'api', ports: [{ container: 8080, host: await serveRegisters(false) }] },
  });
  const nodes = [await replica('api-2'), await replica('api')];
  const project = { name: 'x', folder: null, before: 'absent' };
  const client = panelWith([], { 'cluster.picture': () => ({ ...EMPTY_SNAPSHOT, project, nodes }) });
  const text = `name: x\nopen: { project: nowhere }\nexpect: { settle: 30s, guarantees: [${registerAt('api:8080')}] }`;
  const { guarantees } = await runScenario(readScenario(text, 'test.yaml'), { ...unheard, client });
  expect(guarantees).toMatchObject([{ verdict: 'broken' }]);
});
