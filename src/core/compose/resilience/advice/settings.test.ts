import { expect, test } from 'vitest';
import type { WeaknessKind } from '../weakness-kind.ts';
import { serviceSubject } from '../edge.ts';
import { isDatabase } from '../facts/calls.ts';
import type { Call } from '../recording/events.ts';
import { upgradeReport, weaknessesOf, type ResilienceReport } from '../result/report.ts';
import { FRAMEWORKS } from './settings-frameworks.ts';
import { PROGRAMS } from './settings-programs.ts';
import type { SettingTopic } from './settings-entry.ts';
import { hasResponseTimeout, longestBlockMs, withTimeouts, type TimedCell } from './timeout-value.ts';
import { presentSettings } from './present-settings.ts';
import { identifyCaller, LIBRARIES, settingsFor, type CallerEvidence } from './settings.ts';

const identify = (protocol: string, evidence: Partial<CallerEvidence>) =>
  identifyCaller({ protocol, image: 'app', client: null, processes: [], libraries: [], ...evidence })?.program ?? null;

test.each<[string, Partial<CallerEvidence>, string]>([
  ['http', { processes: ['nginx'], client: 'python-requests/2.31' }, 'nginx'],
  ['http', { image: 'docker.io/library/traefik:v3@sha256:00' }, 'traefik'],
  ['mysql', { processes: ['nginx', 'php-fpm'] }, 'php'],
  ['redis', { processes: ['python3', 'celery'], client: 'redis-py' }, 'celery'],
  ['postgres', { processes: ['python3', 'celery'], libraries: ['libpq-e8a033dd.so'] }, 'libpq'],
  ['postgres', { processes: ['java'], libraries: ['postgresql-42.7.3.jar'] }, 'pgjdbc'],
  ['redis', { processes: ['node'], libraries: ['node_modules/redis'], client: 'ioredis' }, 'ioredis'],
  ['postgres', { processes: ['next-server'], libraries: ['node_modules/pg'] }, 'node-postgres'],
  ['mongodb', {}, 'mongodb'],
  ['mysql', { processes: ['puma'], libraries: ['mysql2.so', 'libmariadb.so'], client: 'libmariadb' }, 'ruby-mysql2'],
  ['mysql', { processes: ['gunicorn'], libraries: ['_mysql.cpython-312-x86_64-linux-gnu.so'] }, 'python-mysql'],
  ['mysql', { processes: ['gunicorn'], client: 'pymysql' }, 'python-mysql'],
  ['mysql', { processes: ['java'], libraries: ['mariadb-java-client-3.3.3.jar', 'HikariCP-5.1.0.jar'] }, 'mariadb-j'],
  ['postgres', { processes: ['node'], libraries: ['node_modules/postgres'] }, 'postgres-js'],
  ['redis', { processes: ['node'], libraries: ['node_modules/redis'] }, 'node-redis'],
  ['amqp', { processes: ['node'], client: 'amqplib' }, 'amqplib'],
  ['mqtt', { processes: ['node'] }, 'mqtt-js'],
  ['nats', { processes: ['python3'] }, 'nats-py'],
  ['nats', { processes: ['worker'], libraries: ['github.com/nats-io/nats.go'] }, 'nats-go'],
])('%s calls with %j are made by %s', (protocol, evidence, program) => {
  expect(identify(protocol, evidence)).toBe(program);
});

