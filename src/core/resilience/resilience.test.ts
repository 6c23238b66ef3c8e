import { describe, expect, test } from 'vitest';
import type { TapOutcome } from '#protocol/tap.ts';
import { EMPTY_SNAPSHOT, type ClusterSnapshot } from '../state/cluster-snapshot.ts';
import { readScenario } from '../scenario/read-scenario.ts';
import { baselineText, compareWithBaseline, readBaseline } from './baseline.ts';
import type { Cell } from './cell.ts';
import { cellScenario } from './cell-scenario.ts';
import type { Evidence } from './evidence.ts';
import {
  AFTER,
  BEFORE,
  healthyTraffic,
  DURING,
  every,
  evidence,
  kinds,
  READ,
  request,
  SITE,
  textOf,
  type Route,
} from './evidence.testing.ts';
import { RESILIENCE_FAULTS } from './faults.ts';
import { reportText } from './report-text.ts';
import { describeOrigins, type ResilienceReport } from './report.ts';
import { englishText, joinMessages, message } from './messages.ts';

const { slow, hung, refused, restarted } = RESILIENCE_FAULTS;

describe('a callee that hangs', () => {
  const hanging = (waitMs: number | null) => [
    ...healthyTraffic(),
    ...every(2_000, DURING, (atMs) => request(SITE, atMs, waitMs, waitMs === null ? 'waiting' : 'error')),
    ...every(2_000, DURING, (atMs) => request(READ, atMs, waitMs, waitMs === null ? 'waiting' : 'gave-up')),
    ...healthyTraffic(AFTER),
  ];

  /** Longer than any timeout. The calls stay in flight; the upstream requests fail after `failMs`. */
  const longHang = (failMs: number | null, atEnd: TapOutcome = 'waiting', exits: Evidence['exits'] = []) => {
    const during = { startMs: 3_000, endMs: 36_000 };
    const after = { startMs: 36_000, endMs: 40_000 };
    const endsMs = (atMs: number) => (atEnd === 'waiting' ? null : after.startMs + 50 - atMs);
    const requests = [
      ...healthyTraffic(),
      ...every(2_000, during, (atMs) =>
        failMs === null ? request(SITE, atMs, endsMs(atMs), atEnd) : request(SITE, atMs, failMs, 'error'),
      ),
      ...every(2_000, during, (atMs) => request(READ, atMs, endsMs(atMs), atEnd)),
      ...healthyTraffic(after),
    ];
    return hung.evaluate(evidence(requests, { during, after, exits }));
  };

  test('reports the timeout and the upstream failures', () => {
    const cell = hung.evaluate(evidence(hanging(1_500)));
    expect(cell).toMatchObject({ state: 'broken', weaknesses: [] });
    expect(textOf(cell)).toBe('times out after 1.5 s; fails: GET /shop');
    expect(cell.patience).toMatchObject({ givesUpAfterMs: 1_500, pauseMs: 500 });
  });

  test('a caller without a timeout is weak, once a call is overdue', () => {
    expect(hung.evaluate(evidence(hanging(null)))).toMatchObject({ state: 'unclear' });
    // When the fault ends, blocked calls get a response or a reset.
    for (const atEnd of ['waiting', 'answered', 'reset'] as const)
      expect([longHang(null, atEnd).state, kinds(longHang(null, atEnd))[0]]).toEqual(['weak', 'no-timeout']);
  });

  test('a 30 s client timeout counts as a timeout; a worker killed after 30 s does not', () => {
    const ending = (site: TapOutcome, siteMs: number, readMs = 30_000) => {
      const [during, after] = [
        { startMs: 3_000, endMs: 36_000 },
        { startMs: 36_000, endMs: 40_000 },
      ];
      const asked = [request(SITE, 3_100, siteMs, site), request(READ, 3_105, readMs, 'gave-up')];
      return hung.evaluate(evidence([...healthyTraffic(), ...asked, ...healthyTraffic(after)], { during, after }));
    };
    expect(textOf(ending('error', 30_010))).toBe('times out after 30 s; fails: GET /shop');
    expect(ending('error', 30_010).weaknesses).toEqual([]);
    expect(kinds(ending('reset', 30_006))).toEqual(['no-timeout']);
    // The upstream client gave up long before the timeout.
    expect(kinds(ending('gave-up', 5_000))).toEqual(['no-timeout']);
    expect(ending('gave-up', 3_000, 20_000).weaknesses.map(({ said }) => englishText(said))).toEqual([
      'web waits 20 s for store, but its own callers time out after 3.0 s',
    ]);
    expect(textOf(ending('gave-up', 3_000, 20_000))).toMatch(/^timeout too long/);
    expect(textOf(ending('reset', 30_006))).toMatch(/^no timeout/);
    expect(kinds(ending('gave-up', 29_000))).toEqual([]);
  });

  test('a timeout on one call does not excuse another call that ends far too late', () => {
    const [during, after] = [
      { startMs: 3_000, endMs: 40_000 },
      { startMs: 40_000, endMs: 44_000 },
    ];
    const timely = [request(SITE, 3_100, 6_010, 'error'), request(READ, 3_105, 6_000, 'gave-up')];
    const withSecondCall = (site: TapOutcome, siteMs: number, readMs: number) => {
      const second = [request(SITE, 9_500, siteMs, site), request(READ, 9_505, readMs, 'gave-up')];
      const requests = [...healthyTraffic(), ...timely, ...second, ...healthyTraffic(after)];
      return kinds(hung.evaluate(evidence(requests, { during, after })));
    };
    // The application server killed the stuck process.
    expect(withSecondCall('reset', 30_006, 30_000)).toEqual(['no-timeout']);
    expect(withSecondCall('gave-up', 3_000, 20_000)).toEqual(['no-timeout']);
    // The same timeout as on the first call, with an impatient client.
    expect(withSecondCall('gave-up', 500, 6_000)).toEqual([]);
  });

  test('late requests in flight are expected to end like the earlier ones', () => {
    const waiting = (outcome: TapOutcome) => [
      ...every(200, DURING, (atMs) =>
        atMs < 5_000 ? request(SITE, atMs, 7_000, outcome) : request(SITE, atMs, null, 'waiting'),
      ),
      ...every(200, DURING, (atMs) =>
        request(READ, atMs, atMs < 5_000 ? 7_000 : null, atMs < 5_000 ? 'gave-up' : 'waiting'),
      ),
    ];
    const judged = (outcome: TapOutcome) =>
      textOf(hung.evaluate(evidence([...healthyTraffic(), ...waiting(outcome), ...healthyTraffic(AFTER)])));
    expect([judged('error'), judged('answered')]).toEqual([
      'times out after 7.0 s; fails: GET /shop',
      'times out after 7.0 s; gets slower: GET /shop',
    ]);
  });

  test('a health check that passes while all requests hang is a weak spot', () => {
    const waiting = [...healthyTraffic(), ...hanging(null).filter(({ askedUs }) => askedUs >= DURING.startMs * 1_000)];
    const seen = evidence(waiting, { healthChecks: new Map([['web', true]]) });
    expect(kinds(hung.evaluate(seen))).toContain('health-check-lies');
  });

  test('a caller that exited at its timeout is not reported as blocked', () => {
    expect(kinds(longHang(null, 'waiting', [{ service: 'web', exitCode: 1, atMs: DURING.startMs + 5_000 }]))).toEqual([
      'caller-ends',
    ]);
  });

  test('a client that times out but leaves its socket open is not blocked', () => {
    expect(longHang(2_000)).toMatchObject({ state: 'broken', weaknesses: [] });
  });

  test('a blocked background job is not excused by unrelated requests that complete', () => {
    const [during, after] = [
      { startMs: 3_000, endMs: 37_000 },
      { startMs: 37_000, endMs: 40_000 },
    ];
    const unrelated = every(100, during, (atMs) => request(SITE, atMs, 20));
    const requests = [
      ...healthyTraffic(),
      ...unrelated,
      request(READ, 3_105, null, 'waiting'),
      ...healthyTraffic(after),
    ];
    const origins = [{ name: 'GET /items', from: 'web', to: 'store', share: 1, calls: 1 }];
    expect(kinds(hung.evaluate(evidence(requests, { during, after, origins })))).toEqual(['no-timeout']);
  });

  test('retries are counted per upstream request', () => {
    const tries = every(1_000, DURING, (atMs) => request(READ, atMs, 900, 'gave-up'));
    const asked = every(3_000, DURING, (atMs) => request(SITE, atMs, 2_900, 'error'));
    expect(
      textOf(hung.evaluate(evidence([...healthyTraffic(), ...asked, ...tries, ...healthyTraffic(AFTER)]))),
    ).toContain('3 attempts');
  });

  test('a caller that made no call is inconclusive', () => {
    expect(hung.evaluate(evidence(healthyTraffic()))).toMatchObject({ state: 'unclear', patience: null });
  });
});

