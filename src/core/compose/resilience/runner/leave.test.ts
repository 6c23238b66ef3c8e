/** What a run that ends early leaves behind. */
import { expect, test } from 'vitest';
import { message } from '../message.ts';
import { CALM, shop } from '../simulator/cases.testing.ts';
import { simulate } from '../simulator/simulate.testing.ts';
import type { Input } from './runner.ts';

/** Adds the inputs once the database has restarted at a new address. */
function endedBy(inputsAt: (atMs: number) => Input[]) {
  let endMs = Infinity;
  const model = { ...shop()(CALM), sendsWrites: true };
  const { events, world } = simulate(model, {
    faults: ['restarted'],
    intercept(inputs, { clock }, { assessment }) {
      if (endMs < Infinity || assessment.timeline.starts.length === 0) return inputs;
      endMs = clock.nowMs;
      return [...inputs, ...inputsAt(endMs)];
    },
  });
  return {
    sendsWrites: events.some((event) => event.type === 'write' && event.startMs > endMs + 100),
    repairs: events.flatMap((event) => (event.type === 'repair' ? `${event.service} ${event.reason}` : [])),
    address: world.processes.get('db')?.address,
  };
}

const STOP: Input = { type: 'interrupt', by: 'stop' };
const RESTORED = { repairs: ['db address'], address: 1 };

test('a stopped run sends writes to see that the project works', () => {
  expect(endedBy(() => [STOP])).toEqual({ sendsWrites: true, ...RESTORED });
});

test('no write is sent once calls to the outside are no longer blocked', () => {
  const note = message('resilience.outside.block-failed', { reason: 'the tap exited' });
  expect(endedBy((atMs) => [{ type: 'note', atMs, note }, STOP])).toEqual({ sendsWrites: false, ...RESTORED });
});

test('a quota that is used up leaves no service at another address', () => {
  const limit = { request: 'POST /orders', untilMs: 0, isUsedUp: true } as const;
  expect(endedBy((atMs) => [{ type: 'paced', atMs, gapMs: 0, limit }])).toMatchObject(RESTORED);
});
