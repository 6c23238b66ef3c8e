import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { GateEvent } from '#protocol/call-gate.ts';
import { HOST } from '../../resilience/edge.ts';
import { Values } from '../../resilience/experiments/model/encode.ts';
import { at, inserted } from '../../resilience/experiments/experiments.testing.ts';
import type { Bench } from './bench.ts';
import { Gates } from '../calls/gates.ts';
import { runExperiment } from './lab.ts';
import { systemClock } from '#main/compose/sandbox/host/system-clock.ts';
import { TapNetwork } from '#main/compose/sandbox/host/tap-network.ts';

/** The gate of one database. Like a real tap, it sends the events in `batch` before any response. */
async function openGate() {
  const batch: GateEvent[] = [];
  let emit: (event: GateEvent) => void;
  const flush = async () => batch.splice(0).forEach(emit);
  const gate = async (_: unknown, listener: typeof emit) => (emit = listener);
  const tap = { gate, decide: () => undefined, isListening: flush };
  const taps = { listeningPorts: () => [], tapOf: async () => tap, ignoredAddresses: new Set() };
  const session = { containers: [{ node: 'db', container: { addresses: [] } }], taps, find: () => undefined };
  const [stores, clock] = [{ stores: [], untracked: [], files: { steps: async () => [] } }, systemClock()];
  const gates = new Gates(new TapNetwork(session as never, []), stores as never, clock);
  await gates.refresh();
  const benchWith = (changes: () => Promise<unknown>, writes = {}) =>
    ({
      gates,
      clock,
      values: new Values(),
      setting: { stores: ['db'], keyStores: [] },
      late: { polls: new Map() },
      services: { exits: [], awaitRunning: async () => undefined },
      stores: { ...stores, restore: async () => undefined, changes },
      writes: {
        stateOf: () => 0,
        begin: async () => null,
        idsToSkip: () => 0,
        hiddenStoreOf: () => undefined,
        ...writes,
      },
    }) as unknown as Bench;
  return { emit: (event: GateEvent) => emit(event), batch, flush, benchWith };
}

/** Runs a write until its job's call is seen. `onRead` runs after each read has taken its rows, and begins such a call with `write`. */
async function rowsAfter(onRead: (reads: number, write: () => () => void) => void): Promise<number> {
  let [reads, calls, rows, nowMs] = [0, 0, 0, 0];
  // Each look at the clock takes a while, as on a busy machine.
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => (nowMs += 100));
  onTestFinished(() => clock.mockRestore());
  const { emit, benchWith } = await openGate();
  const write = () => {
    const id = (calls += 1);
    emit({ type: 'call', atMs: nowMs, call: { id, role: 'write', response: 'prompt' } } as GateEvent);
    return () => ((rows += 1), emit({ type: 'ended', atMs: nowMs, id }));
  };
  const changes = async () => {
    const taken = Array.from({ length: rows }, (_, id) => inserted('scans', { id }));
    nowMs += 3_000;
    onRead((reads += 1), write);
    await setImmediate();
    return taken;
  };
  const experiment = await runExperiment(
    benchWith(changes),
    { write: 0, sent: [] },
    { patienceMs: (draft) => (draft.calls.length > 0 ? 0 : 11_000), jobsMs: 0, lagMs: 0 },
  );
  return experiment.changes.length;
}

test('reads again if a late job has written during the last read', async () => {
  expect(await rowsAfter((reads, write) => reads === 1 && write()())).toBe(1);
});

test('waits for a write that the store takes seconds to execute', async () => {
  expect(await rowsAfter((reads, write) => reads === 1 && setTimeout(write(), 300))).toBe(1);
});

test('ends although the application never stops writing', async () => {
  expect(await rowsAfter((_, write) => write()())).toBe(1);
});

test('the reads that show an outcome are no calls of the write, however late the tap reports them', async () => {
  const { batch, flush, benchWith } = await openGate();
  const read = async () => (
    batch.push({ type: 'call', atMs: 1, call: { role: 'read', response: 'none' } } as GateEvent),
    []
  );
  const bench = benchWith(() => flush().then(() => []), { hiddenStoreOf: () => 'db', readBefore: read, read });
  const { calls } = await runExperiment(bench, { write: 0, sent: [] }, { patienceMs: () => 0, jobsMs: 0, lagMs: 0 });
  expect(calls).toEqual([]);
});

test.each([
  ['during', true],
  ['after', false],
])('a lag whose read comes %s the delay is in force: %s', async (when, isInForce) => {
  const { emit, benchWith } = await openGate();
  const call = { role: 'read', response: 'none', name: 'r', port: 5432 };
  const read = () => emit({ type: 'call', atMs: 1, call } as GateEvent);
  const send = async () => (when === 'during' && read(), { response: { isAcknowledged: true }, issued: [] });
  const bench = benchWith(async () => [], { send, overtakersOf: () => [], isPrepared: () => true });
  vi.spyOn(bench.gates.replication, 'delay').mockImplementation((_, __, work) =>
    work(true).finally(() => when === 'after' && read()),
  );
  const action = at('lag', { ...call, from: HOST, to: 'db' } as never);
  const timing = { patienceMs: () => 0, jobsMs: 0, lagMs: 1_000 };
  const experiment = await runExperiment(bench, { write: 0, sent: [0], action }, timing);
  expect(experiment.isInForce).toBe(isInForce);
});