describe('a callee that refuses connections', () => {
  const refusing = (asked: Route = READ) => [
    ...every(100, DURING, (atMs) => request(SITE, atMs, 5, 'error')),
    ...every(100, DURING, (atMs) => request({ ...asked, command: null }, atMs, 0, 'refused')),
  ];

  test('fails dependent operations; a caller that recovers is not weak', () => {
    const cell = refused.evaluate(evidence([...healthyTraffic(), ...refusing(), ...healthyTraffic(AFTER)]));
    expect(cell).toMatchObject({ state: 'broken', recoveredMs: 15, weaknesses: [] });
    expect(textOf(cell)).toBe('fails: GET /shop; recovers after 15 ms');
  });

  test('an operation that a cache mostly serves fails partly if its misses fail', () => {
    const origins = [{ name: 'GET /shop', from: '(outside)', to: 'web', share: 0.08, calls: 1 }];
    const stateWith = (missOutcome: TapOutcome) => {
      const isMiss = (atMs: number) => atMs % 1_300 === 0;
      const served = every(100, DURING, (atMs) => request(SITE, atMs, 20, isMiss(atMs) ? missOutcome : 'answered'));
      const calls = every(1_300, DURING, (atMs) => request({ ...READ, command: null }, atMs, 0, 'refused'));
      return refused.evaluate(
        evidence([...healthyTraffic(), ...served, ...calls, ...healthyTraffic(AFTER)], { origins }),
      ).state;
    };
    expect([stateWith('error'), stateWith('answered')]).toEqual(['broken', 'fine']);
  });

  test('a caller restarted by its restart policy is reported, but is not a weak spot', () => {
    const cell = refused.evaluate(evidence([...healthyTraffic(), ...healthyTraffic(AFTER)], { callerRestarted: true }));
    expect(cell).toMatchObject({ state: 'broken', weaknesses: [] });
    expect(textOf(cell)).toContain('the caller exits and is restarted');
  });

  test('a caller that keeps failing is reported as not recovering', () => {
    const forGood = every(100, AFTER, (atMs) => request(READ, atMs, 0, 'reset'));
    const cell = refused.evaluate(evidence([...healthyTraffic(), ...refusing(), ...forGood]));
    expect(kinds(cell)).toEqual(['no-recovery']);
  });

  test('retries without backoff are a storm', () => {
    const storm = every(5, DURING, (atMs) => request({ ...READ, command: null }, atMs, 0, 'refused'));
    const cell = refused.evaluate(evidence([...healthyTraffic(), ...refusing(), ...storm, ...healthyTraffic(AFTER)]));
    expect(kinds(cell)).toEqual(['retry-storm']);
  });

  test.each([
    ['redis', 'GET'],
    ['memcached', 'get'],
  ] as const)('a site that fails without its %s cache is weak only if it also has a database', (protocol, command) => {
    const cached = { ...READ, command, protocol };
    const cache = (span: typeof BEFORE) => [
      ...every(100, span, (atMs) => request(SITE, atMs, 20)),
      ...every(100, span, (atMs) => request(cached, atMs, 1)),
    ];
    const alone = [...cache(BEFORE), ...refusing(cached), ...cache(AFTER)];
    expect(kinds(refused.evaluate(evidence(alone)))).toEqual([]);
    const rpc = every(500, BEFORE, (atMs) => request({ from: 'web', to: 'master', command: 'POST /Assign' }, atMs, 5));
    expect(kinds(refused.evaluate(evidence([...alone, ...rpc])))).toEqual([]);
    const database = every(500, BEFORE, (atMs) =>
      request({ from: 'web', to: 'db', command: 'SELECT items', protocol: 'postgres' }, atMs, 5),
    );
    expect(kinds(refused.evaluate(evidence([...alone, ...database])))).toEqual(['cache-needed']);
    const ownCalls = [{ name: command, from: 'web', to: 'store', share: 1, calls: 1 }];
    expect(kinds(refused.evaluate(evidence([...alone, ...database], { origins: ownCalls })))).toEqual([]);
    // Some clients keep retrying, and the site waits for them.
    const waiting = [
      ...every(200, DURING, (atMs) => request(SITE, atMs, null, 'waiting')),
      ...every(200, DURING, (atMs) => request({ ...cached, command: null }, atMs, 0, 'refused')),
    ];
    const stalled = evidence([...cache(BEFORE), ...waiting, ...cache(AFTER), ...database]);
    expect(kinds(refused.evaluate(stalled))).toEqual(['cache-needed']);
  });

  test('a total outage is not reported as partial, whatever the timeout', () => {
    const stateAt = (timeoutMs: number) => {
      const failing = every(250, DURING, (atMs) => request(SITE, atMs, timeoutMs, 'error'));
      return refused.evaluate(evidence([...healthyTraffic(), ...failing, ...healthyTraffic(AFTER)])).operations[0]
        ?.state;
    };
    const timeoutsMs = Array.from({ length: 40 }, (_, index) => 250 * index);
    expect(timeoutsMs.filter((timeoutMs) => stateAt(timeoutMs) !== 'fails')).toEqual([]);
    expect(stateAt(30_000)).toBe('stalls');
  });

  test('a health check that passes while all requests fail is a weak spot', () => {
    const seen = evidence([...healthyTraffic(), ...refusing(), ...healthyTraffic(AFTER)], {
      healthChecks: new Map([['web', true]]),
    });
    expect(kinds(refused.evaluate(seen))).toEqual(['health-check-lies']);
    expect(kinds(refused.evaluate({ ...seen, healthChecks: new Map([['web', false]]) }))).toEqual([]);
  });
});

