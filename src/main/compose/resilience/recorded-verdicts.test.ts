/** Verdicts that once were wrong, on recordings and on edits that turn them into other software. */
import { describe, expect, test } from 'vitest';
import { abnormalIn } from '#core/compose/resilience/runner/repair.ts';
import { Run } from '#core/compose/resilience/runner/run.ts';
import { jobOf } from '#core/compose/resilience/planning/schedule.ts';
import { symptomOf } from '#core/compose/resilience/facts/symptoms.ts';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import { reportHtml } from '#core/compose/resilience/formats/report-html.ts';
import { reportJson } from '#core/compose/resilience/formats/report-json.ts';
import { reportText } from '#core/compose/resilience/formats/report-text.ts';
import { weaknessesOf } from '#core/compose/resilience/result/report.ts';
import { callsIn, eventsOf, reportOf, timeOf, verdictsOf } from './recordings.testing.ts';

describe('the need for a repair', () => {
  /** At the end of the events: the connections of the service that are not as before, and its symptom. */
  function stateOf(events: RecordedEvent[], service: string, sinceMs: number) {
    const run = new Run();
    for (const event of events) run.assessment.add(event);
    run.nowMs = events.at(-1)?.atMs ?? NaN;
    const normal = run.assessment.normal ?? expect.unreachable();
    const job = jobOf(normal, 'stop', [{ from: service, to: service, port: 0 }]);
    return [abnormalIn(run, job, sinceMs).length, symptomOf(run.timeline, normal, service, run.nowMs)];
  }

  test.each([
    ['typeorm-startup-query', 'api', 'observed'],
    ['listener-prepared-ping', 'worker', 'healed'],
    ['redmine-slow-start', 'redmine', 'healed'],
  ])('does not arise for the healthy service of %s', (name, service, since) => {
    const events = eventsOf(name);
    expect(stateOf(events, service, timeOf(events, since))).toEqual([0, null]);
  });

  test.each([
    ['drizzle-leak', 'api', 'requests'],
    ['amqp-no-resubscribe', 'worker', 'calls'],
  ])('arises for the broken service of %s', (name, service, symptom) => {
    const events = eventsOf(name);
    const [abnormal, found] = stateOf(events, service, timeOf(events, 'healed'));
    expect([abnormal !== 0, found]).toEqual([true, symptom]);
  });
});

describe('a caller that does not recover', () => {
  const findingOf = (events: RecordedEvent[]) => reportJson(replay(events)).weaknesses[0];

  test('is told to subscribe again if it has reconnected', () => {
    expect(findingOf(eventsOf('amqp-no-resubscribe'))).toMatchObject({
      sentence: 'worker reconnects to rabbitmq, but receives no messages within 45 s',
      remedy: expect.stringMatching(/^Subscribe again/),
    });
    expect(reportText(reportOf('amqp-no-resubscribe'), { width: 100 })).toContain('Fix:   Subscribe again');
  });

  test('calls the old address only if it does so after Orrery has learned the new one', () => {
    const events = eventsOf('nats-long-restart');
    expect(findingOf(events)?.sentence).toMatch(/^worker receives no messages from nats/);
    for (const call of callsIn(events))
      if (call.to === '(outside)')
        Object.assign(call, { startMs: call.startMs + 20_000, endMs: call.startMs + 20_001 });
    expect(findingOf(events)?.sentence).toMatch(/^worker still calls the old address/);
  });
});

test('a publisher is tested although only one tap knows that its messages are confirmed', () => {
  const { rows, untested } = reportOf('amqp-no-resubscribe');
  expect([rows.find(({ from }) => from === 'api')?.traffic?.flows, untested]).toEqual([['sent'], []]);
  expect(rows.find(({ from }) => from === 'api')?.faults).toContain('refused');
});

test.each([
  [1, /^unclear: 3 of 34 requests failed, and 1 of \d+ before the fault$/],
  [3, /^slower: .*3 of 34 requests failed, and 3 of \d+ before the fault$/],
])('failures under a delay are compared with the %i of normal operation', (count, verdict) => {
  const events = eventsOf('minority-tight-timeout');
  const before = callsIn(events).filter(({ to, startMs }) => to === 'web' && startMs < timeOf(events, 'observed'));
  for (const request of before.slice(10, 10 + count)) Object.assign(request, { outcome: 'error', status: 503 });
  expect(verdictsOf(events)).toEqual([expect.stringMatching(verdict)]);
});

