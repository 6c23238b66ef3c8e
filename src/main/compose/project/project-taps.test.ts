import { expect, test } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';
import type { SamplePush } from '#contract/contract.ts';
import type { Measuring } from '#core/shared/services/project.ts';
import type { TapFlow, TapReport } from '#protocol/tap.ts';
import type { Tap } from '../tap/tap.ts';
import { ProjectTaps, type ProjectTapsOptions } from './project-taps.ts';

const QUIET: Omit<ProjectTapsOptions, 'attach'> = {
  nowMs: () => 0,
  hasFinished: () => false,
  onMeasuring: () => undefined,
  onSample: () => undefined,
  onEvent: () => undefined,
  onListeners: () => undefined,
};
const reporting = (reports: Tap['reports']): Promise<Tap> =>
  Promise.resolve({
    reports,
    watch: () => Promise.resolve(),
    apply: () => Promise.resolve(),
    heal: () => Promise.resolve(),
    route: () => Promise.resolve(),
    probe: () => Promise.resolve(null),
    isListening: () => Promise.resolve(true),
    countRules: () => Promise.resolve({ own: 0, others: 0 }),
    logRequests: () => Promise.resolve(),
    learn: () => Promise.resolve(),
    gate: () => Promise.resolve(),
    holdRead: () => Promise.resolve(),
    decide: () => undefined,
    close: () => Promise.resolve(),
  });

const CRASH = `node:internal/modules/cjs/loader:1564
  const err = new Error(message);
              ^

Error: Cannot find module 'koffi'
Require stack:`;

test('reports the error of a crashed tap, but nothing if its container has exited', async () => {
  const told = Promise.withResolvers<void>();
  const measuring: [string, Measuring][] = [];
  const taps = new ProjectTaps({
    attach: (container) =>
      Promise.reject(
        container === 'ended'
          ? new OrreryError('container-gone', { container: 'ended' })
          : new OrreryError('tap-refused', { container: 'web', reason: CRASH }),
      ),
    ...QUIET,
    onMeasuring: (node, state) => {
      measuring.push([node, state]);
      told.resolve();
    },
  });
  taps.reconcile(
    ['ended', 'web'].map((id) => ({ node: id, id, startedAtMs: 1, addresses: [], hostNetwork: false, ports: [] })),
  );
  await told.promise;
  await taps.close();
  expect(measuring).toEqual([['web', { state: 'off', reason: "Error: Cannot find module 'koffi'" }]]);
});

const FLOW: TapFlow = {
  direction: 'in',
  transport: 'tcp',
  peer: 'id-datanode',
  port: 5000,
  group: null,
  protocol: 'tcp',
  open: 1,
  waiting: 0,
  opened: 0,
  refused: 0,
  reset: 0,
  requestBytes: 5,
  responseBytes: 2,
  requests: 1,
  pushed: 0,
  errors: 0,
  unclear: 0,
  latency: [],
  commands: [],
  beat: null,
};
const REPORT: TapReport = {
  type: 'report',
  atMs: 0,
  flows: [FLOW],
  failedHosts: [],
  sampledOneIn: 1,
  missed: 0,
  faults: [],
  container: 'id-headnode',
};

test('host-network containers share one tap, which identifies both ends', async () => {
  const told = Promise.withResolvers<void>();
  const watched: string[][] = [];
  const measuring: string[] = [];
  const attached: (string | null)[] = [];
  const taps = new ProjectTaps({
    attach: (container) => {
      attached.push(container);
      return Promise.resolve({
        reports: async function* () {
          await told.promise;
          yield REPORT;
        },
        watch: (containers) => Promise.resolve(void watched.push([...containers])),
        apply: () => Promise.resolve(),
        heal: () => Promise.resolve(),
        route: () => Promise.resolve(),
        probe: () => Promise.resolve(null),
        isListening: () => Promise.resolve(true),
        countRules: () => Promise.resolve({ own: 0, others: 0 }),
        logRequests: () => Promise.resolve(),
        learn: () => Promise.resolve(),
        gate: () => Promise.resolve(),
        holdRead: () => Promise.resolve(),
        decide: () => undefined,
        close: () => Promise.resolve(),
      });
    },
    ...QUIET,
    onMeasuring: (node, { state }) => {
      measuring.push(`${node} ${state}`);
      if (measuring.length === 2) told.resolve();
    },
  });
  taps.reconcile(
    ['headnode', 'datanode'].map((node) => ({
      node,
      id: `id-${node}`,
      startedAtMs: 1,
      addresses: [],
      hostNetwork: true,
      ports: [],
    })),
  );
  await told.promise;
  await expect.poll(() => taps.connections).toMatchObject([{ from: 'datanode', to: 'headnode', port: 5000, open: 1 }]);
  await taps.close();
  expect({ attached, watched, measuring }).toEqual({
    attached: [null],
    watched: [['id-headnode', 'id-datanode']],
    measuring: ['headnode on', 'datanode on'],
  });
});