test('a caller is not to blame while the restarted callee is not listening', () => {
  const tries = (outcome: TapOutcome) => [
    ...healthyTraffic(),
    ...every(500, AFTER, (atMs) => request(READ, atMs, 0, outcome)),
  ];
  expect(restarted.evaluate(evidence(tries('refused')))).toMatchObject({ state: 'unclear', weaknesses: [] });
  expect(kinds(restarted.evaluate(evidence(tries('unanswered'))))).toEqual(['no-recovery']);
});

test('failures in the baseline are not attributed to the fault', () => {
  const failing = [BEFORE, DURING].flatMap((span) => every(500, span, (atMs) => request(SITE, atMs, 20, 'error')));
  const reads = [BEFORE, DURING].flatMap((span) => every(500, span, (atMs) => request(READ, atMs, 10)));
  expect(slow.evaluate(evidence([...failing, ...reads]))).toMatchObject({ state: 'unclear', weaknesses: [] });
});

test('a delay adds up over sequential calls', () => {
  const late = [
    ...every(1_000, DURING, (atMs) => request(SITE, atMs, 1_020)),
    ...every(200, DURING, (atMs) => request(READ, atMs, 210)),
  ];
  const cell = slow.evaluate(evidence([...healthyTraffic(), ...late, ...healthyTraffic(AFTER)]));
  expect([cell.state, textOf(cell)]).toEqual(['slower', 'GET /shop +1.0 s (51.0 ×); 5 calls in a row']);
});

