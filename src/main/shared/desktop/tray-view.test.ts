import { expect, test } from 'vitest';
import { EMPTY_SNAPSHOT, type ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { ActiveFault } from '#core/shared/faults/fault.ts';
import { newNodeSnapshot } from '#core/shared/state/reduce-node.ts';
import { trayView } from './tray-view.ts';
import { desktopTranslator } from './desktop-texts.ts';

const say = desktopTranslator('en', 'en');
const node = (name: string) => ({ ...newNodeSnapshot(name, 'worker', 0), state: 'ready' as const });
const running: ClusterSnapshot = { ...EMPTY_SNAPSHOT, phase: 'running', nodes: [node('worker-1'), node('worker-2')] };
const fault = (n: number): ActiveFault => ({
  fault: `f${n}`,
  spec: { kind: 'pause', nodes: ['worker-1'], forMs: 1 },
  by: 'user',
  askedAtMs: 0,
  endsAtMs: 1,
  measured: [],
});
const does = (snapshot: ClusterSnapshot) =>
  trayView(snapshot, 'x', say).entries.flatMap((entry) => (entry === 'separator' ? [] : [entry.does]));

test.each([
  [EMPTY_SNAPSHOT, 'Orrery · No cluster'],
  [{ ...running, phase: 'stopping' as const }, 'Orrery · Stopping'],
  [running, 'Orrery · Running: 2 of 2 nodes ready'],
  [{ ...running, engineLost: 'gone' }, 'Orrery · The runtime is not responding'],
  [{ ...running, faults: [fault(1)] }, 'Orrery · Running: 2 of 2 nodes ready · Active faults: 1'],
])("the tooltip shows the cluster's state", (snapshot, tooltip) => {
  expect(trayView(snapshot, 'x', say).tooltip).toBe(tooltip);
});

test('offers only the available actions', () => {
  expect(does(EMPTY_SNAPSHOT)).toEqual([null, 'show', 'quit']);
  expect(does(running)).toEqual([null, 'show', 'quit-remove', 'quit-keep']);
  expect(does({ ...running, faults: [fault(1)] })).toContain('heal');
  const many = { ...running, faults: Array.from({ length: 50 }, (_, n) => fault(n)) };
  expect(trayView(many, 'x', say).entries.length).toBeLessThan(15);
});

test('shows the name under which data would be kept', () => {
  const keeps = (snapshot: ClusterSnapshot) => JSON.stringify(trayView(snapshot, 'orrery-1', say).entries);
  expect(keeps(running)).toContain('keep its data as orrery-1');
  expect(keeps({ ...running, name: 'lab' })).toContain('keep its data as lab');
});

test('the quit entries describe what happens to the open project', () => {
  const labels = (before: 'running' | 'stopped' | 'absent') =>
    trayView({ ...running, project: { name: 'shop', folder: null, before } }, 'x', say).entries.map((entry) =>
      entry === 'separator' ? '' : entry.label,
    );
  expect(labels('absent')).toEqual(expect.arrayContaining(['Quit and take shop down', 'Quit and leave shop running']));
  expect(labels('stopped')).toContain('Quit and stop shop');
  expect(labels('running').at(-1)).toBe('Quit');
});

test('is translated into three languages, with all placeholders filled', () => {
  const said = (language: string) =>
    trayView({ ...running, faults: [fault(1)] }, 'n', desktopTranslator(undefined, language));
  const all = ['en-GB', 'fr-CA', 'es', 'de'].map((language) => JSON.stringify(said(language)));
  expect(new Set(all).size).toBe(3);
  for (const text of all) expect(text).not.toMatch(/[{]\w+[}]|\?/);
  expect(desktopTranslator('fr', 'es')('quit')).toBe('Quitter');
});
