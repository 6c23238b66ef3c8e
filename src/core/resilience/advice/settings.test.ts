import { expect, test } from 'vitest';
import { upgradeReport, weaknessesOf, type ResilienceReport } from '../report/report.ts';
import { LIBRARIES } from './settings-libraries.ts';
import { PROGRAMS } from './settings-programs.ts';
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

test('entries have distinct ids, and link to their documentation', () => {
  const callers = [...PROGRAMS, ...LIBRARIES];
  expect(new Set(callers.map(({ id }) => id)).size).toBe(callers.length);
  for (const { docs } of callers.flatMap(({ settings }) => settings)) expect(new URL(docs).protocol).toBe('https:');
});