test('latency ignores requests that another replica serves', () => {
  const visits = (span: typeof BEFORE, tookMs: number) =>
    every(100, span, (atMs) => request(SITE, atMs, atMs % 300 === 0 ? 20 + tookMs : 20));
  const reads = [BEFORE, DURING, AFTER].flatMap((span) =>
    every(300, span, (atMs) => request(READ, atMs, span === DURING ? 210 : 10)),
  );
  const origins = [{ name: 'GET /shop', from: '(outside)', to: 'web', share: 0.34, calls: 1 }];
  const cell = slow.evaluate(evidence([...visits(BEFORE, 0), ...visits(DURING, 200), ...reads], { origins }));
  expect(textOf(cell)).toBe('GET /shop +200 ms (11.0 ×)');
});

test('a caller that exits when its callee fails is weak', () => {
  const cell = restarted.evaluate(
    evidence(healthyTraffic(), { exits: [{ service: 'web', exitCode: 1, atMs: AFTER.startMs }] }),
  );
  expect([cell.state, textOf(cell)]).toEqual(['weak', 'the caller exits']);
});

describe('a baseline', () => {
  const reportWith = (cell: Cell): ResilienceReport => ({
    version: 1,
    project: 'shop',
    startedAtMs: 0,
    tookMs: 0,
    faults: ['hung'],
    rows: [{ from: 'web', to: 'store', port: 8000, protocol: 'http', origins: [], cells: [cell] }],
    notes: [],
  });
  const cell: Cell = {
    fault: 'hung',
    state: 'fine',
    said: [message('resilience.said.gives-up', { time: '2.0 s' })],
    weaknesses: [],
    operations: [],
    patience: { requests: 5, givesUpAfterMs: 2_000, longestWaitMs: 2_000, attempts: 1, pauseMs: null, perS: 1 },
    recoveredMs: 100,
  };

  const read = (text: string, encoding: BufferEncoding = 'utf8') => readBaseline(Buffer.from(text, encoding), 'b.json');

  test('is read with a byte order mark, CRLF or UTF-16', () => {
    const text = baselineText(reportWith(cell));
    for (const saved of [`\uFEFF${text}`, text.replaceAll('\n', '\r\n')]) expect(read(saved)).toEqual(read(text));
    expect(read(`\uFEFF${text}`, 'utf16le')).toEqual(read(text));
  });

  const worseThan = (...both: Parameters<typeof compareWithBaseline>) => compareWithBaseline(...both).worse;

  test('reports regressions and ignores noise', () => {
    const before = read(baselineText(reportWith(cell)));
    const slower = { ...cell, patience: cell.patience && { ...cell.patience, givesUpAfterMs: 9_000 } };
    expect(worseThan(before, reportWith({ ...cell, recoveredMs: 140 }))).toEqual([]);
    expect(worseThan(before, reportWith(slower))).toEqual([
      {
        edge: 'web → store:8000',
        fault: 'hung',
        said: message('resilience.worse.givesUpAfterMs', { now: '9.0 s', before: '2.0 s' }),
      },
    ]);
  });

  test.each([
    ['{"resilience":2,"connections":{}}', 'it has version 2'],
    ['', 'is not a baseline'],
    ['{"resilience":1}', 'connections'],
  ])('rejects an invalid file: %s', (text, reason) => {
    expect(() => read(text)).toThrow(reason);
  });

  test('an operation that works during a hang does not need the connection, even if a restart failed it', () => {
    const named = { name: 'GET /', from: 'page', to: 'web', calls: 1 };
    const operation = { ...named, beforeMs: 5, duringMs: 300, failed: 0 };
    const cells = [
      { ...cell, operations: [{ ...operation, state: 'slower' as const }] },
      { ...cell, fault: 'restarted' as const, operations: [{ ...operation, state: 'fails' as const }] },
    ];
    expect(joinMessages(describeOrigins({ origins: [{ ...named, share: 1 }], cells }))).toBe('works without it: GET /');
  });

  test('the table fits its width, and lists remedies', () => {
    const values = { from: 'web', to: 'store', time: '33 s' };
    const weak = { kind: 'no-timeout', said: message('resilience.weak.no-timeout', values) } as const;
    const text = reportText(reportWith({ ...cell, state: 'weak', weaknesses: [weak] }), 40);
    const [table = ''] = text.split('\n\n');
    expect(Math.max(...table.split('\n').map(({ length }) => length))).toBeLessThanOrEqual(45);
    expect(text).toMatch(
      /1\. Long or missing timeout\. Set a timeout.*\n {3}hung: web still waits for store after 33 s/,
    );
  });
});

