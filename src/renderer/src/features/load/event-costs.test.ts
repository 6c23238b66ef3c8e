import { expect, test } from 'vitest';
import type { LoadMark } from '#core/load/load-run.ts';
import { runVirtually } from '#core/load/virtual-run.testing.ts';
import { incidentImpacts, costliestExit } from './event-costs.ts';

const exit = (seq: number, node: string, atMs: number): LoadMark => ({
  seq,
  atMs,
  body: { type: 'node-exited', node, cause: 'killed', exitCode: 137, atMs },
});

test('names the node whose exit had the most impact, and ignores exits during the warm-up', () => {
  const loop = { kind: 'open', rate: 50, shape: { kind: 'constant' } } as const;
  const slow = (atMs: number): boolean => atMs >= 20_000 && atMs < 22_000;
  const { plan, seconds } = runVirtually({ loop, durationMs: 40_000 }, (atMs) => ({
    doneMs: atMs + (slow(atMs) ? 300 : 5),
  }));
  const marks = [exit(1, 'worker-1', 5_000), exit(2, 'worker-2', 20_000), exit(3, 'worker-3', 35_000)];
  const end = costliestExit({ plan, seconds, marks });
  expect(end).toMatchObject({ node: 'worker-2', failed: 0 });
  expect(end?.beforeMs).toBeLessThan(10);
  expect(end?.afterMs).toBeGreaterThan(200);
  expect(
    costliestExit({ plan, seconds: seconds.map((row) => ({ ...row, second: row.second - 60 })), marks }),
  ).toBeNull();
});

test('names only nodes on the path of the target', () => {
  const { plan, seconds } = runVirtually({ durationMs: 20_000 }, (atMs) => ({ doneMs: atMs + 5 }));
  const marks = [exit(1, 'datanode-1', 5_000), exit(2, 'worker-1', 8_000)];
  const named = (target: typeof plan.target) => costliestExit({ plan: { ...plan, target }, seconds, marks })?.node;
  expect(named({ kind: 'sync', work: null })).toBe('worker-1');
  expect(named({ kind: 'record', action: 'put', keys: 1, valueBytes: 1 })).toBe('datanode-1');
  expect(named({ kind: 'durable', work: null })).toBeUndefined();
  expect(named({ kind: 'http', method: 'GET', url: 'http://localhost/', headers: {}, body: null })).toBeUndefined();
});

test('has one row per incident, and always includes the incident that the verdict names', () => {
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
  expect(rowsOf(1)).toEqual({ rows: ['1+150', '201+0'], omitted: 1 });
});
