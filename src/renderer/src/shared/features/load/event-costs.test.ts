import { expect, test } from 'vitest';
import type { LoadMark } from '#core/shared/load/load-run.ts';
import { runVirtually } from '#core/shared/load/virtual-run.testing.ts';
import { incidentImpacts } from './event-costs.ts';

const exit = (seq: number, node: string, atMs: number): LoadMark => ({
  seq,
  atMs,
  body: { type: 'node-exited', node, cause: 'killed', exitCode: 137, atMs },
});

test('compares the latency before and after each event', () => {
  const loop = { kind: 'open', rate: 50, shape: { kind: 'constant' } } as const;
  const slow = (atMs: number): boolean => atMs >= 20_000 && atMs < 22_000;
  const { plan, seconds } = runVirtually({ loop, durationMs: 40_000 }, (atMs) => ({
    doneMs: atMs + (slow(atMs) ? 300 : 5),
  }));
  const marks = [exit(1, 'worker-1', 5_000), exit(2, 'worker-2', 20_000), exit(3, 'worker-3', 35_000)];
  const [harmless, harmful] = incidentImpacts({ plan, seconds, marks }, 100).rows;
  expect(harmless?.afterMs).toBeLessThan(10);
  expect(harmful).toMatchObject({ second: 20, failed: 0 });
  expect(harmful?.beforeMs).toBeLessThan(10);
  expect(harmful?.afterMs).toBeGreaterThan(200);
});

test('the p95 does not improve while a third of the requests time out, or are still waiting', () => {
  const loop = { kind: 'open', rate: 15, shape: { kind: 'constant' } } as const;
  let turn = 0;
  const { plan, seconds } = runVirtually({ loop, durationMs: 20_000 }, (atMs) => ({
    doneMs: atMs < 10_000 ? atMs + 200 : turn++ % 3 === 0 ? Infinity : atMs + 100,
  }));
  const marks = [exit(1, 'server', 10_000)];
  expect(incidentImpacts({ plan, seconds, marks }, 1).rows).toMatchObject([{ afterMs: Infinity, failed: 50 }]);
  const live = seconds.map((row) => ({ ...row, failed: 0 }));
  expect(incidentImpacts({ plan, seconds: live, marks }, 1).rows).toMatchObject([{ afterMs: null }]);
});

test('has one row per incident, up to a limit', () => {
  const { plan, seconds } = runVirtually({ durationMs: 20_000 }, (atMs) => ({ doneMs: atMs + 5 }));
  const repairs = Array.from({ length: 150 }, (_, shard) => {
    const event = { type: 'repair-started', repair: `r${shard}`, shard, reason: { code: 'dead', node: 'datanode-1' } };
    return { seq: 2 + shard, atMs: 6_000, body: { type: 'monitor-event', monitor: 'headnode', event } } as LoadMark;
  });
  const marks = [
    exit(1, 'datanode-1', 5_000),
    ...repairs,
    exit(200, 'datanode-2', 7_000),
    exit(201, 'worker-1', 8_000),
  ];
  const rowsOf = (rowsMax: number) => {
    const { rows, omitted } = incidentImpacts({ plan, seconds, marks }, rowsMax);
    return { omitted, rows: rows.map(({ mark, related }) => `${mark.seq}+${related}`) };
  };
  expect(rowsOf(100)).toEqual({ rows: ['1+150', '200+0', '201+0'], omitted: 0 });
  expect(rowsOf(1)).toEqual({ rows: ['1+150'], omitted: 2 });
});
