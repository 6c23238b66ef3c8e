import { expect, test } from 'vitest';
import { serviceSubject } from '../edge.ts';
import { upgradeReport, weaknessesOf, type ResilienceReport } from '../report/report.ts';
import { LIBRARIES } from './settings-libraries.ts';
import { PROGRAMS } from './settings-programs.ts';
import type { SettingTopic } from './settings-entry.ts';
import type { TimedCell } from './timeout-value.ts';
import { identifyCaller, settingsFor, type CallerEvidence } from './settings.ts';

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
  ['a driver outside the table', 'postgres', { libraries: ['github.com/jackc/pgx/v5', 'github.com/lib/pq'] }],
])('%s identifies nothing', (_, protocol, evidence) => expect(identify(protocol, evidence)).toBeNull());

test('the setting depends on the finding and the protocol', () => {
  const edge = { from: 'proxy', to: 'app', port: 9000 };
  const callers = [{ ...edge, program: 'nginx', evidence: 'process nginx' }];
  // As an earlier release stored it, without a topic.
  const settings = (protocol: string, kind: string, text = '') => {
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
  expect(settingsOf('caddy', 'http', 'timeout')).toEqual(['response_header_timeout 10s']);
  expect(settingsOf('haproxy', 'http', 'timeout')).toEqual(['timeout server 10s']);
  expect(settingsOf('haproxy', 'postgres', 'timeout')).toEqual([expect.stringContaining('shutdown-sessions')]);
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
  const setting = (program: string, kind: string) =>
    settingsFor({ rows, callers: [{ ...EDGE, program, evidence: '' }] }, { edge: EDGE, topic: 'timeout', kind })[0]
      ?.setting;
  expect(setting('axios', 'no-timeout')).toBe(`timeout: ${ms}`);
  expect(setting('requests', 'no-timeout')).toBe(`timeout=${seconds}`);
  expect(setting('axios', 'fails-when-slow')).toBe('timeout: 5000');
});

test('entries have distinct ids, and link to their documentation', () => {
  const callers = [...PROGRAMS, ...LIBRARIES];
  expect(new Set(callers.map(({ id }) => id)).size).toBe(callers.length);
  for (const { docs } of callers.flatMap(({ settings }) => settings)) expect(new URL(docs).protocol).toBe('https:');
});
