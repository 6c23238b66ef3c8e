/**
 * The audit against simulated projects, whose stored rows are the truth.
 * @module-tag slow
 */
import { describe, expect, test } from 'vitest';
import type { FaultName, RecordedEvent } from '../recording/events.ts';
import { baselineText, compareWithBaseline, readBaseline } from '../baseline/baseline.ts';
import { replay } from '../result/build-report.ts';
import { describeCell } from '../claims/cell.ts';
import { fixesOf, withFixes } from '../result/comparison.ts';
import { coverageOf } from '../result/coverage.ts';
import { outcomeOf } from '../baseline/outcome.ts';
import { fixLine, reportText } from '../formats/report-text.ts';
import { checksOf, weaknessesOf, type ResilienceReport } from '../result/report.ts';
import { englishText, joinMessages } from '../texts/texts.ts';
import { kindsIn } from './cases.testing.ts';
import type { AuditModel, ProjectModel, QueueConsumer, ServiceModel, Step } from './model.testing.ts';
import { simulate } from './simulate.testing.ts';

type Changes = {
  order?: Partial<Step>;
  enqueue?: Partial<Step>;
  receipt?: Partial<Step>;
  consumer?: Partial<QueueConsumer>;
  redis?: ServiceModel;
  api?: ServiceModel;
  audit?: Partial<AuditModel>;
};

const insert = (table: string, more: Partial<Step> = {}): Step => ({
  to: 'db',
  command: `INSERT ${table}`,
  timeoutMs: 1_000,
  stores: { table, isUnique: true },
  ...more,
});
const RETRIES = { attempts: 3, backoffMs: 100, retriesResets: true };

/** An API that stores orders, and nothing else. */
const orders = (steps: Step[], { audit, api, redis }: Changes = {}): ProjectModel => ({
  services: {
    api: { workMs: 10, routes: { 'POST /orders': steps }, ...api },
    db: { protocol: 'postgres' },
    ...(steps.some(({ to }) => to === 'redis') && { redis: { protocol: 'redis', ...redis } }),
    ...(steps.some(({ to }) => to === 'pay') && { pay: {} }),
  },
  requests: [{ to: 'api', command: 'POST /orders', everyMs: 200 }],
  audit: { isMarked: true, ...audit },
});

/** Each order gets a receipt from a worker. Its job is stored with the order, unless `enqueue` sends it to Redis. */
function receipts({ enqueue, receipt, consumer, ...changes }: Changes = {}): ProjectModel {
  const job = enqueue && { to: 'redis', command: 'EVALSHA', timeoutMs: 1_000, stores: { table: 'mail' }, ...enqueue };
  const model = orders(job ? [insert('orders'), job] : [insert('mail')], changes);
  const steps = [insert('receipts', receipt)];
  model.services['worker'] = { consumer: { to: job ? 'redis' : 'db', queue: 'mail', steps, ...consumer } };
  return model;
}

const run = (model: ProjectModel, faults: string, only: string[] = []) =>
  simulate(model, { faults: faults.split(' ') as FaultName[], only });
const textOf = (report: ResilienceReport): string => reportText(report, { width: 300, isVerbose: true });
const notesOf = ({ notes }: ResilienceReport): string => notes.map(englishText).join('\n');
const plain = { stores: { table: 'orders' } };

