import fc from 'fast-check';
import { expect, test } from 'vitest';
import { planPool, type PoolWorker } from './pool-plan.ts';

const IDLE = { isScaled: false, hasRun: false };
const worker = (node: string, change: Partial<PoolWorker> = {}): PoolWorker => ({
  node,
  state: 'joined',
  isOutdated: false,
  isSuccessor: false,
  ...change,
});

test('a crashed worker returns, and a killed one only if a run has no other', () => {
  expect(planPool([worker('a', { state: 'crashed' }), worker('b')], IDLE)).toEqual({ kind: 'respawn', node: 'a' });
  expect(planPool([worker('a', { state: 'crashed' })], { ...IDLE, isScaled: true })).toBeNull();
  const killed = worker('a', { state: 'killed' });
  expect(planPool([killed], IDLE)).toBeNull();
  expect(planPool([killed, worker('b')], { ...IDLE, hasRun: true })).toBeNull();
  expect(planPool([killed], { ...IDLE, hasRun: true })).toEqual({ kind: 'respawn', node: 'a' });
  expect(planPool([], { ...IDLE, hasRun: true })).toEqual({ kind: 'start-worker' });
});

test('through any saves, the pool is never short of a worker, and ends current and at its size', () => {
  const steps = fc.array(fc.constantFrom('save', 'join', 'join'), { maxLength: 40 });
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 5 }), steps, (size, events) => {
      let workers = Array.from({ length: size }, (_, at) => worker(`w${at}`));
      let next = size;
      const count = (state: PoolWorker['state']) => workers.filter((one) => one.state === state).length;
      const start = () => workers.push(worker(`w${next++}`, { state: 'starting', isSuccessor: true }));
      const apply = (event: string) => {
        if (event === 'save') {
          workers = workers.map((one) => ({ ...one, isOutdated: true }));
          start();
        } else Object.assign(workers.findLast(({ state }) => state === 'starting') ?? {}, { state: 'joined' });
        for (let action = planPool(workers, IDLE); action !== null; action = planPool(workers, IDLE)) {
          const settled = action.kind === 'settle' ? action : null;
          if (settled === null) start();
          workers = workers
            .filter(({ node }) => node !== settled?.outdated)
            .map((one) => (one.node === settled?.successor ? { ...one, isSuccessor: false } : one));
          expect(count('joined')).toBeGreaterThanOrEqual(size);
        }
      };
      events.forEach(apply);
      while (count('starting') > 0) apply('join');
      expect(workers.map(({ isOutdated }) => isOutdated)).toEqual(Array(size).fill(false));
    }),
  );
});
