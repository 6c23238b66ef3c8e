import { expect, test } from 'vitest';
import { call } from '../../resilience/experiments/experiments.testing.ts';
import type { ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import { Acknowledgements } from './acknowledgements.ts';
import { systemClock } from '#main/compose/sandbox/host/system-clock.ts';

const publish = call('publish jobs', { to: 'broker', write: 'once' });
const ack = call('ack', { from: 'worker', to: 'broker', command: null, isJob: true, isOneWay: true });
const clock = systemClock();

function after(...calls: ExperimentCall[]): Acknowledgements {
  const acknowledgements = new Acknowledgements();
  for (const one of calls) acknowledgements.add(one);
  return acknowledgements;
}

test('waits for a worker that is one acknowledgement behind', async () => {
  const acknowledgements = after(publish, publish, ack);
  const flushed = acknowledgements.flush(clock);
  acknowledgements.add(ack);
  expect(await flushed).toBe(true);
});

test('does not wait if all have come, or if no worker sends any', async () => {
  expect([await after(publish, ack).flush(clock), await after(publish).flush(clock)]).toEqual([false, false]);
});

test('waits for the next acknowledgement of a message if one was cut', async () => {
  const acknowledgements = after(publish);
  acknowledgements.add(ack)();
  const flushed = acknowledgements.flush(clock);
  acknowledgements.add(ack);
  expect(await flushed).toBe(true);
});

test('a message that is sent during a wait is due in the next one', async () => {
  const acknowledgements = after(publish, ack, publish);
  const first = acknowledgements.flush(clock);
  for (const one of [ack, publish]) acknowledgements.add(one);
  await first;
  const second = acknowledgements.flush(clock);
  acknowledgements.add(ack);
  expect(await second).toBe(true);
});

test('a database whose pool closes an idle connection is no broker', async () => {
  expect(await after({ ...ack, role: 'login' }, publish).flush(clock)).toBe(false);
});

test('stops waiting for messages that no worker takes', async () => {
  let nowMs = 0;
  const hurried = { now: () => (nowMs += 6_000), sleep: async () => undefined };
  const acknowledgements = after(publish, ack);
  const flushOne = () => (acknowledgements.add(publish), acknowledgements.flush(hurried));
  expect([await flushOne(), await flushOne(), await flushOne()]).toEqual([true, true, false]);
});
