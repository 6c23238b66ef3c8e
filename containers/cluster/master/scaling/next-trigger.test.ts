import { expect, test } from 'vitest';
import { autoscalerDefaults } from '../../../shared/protocol/autoscaler.ts';
import { byErlang, nextTrigger, ScalingRuleState, type ScalingInputs } from './policy.ts';

const TICK_MS = 100;
const settings = { ...autoscalerDefaults(8 * 2 ** 30), enabled: true };

const inputsAt = (nowMs: number, active: number, rate: number): ScalingInputs => ({
  nowMs,
  active,
  slots: 1,
  rate2: rate,
  rate6: rate,
  rate60: rate,
  service: { meanMs: 50, cv2: 0, parts: [[50, 1]] },
  serviceAt: [],
  queued: 0,
  asyncBacklog: 0,
  waitMs: 0,
  p95Ms: null,
  p95NowMs: null,
  isPanelConnected: true,
});

test.each([
  [6, [60, 60]],
  [6, [80, 40]],
  [20, [200, 10]],
])('from %d workers at the rates %j, each scale-down happens as announced', (workers, [early = 0, late = 0]) => {
  const memory = new ScalingRuleState(workers, 0);
  const announced: { to: number; atMs: number }[] = [];
  let scaleDowns = 0;
  for (let nowMs = 0; nowMs < 120_000; nowMs += TICK_MS) {
    const before = memory.desired;
    const inputs = inputsAt(nowMs, before, nowMs < 10_000 ? early : late);
    const { desired } = byErlang(inputs, memory, settings);
    if (desired < before) {
      scaleDowns += 1;
      expect(new Set(announced.splice(0).map(({ to, atMs }) => `${to} at ${atMs}`))).toEqual(
        new Set([`${desired} at ${nowMs}`]),
      );
    }
    const { shrinkTo, shrinkInMs } = nextTrigger(inputs, memory, settings);
    if (shrinkTo !== null && shrinkInMs !== null) announced.push({ to: shrinkTo, atMs: nowMs + shrinkInMs });
  }
  expect([scaleDowns > 0, announced]).toEqual([true, []]);
});