test.each<[string, string, Partial<CallerEvidence>]>([
  ['an image that runs another program', 'http', { image: 'nginx', processes: ['curl'] }],
  ['a similar name', 'http', { processes: ['prometheus-alertmanager'], image: 'nginx-exporter' }],
  ['a proxy beside an application', 'http', { processes: ['nginx', 'gunicorn'] }],
  ['a protocol that is not decoded', 'tcp', { processes: ['nginx'] }],
  ['a runtime alone', 'postgres', { processes: ['node'] }],
  ['a forwarded User-Agent', 'http', { processes: ['envoy'], client: 'axios/1.7' }],
  ['two drivers', 'postgres', { processes: ['python3'], libraries: ['libpq.so', 'pgproto.cpython-312.so'] }],
  ['two Redis clients', 'redis', { processes: ['node'], libraries: ['node_modules/redis', 'node_modules/ioredis'] }],
  ['a pool on another protocol', 'redis', { processes: ['java'], libraries: ['HikariCP-5.1.0.jar'] }],
  ['a server without the driver that it helps', 'postgres', { processes: ['gunicorn'] }],
  ['a broker’s client in another runtime', 'mqtt', { processes: ['python3'] }],
  ['a driver outside the table', 'postgres', { libraries: ['github.com/jackc/pgx/v5', 'github.com/lib/pq'] }],
])('%s identifies nothing', (_, protocol, evidence) => expect(identify(protocol, evidence)).toBeNull());

test('the setting depends on the finding and the protocol', () => {
  const edge = { from: 'proxy', to: 'app', port: 9000 };
  const callers = [{ ...edge, program: 'nginx', evidence: 'process nginx' }];
  // As an earlier release stored it, without a topic.
  const settings = (protocol: string, kind: WeaknessKind, text = '') => {
    const cells = [{ weaknesses: [{ kind, said: { text } }] }];
    const report = upgradeReport({ rows: [{ ...edge, protocol, cells }], callers } as unknown as ResilienceReport);
    return weaknessesOf(report).flatMap((weakness) => settingsFor(report, weakness).map(({ setting }) => setting));
  };
  expect(settings('http', 'no-timeout')).toEqual(['proxy_read_timeout 10s;']);
  expect(settings('fastcgi', 'no-timeout')).toEqual(['fastcgi_read_timeout 10s;']);
  expect(settings('fastcgi', 'no-recovery', 'resilience.weak.no-recovery.address')).toEqual([
    'resolver 127.0.0.11 valid=5s; set $backend app:9000; fastcgi_pass $backend;',
  ]);
  expect(settings('http', 'no-recovery')).toEqual([]);
  expect(settings('http', 'health-check-lies')).toEqual([]);
});

const EDGE = { from: 'api', to: 'db', port: 5000 };

function settingsOf(program: string, protocol: string, topic: SettingTopic, evidence = '', edge = EDGE): string[] {
  const rows = [EDGE, { ...EDGE, to: 'replica' }].map((one) => ({ ...one, protocol, cells: [] }));
  const callers = rows.map((row) => ({ ...row, program, evidence }));
  return settingsFor({ rows, callers }, { edge, topic }).map(({ setting }) => setting);
}

test('a service’s finding gets the settings of its connections, each once', () => {
  const service = serviceSubject('api');
  expect(settingsOf('php', 'mysql', 'drops-requests', 'process php-fpm8.2', service)).toEqual([
    'process_control_timeout = 8s',
    'stop_signal: SIGQUIT',
  ]);
  expect(settingsOf('php', 'mysql', 'drops-requests', 'process php', service)).toEqual([]);
  expect(settingsOf('nginx', 'http', 'drops-requests', '', serviceSubject('other'))).toEqual([]);
  expect(settingsOf('nginx', 'http', 'fails-at-start', '', service)).toEqual([
    expect.stringContaining('set $backend db:5000;'),
    expect.stringContaining('set $backend replica:5000;'),
  ]);
});

test('a proxy’s timeout can be pasted, and spares idle database connections', () => {
  expect(settingsOf('caddy', 'http', 'timeout')).toEqual(['response_header_timeout 10s', 'read_timeout 10s']);
  expect(settingsOf('haproxy', 'http', 'timeout')).toEqual(['timeout server 10s']);
  expect(settingsOf('haproxy', 'postgres', 'timeout')).toEqual([expect.stringContaining('shutdown-sessions')]);
});