test('calls to an exited container are still attributed to it', async () => {
  const ended = Promise.withResolvers<void>();
  const taps = new ProjectTaps({
    attach: (container) =>
      reporting(async function* () {
        await ended.promise;
        if (container === 'web')
          yield { ...REPORT, flows: [{ ...FLOW, direction: 'out', peer: '10.0.0.3', refused: 1 }] };
      }),
    ...QUIET,
  });
  const place = { startedAtMs: 1, hostNetwork: false, ports: [] };
  const web = { ...place, node: 'web', id: 'web', addresses: ['10.0.0.2'] };
  taps.reconcile([web, { ...place, node: 'api', id: 'api', addresses: ['10.0.0.3'] }]);
  taps.reconcile([web]);
  ended.resolve();
  await expect.poll(() => taps.connections).toMatchObject([{ from: 'web', to: 'api', failed: 1 }]);
  await taps.close();
});

test('calls to a reassigned address are not attributed to its new owner, even if it moved before its tap started', async () => {
  const reported = Promise.withResolvers<void>();
  const calls: TapFlow[] = [
    { ...FLOW, direction: 'out', peer: '10.0.0.3', responseBytes: 0, refused: 1 },
    { ...FLOW, direction: 'out', peer: '10.0.0.5' },
  ];
  const taps = new ProjectTaps({
    attach: () =>
      reporting(async function* () {
        yield await Promise.resolve({ ...REPORT, flows: calls });
        reported.resolve();
      }),
    ...QUIET,
  });
  const at = (node: string, address: string) => ({
    node,
    id: node,
    startedAtMs: 1,
    addresses: [address],
    hostNetwork: false,
    ports: [],
  });
  taps.updateAddresses([at('api', '10.0.0.3'), at('packer', '10.0.0.4')]);
  taps.reconcile([at('web', '10.0.0.2')]);
  taps.updateAddresses([at('packer', '10.0.0.3'), at('api', '10.0.0.4'), at('store', '10.0.0.5')]);
  await reported.promise;
  expect(taps.connections).toMatchObject([{ from: 'web', to: 'store' }]);
  await taps.close();
});

test('taps start a few at a time, and queued ones are skipped once the project is closed', async () => {
  const started: string[] = [];
  const starting = new Map<string | null, PromiseWithResolvers<never>>();
  const taps = new ProjectTaps({
    attach: (container) => {
      const start = Promise.withResolvers<never>();
      started.push(String(container));
      starting.set(container, start);
      return start.promise;
    },
    ...QUIET,
  });
  const nodes = ['a', 'b', 'c', 'd', 'e'];
  taps.reconcile(
    nodes.map((node) => ({ node, id: node, startedAtMs: 1, addresses: [], hostNetwork: false, ports: [] })),
  );
  await expect.poll(() => started).toEqual(['a', 'b', 'c']);
  starting.get('b')?.reject(new Error('refused'));
  await expect.poll(() => started).toEqual(['a', 'b', 'c', 'd']);
  const closed = taps.close();
  for (const start of starting.values()) start.reject(new Error('refused'));
  await closed;
  expect(started).toEqual(['a', 'b', 'c', 'd']);
});

test('calls to a container whose tap is still starting are counted by the caller’s tap', async () => {
  const starting = Promise.withResolvers<never>();
  const calls = { ...REPORT, flows: [{ ...FLOW, direction: 'out' as const, peer: '10.0.0.3' }] };
  const web = reporting(async function* () {
    yield await Promise.resolve(calls);
  });
  const taps = new ProjectTaps({
    attach: (container) => (container === 'web' ? web : starting.promise),
    ...QUIET,
  });
  const places = [
    ['web', '10.0.0.2'],
    ['api', '10.0.0.3'],
  ] as const;
  taps.reconcile(
    places.map(([node, address]) => ({
      node,
      id: node,
      startedAtMs: 1,
      addresses: [address],
      hostNetwork: false,
      ports: [],
    })),
  );
  await expect.poll(() => taps.connections).toMatchObject([{ from: 'web', to: 'api', requests: 1 }]);
  starting.reject(new Error('refused'));
  await taps.close();
});

test('a service bound to loopback is reported once, after a refused connection', async () => {
  const news: JournalBody[] = [];
  const done = Promise.withResolvers<void>();
  const taps = new ProjectTaps({
    attach: () =>
      reporting(async function* () {
        yield await Promise.resolve({ ...REPORT, ownPorts: [5000] });
        for (const port of [6000, 5000, 5000])
          yield { ...REPORT, ownPorts: [5000], flows: [{ ...FLOW, port, refused: 1 }] };
        done.resolve();
      }),
    ...QUIET,
    onEvent: (body) => news.push(body),
  });
  taps.reconcile([{ node: 'web', id: 'web', startedAtMs: 1, addresses: [], hostNetwork: false, ports: [] }]);
  await done.promise;
  await taps.close();
  expect(news).toMatchObject([{ node: 'web', code: 'unreachable', reason: expect.stringContaining('port 5000') }]);
});