describe('the stop of a worker', () => {
  /** `orders-ignores-stop` without its requests. */
  const worker = (): RecordedEvent[] =>
    eventsOf('orders-ignores-stop').flatMap((event): RecordedEvent[] => {
      if (event.type === 'connection' && event.connection.to === 'api') return [];
      return [event.type === 'calls' ? { ...event, calls: event.calls.filter(({ to }) => to !== 'api') } : event];
    });

  test('says in every form of the report that work in progress was not seen', () => {
    const events = worker();
    for (const event of events) if (event.type === 'exited') event.exitCode = 143;
    const [report, text] = [replay(events), 'whether work in progress is finished at a stop'];
    expect(verdictsOf(events)).toEqual([`fine: stops in 11 s; not seen: ${text}`]);
    expect(reportText(report, { width: 100 })).toContain(`Not seen: ${text} (api: stop).`);
    expect(reportHtml(report, 'orrery')).toContain(`Not seen: ${text} (api: stop).`);
    expect(reportJson(report).services[0]?.cells[0]?.unseen).toMatchObject([{ kind: 'drops-requests' }]);
  });

  test('is not ignored if the worker still waits for its call when it is killed', () => {
    const events = worker();
    expect(weaknessesOf(replay(events)).map(({ kind }) => kind)).toEqual(['ignores-stop']);
    const calls = callsIn(events).filter(({ seenBy }) => seenBy === 'caller');
    const held = calls.findLast(({ startMs }) => startMs < timeOf(events, 'signalled')) ?? expect.unreachable();
    Object.assign(held, { endMs: timeOf(events, 'exited'), outcome: 'gave-up' });
    expect(verdictsOf(events)).toEqual([expect.stringMatching(/^unclear: killed after 10 s with a request or call/)]);
  });
});

test.each([
  ['during the fault', -10_000, /^unclear: the capture lost track of GET \/sync while it waited$/],
  ['as the fault ends', 5_000, /^weak: no timeout/],
])('a hanging call that the tap loses %s gives no pass', (_, afterHealingMs, verdict) => {
  const recorded = eventsOf('minority-stuck-job');
  const atMs = timeOf(recorded, 'healing') + afterHealingMs;
  const lost = callsIn(recorded).flatMap(({ id, command, outcome }) =>
    command === 'GET /sync' && outcome === 'waiting' ? id : [],
  );
  const events = recorded.flatMap((event): RecordedEvent[] => {
    if (event.type === 'check-ended') return [{ type: 'calls', atMs, calls: [], lost }, event];
    if (event.type !== 'calls') return [event];
    return [{ ...event, calls: event.calls.filter(({ id, outcome }) => outcome === 'waiting' || !lost.includes(id)) }];
  });
  expect(verdictsOf(events)).toEqual([expect.stringMatching(verdict)]);
});

test('a service works after its start when it serves a request, not when it has run its migrations', () => {
  const recorded = eventsOf('redmine-slow-start');
  const end = recorded.find(({ type }) => type === 'check-ended') ?? expect.unreachable();
  const events = [...recorded.filter((event) => event !== end), { ...end, atMs: recorded.at(-1)?.atMs ?? NaN }];
  expect(verdictsOf(events)).toEqual([expect.stringMatching(/^fine: .*works 2\d s after its dependencies$/)]);
});

describe('the start without names', () => {
  const startOf = (extra: (trial: number, atMs: number) => RecordedEvent) => {
    const events = eventsOf('proxies').flatMap((event) =>
      event.type === 'trial' && event.isFollowUp ? [event, extra(event.trial, event.atMs)] : event,
    );
    return replay(events).services?.find(({ service }) => service === 'name')?.cells[0]?.state;
  };

  test('finds an exit despite a gap in the capture', () => {
    expect(startOf((_, atMs) => ({ type: 'gap', atMs, service: 'name' }))).toBe('weak');
  });

  test('does not leave the first pass if it fails', () => {
    const reason = { text: 'resilience.said.not-restarted' } as const;
    expect(startOf((trial, atMs) => ({ type: 'trial-failed', atMs, trial, reason }))).toBe('unclear');
  });
});

test('the idle connections of a service that does no work are listed as not tested, because nothing could show recovery', () => {
  const { rows, untested } = reportOf('directus-idle');
  expect([rows, untested]).toMatchObject([[], [{ reason: 'rare' }, { reason: 'rare' }]]);
});

test('the timeout of a pool’s validation does not stand for that of its queries', () => {
  const cell = reportOf('hikari-validation').rows.find(({ from }) => from === 'hikari-pg')?.cells[0];
  expect(cell?.unseen).toMatchObject([{ kind: 'no-timeout' }]);
  expect(cell?.held).not.toContain('no-timeout');
});