/** Identifies a caller, and lists the settings for a finding on its connection, or on the service. */
function advise(protocol: string, seen: Partial<CallerEvidence>, topic: SettingTopic, edge = EDGE): string[] {
  const caller = identifyCaller({ protocol, image: 'app', client: null, processes: [], libraries: [], ...seen });
  const report = { rows: [{ ...EDGE, protocol, cells: [] }], callers: caller === null ? [] : [{ ...EDGE, ...caller }] };
  return settingsFor(report, { edge, topic }).map(({ setting }) => setting);
}
const containing = (...parts: string[]): unknown[] => parts.map((part) => expect.stringContaining(part));

const SQLALCHEMY = '_immutabledict_cy.cpython-313-x86_64-linux-gnu.so';
const ASYNCPG = 'pgproto.cpython-313-x86_64-linux-gnu.so';

test.each<[string, string[], string[], string[]]>([
  ['postgres', ['java'], ['postgresql-42.7.3.jar'], ['socketTimeout=5']],
  [
    'postgres',
    ['java'],
    ['postgresql-42.7.3.jar', 'HikariCP-5.1.0.jar'],
    ['socketTimeout=5', 'connectionTimeout=5000'],
  ],
  ['postgres', ['gunicorn'], ['libpq.so'], ['connect_timeout=5', '--timeout 10']],
  ['postgres', ['puma'], ['libpq.so'], ['connect_timeout=5', 'RACK_TIMEOUT']],
  ['postgres', ['uvicorn'], ['libpq.so', SQLALCHEMY], ['connect_timeout=5', 'pool_timeout=5']],
  [
    'postgres',
    ['gunicorn'],
    [ASYNCPG, SQLALCHEMY],
    ['command_timeout=5', 'terminate', 'pool_timeout=5', 'driver_connection'],
  ],
  ['mysql', ['puma'], ['mysql2.so', 'libpq.so'], ['read_timeout: 5']],
])('the timeouts for %s in %j with %j', (protocol, processes, libraries, parts) => {
  expect(advise(protocol, { processes, libraries }, 'timeout')).toEqual(containing(...parts));
});

test('node-postgres is told about the clients that are checked out', () => {
  const seen = { processes: ['node'], libraries: ['node_modules/pg'] };
  expect(advise('postgres', seen, 'timeout')).toEqual(containing('query_timeout', 'client.release(error)'));
  expect(advise('postgres', seen, 'caller-ends')).toEqual(containing("client.on('error'"));
});

test('a subscriber that hears nothing is not told to reconnect', () => {
  const seen = { processes: ['node'], client: 'ioredis' };
  expect(advise('redis', seen, 'subscription')).toEqual(['autoResubscribe: true']);
  expect(advise('redis', seen, 'no-recovery')).toEqual(containing('retryStrategy'));
  expect(advise('nats', { processes: ['node'] }, 'no-recovery')).toEqual(['maxReconnectAttempts: -1']);
});

test('a repeated Redis write is made idempotent, and still resent', () => {
  const seen = { processes: ['node'], client: 'ioredis' };
  expect(advise('redis', seen, 'repeated-write')).toEqual(containing("'NX'"));
  // A job that runs again after a kill was not resent by a driver.
  expect(advise('redis', seen, 'repeated-write', serviceSubject('api'))).toEqual([]);
});

test('lost jobs get the settings of the queue, whichever driver the connection has', () => {
  const [celery, worker] = [{ processes: ['python3', 'celery'] }, serviceSubject('api')];
  expect(advise('amqp', celery, 'lost-work', worker)).toEqual(containing('task_acks_late'));
  expect(advise('redis', celery, 'lost-work', worker)).toEqual(containing('task_acks_late', 'visibility_timeout'));
  expect(advise('postgres', celery, 'lost-work')).toEqual(containing('autoretry_for'));
  const bullmq = { processes: ['node'], libraries: ['node_modules/bullmq', 'node_modules/ioredis'] };
  expect(advise('redis', bullmq, 'lost-work', worker)).toEqual(containing('worker.close()', 'attempts'));
  expect(advise('http', bullmq, 'lost-work')).toEqual(containing('attempts'));
  expect(advise('redis', { processes: ['sidekiq'] }, 'lost-work', worker)).toEqual(
    containing('stop_grace_period', 'super_fetch'),
  );
  expect(advise('redis', { processes: ['rq:worker:1f'] }, 'lost-work', worker)).toEqual(containing('Retry'));
  expect(advise('redis', { processes: ['node'], client: 'ioredis' }, 'lost-work', worker)).toEqual([]);
});

