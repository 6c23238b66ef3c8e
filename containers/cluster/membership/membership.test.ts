import { expect, test } from 'vitest';
import { PHI_DEFAULTS } from '../algorithms/phi-accrual.ts';
import type { DetectorParameters } from '../../shared/protocol/stream.ts';
import {
  admit,
  checkSilence,
  createMember,
  applyExit,
  applyProbeResult,
  detectLocalPause,
  takeHeartbeat,
} from './membership.ts';
import type { MonitoredNode } from './membership.ts';

const PHI: DetectorParameters = { heartbeatIntervalMs: 1_000, ...PHI_DEFAULTS };

/** Sends one heartbeat a second until `beatsUntilMs`. Returns the time of the first probe in ms, or null. */
function firstProbe(
  member: MonitoredNode,
  phi: DetectorParameters,
  beatsUntilMs: number,
  endMs: number,
): number | null {
  for (let nowMs = 250; nowMs <= endMs; nowMs += 250) {
    const seq = nowMs / 1_000;
    if (nowMs <= beatsUntilMs && Number.isInteger(seq)) takeHeartbeat(member, { incarnation: 1, seq }, nowMs, phi);
    if (checkSilence(member, nowMs, phi).probe) return nowMs;
  }
  return null;
}

const member = (health: MonitoredNode['health'] = 'ready') =>
  createMember({ node: 'node-1', incarnation: 1, health }, 0, PHI);

test('a probe is triggered by the dead threshold, not the suspicion threshold', () => {
  const usual = firstProbe(member(), PHI, 10_000, 60_000) ?? expect.fail('never probed');
  const late = firstProbe(member(), { ...PHI, thresholdDead: 60 }, 10_000, 60_000) ?? expect.fail('never probed');
  expect(late).toBeGreaterThan(usual + 1_000);
});

test('a failed probe declares a node dead only while the silence still exceeds the threshold', () => {
  const silent = member();
  const atMs = firstProbe(silent, PHI, 0, 60_000) ?? expect.fail('never probed');
  const phi = { ...PHI, thresholdDead: 60 };
  expect(applyProbeResult(silent, false, atMs, phi)).toBeNull();
  const judged = { threshold: 8, pauseMs: 2_000 };
  expect(applyProbeResult(silent, false, atMs, PHI)).toMatchObject({
    type: 'member-dead',
    cause: 'phi-and-probe',
    judged,
  });
});

test("a silent draining node is probed, and stays draining until the probe's result", () => {
  const leaving = member('draining');
  expect(firstProbe(leaving, PHI, 5_000, 60_000)).not.toBeNull();
  expect(leaving.health).toBe('draining');
});

test('a hello is classified by its incarnation as outdated, known or new', () => {
  const known = createMember({ node: 'node-1', incarnation: 5, health: 'ready' }, 0, PHI);
  expect([4, 5, 6].map((incarnation) => admit(known, incarnation, 100))).toEqual(['outdated', 'known', 'new']);
  expect(applyExit(known, 4, 100, PHI)).toBeNull();
  expect(applyExit(known, 6, 100, PHI)).toMatchObject({ cause: 'engine' });
  expect([5, 6].map((incarnation) => admit(known, incarnation, 100))).toEqual(['outdated', 'new']);
});

test('a pause of the monitor does not count as silence of its nodes', () => {
  const node = member();
  const membership = { members: new Map([[node.node, node]]), lastTickMs: 0 };
  expect(detectLocalPause(membership, { isTick: false, tickIntervalMs: 250 }, 3_600_000)).toBe(3_599_750);
  expect(checkSilence(node, 3_600_000, PHI)).toEqual({ event: null, probe: false });
});