test('streams individual requests with both node names, only while there is a subscriber', async () => {
  const isOn: boolean[] = [];
  const switched = Promise.withResolvers<void>();
  const request = { port: 80, protocol: 'http', command: 'GET /', outcome: 'answered' } as const;
  const taps = new ProjectTaps({
    attach: async () => ({
      ...(await reporting(async function* () {
        await switched.promise;
        yield {
          ...REPORT,
          requests: [{ ...request, direction: 'out', peer: '10.0.0.3', each: [[4, 10, 1, 2, null, 'a']] }],
          requestsLeftOut: 7,
        };
      })),
      logRequests: async (wanted) => {
        isOn.push(wanted);
        switched.resolve();
      },
    }),
    ...QUIET,
  });
  const heard = new Promise((resolve) => {
    const watching = taps.watchRequests(({ requests, leftOut }) => {
      watching.stop();
      resolve({ requests, leftOut });
    });
  });
  taps.updateAddresses([
    { node: 'api', id: 'api', addresses: ['10.0.0.3'], startedAtMs: 1, hostNetwork: false, ports: [] },
  ]);
  taps.reconcile([{ node: 'web', id: 'web', addresses: ['10.0.0.2'], startedAtMs: 1, hostNetwork: false, ports: [] }]);
  const times = { askedUs: 10, sentUs: 11, answeredUs: 12, endedUs: null };
  expect(await heard).toEqual({
    requests: [{ ...request, from: 'web', to: 'api', seenBy: 'caller', callerPort: 4, trace: 'a', ...times }],
    leftOut: 7,
  });
  await taps.close();
  expect(isOn).toEqual([true, false]);
});

test('requests to a service’s address from before its restart are flagged', async () => {
  const switched = Promise.withResolvers<void>();
  const request = { port: 80, protocol: 'http', command: null, direction: 'out', outcome: 'unanswered' } as const;
  const requestTo = (peer: string): NonNullable<TapReport['requests']>[number] => ({
    ...request,
    peer,
    each: [[4, 10, 1, null, 2]],
  });
  const taps = new ProjectTaps({
    attach: async (id) => ({
      ...(await reporting(async function* () {
        await switched.promise;
        if (id === 'web') yield { ...REPORT, requests: ['10.0.0.3', '10.0.0.9'].map(requestTo) };
      })),
      logRequests: async () => switched.resolve(),
    }),
    ...QUIET,
  });
  const heard = new Promise((resolve) => {
    taps.watchRequests(({ requests: seen }) => resolve(seen.map(({ to, isAstray }) => [to, isAstray])));
  });
  const place = { startedAtMs: 1, hostNetwork: false, ports: [] };
  const api = { ...place, node: 'api', id: 'api' };
  taps.updateAddresses([{ ...api, addresses: ['10.0.0.3'] }]);
  taps.reconcile([
    { ...place, node: 'web', id: 'web', addresses: ['10.0.0.2'] },
    { ...api, addresses: ['10.0.0.9'] },
  ]);
  expect(await heard).toEqual([
    ['api', true],
    ['api', undefined],
  ]);
  await taps.close();
});

test('pushed messages get their own edge, only waiting requests are in flight, and a finished node has no heartbeats', async () => {
  const beat = { from: 'caller', intervalMs: 1_000, lastSeenMs: 0 } as const;
  const samples = Promise.withResolvers<SamplePush>();
  const taps = new ProjectTaps({
    attach: () =>
      reporting(async function* () {
        yield { ...REPORT, flows: [{ ...FLOW, peer: '10.0.0.2', open: 5, waiting: 1, requests: 10, pushed: 7, beat }] };
      }),
    ...QUIET,
    hasFinished: (node) => node === 'web',
    onSample: (push) => push.sample.edges.length > 0 && samples.resolve(push),
  });
  const place = { startedAtMs: 1, hostNetwork: false, ports: [] };
  taps.updateAddresses([{ ...place, node: 'web', id: 'web', addresses: ['10.0.0.2'] }]);
  taps.reconcile([{ ...place, node: 'api', id: 'api', addresses: ['10.0.0.3'] }]);
  const { sample, connections } = await samples.promise;
  expect(sample.edges).toEqual([
    { from: 'web', to: 'api', sent: 3, ok: 3, failed: 0, inFlight: 1 },
    { from: 'api', to: 'web', sent: 7, ok: 7, failed: 0, inFlight: 0 },
  ]);
  expect(connections?.[0]).toMatchObject({ open: 5, heartbeats: null });
  await taps.close();
});
