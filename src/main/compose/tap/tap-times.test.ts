import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { TapFlow, TapLesson, TapOutcome, TapReport, TapRequestLine } from '#protocol/tap.ts';
import { EngineTime } from '../../shared/engine/engine-time.ts';
import type { TapProcess } from '../../shared/engine/tap-host.ts';
import { attachTap } from './tap.ts';

const START_MS = 1_800_000_000_000;
const START_US = START_MS * 1_000;

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: START_MS }));
afterEach(() => void vi.useRealTimers());

const advance = (ms: number): void => void vi.setSystemTime(Date.now() + ms);

/** Attaches to a tap whose clock is `clock.behindMs` behind. */
async function shiftedTap(behindMs: number) {
  const lines = new PassThrough({ objectMode: true });
  const emit = (message: object): void => void lines.write(JSON.stringify(message));
  const clock = {
    behindMs,
    read: Promise.withResolvers<void>(),
    responds: true,
    nowMs: (): number => Date.now() - clock.behindMs,
  };
  const process: TapProcess = {
    lines,
    time: new EngineTime(),
    write(line) {
      const { type, command } = JSON.parse(line) as { type: string; command?: number };
      if (type !== 'clock') return emit({ type: 'done', command, refusal: null });
      clock.read.resolve();
      if (clock.responds) emit({ type, atMs: clock.nowMs() });
    },
    close: async () => void lines.end(),
    errors: () => '',
  };
  emit({ type: 'ready' });
  const tap = await attachTap({ host: { startTap: async () => process }, container: 'api' });
  const reports = tap.reports(new AbortController().signal)[Symbol.asyncIterator]();
  const report = async (content: Partial<TapReport>): Promise<TapReport> => {
    const next = reports.next();
    emit({ type: 'report', atMs: clock.nowMs(), flows: [], ...content });
    return (await next).value as TapReport;
  };
  return { tap, clock, emit, report };
}

const requests = (outcome: TapOutcome, line: TapRequestLine): Partial<TapReport> => ({
  requests: [{ direction: 'out', peer: '10.0.0.2', port: 80, protocol: 'http', command: null, outcome, each: [line] }],
});

test.each([500, -500, 6_000])('converts every time of a tap that is %i ms behind', async (behindMs) => {
  const { tap, emit, report } = await shiftedTap(behindMs);
  const engineUs = START_US - behindMs * 1_000;
  const flow = { beat: { from: 'caller', intervalMs: 1_000, lastSeenMs: START_MS - behindMs - 40 } } as TapFlow;
  expect(await report({ flows: [flow], ...requests('answered', [7, engineUs - 901, 1, 500, 900, 'a']) })).toMatchObject(
    {
      atMs: START_MS,
      flows: [{ beat: { intervalMs: 1_000, lastSeenMs: START_MS - 40 } }],
      ...requests('answered', [7, START_US - 901, 1, 500, 900, 'a']),
    },
  );
  const [stop, lessons] = [new AbortController(), [] as TapLesson[]];
  const onStarted = (): void => {
    emit({ type: 'lesson', lesson: { startUs: engineUs - 9, endUs: engineUs } });
    stop.abort();
  };
  await tap.learn({ ports: [80], except: [] }, { onStarted, onLesson: (one) => lessons.push(one) }, stop.signal);
  expect(lessons).toEqual([{ startUs: START_US - 9, endUs: START_US }]);
});

test.each([6_000, -6_000])('a request keeps its start and duration across a step of %i ms', async (stepMs) => {
  const { clock, report } = await shiftedTap(0);
  advance(2_000);
  const waiting = requests('waiting', [7, START_US + 1, 0, null, null]);
  expect(await report(waiting)).toMatchObject(waiting);
  advance(250);
  clock.behindMs = -stepMs;
  expect(await report(waiting)).toMatchObject({ atMs: START_MS + 2_250, ...waiting });
  advance(7_750);
  const endedAfterUs = (9_000 + stepMs) * 1_000;
  expect(await report(requests('gave-up', [7, START_US + 1, 0, null, endedAfterUs]))).toMatchObject(
    requests('gave-up', [7, START_US + 1, 0, null, 9_000_000]),
  );
});

test('follows a clock that drifts', async () => {
  const { clock, report } = await shiftedTap(0);
  advance(1_000);
  clock.behindMs = 30;
  clock.read = Promise.withResolvers();
  await report({});
  await clock.read.promise;
  await report({});
  expect((await report({})).atMs).toBe(Date.now());
});

test('a late report arrives even if the tap exits before its clock is read', async () => {
  const { tap, clock, report } = await shiftedTap(0);
  clock.responds = false;
  clock.read = Promise.withResolvers();
  const last = report({ atMs: START_MS - 5_000 });
  await clock.read.promise;
  await tap.close();
  expect((await last).atMs).toBe(START_MS - 5_000);
});
