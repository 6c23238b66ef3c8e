/**
 * Verdicts on recorded runs of real containers. `orders-*` and `minority-*` are small Node services on PostgreSQL or HTTP, each
 * with one planted defect or none. The other recordings are described where they are listed.
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import { edgeText } from '#core/compose/resilience/edge.ts';
import { baselineText, compareWithBaseline, readBaseline } from '#core/compose/resilience/baseline/baseline.ts';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import { checksOf, weaknessesOf } from '#core/compose/resilience/result/report.ts';
import { eventsOf, recordingsIn, reportOf } from './recordings.testing.ts';

/** The weak spots of each recording, then its inconclusive checks. Every other check has a verdict. */
const EXPECTED: Record<string, string[]> = {
  'orders-none': [],
  'orders-crash': ['api → db crashes'],
  'orders-drops-on-stop': ['api drops-requests'],
  'orders-ignores-stop': ['api ignores-stop'],
  'orders-needs-db-at-start': ['api fails-at-start'],
  'orders-no-timeout': ['api → db no-timeout'],
  'orders-pool-leak': ['api → db pool-leak'],
  'orders-on-host': [],
  'minority-none': [],
  'minority-storm': ['web → store retry-storm'],
  'minority-stuck-job': ['web → store no-timeout'],
  'minority-tight-timeout': ['web → store fails-when-slow'],
  // Ten services on PostgreSQL, MongoDB, Redis and HTTP, each with one model-written defect, of which two are in their data. `checkout` has timeouts, but
  // leaves a socket open after one. `leaderboard` crashed just before its `start`.
  ten: [
    'catalog fails-at-start',
    'checkout → postgres pool-leak',
    'flags → redis no-recovery',
    'leaderboard → redis crashes',
    'quotes → partner no-timeout',
    'reports ignores-stop',
    'shipping drops-requests',
    'stock → partner retry-storm',
    'leaderboard start?',
  ],
  // Prometheus with Alertmanager and two exporters, unmodified.
  prometheus: ['db-exporter → db no-timeout'],
  // Ten queues poll Redis together, each with four attempts, which is no retry storm. SIGTERM resets the requests.
  // Here and in the next two with `start?`, the recorded check ends before the service has served a request.
  gitea: ['gitea drops-requests', 'gitea → db no-timeout', 'traefik → gitea no-timeout', 'gitea start?'],
  // If its queries fail after the login, WordPress redirects to its installer.
  wordpress: [
    'nginx → wordpress no-recovery',
    'nginx → wordpress no-timeout',
    'wordpress drops-requests',
    'wordpress → db misleading-status',
    'wordpress → db no-timeout',
    'wordpress start?',
  ],
  celery: ['worker → redis no-timeout'],
  // PHP-FPM with SIGQUIT, without and with `process_control_timeout`.
  'php-fpm': ['php drops-requests'],
  'php-fpm-fixed': [],
  // Three drivers with their defaults. Only HikariCP's validation of idle connections met the fault.
  'hikari-validation': ['node-pg → pg no-timeout', 'pgx → pg no-timeout'],
  // A `pre_stop` hook that drains the service, and one that only sleeps for longer than the grace period.
  'pre-stop-drain': [],
  'pre-stop-sleep': ['api drops-requests'],
  // Bugs from public reports, rebuilt with pg, knex, ioredis and axios-retry.
  'public-bugs': [
    'crash → db1 crashes',
    'late fails-at-start',
    'leak → db1 pool-leak',
    'listener → db2 no-recovery',
    'stopper drops-requests',
  ],
  'public-bugs-fixed': ['swallow start?'],
  // Caddy, HAProxy and nginx. `name` has a fixed upstream name.
  proxies: [
    'caddy → c no-timeout',
    'fcgi → php no-timeout',
    'haproxy fails-at-start',
    'haproxy → d no-timeout',
    'name fails-at-start',
    'rc → tcp no-timeout',
    'tcp → redis no-timeout',
  ],
  // TLS on both sides of nginx. At its stop, it still waits for a request of the fault before.
  tls: ['nginx → api no-timeout', 'nginx stop?'],
  'third-party': ['web → (outside) no-timeout'],
  'two-ports': ['web → api no-timeout'],
  // The defaults of common Node clients of PostgreSQL, Redis and HTTP; `ushers` and `website` have timeouts.
  'cinema-hung': ['box-office → seats no-timeout'],
  'cinema-refused': ['poster → films retry-storm', 'programme → cache cache-needed'],
  // The timeout of `stall` is too short, and `auditor` exits on an error.
  market: ['auditor → prices caller-ends', 'stall → prices fails-when-slow'],
  // `ferry` gives up and `barge` exits when they lose their connection a second time; `pilot` recovers.
  ferry: ['barge → dock caller-ends', 'ferry → dock no-recovery'],
  // The tap of `pilot`, which has no timeout, is killed during the first attempt.
  'ferry-dead-tap': ['pilot → dock no-timeout'],
  // Django's `SELECT 1` before each request has no timeout, whereas new connections have one.
  'django-pre-ping': ['api → db no-timeout'],
  // The same code, in which a failed BEGIN leaks its client. Only after `hung` does `refused` meet enough connections.
  'drizzle-leak': ['api → db pool-leak'],
  'drizzle-leak-unmet': [],
  // A correct LISTEN client, whose only query is a ping that was prepared before the capture.
  'listener-prepared-ping': [],
  // The consumer reconnects at the broker's new address, and does not consume again.
  'amqp-no-resubscribe': ['worker → rabbitmq no-recovery'],
  // The same subscriber, which gives up after about 20 s.
  'nats-long-restart': ['worker → nats no-recovery'],
  'nats-short-restart': [],
  // On an overloaded machine, Redmine runs its migrations, listens 16 s later, and then takes seconds for a request.
  'redmine-slow-start': ['redmine start?'],
  // One query at the start, and then only `select now()`. The recording ends before the first fault.
  'typeorm-startup-query': [],
  // Two open connections, and no traffic at all.
  'directus-idle': [],
};
const WITHOUT_CHECKS = new Set(['typeorm-startup-query', 'directus-idle']);

