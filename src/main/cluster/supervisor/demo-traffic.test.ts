import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { SamplePush } from '#contract/contract.ts';
import { DEMO_RATES } from '#core/shared/load/demo-traffic.ts';
import { EMPTY_SNAPSHOT, type ClusterSnapshot, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import type { NodeCall } from '../../shared/system/node-http.ts';
import { DemoTraffic } from './demo-traffic.ts';

const PER_SECOND = DEMO_RATES.tasks + DEMO_RATES.reads;
const ENDPOINTS = { master: 'http://master.test', headnode: 'http://headnode.test', course: {} };
const ready = (role: string) => ({ role, state: 'ready' }) as NodeSnapshot;
const RUNNING: ClusterSnapshot = {
  ...EMPTY_SNAPSHOT,
  phase: 'running',
  endpoints: ENDPOINTS,
  nodes: [ready('worker'), ready('datanode')],
};

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function setUp({ choice = true as unknown, snapshot = RUNNING, isScripted = false, hangs = false } = {}) {
  const sent: NodeCall[] = [];
  const saved: boolean[] = [];
  const listeners: ((event: JournalEvent) => void)[] = [];
  const demo = new DemoTraffic(
    {
      journal: { snapshot: () => snapshot, onEvent: (listener) => (listeners.push(listener), () => null) },
      isScripted: () => isScripted,
      saveChoice: async (isOn) => saved.push(isOn),
      send: (call) => (sent.push(call), hangs ? new Promise(() => {}) : Promise.resolve()),
    },
    choice,
  );
  return {
    demo,
    saved,
    emit: (type: string) => listeners.forEach((listener) => listener({ body: { type } } as JournalEvent)),
    async openWindow() {
      const states = demo.follow(new AbortController().signal);
      return { state: (await states.next()).value as unknown, close: () => states.return(undefined) };
    },
    async nextSecond(): Promise<NodeCall[]> {
      await vi.advanceTimersByTimeAsync(1_000);
      return sent.splice(0);
    },
  };
}

test('runs only while a window is open, and never writes a record', async () => {
  const { openWindow, nextSecond } = setUp();
  expect(await nextSecond()).toEqual([]);
  const [first, second] = [await openWindow(), await openWindow()];
  const requests = await nextSecond();
  expect(requests).toHaveLength(PER_SECOND);
  expect(requests.filter(({ path }) => path.startsWith('/records')).map(({ method }) => method)).toEqual([
    'GET',
    'GET',
  ]);
  await first.close();
  expect(await nextSecond()).toHaveLength(PER_SECOND);
  await second.close();
  expect(await nextSecond()).toEqual([]);
});

test.each([
  [false, false],
  [undefined, null],
  ['yes', null],
])('sends nothing if the saved choice is %s, until it is switched on', async (choice, isOn) => {
  const { demo, saved, openWindow, nextSecond } = setUp({ choice: choice ?? null });
  expect((await openWindow()).state).toEqual({ isOn, blocker: null });
  expect(await nextSecond()).toEqual([]);
  await demo.set(true);
  expect(await nextSecond()).toHaveLength(PER_SECOND);
  await demo.set(false);
  expect(await nextSecond()).toEqual([]);
  expect(saved).toEqual([true, false]);
});

test('stops for the duration of a load test, and while the autoscaler is on', async () => {
  const { demo, emit, openWindow, nextSecond } = setUp();
  const autoscale = (enabled: boolean) =>
    demo.observe({ sample: { autoscaler: { settings: { enabled } } } } as SamplePush);
  await openWindow();
  emit('load-started');
  expect(await nextSecond()).toEqual([]);
  emit('load-finished');
  expect(await nextSecond()).toHaveLength(PER_SECOND);
  autoscale(true);
  expect(await nextSecond()).toEqual([]);
  autoscale(false);
  expect(await nextSecond()).toHaveLength(PER_SECOND);
});

test.each([
  ['a cluster of a script or scenario', { isScripted: true }, 'unavailable'],
  ['a Compose project', { snapshot: { ...RUNNING, project: {} as ClusterSnapshot['project'] } }, 'unavailable'],
  ['a student’s worker', { snapshot: { ...RUNNING, externals: [ready('worker')] } }, 'course'],
  ['a course port', { snapshot: { ...RUNNING, endpoints: { ...ENDPOINTS, course: { lines: ':1' } } } }, 'course'],
])('sends nothing to %s', async (_, options, blocker) => {
  const { openWindow, nextSecond } = setUp(options);
  expect((await openWindow()).state).toEqual({ isOn: true, blocker });
  expect(await nextSecond()).toEqual([]);
});

test('requests do not pile up at a cluster that does not respond', async () => {
  const { openWindow, nextSecond } = setUp({ hangs: true });
  await openWindow();
  expect(await nextSecond()).toHaveLength(2);
  expect(await nextSecond()).toEqual([]);
});
