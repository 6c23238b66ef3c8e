import { expect, test } from 'vitest';
import type { Call } from '../recording/events.ts';
import type { Link } from './links.ts';
import { loadOf, roleOf, type Role } from './roles.ts';
import { every, query, request } from './traffic.testing.ts';

test('the load counts overlapping requests once, and only within the period', () => {
  const requests = [
    request(900, 200),
    request(1_200, 300),
    request(1_300, 100),
    request(1_400, 200),
    request(1_900, Infinity),
  ];
  expect(loadOf(requests, { startMs: 1_000, endMs: 2_000 })).toEqual({ busy: 0.6, gapMs: 200 });
  expect(loadOf([request(1_500, 900)], { startMs: 1_000, endMs: 2_000 })).toEqual({ busy: 0.5, gapMs: 1_000 });
});

/** Each request takes `requestMs`. `offsets` has, for each, the times of its calls since its start. */
type Sample = {
  offsets: number[][];
  orphans?: number;
  busy?: number;
  gapMs?: number;
  requestMs?: (index: number) => number;
  traced?: number;
};

function role({ offsets, orphans = 0, busy = 1, gapMs = 1_000, requestMs = () => 1_000, traced = 0 }: Sample): Role {
  const links = new Map<Call, Link>();
  for (const [index, ofRequest] of offsets.entries()) {
    const parent = request(index * 5_000, requestMs(index));
    for (const ms of ofRequest) links.set(query(parent.startMs + ms), { parent, isTraced: index < traced });
  }
  return roleOf([...links.keys(), ...every(1, 0, orphans, (atMs) => query(atMs))], links, { busy, gapMs });
}

const spread = (count: number, stepMs = 900 / count): number[][] => every(1, 0, count, (index) => [index * stepMs]);
const fixed = (count: number): number[][] => spread(count, 0);

test.each<[string, Sample, Role]>([
  ['never overlaps a request', { offsets: [], orphans: 1 }, 'background'],
  ['always overlaps the requests of a service that is mostly idle', { offsets: spread(10), busy: 0.5 }, 'request'],
  ['always overlaps those of a busy one, at any point', { offsets: spread(10), busy: 0.9 }, 'unknown'],
  ['does so, and once carries a trace id', { offsets: spread(10), traced: 1 }, 'request'],
  ['overlaps them only as often as chance has it', { offsets: spread(10), orphans: 10, busy: 0.5 }, 'background'],
  ['follows requests, and also comes by itself', { offsets: fixed(10), orphans: 2 }, 'unknown'],
  ['has one stray call', { offsets: fixed(10), orphans: 1 }, 'request'],
  ['has one stray call, and only one other', { offsets: fixed(1), orphans: 1, traced: 1 }, 'unknown'],
  ['has 4 % of stray calls', { offsets: fixed(96), orphans: 4 }, 'request'],
  ['has 5 % of them', { offsets: fixed(95), orphans: 5 }, 'unknown'],
  ['comes at the same point of five requests', { offsets: fixed(5) }, 'request'],
  ['does so in only four', { offsets: fixed(4) }, 'unknown'],
  [
    'does so in five, of which one has not ended',
    { offsets: fixed(5), requestMs: (index) => (index === 0 ? Infinity : 1_000) },
    'unknown',
  ],
  [
    'follows the start of requests of any length',
    { offsets: fixed(5), requestMs: (index) => 1_000 + 500 * index },
    'request',
  ],
  [
    'precedes the end of requests of any length',
    { offsets: spread(5, 500).map(([ms = 0]) => [ms / 2, ms + 900]), requestMs: (index) => 1_000 + 500 * index },
    'request',
  ],
  ['varies by a little under 15 % of a request', { offsets: spread(5, 74) }, 'request'],
  ['varies by 15 %', { offsets: spread(5, 75) }, 'unknown'],
  ['varies by less, but among many concurrent requests', { offsets: spread(5, 20), gapMs: 100 }, 'unknown'],
])('a command that %s', (_, sample, expected) => {
  expect(role(sample)).toBe(expected);
});
