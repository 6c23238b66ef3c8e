import { spawn } from 'node:child_process';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import type { TapFault, TapFlow, TapRequests } from '#protocol/tap.ts';
import {
  dockerTestEngine,
  hasControlGroups,
  type DockerTestEngine,
} from '../../shared/engine/docker/docker-engine.testing.ts';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { PROGRAM_POLL, WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import type { TapHost } from '../../shared/engine/tap-host.ts';
import type { Job } from './dying-panel.testing.ts';
import { checkFaultSupport } from './fault-support.ts';
import { attachTap, type Tap } from './tap.ts';
import { docker, TappedProject, type CallerResult, type TestCaller } from './tapped-project.testing.ts';

let engine: DockerTestEngine;
let project: TappedProject;
let service: string;
let alice: TestCaller;
let bob: TestCaller;
let carol: TestCaller;
const WAIT = { timeout: WAIT_TIMEOUT_MS };

beforeAll(async () => {
  engine = await dockerTestEngine();
  project = new TappedProject(engine.image, engine.unique);
  await project.start();
  service = await project.service();
  const url = `http://${service}:8080/items/17`;
  [alice, bob, carol] = await Promise.all([
    project.caller(url, 20, 1),
    project.caller(url, 20, 0),
    project.caller(`http://${service}:8080/carol`, 20, 0),
  ]);
});
afterAll(async () => {
  await project.end();
  await engine.end();
});

/** Tap failures and faults on one caller must never fail the other callers' requests. */
afterEach(() => {
  expect([...alice.failures, ...bob.failures]).toEqual([]);
});

async function attached(): Promise<Tap> {
  const tap = await attachTap({ host: host(), container: service });
  onTestFinished(() => tap.close());
  return tap;
}

function host(): TapHost {
  if (engine.engine.taps === undefined) throw new Error('the Docker engine has taps');
  return engine.engine.taps;
}

const fault = (change: Partial<TapFault>): TapFault => ({
  id: 'f',
  direction: 'in',
  peers: [alice.address],
  effects: [{ kind: 'delay', delayMs: 200, jitterMs: 0 }],
  forMs: 60_000,
  ...change,
});
const quickestMs = (responses: readonly CallerResult[]) => Math.min(...responses.map(({ ms }) => ms));
const taps = () => docker('ps', '--all', '--quiet', '--filter', `label=${engine.labelPrefix}.cluster=taps`);

test('reports callers, including those on existing connections, and leaves no container behind', async () => {
  const tap = await attached();
  const flows = new Map<string, TapFlow>();
  for await (const report of tap.reports(AbortSignal.timeout(WAIT_TIMEOUT_MS))) {
    for (const flow of report.flows) if (flow.requests > 0 && flow.latency.length > 0) flows.set(flow.peer, flow);
    if (flows.size === 3) break;
  }
  expect([...flows.keys()].sort()).toEqual([alice.address, bob.address, carol.address].sort());
  expect(flows.get(alice.address)).toMatchObject({ direction: 'in', port: 8080, protocol: 'http', open: 1, opened: 0 });
  await tap.close();
  expect(await taps()).toBe('');
});

test('reports failed DNS lookups, but not successful ones', async () => {
  const lookups = `for (const host of ['storee', '${service}'])
    setInterval(() => require('dns').lookup(host, (error) => console.log(host, error?.code)), 200)`;
  const container = await project.run([], ['-e', lookups]);
  const tap = await attachTap({ host: host(), container });
  onTestFinished(() => tap.close());
  const failed = new Set<string>();
  let reports = 0;
  for await (const { failedHosts } of tap.reports(AbortSignal.timeout(WAIT_TIMEOUT_MS))) {
    for (const name of failedHosts) failed.add(name);
    if (failed.size > 0 && (reports += 1) > 5) break;
  }
  expect([...failed]).toEqual(['storee']);
});

test('a response that a real server cuts off is a failure, with its status', async () => {
  const program = `require('http').createServer((request, response) => {
    if (request.url === '/whole') return response.setHeader('connection', 'close').end('abc');
    response.writeHead(200, request.url === '/orders' ? { 'content-length': 9 } : {}).write('abc', () => response.destroy());
  }).listen(8080, () => console.log('listening'))`;
  const container = await project.run([], ['-e', program]);
  await project.firstLine(container);
  const tap = await attachTap({ host: host(), container });
  onTestFinished(() => tap.close());
  await tap.logRequests(true);
  const reports = tap.reports(AbortSignal.timeout(WAIT_TIMEOUT_MS));
  const requests = `setInterval(() => ['whole', 'orders', 'chunks'].forEach((path) => require('http')
    .get('http://${container}:8080/' + path, (response) => response.resume()).on('error', () => {})), 500)`;
  await project.run([], ['-e', requests]);
  const outcomes: Record<string, string> = {};
  for await (const report of reports) {
    for (const { command, outcome, status } of report.requests ?? [])
      if (outcome !== 'waiting') outcomes[String(command)] = `${status} ${outcome}`;
    if (Object.keys(outcomes).length === 3) break;
  }
  expect(outcomes).toEqual({ 'GET /whole': '200 answered', 'GET /orders': '200 reset', 'GET /chunks': '200 reset' });
});

test('delays only the targeted caller, until the fault is healed or expires', async () => {
  const tap = await attached();
  await tap.apply(fault({}));
  expect(quickestMs(await alice.next(10))).toBeGreaterThanOrEqual(200);
  await vi.waitFor(async () => expect(quickestMs(await bob.next(5))).toBeLessThan(200), WAIT);
  for await (const { faults } of tap.reports(AbortSignal.timeout(WAIT_TIMEOUT_MS))) {
    const meanDelayMs = faults[0]?.meanDelayMs ?? null;
    if (meanDelayMs === null) continue;
    expect(meanDelayMs).toBeGreaterThanOrEqual(200);
    break;
  }
  await tap.heal('f');
  await vi.waitFor(async () => expect(quickestMs(await alice.next(5))).toBeLessThan(200), WAIT);
  await tap.apply(fault({ forMs: 1_000 }));
  for await (const { faults } of tap.reports(AbortSignal.timeout(WAIT_TIMEOUT_MS))) if (faults.length === 0) break;
  await vi.waitFor(async () => expect(quickestMs(await alice.next(5))).toBeLessThan(200), WAIT);
});

test('hangs only the targeted caller, whose requests complete after healing', async () => {
  const tap = await attached();
  await tap.apply(fault({ peers: [carol.address], effects: [{ kind: 'hang', share: 1 }] }));
  const answered = carol.next(1);
  const first = await Promise.race([answered.then(() => 'carol'), bob.next(50).then(() => 'bob')]);
  expect(first).toBe('bob');
  await tap.heal('f');
  expect(await answered).toMatchObject([{ failure: null }]);
});

test('refuses connections from the targeted caller until the fault is healed', async () => {
  const tap = await attached();
  await tap.apply(fault({ peers: [carol.address], effects: [{ kind: 'refusal', share: 1 }] }));
  expect(await carol.next(1)).toMatchObject([{ failure: expect.stringContaining('ECONNREFUSED') }]);
  await tap.heal('f');
  expect(await carol.next(1)).toMatchObject([{ failure: null }]);
});

test.each([
  ['data', "setInterval(() => socket.write('.'), 200)"],
  ['a keepalive', 'socket.setKeepAlive(true, 1000)'],
])('a refusal that meets %s also ends the session at the callee', async (_, send) => {
  const serve = "(socket) => socket.resume().on('error', () => console.log('reset'))";
  const server = await project.run([], ['-e', `net.createServer(${serve}).listen(8080, () => console.log('up'))`]);
  await project.firstLine(server);
  const connect = `const socket = net.connect(8080, '${server}', () => console.log('open'))`;
  const client = await project.run([], ['-e', `${connect}; ${send}`]);
  await project.firstLine(client);
  const tap = await attachTap({ host: host(), container: server });
  onTestFinished(() => tap.close());
  await tap.apply(fault({ peers: [await project.addressOf(client)], effects: [{ kind: 'refusal', share: 1 }] }));
  await expect.poll(() => docker('logs', server)).toContain('reset');
});

test.each([
  ['callee', 'answered'],
  ['caller', 'reset'],
])('a cut at the %s resets the caller after its call was served, and is logged as %s', async (end, outcome) => {
  const tap = await attachTap({ host: host(), container: end === 'callee' ? service : carol.container });
  onTestFinished(() => tap.close());
  await tap.logRequests(true);
  const others = { direction: 'out', peers: [carol.address], isInverted: true } as const;
  const scope = end === 'callee' ? { peers: [carol.address] } : others;
  await tap.apply(fault({ ...scope, port: 8080, effects: [{ kind: 'cut', share: 1 }] }));
  expect(await carol.next(3)).toMatchObject(Array.from({ length: 3 }, () => ({ failure: 'read ECONNRESET' })));
  let logged: TapRequests | undefined;
  for await (const { requests = [] } of tap.reports(AbortSignal.timeout(WAIT_TIMEOUT_MS))) {
    logged = requests.find((calls) => calls.isCut ?? (calls.direction === 'out' && calls.outcome === 'reset'));
    if (logged !== undefined) break;
  }
  expect(logged).toMatchObject({ command: 'GET /carol', outcome });
  await tap.heal('f');
  expect(await carol.next(1)).toMatchObject([{ failure: null }]);
});

test('a halfway cut delivers the headers before the reset', async () => {
  const tap = await attached();
  await tap.apply(fault({ peers: [carol.address], effects: [{ kind: 'cut', share: 1, halfway: true }] }));
  expect(await carol.next(1)).toMatchObject([{ failure: 'truncated' }]);
  await tap.heal('f');
  expect(await carol.next(1)).toMatchObject([{ failure: null }]);
});

test('two taps inject faults concurrently, and each sees the kernel rules of the other', async () => {
  const [first, second] = [await attached(), await attached()];
  await first.apply(fault({ peers: [carol.address], effects: [{ kind: 'refusal', share: 1 }] }));
  await second.apply(fault({}));
  // A refusal has a rule that queues and one that resets, in each direction.
  expect(await second.countRules()).toEqual({ own: 1, others: 4 });
  expect(quickestMs(await alice.next(3))).toBeGreaterThanOrEqual(200);
  await second.heal('f');
  expect(await first.countRules()).toEqual({ own: 4, others: 0 });
  await second.close();
  expect(await carol.next(1)).toMatchObject([{ failure: expect.stringContaining('ECONNREFUSED') }]);
});

test('the doctor finds the packet queue of this kernel', async () => {
  expect(await checkFaultSupport({ taps: host(), image: async () => null })).toMatchObject({ ok: true });
  expect(await taps()).toBe('');
});

test('a fault ends when the tap is killed', async () => {
  const tap = await attachTap({ host: host(), container: service });
  await tap.apply(fault({ peers: [carol.address], effects: [{ kind: 'loss', share: 1 }] }));
  for await (const { faults } of tap.reports(AbortSignal.timeout(WAIT_TIMEOUT_MS))) {
    if ((faults[0]?.dropped ?? 0) > 2) break;
  }
  await docker('kill', '--signal', 'KILL', await taps());
  await vi.waitFor(async () => expect(await taps()).toBe(''), PROGRAM_POLL);
  expect((await carol.next(20)).flatMap(({ failure }) => failure ?? [])).toEqual([]);
  await expect(tap.apply(fault({}))).rejects.toMatchObject({ code: 'tap-refused' });
  await expect(tap.heal('f')).rejects.toMatchObject({ code: 'tap-refused' });
  expect(await (await attached()).countRules()).toEqual({ own: 0, others: 0 });
});

test('when the panel is killed, its taps end with it', async () => {
  const job: Job = {
    labelPrefix: engine.labelPrefix,
    image: engine.image,
    container: service,
    fault: fault({ peers: [carol.address], effects: [{ kind: 'loss', share: 1 }] }),
  };
  const program = path.join(import.meta.dirname, 'dying-panel.testing.ts');
  const panel = spawn(process.execPath, [program, JSON.stringify(job)], { stdio: ['ignore', 'pipe', 'inherit'] });
  for await (const line of createInterface({ input: panel.stdout })) if (line === 'disturbed') break;
  expect(await taps()).not.toBe('');
  panel.kill('SIGKILL');
  await vi.waitFor(async () => expect(await taps()).toBe(''), PROGRAM_POLL);
  await vi.waitFor(async () => expect((await carol.next(5)).every(({ failure }) => failure === null)).toBe(true), WAIT);
});

test('attaching to a missing container fails with container-gone', async () => {
  await expect(attachTap({ host: host(), container: 'nobody' })).rejects.toMatchObject({ code: 'container-gone' });
});

test('containers on the host network share one tap, which tells them apart by their sockets', async () => {
  const port = await freePort();
  const run = (program: string) => project.run(['--network', 'host'], ['-e', program]);
  const server = await run(
    `require('net').createServer((socket) => socket.pipe(socket)).listen(${port}, () => console.log('listening'))`,
  );
  await project.firstLine(server);
  await expect(attachTap({ host: host(), container: server })).rejects.toMatchObject({ code: 'no-own-network' });
  const client = await run(`const s = require('net').connect(${port}); setInterval(() => s.write('alive'), 100)`);
  const ids = await Promise.all([server, client].map((name) => docker('inspect', '--format', '{{.Id}}', name)));
  const canTell = await hasControlGroups();
  const attaching = attachTap({ host: host(), container: null });
  if (!canTell) return expect(attaching).rejects.toThrow('this Docker has no cgroups');
  const tap = await attaching;
  onTestFinished(() => tap.close());
  await tap.watch(ids);
  for await (const { container, flows } of tap.reports(AbortSignal.timeout(WAIT_TIMEOUT_MS))) {
    const [flow] = flows;
    if (flow === undefined || flow.latency.length === 0) continue;
    expect([container, flow.peer]).toEqual(ids);
    expect(flow).toMatchObject({ direction: 'in', port, open: 1 });
    return;
  }
  expect.unreachable('no report of the connection came');
});

test('the report stream ends when the container exits', async () => {
  const tap = await attachTap({ host: host(), container: carol.container });
  const reports = tap.reports(AbortSignal.timeout(WAIT_TIMEOUT_MS))[Symbol.asyncIterator]();
  await reports.next();
  await docker('kill', carol.container);
  await vi.waitFor(async () => expect((await reports.next()).done).toBe(true), WAIT);
});
