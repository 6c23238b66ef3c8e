/** Callers with one defect each, and correct callers that resemble them. */
import type { FaultName } from '../recording/events.ts';
import { weaknessesOf, type ResilienceReport } from '../result/report.ts';
import type { ProjectModel, ServiceModel, Step } from './model.testing.ts';

/** What varies between runs of one case. */
export type Pace = { everyMs: number; workMs: number; timeoutMs: number };
export const CALM: Pace = { everyMs: 350, workMs: 20, timeoutMs: 2_000 };
/** `kinds` are the weak spots that the `faults` must find; none for a correct caller. */
export type Case = { name: string; faults: FaultName[]; kinds: string[]; model(pace: Pace): ProjectModel };

type Changes = { read?: Partial<Step>; write?: Partial<Step>; api?: ServiceModel; reads?: number };

/** An API with a page and an order form, on a database. */
export const shop =
  ({ read, write, api, reads = 1 }: Changes = {}) =>
  ({ everyMs, workMs, timeoutMs }: Pace): ProjectModel => {
    const select: Step = { to: 'db', command: 'SELECT products', timeoutMs, ...read };
    const insert: Step = { to: 'db', command: 'INSERT orders', write: 'once', timeoutMs, ...write };
    const routes = { 'GET /': Array.from({ length: reads }, () => select), 'POST /orders': [insert] };
    return {
      services: { api: { workMs, routes, ...api }, db: { protocol: 'postgres' } },
      requests: Object.keys(routes).map((command) => ({ to: 'api', command, everyMs })),
    };
  };

const withCache =
  (get: Partial<Step>, set: Partial<Step> = { onError: 'ignore' }) =>
  ({ everyMs, workMs, timeoutMs }: Pace): ProjectModel => {
    const routes: Record<string, Step[]> = {
      'GET /': [
        { to: 'cache', command: 'GET', timeoutMs, ...get },
        { to: 'db', command: 'SELECT products', timeoutMs, cached: 0.7 },
      ],
      'POST /login': [
        { to: 'db', command: 'INSERT logins', write: 'once', timeoutMs },
        { to: 'cache', command: 'SET', write: 'idempotent', timeoutMs, ...set },
      ],
    };
    return {
      services: { api: { workMs, routes }, db: { protocol: 'postgres' }, cache: { protocol: 'redis' } },
      requests: Object.keys(routes).map((command) => ({ to: 'api', command, everyMs })),
    };
  };

export const worker =
  (step: Partial<Step>, model: ServiceModel = {}, periodMs?: number) =>
  ({ everyMs, timeoutMs }: Pace): ProjectModel => ({
    services: {
      api: {
        jobs: [{ everyMs: periodMs ?? everyMs, steps: [{ to: 'db', command: 'GET /next', timeoutMs, ...step }] }],
        ...model,
      },
      db: {},
    },
    requests: [],
  });

/** An API that reads from an HTTP service. */
const front =
  (step: Partial<Step>) =>
  ({ everyMs, workMs, timeoutMs }: Pace): ProjectModel => ({
    services: {
      api: { workMs, routes: { 'GET /': [{ to: 'catalog', command: 'GET /items', timeoutMs, ...step }] } },
      catalog: {},
    },
    requests: [{ to: 'api', command: 'GET /', everyMs }],
  });

const job = (timeoutMs: number): ServiceModel => ({
  jobs: [{ everyMs: 500, steps: [{ to: 'db', command: 'SELECT jobs', timeoutMs }] }],
});
const both = (step: Partial<Step>, api: ServiceModel = {}) => shop({ read: step, write: step, api });
const STORM = { attempts: 100 };

export const row = (name: string, faults: string, kinds: string, model: Case['model']): Case => ({
  name,
  faults: faults.split(' ') as FaultName[],
  kinds: kinds === '' ? [] : kinds.split(' '),
  model,
});