const timesOut = (givesUpAfterMs: number): TimedCell[] => [{ fault: 'hung', patience: { givesUpAfterMs } }];
const fails = (from: string, duringMs: number, beforeMs = 5): TimedCell[] => [
  { fault: 'hung', operations: [{ from, state: 'fails', beforeMs, duringMs }] },
];

test.each<[string, TimedCell[], TimedCell[], number, number]>([
  ['nothing was measured', [], [], 5_000, 5],
  ['the client times out after 2 s', timesOut(1_890), [], 1_000, 1],
  ['the client times out after a minute', timesOut(60_000), [], 5_000, 5],
  ['only this connection was tested', [], fails('visitors', 4_010), 2_000, 2],
  ['normal requests are slow', timesOut(2_000), fails('visitors', 2_000, 500), 1_500, 1],
  ['requests were rejected at once', [], fails('visitors', 3), 5_000, 5],
  ['only the caller’s own job failed', [], fails('api', 2_000), 5_000, 5],
])('the suggested timeout if %s', (_, upstream, own, ms, seconds) => {
  const rows = [
    { from: 'web', to: 'api', port: 80, protocol: 'http', cells: upstream },
    { ...EDGE, protocol: 'http', cells: own },
  ];
  const setting = (program: string, kind: WeaknessKind) =>
    settingsFor({ rows, callers: [{ ...EDGE, program, evidence: '' }] }, { edge: EDGE, topic: 'timeout', kind })[0]
      ?.setting;
  expect(setting('axios', 'no-timeout')).toBe(`timeout: ${ms}`);
  expect(setting('requests', 'no-timeout')).toBe(`timeout=${seconds}`);
  expect(setting('axios', 'fails-when-slow')).toBe('timeout: 5000');
});

const callOf = (protocol: string, command: string, endMs: number | null) =>
  ({ protocol, command, startMs: 0, endMs }) as Call;

test.each<[string, Call[], string[], number | undefined]>([
  ['ordinary calls', [callOf('redis', 'GET', 900)], [], undefined],
  ['a busy worker', [callOf('redis', 'BZPOPMIN', 200), callOf('redis', 'EVALSHA', 900)], [], 200],
  ['a long poll that has not ended', [callOf('http', 'GET /events', null)], ['GET /events'], 32_000],
  ['a driver’s own monitor', [callOf('mongodb', 'hello', 10_000)], ['hello'], undefined],
])('the longest block of %s', (_, calls, longPolls, expected) => {
  expect(longestBlockMs({ calls, longPolls: new Set(longPolls) }, 32_000)).toBe(expected);
});

test.each<[number | undefined, number]>([
  [undefined, 1],
  [3, 15],
  [10_020, 15],
  [30_010, 35],
])('after a block of %s ms, the response timeout is %i s, however soon the clients time out', (blockMs, seconds) => {
  const rows = [
    { from: 'web', to: 'api', port: 80, protocol: 'http', cells: timesOut(2_000) },
    { ...EDGE, protocol: 'redis', cells: [], ...(blockMs !== undefined && { longestBlockMs: blockMs }) },
  ];
  const advice = (program: string) =>
    settingsFor({ rows, callers: [{ ...EDGE, program, evidence: '' }] }, { edge: EDGE, topic: 'timeout' });
  const [command, socket] = advice('ioredis');
  expect(command?.setting).toBe(`commandTimeout: ${seconds * 1_000}`);
  expect(command?.note?.includes('blocking reads')).toBe(blockMs !== undefined);
  expect(socket?.setting).toBe(blockMs === undefined ? undefined : `socketTimeout: ${seconds * 1_000}`);
  expect(advice('redis-py')[0]?.setting).toBe(`socket_timeout=${seconds}&socket_connect_timeout=1`);
});