test('a cell converts to a runnable scenario if its request can be replayed', () => {
  const requests = [
    ...healthyTraffic(),
    ...every(1_000, DURING, (atMs) => request(SITE, atMs, 20, 'error')),
    ...every(1_000, DURING, (atMs) => request(READ, atMs, 1, 'refused')),
    ...healthyTraffic(AFTER),
  ];
  const cell = refused.evaluate(evidence(requests));
  const node = (name: string, ports: object[]) => ({ node: `${name}-1`, service: { service: name, ports } });
  const web = node('web', [{ container: 8_000, protocol: 'tcp', host: 32_768 }]);
  const project = { name: 'shop', folder: '/shop', before: 'running' };
  const snapshot = { ...EMPTY_SNAPSHOT, project, nodes: [web, node('store', [])] } as unknown as ClusterSnapshot;
  const edge = { from: 'web', to: 'store', port: 8000 };
  const scenario = readScenario(cellScenario(snapshot, edge, cell) ?? '', 'a.yaml');
  expect(scenario.steps).toMatchObject([
    { action: { spec: { kind: 'link', from: ['web-1'], to: ['store-1'], refusalShare: 1, bothWays: false } } },
  ]);
  expect(JSON.stringify(scenario.load)).toContain('web:8000/shop');
  const unpublished = { ...snapshot, nodes: [node('web', []), node('store', [])] } as unknown as ClusterSnapshot;
  expect(cellScenario(unpublished, edge, cell)).toBeNull();
});
