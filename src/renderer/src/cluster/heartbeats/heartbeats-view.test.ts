import { describe, expect, test } from 'vitest';
import { phi } from '#containers/cluster/algorithms/phi-accrual.ts';
import type { MonitorEvent } from '#protocol/stream.ts';
import type { JournalBody, JournalEvent } from '#core/shared/state/journal.ts';
import { recordSample, resetSamples } from '../../shared/stores/samples-store.ts';
import { missedBeats, phiMax } from './beat-scale.ts';
import { countdownOf, isOverdue, latestCountdown, missedBy } from './countdown.ts';
import { gapHistogram } from './gap-histogram.ts';
import { verdictsIn } from './verdicts.ts';

const suspicion = { node: 'worker-1', phiRoute: 0, phiDead: 0, lastBeatAgoMs: 400, meanMs: 1_000, sigmaMs: 200 };
const parameters = { thresholdRoute: 8, thresholdDead: 12, pauseMs: 2_000 };

describe('countdown', () => {
  test('φ reaches the thresholds when the time is up', () => {
    const { silentMs, suspect, dead } = countdownOf(suspicion, parameters);
    expect(silentMs).toBe(400);
    expect(phi(silentMs + suspect.leftMs, 1_000, 200)).toBeCloseTo(8, 1);
    expect(phi(silentMs + dead.leftMs, 3_000, 200)).toBeCloseTo(12, 1);
  });

  test('is shown only once a heartbeat is overdue', () => {
    const after = (lastBeatAgoMs: number) => isOverdue(countdownOf({ ...suspicion, lastBeatAgoMs }, parameters));
    expect([400, 1_100, 1_300].map(after)).toEqual([false, false, true]);
  });

  test('stops at zero', () => {
    expect(countdownOf({ ...suspicion, lastBeatAgoMs: 9_000 }, parameters)).toMatchObject({
      silentMs: 9_000,
      suspect: { leftMs: 0 },
      dead: { leftMs: 0 },
    });
  });
});

describe('histogram of heartbeat intervals', () => {
  test('every interval is in a bin, and the expected counts add up to the total', () => {
    const histogram = gapHistogram([990, 1_000, 1_010, 5_000], 1_000, 200);
    expect(histogram?.bins.reduce((sum, bin) => sum + bin.count, 0)).toBe(4);
    expect(histogram?.bins.at(-1)?.count).toBe(1);
    expect(histogram?.bins.reduce((sum, bin) => sum + bin.expected, 0)).toBeCloseTo(4, 1);
    expect(histogram?.meanMs).toBe(2_000);
  });

  test('is null without intervals', () => expect(gapHistogram([], 1_000, 200)).toBeNull());
});

describe('missed heartbeats', () => {
  const every = (intervalMs: number, ...seconds: number[]) =>
    seconds.map((second) => ({ atMs: second * 1_000, intervalMs }));

  test.each([
    ['in a gap', every(1_000, 0, 1.04, 5), 6.1, 3],
    ['during a pause of 14 s', every(1_000, 0, 1), 15, 13],
    ['of a node that has long been dead', every(1_000, 0), 600.6, 60],
    ['not once the gap is a minute old', every(1_000, 0, ...Array.from({ length: 70 }, (_, at) => 15 + at)), 84, 0],
    ['not after a longer interval', [...every(1_000, 0, 1), ...every(5_000, 6, 11), ...every(1_000, 16, 17)], 17, 0],
  ])('are counted %s', (_, beats, nowS, missed) => expect(missedBeats(beats, 1_000, nowS * 1_000)).toBe(missed));
});

test.each([
  ['a healthy node has missed no heartbeat', 400, 0],
  ['a silent node has missed those that its monitor missed', 3_600, 3],
])('in a window that gets its samples late, %s', (_, lastBeatAgoMs, missed) => {
  const detector = { ...parameters, heartbeatIntervalMs: 1_000, windowSize: 100, sigmaMinMs: 200 };
  const empty = { atMs: 0, intervalMs: 250, beats: [], edges: [], latencies: [], traces: [], gauges: {} };
  const beats = [{ node: 'worker-1', incarnation: 1, seq: 1, atMs: -lastBeatAgoMs, gapMs: null, inFlight: 0 }];
  const sample = { ...empty, beats, detector, suspicions: [{ ...suspicion, lastBeatAgoMs }] };
  resetSamples();
  recordSample({ monitor: 'master', receivedAtMs: 0, sample });
  const node = { node: 'worker-1', role: 'worker', state: 'ready', sinceMs: 0 } as const;
  const { suspect } = latestCountdown(node) ?? expect.unreachable();
  expect(missedBy(node)).toBe(missed);
  expect(suspect.leftMs > 0).toBe(missed === 0);
});

test('a high threshold still fits its gauge', () => {
  expect(phiMax(8, 8)).toBe(16);
  expect(phiMax(8, 40)).toBe(50);
});

describe('verdicts', () => {
  const at = (seq: number, body: JournalBody): JournalEvent => ({ seq, hlc: '', atMs: seq * 1_000, body });
  const told = (event: MonitorEvent): JournalBody => ({ type: 'monitor-event', monitor: 'master', hlc: '', event });
  const node = 'worker-1';
  const incarnation = 1;

  test('an exit before a restart is not the cause of a later suspicion', () => {
    const events = [
      at(1, { type: 'node-exited', node, cause: 'killed', exitCode: 137, atMs: 1_000 }),
      at(2, { type: 'node-ready', node, tookMs: 500 }),
      at(9, told({ type: 'member-suspect', node, incarnation: 2, phi: 8.2, silentMs: 2_100 })),
    ];
    expect(verdictsIn(events, 10)).toMatchObject([{ verdict: 'suspect', afterExitMs: null }]);
  });

  test('a dead node that joins again is trusted again, and a new one has no row', () => {
    const joined = told({ type: 'member-joined', node, role: 'worker', incarnation });
    const dead = told({ type: 'member-dead', node, incarnation, cause: 'engine', phi: 0.3, silentMs: 700 });
    const found = verdictsIn([at(1, joined), at(2, dead), at(3, joined)], 10);
    expect(found.map(({ verdict }) => verdict)).toEqual(['trusted', 'dead']);
  });

  test('are listed newest first, with their detection times', () => {
    const found = verdictsIn(
      [
        at(1, told({ type: 'member-suspect', node, incarnation, phi: 8.2, silentMs: 2_100 })),
        at(3, told({ type: 'member-trusted', node, incarnation })),
        at(4, { type: 'node-exited', node, cause: 'killed', exitCode: 137, atMs: 3_950 }),
        at(4, told({ type: 'member-dead', node, incarnation, cause: 'engine', phi: 0.3, silentMs: 700 })),
      ],
      10,
    );
    expect(found.map(({ verdict, tookMs, afterExitMs }) => [verdict, tookMs, afterExitMs])).toEqual([
      ['dead', 700, 50],
      ['trusted', 2_000, null],
      ['suspect', 2_100, null],
    ]);
  });
});