export const CALL_DEFECTS: Case[] = [
  row('has no timeout', 'hung', 'no-timeout', both({ timeoutMs: Infinity })),
  row('has a timeout on reads only', 'hung', 'no-timeout', shop({ write: { timeoutMs: Infinity } })),
  row(
    'lacks it on one read in twelve',
    'hung',
    'no-timeout',
    shop({ read: { rarely: { every: 12, timeoutMs: Infinity } } }),
  ),
  row('lacks it in a job', 'hung', 'no-timeout', shop({ api: job(Infinity) })),
  row('is a worker without one', 'hung', 'no-timeout', worker({ timeoutMs: Infinity })),
  row('is a poller without one', 'hung', 'no-timeout', worker({ timeoutMs: Infinity }, {}, 15_000)),
  row('has a timeout on the headers only', 'hung', 'no-timeout', front({ body: 'awaited' })),
  row('is a worker with such a timeout', 'hung', 'no-timeout', worker({ body: 'awaited' })),
  row('misses a reset in the middle of a response', 'cut', 'no-timeout', front({ body: 'stranded' })),
  row('retries for ever', 'refused', 'no-timeout', both({ attempts: Infinity, backoffMs: 300 })),
  row('retries without backoff', 'refused', 'retry-storm', both({ attempts: 20 })),
  row('does so on a page with 32 queries', 'refused', 'retry-storm', shop({ read: STORM, reads: 32 })),
  row('does so on one read in six', 'refused', 'retry-storm', shop({ read: { rarely: { every: 6, ...STORM } } })),
  row('retries without backoff as a worker', 'refused', 'retry-storm', worker(STORM)),
  row(
    'has a tight timeout on one read in twelve',
    'slow',
    'fails-when-slow',
    shop({ read: { rarely: { every: 12, timeoutMs: 150 } } }),
  ),
  row('exits', 'refused', 'caller-ends', both({ onError: 'crash' })),
  row('exits and is restarted', 'restarted', 'crashes', both({ onError: 'crash' }, { restart: 'always' })),
  row('leaks its pool', 'cut', 'pool-leak', shop({ api: { leakyPool: 10 } })),
  row('stops reconnecting', 'refused', 'no-recovery', shop({ api: { givesUpAfter: 5 } })),
  row('resolves the name once', 'restarted', 'no-recovery', shop({ api: { dnsCacheMs: Infinity } })),
  row('responds with 404', 'refused', 'misleading-status', shop({ read: { onError: 'not-found' } })),
  row('checks only its liveness', 'refused', 'health-check-lies', shop({ api: { healthCheck: 'liveness' } })),
  row('needs its cache', 'refused', 'cache-needed', withCache({})),
  row('dies at the signal', 'stop', 'drops-requests', shop({ api: { onStop: 'dies' } })),
  row('closes its pool at the signal', 'stop', 'drops-requests', shop({ api: { onStop: 'closes-pool' }, reads: 3 })),
  row('ignores the signal', 'stop', 'ignores-stop', worker({}, { onStop: 'ignores' })),
  row('drains, and then never exits', 'stop', 'ignores-stop', shop({ api: { onStop: 'lingers' } })),
  row(
    'dies with requests in its listen queue',
    'stop',
    'drops-requests',
    shop({ api: { onStop: 'dies', workers: 2 } }),
  ),
  row('idles after a failed start', 'start', 'fails-at-start', shop({ api: { atStart: 'idles', awaited: ['db'] } })),
  row('exits after a failed start', 'start', 'fails-at-start', shop({ api: { atStart: 'exits' } })),
];

const withWrites =
  (model: Case['model']): Case['model'] =>
  (pace) => ({ ...model(pace), sendsWrites: true });

