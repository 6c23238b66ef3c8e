import { expect, test } from 'vitest';
import { callsOf, normalOf, usually, type Traffic } from '../facts/traffic.testing.ts';
import { areInConflict, jobOf } from './schedule.ts';

const toRedis = (from: string) => ({ from, to: 'redis', port: 6_379 });
const calls = (from: string, command: string, everyMs: number): Traffic =>
  usually((atMs) => callsOf({ ...toRedis(from), protocol: 'redis', command })(atMs), everyMs);

test.each([
  ['a busy worker is tested beside a scheduler', 500, 8_000, false],
  ['but not beside a busy producer', 500, 500, true],
  ['a worker with rare calls may depend on the scheduler', 8_000, 8_000, true],
])('%s', (_, workerMs, producerMs, conflicts) => {
  const normal = normalOf([calls('worker', 'RPOP', workerMs), calls('producer', 'LPUSH', producerMs)]);
  const outageOf = (service: string) => jobOf(normal, 'refused', [toRedis(service)]);
  expect(areInConflict(outageOf('worker'), outageOf('producer'))).toBe(conflicts);
});
