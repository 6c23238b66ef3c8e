import { beforeEach, expect, test } from 'vitest';
import { EMPTY_SNAPSHOT } from '#core/shared/state/cluster-snapshot.ts';
import type { ObservedRequest } from '#core/compose/project/requests.ts';
import { sampleTraces, type TracingContext } from './trace-sampler.ts';
import type { RequestListener } from './request-feed.ts';

const REQUEST: ObservedRequest = {
  from: '(outside)',
  to: 'web',
  seenBy: 'callee',
  port: 80,
  protocol: 'http',
  command: 'GET /',
  outcome: 'answered',
  callerPort: 1,
  askedUs: 0,
  sentUs: 0,
  answeredUs: 1,
  endedUs: 1,
  trace: null,
};

/** Total time with tracing on (`followedMs`) and off (`restMs`). */
let passed: { followedMs: number; restMs: number };
beforeEach(() => (passed = { followedMs: 0, restMs: 0 }));

/** Returns the last reported duty cycle at this request rate. */
async function follow(requestsPerS: number, rounds: number): Promise<number> {
  let listener: RequestListener | null = null;
  const pause = async (ms: number) => {
    passed[listener === null ? 'restMs' : 'followedMs'] += ms;
    const requests = Array.from({ length: (requestsPerS * ms) / 1_000 }, () => REQUEST);
    listener?.({ requests, node: 'web', atMs: passed.followedMs, leftOut: 0 });
  };
  const watchRequests = (added: RequestListener) => {
    listener = added;
    return { isOn: Promise.resolve(), stop: () => (listener = null) };
  };
  const taps = { watchRequests } as unknown as TracingContext['taps'];
  const over = new AbortController();
  let dutyCycle = 1;
  for await (const { share } of sampleTraces(
    { taps, getSnapshot: () => EMPTY_SNAPSHOT, keep: () => undefined, pause },
    over.signal,
  )) {
    dutyCycle = share;
    if ((rounds -= 1) === 0) break;
  }
  return dutyCycle;
}

test('a quiet project is traced all the time', async () => {
  expect(await follow(5_000, 20)).toBe(1);
  expect(passed).toEqual({ followedMs: 20_000, restMs: 0 });
});

test('a busy project is traced part of the time, and the duty cycle is reported', async () => {
  expect(await follow(40_000, 8)).toBe(0.25);
  expect(passed).toEqual({ followedMs: 8_000, restMs: 18_000 });
});
