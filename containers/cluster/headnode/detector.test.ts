import { expect, test } from 'vitest';
import { createHeadnode, headnodeEntries, replayHeadnode } from './core.ts';
import { HeadnodeRig, OPTIONS, START_MS } from './headnode.testing.ts';

const NODE = 'datanode-1';
const CHANGE = { heartbeatIntervalMs: 5_000, thresholdDead: 12 };

function setUp(): HeadnodeRig {
  const rig = new HeadnodeRig();
  rig.hello(NODE);
  return rig;
}
const suspected = (rig: HeadnodeRig) => rig.events.filter(({ type }) => type === 'member-suspect');

test('a parameter change is logged and makes no node suspect, but later silence does', () => {
  const rig = setUp();
  rig.pass(20_000, [NODE]);
  rig.dispatch({ kind: 'set-detector', change: CHANGE });
  expect(rig.log.at(-1)).toMatchObject({ kind: 'detector', phi: { heartbeatIntervalMs: 5_000, thresholdDead: 12 } });
  // Almost as long as the new interval.
  rig.pass(4_800);
  expect(suspected(rig)).toEqual([]);
  rig.pass(12_000);
  expect(suspected(rig)).toHaveLength(1);
});

test('a datanode is probed at the dead threshold, not at the suspect threshold', () => {
  const rig = setUp();
  rig.pass(20_000, [NODE]);
  rig.dispatch({ kind: 'set-detector', change: { thresholdDead: 60 } });
  // Long enough for phi, after the `pauseMs` allowance, to be between 8 and 60.
  rig.pass(4_400);
  expect([suspected(rig).length, rig.ofKind('probe').length]).toEqual([1, 0]);
  rig.pass(4_000);
  expect(rig.ofKind('probe')).toHaveLength(1);
});

test('changed parameters survive a crash, with or without a snapshot; defaults are not persisted', () => {
  const rig = setUp();
  const { state, log } = rig;
  expect(headnodeEntries(state).map(({ kind }) => kind)).toEqual(['views', 'member']);
  rig.dispatch({ kind: 'set-detector', change: CHANGE });
  for (const entries of [log, headnodeEntries(state)]) {
    const again = createHeadnode(OPTIONS);
    for (const entry of entries) replayHeadnode(again, entry, START_MS);
    expect(again.settings.phi).toEqual(state.settings.phi);
    expect(again.members.get(NODE)?.detector.gapsMs).toEqual([3_750, 6_250]);
  }
});