const DEFECTS: [string, string, string, (changes: Changes) => ProjectModel][] = [
  [
    'swallows a failed write',
    'refused',
    'false-success',
    (one) => orders([insert('orders', { onError: 'ignore' })], one),
  ],
  [
    'ignores a failed COMMIT',
    'cut',
    'false-success',
    (one) => orders([insert('orders', { transaction: 'unchecked' })], one),
  ],
  [
    'swallows one after a read',
    'cut',
    'false-success',
    (one) =>
      orders(
        [
          { to: 'db', command: 'SELECT stock', timeoutMs: 1_000 },
          insert('orders', { onError: 'ignore', isPrepared: true }),
        ],
        one,
      ),
  ],
  [
    'retries a write without a key',
    'cut',
    'repeated-write',
    (one) => orders([insert('orders', { ...plain, ...RETRIES })], one),
  ],
  [
    'retries a whole transaction',
    'cut',
    'repeated-write',
    (one) => orders([insert('orders', { ...plain, ...RETRIES, transaction: 'checked' })], one),
  ],
  [
    'writes two tables without a transaction',
    'cut',
    'partial-write',
    (one) => orders([insert('orders'), insert('lines')], one),
  ],
  ['swallows a failed enqueue', 'refused', 'lost-work', (one) => receipts({ ...one, enqueue: { onError: 'ignore' } })],
  ['fails after it has stored the order', 'refused', 'partial-write', (one) => receipts({ ...one, enqueue: {} })],
  [
    'acknowledges a job before its work',
    'kill',
    'lost-work',
    (one) => receipts({ ...one, consumer: { acknowledges: 'first' } }),
  ],
  ['never retries a job', 'cut', 'lost-work', (one) => receipts({ ...one, consumer: { retryMs: Infinity } })],
  [
    'retries a job without a key',
    'cut',
    'repeated-write',
    (one) => receipts({ ...one, receipt: { stores: { table: 'receipts' } } }),
  ],
];

const ALL = 'slow hung refused restarted cut stop start kill';
const cache: Step = { to: 'redis', command: 'SET', timeoutMs: 300, onError: 'ignore', stores: { table: 'order:*' } };
const CONTROLS: [string, string, (changes: Changes) => ProjectModel][] = [
  ['retries with a key', ALL, (one) => orders([insert('orders', RETRIES)], one)],
  ['checks its COMMIT', 'cut', (one) => orders([insert('orders', { ...plain, transaction: 'checked' })], one)],
  ['has an outbox', 'refused cut stop kill', (one) => receipts(one)],
  ['retries a job after 40 s', 'refused', (one) => receipts({ ...one, consumer: { retryMs: 40_000 } })],
  [
    'drops writes to its cache',
    'refused',
    (one) => orders([insert('orders'), { ...cache, stores: { table: 'order:*', expires: true } }], one),
  ],
  [
    'has a cache that a restart empties',
    'refused restarted',
    (one) =>
      orders([insert('orders'), { ...cache, stores: { table: 'order:*', expires: true } }], {
        ...one,
        redis: { forgets: true },
      }),
  ],
  [
    'keeps the latest 60 in a list',
    'refused',
    (one) => orders([insert('orders'), { ...cache, stores: { table: 'latest', keeps: 60 } }], one),
  ],
];

describe.each([
  ['with a mark', true],
  ['without one', false],
])('%s', (_, isMarked) => {
  test.each(DEFECTS)('a project that %s', (_name, faults, kind, model) => {
    const { report, events } = run(model({ audit: { isMarked } }), faults);
    expect(kindsIn(report), textOf(report)).toEqual([kind]);
    expect(weaknessesOf(report)[0]?.proof).toBeDefined();
    expect(replay(events)).toEqual(report);
  });

  test.each(CONTROLS)('a correct project that %s', (_name, faults, model) => {
    const { report } = run(model({ audit: { isMarked } }), faults);
    expect(kindsIn(report), textOf(report)).toEqual([]);
    expect(coverageOf(report), textOf(report)).toMatchObject({ inconclusive: 0 });
    expect(report).toMatchObject({ end: 'complete', leftWorking: true });
  });
});

test('the proof has exactly the writes that the store lacks', () => {
  const { report, world } = run(orders([insert('orders', { onError: 'ignore' })]), 'refused');
  const { proof, said } = weaknessesOf(report)[0] ?? expect.unreachable();
  const stored = new Set(world.stores.rowsOf('db', 'orders').map(({ cause }) => cause.id));
  const lost = proof?.writes.filter(({ stored: [copies] }) => copies === 0) ?? [];
  expect(lost.length).toBe((report.audit?.writes ?? 0) - stored.size);
  expect(lost.every(({ mark, steps }) => !stored.has(Number(mark?.slice(2))) && steps?.length === 2)).toBe(true);
  expect(englishText(said)).toMatch(
    new RegExp(`^${lost.length} of \\d+ acknowledged POST /orders were never stored in db: orders$`),
  );
});

