import { expect, test } from 'vitest';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { RepairReason } from '../recording/events.ts';
import { symptomOf } from './symptoms.ts';
import {
  every,
  exited,
  FAILED,
  messages,
  normalOf,
  poll,
  POLLS,
  query,
  RARE_POLLS,
  request,
  RESET,
  timelineOf,
  usually,
  VISITS,
  type Traffic,
} from './traffic.testing.ts';

const NOW_MS = 50_000;
const failing = (count: number) => usually((atMs, index) => request(atMs, 1, index < count ? RESET : {}));
const FAILURES = every(100, 45_000, 49_000, (atMs) => request(atMs, 1, RESET));
const waiting = (...startsMs: number[]) => startsMs.map((atMs) => request(atMs, Infinity));
const PUSHED = usually((atMs) => messages('pushed', atMs));

test.each<[string, Traffic, Traffic, RepairReason | null]>([
  ['has exited', VISITS, exited(1), 'down'],
  ['gets no request', VISITS, [], null],
  ['serves requests without a call', VISITS, request(49_000), null],
  [
    'failed one 8 s ago',
    VISITS,
    [request(41_999, 1, FAILED), request(49_000), request(49_001, 1, { command: 'GET /other' })],
    'requests',
  ],
  ['failed one earlier', VISITS, request(41_998, 1, FAILED), null],
  ['is called at an address that it no longer has', VISITS, request(49_000, 1, { ...RESET, isAstray: true }), null],
  [
    'failed half of its requests before, and now fails all',
    usually((atMs, index) => request(atMs, 1, index % 2 === 0 ? RESET : {}), 100),
    FAILURES,
    'requests',
  ],
  ['failed more of them before', failing(6), FAILURES, null],
  ['fails a rare request', request(-15_000), FAILURES, null],
  ['lets a request wait for 8 s', VISITS, waiting(42_000), null],
  ['lets it wait for longer', VISITS, waiting(41_999), 'requests'],
  ['has let it wait since long before', VISITS, waiting(4_999), null],
  ['lets it wait five times as long as normal', usually((atMs) => request(atMs, 2_000)), waiting(40_000), null],
  ['lets as many wait as it serves', VISITS, [waiting(5_000), request(49_000)], null],
  ['lets more wait', VISITS, [waiting(5_000, 5_001), request(49_000)], 'requests'],
  ['lets them wait twice as long as a success took', VISITS, [waiting(30_000, 30_001), request(39_000, 10_000)], null],
  ['served a request slowly, long ago', VISITS, request(10_000, 20_000), null],
  ['has a callee that fails', VISITS, query(49_000, 1, RESET), 'calls'],
  ['has a job that has stopped', [VISITS, POLLS], [poll(41_990), request(41_981)], 'calls'],
  ['has one that has stopped while a request hangs', [VISITS, POLLS], [poll(41_990), waiting(4_999)], 'calls'],
  ['has one that has stopped with the requests', [VISITS, POLLS], [poll(41_990), request(41_980)], null],
  [
    'has one that has stopped with the requests of Orrery',
    [usually((atMs) => request(atMs, 1, { own: 0 })), POLLS],
    poll(41_990),
    'calls',
  ],
  ['has one that ran within 8 s', POLLS, [poll(30_000), poll(41_991)], null],
  ['has a rare one', RARE_POLLS, [], null],
  ['has one that calls a third party', usually((atMs) => poll(atMs, 1, { to: OUTSIDE })), [], null],
  ['has one that calls its own replicas', usually((atMs) => poll(atMs, 1, { to: 'api' })), [], null],
  ['is only called by a job that has stopped', usually((atMs) => poll(atMs, 1, { from: 'cron', to: 'api' })), [], null],
  [
    'gets no more messages, although its job runs',
    [POLLS, PUSHED],
    [poll(49_000), messages('pushed', 41_999)],
    'calls',
  ],
  ['gets them', PUSHED, messages('pushed', 42_000), null],
])('a service that %s', (_, normal, traffic, symptom) => {
  expect(symptomOf(timelineOf([normal, traffic]), normalOf(normal), 'api', NOW_MS)).toBe(symptom);
});