test.each(recordingsIn('.'))('%s', (name) => {
  const report = reportOf(name);
  const inconclusive = checksOf(report).filter(({ cell }) => cell.state === 'unclear');
  expect([
    ...weaknessesOf(report)
      .map(({ edge, kind }) => `${edgeText(edge)} ${kind}`)
      .toSorted(),
    ...inconclusive.map(({ edge, cell }) => `${edgeText(edge)} ${cell.fault}?`),
  ]).toEqual(EXPECTED[name]);
  expect(checksOf(report).length > 0).toBe(!WITHOUT_CHECKS.has(name));
  const baseline = readBaseline(Buffer.from(baselineText(report)), name);
  expect(compareWithBaseline(baseline, report)).toMatchObject({ worse: [], notCompared: [] });
});

test('a fault on one port affects only the requests that use it', () => {
  const hung = reportOf('two-ports').rows.map(({ port, cells }) => {
    const cell = cells.find(({ fault }) => fault === 'hung');
    return [port, cell?.state, cell?.operations.map(({ name }) => name)];
  });
  expect(hung).toEqual([
    [8000, 'broken', ['GET /price']],
    [9000, 'weak', ['GET /report']],
  ]);
});

test('a check during which a tap died is inconclusive', () => {
  const events = eventsOf('ferry-dead-tap');
  const firstAttempt = events.slice(0, events.findIndex(({ type }) => type === 'check-ended') + 1);
  expect(replay(firstAttempt).rows[0]?.cells).toMatchObject([
    { state: 'unclear', weaknesses: [], said: [{ text: 'resilience.said.gap' }] },
  ]);
});

test('a service that is killed with a request still in flight does not pass its stop', () => {
  const events = eventsOf('orders-ignores-stop');
  const signalMs = events.find((event) => event.type === 'phase' && event.phase === 'signalled')?.atMs ?? NaN;
  const exitMs = events.find(({ type }) => type === 'exited')?.atMs ?? NaN;
  const calls = events.flatMap((event) => (event.type === 'calls' ? event.calls : []));
  const held = calls.findLast(({ to, startMs }) => to === 'api' && startMs < signalMs);
  // One request lasts until the kill, and no call to the database is open then.
  for (const call of calls)
    if (call.id === held?.id) Object.assign(call, { endMs: exitMs, outcome: 'reset', status: undefined });
    else if (call.to === 'db' && call.startMs < exitMs && (call.endMs ?? 0) > exitMs - 1_000)
      Object.assign(call, { endMs: call.startMs, outcome: 'answered' });
  expect(replay(events).services?.[0]?.cells).toMatchObject([{ fault: 'stop', state: 'unclear' }]);
});

test('a service that keeps accepting requests, and exits on them before its grace period ends, drops them', () => {
  const events = eventsOf('orders-ignores-stop');
  for (const event of events) if (event.type === 'service') event.service.graceMs = 15_000;
  expect(weaknessesOf(replay(events)).map(({ kind }) => kind)).toEqual(['drops-requests']);
});

test('a proxy does not pass its start if the restart without its upstream did not happen', () => {
  const events = eventsOf('proxies');
  const from = events.findIndex(
    (event) => event.type === 'trial' && event.isFollowUp && event.subjects[0]?.from === 'name',
  );
  const unmoved = events.filter(
    (event, index) =>
      index < from || !((event.type === 'started' || event.type === 'exited') && event.service === 'name'),
  );
  expect(replay(unmoved).services?.find(({ service }) => service === 'name')?.cells).toMatchObject([
    { fault: 'start', state: 'unclear' },
  ]);
});