test('a job that still waits is not called lost', () => {
  const { report } = run(receipts({ enqueue: {}, consumer: { retryMs: Infinity } }), 'refused', ['worker -> db']);
  expect(textOf(report)).toMatch(
    /have not reached db: receipts 60 s after the recovery; \d+ of them are still in redis: mail/,
  );
  expect(textOf(report)).not.toMatch(/never|loses/);
});

test('a write that has not had its time is neither lost nor cleared', () => {
  const { events } = run(receipts({ enqueue: {}, consumer: { retryMs: 50_000 } }), 'refused', ['worker -> db']);
  const early = replay(
    events.slice(0, events.findIndex((event) => event.type === 'settled' && event.trial !== null) + 1),
  );
  expect(checksOf(early).map(({ cell }) => joinMessages(describeCell(cell)))).toEqual([
    'some writes have not arrived yet',
  ]);
  expect(checksOf(replay(events)).map(({ cell }) => cell.state)).toEqual(['broken']);
});

test('a restart that empties the only destination loses work', () => {
  const { report } = run(orders([{ ...cache, onError: 'fail' }], { redis: { forgets: true } }), 'restarted');
  expect(weaknessesOf(report).map(({ said }) => englishText(said))).toEqual([
    expect.stringMatching(/^The restart removed \d+ × POST \/orders from redis: order:\*/),
  ]);
});

test('a restart of a store is blamed on the caller that fills the destination', () => {
  const model = receipts({ enqueue: { attempts: 50, backoffMs: 100 }, consumer: { retryMs: Infinity } });
  const lost = weaknessesOf(run(model, 'restarted').report).filter(({ kind }) => kind === 'lost-work');
  expect(lost.map(({ edge }) => `${edge.from} ${edge.to}`)).toEqual(['worker db']);
});

test('--ignore-destination leaves a best-effort copy out, and the report says so', () => {
  const model = (ignored: string[]) => orders([insert('orders'), cache], { audit: { ignored } });
  expect(kindsIn(run(model([]), 'refused').report)).toEqual(['lost-work']);
  const { report } = run(model([' Redis : ORDER:* ']), 'refused');
  expect(kindsIn(report)).toEqual([]);
  expect(notesOf(report)).toContain('Left out of the audit of POST /orders, as selected: redis: order:*');
});

test('a value that the next request overwrites cannot be audited', () => {
  const { report } = run(
    orders([insert('profile', { stores: { table: 'profile', keeps: 1 }, onError: 'ignore' })]),
    'refused kill',
  );
  expect(notesOf(report)).toMatch(
    /Writes were not audited: no place keeps every POST \/orders\n.*each overwrites the last: db: profile/,
  );
  expect(checksOf(report).map(({ cell }) => `${cell.fault} ${cell.state}`)).toEqual(['refused unclear']);
});

test('a store that cannot be read makes the run inconclusive, with the cause', () => {
  const { report } = run(orders([insert('orders')], { audit: { unreadable: ['db'] } }), 'refused');
  expect(notesOf(report)).toContain('The audit could not read db: denied');
  expect(outcomeOf(report, null)).toBe('inconclusive');
  expect(outcomeOf(run(orders([insert('orders')]), 'refused').report, null)).toBe('done');
});

test('a write to a service that no store shows does not pass because the database is right', () => {
  const charge: Step = { to: 'pay', command: 'POST /charges', timeoutMs: 1_000, onError: 'ignore' };
  const { report } = run(orders([insert('orders'), charge]), 'refused cut', ['api -> pay']);
  expect(checksOf(report).map(({ cell }) => cell.state)).toEqual(['unclear', 'unclear']);
});