test('every placeholder is filled in, and every database timeout warns of migrations', () => {
  for (const { code, note, protocols } of [...PROGRAMS, ...LIBRARIES, ...FRAMEWORKS].flatMap(
    ({ settings }) => settings,
  )) {
    expect(withTimeouts(code, Infinity, 0)).not.toMatch(/\{\d/);
    // A brace would be read as a message's argument.
    expect(note?.join('') ?? '').not.toContain('{');
    const endsQueries = hasResponseTimeout(code) && protocols.some(isDatabase);
    expect([code, note?.[0].includes('migrations') ?? false]).toEqual([code, endsQueries]);
  }
});

test('entries have distinct ids, and link to their documentation', () => {
  const callers = [...PROGRAMS, ...LIBRARIES, ...FRAMEWORKS];
  expect(new Set(callers.map(({ id }) => id)).size).toBe(callers.length);
  for (const { docs } of callers.flatMap(({ settings }) => settings)) expect(new URL(docs).protocol).toBe('https:');
});

test('beside RabbitMQ, Celery gets no settings of a Redis broker', () => {
  const rows = [
    { ...EDGE, protocol: 'redis', cells: [] },
    { ...EDGE, to: 'rabbitmq', protocol: 'amqp', cells: [] },
  ];
  const report = { rows, callers: [{ ...EDGE, program: 'celery', evidence: 'process celery' }] };
  const settings = [
    ...settingsFor(report, { edge: serviceSubject('api'), topic: 'lost-work' }),
    ...settingsFor({ ...report, rows: rows.slice(0, 1), untested: rows.slice(1) }, { edge: EDGE, topic: 'timeout' }),
  ];
  expect(settings.map(({ setting }) => setting)).toEqual(containing('task_acks_late', 'redis_socket_timeout'));
  expect(advise('redis', { processes: ['celery'] }, 'timeout')).toEqual(
    containing("{'socket_timeout': 5,", 'redis_socket_timeout'),
  );
});

test('Knex on MySQL needs a timeout on its sockets, and not only on its pool', () => {
  const seen = { processes: ['node'], libraries: ['node_modules/mysql2', 'node_modules/knex'] };
  expect(advise('mysql', seen, 'timeout')).toEqual(
    containing('c.stream.setTimeout(5000, ', 'acquireConnectionTimeout'),
  );
});

test('a library with its own pool gets no setting of the driver’s', () => {
  const seen = { processes: ['node'], libraries: ['node_modules/pg', 'node_modules/sequelize'] };
  expect(advise('postgres', seen, 'timeout')).toEqual(containing('query_timeout', 'acquire: 5000'));
  expect([...advise('postgres', seen, 'caller-ends'), ...advise('postgres', seen, 'no-recovery')]).toEqual([]);
});

test.each([
  ['node', 'libquery_engine-debian-openssl-3.0.x.so', 'socket_timeout=5'],
  ['dotnet', 'Npgsql.dll', 'Timeout=5;Command Timeout=5'],
  ['beam.smp', 'postgrex', 'timeout: 5000'],
])('%s with %s gets %s', (process, library, setting) => {
  expect(advise('postgres', { processes: [process], libraries: [library] }, 'timeout')).toEqual([setting]);
});

test.each([
  ['{ connectionTimeoutMillis: 2_000,\r\n "query_timeout":5000 }', 1],
  ['{ connectionTimeoutMillis: 2000, query_timeout: 60000 }', 0],
  ['{ connectionTimeoutMillis: 2000, query_timeout: 60 * 1000 }', 0],
  ['{ connectionTimeoutMillis: 2000, query_timeout: 0 }', 0],
  ['{ connectionTimeoutMillis: 2000,\n // query_timeout: 5000\n}', 0],
])('%j has %i of the settings', (source, count) => {
  expect(presentSettings({ program: 'node-postgres', evidence: '' }, [source])).toHaveLength(count);
});