export const ALL = 'slow hung refused restarted cut stop start';
export const CALL_CONTROLS: Case[] = [
  row('is plain', ALL, '', shop()),
  row('has a job with a timeout', ALL, '', shop({ api: job(3_000) })),
  row('is a worker', ALL, '', worker({})),
  row('is a poller', ALL, '', worker({ timeoutMs: 10_000 }, {}, 15_000)),
  row('times out after 30 s', 'hung', '', both({ timeoutMs: 30_000 })),
  row('leaves timed-out sockets open', 'hung', '', both({ abandons: true })),
  row('leaves them open as a worker', 'hung', '', worker({ abandons: true })),
  row('reads only the headers', 'hung cut', '', front({ body: 'ignored' })),
  row('reads only the headers as a worker', 'hung', '', worker({ body: 'ignored' })),
  row('notices a reset in the middle of a response', 'cut', '', front({ body: 'awaited' })),
  row('retries three times at once', 'refused', '', both({ attempts: 3 })),
  row('retries eight times with backoff', 'refused', '', both({ attempts: 8, backoffMs: 100 })),
  row('falls back on each of 32 queries', 'refused', '', shop({ read: { onError: 'ignore' }, reads: 32 })),
  row(
    'repeats only reads and upserts',
    'cut',
    '',
    withWrites(
      shop({
        read: { attempts: 2, retriesResets: true },
        write: { attempts: 2, retriesResets: true, write: 'idempotent' },
      }),
    ),
  ),
  row('makes up its writes', 'refused', '', withWrites(shop({ write: { onError: 'defer' } }))),
  row('works without its cache and its sessions', 'refused hung', '', withWrites(withCache({ onError: 'ignore' }))),
  row('opens a circuit breaker for 30 s', 'refused cut', '', shop({ api: { breakerMs: 30_000 } })),
  row('caches names for 30 s', 'restarted', '', shop({ api: { dnsCacheMs: 30_000 } })),
  row('checks its dependencies', 'refused hung', '', shop({ api: { healthCheck: 'dependencies' } })),
  row(
    'is a worker that exits and is restarted',
    'refused restarted start',
    '',
    worker({ onError: 'crash' }, { restart: 'always' }),
  ),
  row('hangs at one exit of two', 'stop', '', shop({ api: { onStop: 'lingers-once' } })),
  row('drains, and resets its listen queue', 'stop', '', shop({ api: { workers: 2 } })),
  row('exits at start, and is restarted', 'start', '', shop({ api: { atStart: 'exits', restart: 'always' } })),
  row(
    'exits at start, but waits for a healthy database',
    'start',
    '',
    shop({ api: { atStart: 'exits', awaited: ['db'] } }),
  ),
];

export const kindsIn = (report: ResilienceReport): string[] =>
  [...new Set(weaknessesOf(report).map(({ kind }) => kind))].toSorted();

/** A gateway with six operations, each on a service with a helper; 20 services and 30 connections in all. */
export function gateway(defects: Record<string, Partial<Step>> = {}): ProjectModel {
  const areas = ['search', 'cart', 'user', 'order', 'review', 'stock'];
  const step = (from: string, to: string, command: string, timeoutMs: number, more: Partial<Step> = {}): Step => ({
    to,
    command,
    timeoutMs,
    ...more,
    ...defects[`${from} ${to}`],
  });
  const services: Record<string, ServiceModel> = {
    gateway: {
      routes: Object.fromEntries(areas.map((area) => [`GET /${area}`, [step('gateway', area, 'GET /', 4_000)]])),
    },
    cache: { protocol: 'redis' },
  };
  for (const area of areas) {
    const [helper, db] = [`${area}-helper`, `${area}-db`];
    const steps = [
      step(area, 'cache', 'GET', 500, { onError: 'ignore' }),
      step(area, helper, 'GET /', 2_000),
      step(area, db, 'SELECT rows', 1_000),
    ];
    services[area] = { routes: { 'GET /': steps } };
    services[helper] = { routes: { 'GET /': [step(helper, db, 'SELECT rules', 1_000)] } };
    services[db] = { protocol: 'postgres' };
  }
  return { services, requests: areas.map((area) => ({ to: 'gateway', command: `GET /${area}`, everyMs: 240 })) };
}