test('only a count says that a repeated write is fixed', () => {
  const broken = run(orders([insert('orders', { ...plain, ...RETRIES, write: 'once' })]), 'cut').report;
  const fixed = orders([insert('orders', RETRIES)]);
  expect(fixesOf(withFixes(broken, run(fixed, 'cut').report)).map(fixLine)).toEqual([
    expect.stringMatching(/^Fixed: api → db, cut: (\d+) of \1 acknowledged writes stored exactly once/),
  ]);
  const blind = run({ ...fixed, audit: { isMarked: true, unreadable: ['db'] } }, 'cut').report;
  expect(fixesOf(withFixes(broken, blind))).toEqual([]);
});

test('no write is sent while the checks concern only reads', () => {
  const model = orders([insert('orders')], {
    api: {
      routes: { 'POST /orders': [insert('orders')], 'GET /': [{ to: 'search', command: 'GET /', timeoutMs: 1_000 }] },
    },
  });
  model.services['search'] = {};
  model.requests.push({ to: 'api', command: 'GET /', everyMs: 200 });
  const { events } = run(model, 'slow hung refused', ['api -> search']);
  const [fromMs = 0, toMs = 0] = [
    events.find(({ type }) => type === 'learned'),
    events.findLast(({ type }) => type === 'check-ended'),
  ].map((event) => event?.atMs);
  expect(toMs - fromMs).toBeGreaterThan(20_000);
  expect(events.filter(({ type, atMs }) => type === 'write' && atMs > fromMs && atMs < toMs)).toEqual([]);
});

test('a baseline from before the audit lists its weak spots as new, and a later one fails on them', () => {
  const sound = run(receipts(), 'stop kill').report;
  const lossy = run(receipts({ consumer: { acknowledges: 'first' } }), 'stop kill').report;
  const current = readBaseline(Buffer.from(baselineText(sound)), 'base.json');
  const { revision: _, ...earlier } = current;
  expect(compareWithBaseline(earlier, lossy)).toMatchObject({ worse: [], isOutdated: true });
  expect(outcomeOf(lossy, compareWithBaseline(current, lossy))).toBe('failed');
});

test('a worker that is idle at its kill does not pass it', () => {
  const { events } = run(receipts({ consumer: { acknowledges: 'first' } }), 'kill', ['worker']);
  // Every write arrives before the kill, and no call is in flight at it.
  const signalMs = events.find((event) => event.type === 'phase' && event.phase === 'signalled')?.atMs ?? 0;
  const isEarly = (atMs: number): boolean => atMs < signalMs - 2_000;
  const idle = events.flatMap((event): RecordedEvent[] => {
    if (event.type === 'write') return isEarly(event.atMs) ? [event] : [];
    return event.type === 'calls'
      ? [{ ...event, calls: event.calls.filter(({ startMs }) => isEarly(startMs)) }]
      : [event];
  });
  expect(checksOf(replay(idle)).map(({ cell }) => joinMessages(describeCell(cell)))).toEqual([
    'no write met the fault',
  ]);
});

test('a counter that follows late writes is neither short nor ahead', () => {
  const model = receipts({ enqueue: { attempts: 50, backoffMs: 100 }, consumer: { retryMs: 25_000 } });
  const { consumer } = model.services['worker'] ?? {};
  consumer?.steps.push(insert('stock', { stores: { table: 'stock', isUnique: true, isAnonymous: true } }));
  const { report } = run(model, 'hung refused slow', ['worker -> db']);
  expect(notesOf(report)).toContain('db: stock (+1');
  expect([kindsIn(report), coverageOf(report).inconclusive], textOf(report)).toEqual([[], 0]);
});

test('a fix that trades lost work for doubled work does not say "exactly once"', () => {
  const lossy = run(receipts({ consumer: { retryMs: Infinity } }), 'cut', ['worker -> db']).report;
  const doubling = run(receipts({ receipt: { stores: { table: 'receipts' } } }), 'cut', ['worker -> db']).report;
  expect(fixesOf(withFixes(lossy, doubling)).map(fixLine)).toEqual([
    expect.stringMatching(/none of \d+ counted writes shows it \(was: loses work\)/),
  ]);
});

