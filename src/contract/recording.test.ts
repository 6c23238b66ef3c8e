import { expect, test } from 'vitest';
import type { Connection } from '#core/shared/services/traffic.ts';
import type { SamplePush } from './contract.ts';
import { eventsUntil, readRecording, writeRecording, type Recording } from './recording.ts';

const event = (seq: number, atMs: number) => ({ seq, hlc: '', atMs, body: { type: 'journal-back' as const } });
const recording: Recording = {
  name: 'first look',
  startedAtMs: 100,
  endedAtMs: 300,
  answers: { 'tasks.batches': [] },
  items: [
    { atMs: 100, events: [event(1, 100), event(2, 100)] },
    { atMs: 200, usage: [{ node: 'master', atMs: 200, cpuShare: 0, memoryBytes: 1 }] },
    { atMs: 250, events: [event(3, 250)] },
  ],
};

test('a recording survives a write and read round trip', () => {
  expect(readRecording(writeRecording(recording))).toEqual(recording);
});

test('a recording of a Compose project keeps its connections', () => {
  const sample = { atMs: 260, intervalMs: 250, beats: [], suspicions: [], edges: [], latencies: [], nodeLatencies: [] };
  const connection = { from: 'web', to: 'api', port: 80 } as Connection;
  const push = { monitor: 'project', receivedAtMs: 260, sample, connections: [connection] } as unknown as SamplePush;
  const ofProject: Recording = { ...recording, items: [...recording.items, { atMs: 260, samples: [push] }] };
  expect(readRecording(writeRecording(ofProject))).toEqual(ofProject);
});

test('version 1 names and reasons are upgraded', () => {
  const step = { atMs: 100, guest: 'pulling', node: null, peer: 'w1', step: 'ask', ok: true };
  const dead = { type: 'view-changed', view: { shard: 1 }, reason: 'datanode-2 is dead' };
  const bodies = [
    { type: 'guest-steps', steps: [step], dropped: 0 },
    { type: 'monitor-event', monitor: 'headnode', hlc: '', event: dead },
  ];
  const sample = { beats: [], suspicions: [], edges: [], guestSteps: { steps: [step], dropped: 1 } };
  const lines = [
    { orrery: 'recording', version: 1, name: 'old', startedAtMs: 100, endedAtMs: 100, answers: {} },
    { atMs: 100, events: bodies.map((body, index) => ({ seq: index + 1, hlc: '', atMs: 100, body })) },
    { atMs: 100, samples: [{ monitor: 'master', sample }] },
  ];
  const [events, samples] = readRecording(lines.map((line) => JSON.stringify(line)).join('\n')).items;
  expect(events).toMatchObject({
    events: [
      { body: { type: 'external-steps', steps: [{ external: 'pulling' }] } },
      { body: { event: { reason: { code: 'dead', node: 'datanode-2' } } } },
    ],
  });
  expect(samples).toMatchObject({ samples: [{ sample: { externalSteps: { steps: [{ external: 'pulling' }] } } }] });
});

test('events are selected by time', () => {
  expect(eventsUntil(recording, 99)).toEqual([]);
  expect(eventsUntil(recording, 200).map(({ seq }) => seq)).toEqual([1, 2]);
  expect(eventsUntil(recording, 300).map(({ seq }) => seq)).toEqual([1, 2, 3]);
});

test.each([
  ['nothing', ''],
  ['something else', '{"a":1}'],
  ['no JSON', 'orrery'],
  ['a damaged line', `${writeRecording(recording)}\n{"atMs":`],
  ['an item without a time', `${writeRecording(recording)}\n{"events":[]}`],
])('%s is rejected', (_, text) => {
  expect(() => readRecording(text)).toThrow(expect.objectContaining({ code: 'bad-recording' }));
});

test('a newer format version is rejected', () => {
  const later = writeRecording(recording).replace('"version":2', '"version":3');
  expect(() => readRecording(later)).toThrow(expect.objectContaining({ code: 'format-unknown' }));
});
