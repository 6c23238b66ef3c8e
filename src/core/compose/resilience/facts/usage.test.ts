import { expect, test } from 'vitest';
import type { Call } from '../recording/events.ts';
import {
  connection,
  DB,
  every,
  FRONT,
  messages,
  normalOf,
  OBSERVED,
  poll,
  POLLS,
  query,
  RARE_POLLS,
  request,
  RESET,
  SENT,
  timelineOf,
  usually,
  visit,
  VISITS,
  type Traffic,
} from './traffic.testing.ts';
import { trafficOf, typicalCount, widthOf, type Usage } from './usage.ts';

const usage = (traffic: Traffic): Usage => normalOf(traffic).usage(DB) ?? expect.unreachable();
const traffic = (events: Traffic) => trafficOf(timelineOf(events), DB, OBSERVED);
const PING = { command: 'PING' };
const OTHER = { command: 'GET /other' };

test('streams that never end, and the polls of a MongoDB driver, are no traffic', () => {
  const hello = { protocol: 'mongodb', command: 'hello' } as const;
  const idle = [[], poll(-15_000, Infinity), poll(-15_000, 1, hello)];
  const used = [poll(-15_000, 1, PING), [poll(-15_000, 1, hello), poll(-14_000, 1, { ...hello, command: 'find' })]];
  expect([...idle, ...used].map((events) => traffic(events) !== null)).toEqual([false, false, false, true, true]);
});

test('rare messages beside frequent calls are a subscription', () => {
  const pushed = (stepMs: number) => usually((atMs) => messages('pushed', atMs), stepMs);
  expect(traffic([POLLS, pushed(8_000)])).toEqual({
    traffic: { flows: ['calls'], intervalMs: 1_000 },
    subscriptionMs: 8_000,
    failureRatio: 0,
  });
  expect(traffic([POLLS, pushed(2_000)])).toEqual({
    traffic: { flows: ['calls', 'pushed'], intervalMs: 2_000 },
    failureRatio: 0,
  });
  expect(traffic([poll(-15_000, 1, RESET), POLLS.slice(0, 3)])).toMatchObject({ failureRatio: 0.25 });
});

test('an idle connection has the protocol that its tap reports, and no use', () => {
  expect(usage([connection(), poll(-25_000)])).toMatchObject({
    protocol: 'postgres',
    traffic: { flows: [], intervalMs: null },
    origins: [],
    failureRatio: 0,
  });
  expect(usage(poll(-15_000, Infinity)).origins).toEqual([]);
  expect(usage(messages('sent', -15_000)).protocol).toBe('tcp');
  expect(
    usage([poll(-16_000, 1, { protocol: 'tcp' }), poll(-15_000, 1, { protocol: 'tcp' }), poll(-14_000)]).protocol,
  ).toBe('postgres');
});

test('a command that waits for 5 s is a long poll, if it can be told from others', () => {
  const waits = (tookMs: number, fields: Partial<Call>) => [...usage(poll(-19_000, tookMs, fields)).longPolls];
  expect([waits(5_000, {}), waits(Infinity, { protocol: 'http2', command: null })]).toEqual([
    ['SELECT jobs'],
    ['http2'],
  ]);
  expect([
    waits(4_999, {}),
    waits(6_000, { command: null }),
    waits(6_000, { protocol: 'redis', command: 'BLPOP' }),
  ]).toEqual([[], [], []]);
});

test('real calls are regular, and neither pings nor without a name', () => {
  const pings = usually((atMs) => poll(atMs, 1, PING));
  const unnamed = usually((atMs) => poll(atMs, 1, { command: '?' }));
  const all = [POLLS, RARE_POLLS, pings, unnamed, [pings, query(-19_500)], poll(-15_000, 1, PING)];
  expect(all.map((events) => usage(events).hasRealCalls)).toEqual([true, true, false, false, false, false]);
});

test('operations are listed by frequency, before the background work, with their share and their calls', () => {
  const cached = usually((atMs, index) => [
    request(atMs + 200, 50, OTHER),
    index < 3 ? [query(atMs + 205), query(atMs + 220)] : [],
  ]);
  const jobs = usually((atMs) => poll(atMs + 100), 250);
  const pings = usually((atMs) => poll(atMs + 700, 1, PING));
  expect(
    usage([request(-20_000, 50, OTHER), cached.slice(1), query(-19_995), query(-19_980), VISITS.slice(1), jobs, pings])
      .origins,
  ).toEqual([
    { name: 'GET /', from: FRONT.from, to: 'api', share: 1, calls: 1, mostCalls: 1 },
    { name: 'GET /other', from: FRONT.from, to: 'api', share: 3 / 9, calls: 2, mostCalls: 2 },
    { name: 'SELECT jobs', from: 'api', to: 'db', share: 1, calls: 1, mostCalls: 1 },
  ]);
});

test('pings are an operation only if there is no other, and a one-way message never is', () => {
  const names = (fields: Partial<Call>) =>
    usage(usually((atMs) => poll(atMs, 1, fields))).origins.map(({ name }) => name);
  expect([names(PING), names(SENT)]).toEqual([['PING'], []]);
});

/** 100 requests of another kind, of which `count` make a query. */
const sometimes = (count: number) =>
  every(80, -20_000, -12_000, (atMs, index) => [
    request(atMs + 30, 8, { ...OTHER, trace: index }),
    index < count ? query(atMs + 32, 1, { trace: index }) : [],
  ]);

test.each<[string, Traffic, string[]]>([
  ['one request in twenty', [VISITS, sometimes(5)], ['GET /', 'GET /other']],
  ['fewer', [VISITS, sometimes(4)], ['GET /']],
  ['a single request among frequent traffic', [VISITS, visit(-15_500, 10, {}, OTHER)], ['GET /']],
  ['two', [VISITS, visit(-15_500, 10, {}, OTHER), visit(-14_500, 10, {}, OTHER)], ['GET /', 'GET /other']],
  ['a single request among rare traffic', visit(-15_500, 10, {}, OTHER), ['GET /other']],
  ['requests, of which some end before their call', [VISITS, query(-15_500), query(-14_500)], ['GET /']],
])('a connection that is used by %s', (_, events, names) => {
  const { origins, parents } = usage(events);
  expect([origins.map(({ name }) => name), [...parents.keys()]]).toEqual([names, names]);
});

test('the services of a connection are those on the paths of its operations', () => {
  const through = (proxy: string, atMs: number) => [
    request(atMs, 40, { to: proxy }),
    request(atMs + 5, 20, { from: proxy, seenBy: 'caller' }),
    query(atMs + 10),
  ];
  expect(usage([usually((atMs) => through('web', atMs)), through('admin', -15_500)]).services).toEqual(
    new Set(['api', 'db', 'web']),
  );
  expect(usage(connection()).services).toEqual(new Set(['api', 'db']));
});

test('a kind of request has its typical calls, its parallel calls and its ratio of writers', () => {
  const page = (atMs: number, index: number) => [
    request(atMs, 100),
    every(5, atMs + 1, atMs + (index === 0 ? 40 : 15), (startMs) => query(startMs, index === 0 ? 50 : 10)),
    query(atMs + 80, 5, index % 4 === 0 ? { write: 'once' } : {}),
  ];
  const parent = usage(every(500, -20_000, -12_000, page)).parents.get('GET /');
  expect([typicalCount(parent), widthOf(parent)]).toEqual([4, 3]);
  expect([typicalCount(undefined), widthOf(undefined)]).toEqual([0, 1]);
});