test('a write is not cleared if the cut always meets its retry too', () => {
  const model = orders([insert('orders', { ...plain, ...RETRIES, write: 'once', attempts: 2, backoffMs: 700 })]);
  // So few writes that the next call to be cut is the retry.
  model.requests = [{ to: 'api', command: 'POST /orders', everyMs: 1_000 }];
  const { report } = run(model, 'cut');
  expect(
    checksOf(report).map(({ cell }) => cell.held?.includes('repeated-write') === true),
    textOf(report),
  ).toEqual([false]);
});

test('a scheduler that calls once a minute adds at most two minutes to a run', () => {
  const plainRun = receipts({ enqueue: {} });
  const tick: Step = { to: 'redis', command: 'LPUSH', write: 'once', timeoutMs: 5_000 };
  const services = { ...plainRun.services, beat: { jobs: [{ everyMs: 60_000, steps: [tick] }] } };
  const [without, withBeat] = [simulate(plainRun).report, simulate({ ...plainRun, services }).report];
  expect(coverageOf(withBeat)).toMatchObject({ judged: coverageOf(without).judged + 5, inconclusive: 0 });
  expect(withBeat.tookMs - without.tookMs).toBeLessThan(120_000);
});

test('a worker whose jobs pile up in a long outage, and each back off, makes no retry storm', () => {
  const model = receipts({ enqueue: {}, consumer: { retryMs: 1_000 } });
  const { report } = run(model, 'refused', ['worker -> db']);
  expect([kindsIn(report), coverageOf(report).judged]).toEqual([[], 1]);
});

test('nor does one that is still working through the backlog of the previous fault', () => {
  const model = receipts({ enqueue: {}, consumer: { retryMs: 2_000, batch: 8 }, audit: { ignored: ['db', 'redis'] } });
  const { report } = run(model, 'refused', ['worker']);
  expect([kindsIn(report), coverageOf(report).judged]).toEqual([[], 2]);
});

test.each([[[]], [['db', 'redis', 'archive']]])(
  'with the destinations %j ignored, a fault in front of an outbox does not leave the worker without jobs',
  (ignored) => {
    const model = orders([insert('outbox')], { audit: { ignored } });
    const enqueue: Step = { to: 'redis', command: 'LPUSH', timeoutMs: 1_000, stores: { table: 'mail' } };
    const forward: Step = { to: 'api', command: 'POST /orders', timeoutMs: 3_000 };
    Object.assign(model.services, {
      web: { routes: { 'POST /orders': [forward] } },
      relay: { consumer: { to: 'db', queue: 'outbox', steps: [enqueue] } },
      redis: { protocol: 'redis' },
      worker: { consumer: { to: 'redis', queue: 'mail', steps: [{ ...insert('receipts'), to: 'archive' }] } },
      archive: { protocol: 'postgres' },
    });
    model.requests = [{ to: 'web', command: 'POST /orders', everyMs: 200 }];
    const together = new Set<string>();
    simulate(model, {
      faults: ['hung'],
      onEffect(action, { faults }) {
        if (action.type !== 'inject' || action.spec.kind !== 'link') return;
        for (const { spec } of [...faults.values()].flat()) together.add(`${spec.from} with ${action.spec.from}`);
      },
    });
    expect([...together]).toEqual([]);
  },
);

test.each([110, 170, 230, 290])(
  'a kill meets a job that was acknowledged early, with a write every %i ms',
  (everyMs) => {
    const model = receipts({ consumer: { acknowledges: 'first' } });
    const requests = [{ to: 'api', command: 'POST /orders', everyMs }];
    expect(kindsIn(run({ ...model, requests }, 'kill', ['worker']).report)).toEqual(['lost-work']);
  },
);
