import { describe, expect, test } from 'vitest';
import { createRandom } from '#algorithms/seeded-random.ts';
import { completePlan, type LoadPlan } from '../load/load-plan.ts';
import type { LoadRun } from '../load/load-run.ts';
import { summarise } from '../load/load-summary.ts';
import { runVirtually, type VirtualServer } from '../load/virtual-run.testing.ts';
import { LANGUAGES, translator } from '../texts.ts';
import { conclusionOf } from './conclusion.ts';
import { describeConclusion, scalingFiles } from './scaling-report.ts';
import { scalingOf } from './scaling.ts';
import { SWEEP_TEXTS, sweepInEnglish } from './sweep-texts.ts';
import { parseSweep, planOfStep, stepName } from './sweep.ts';

test.each([
  ['server=2..6', [2, 3, 4, 5, 6]],
  [' server = 2 - 4 ', [2, 3, 4]],
  ['server=4;1, 2,2', [1, 2, 4]],
  ['workers=2..8:3', [2, 5, 8]],
  ['Rate=100..600', [100, 200, 300, 400, 500, 600]],
  ['rate=500/s,1k', [500, 1_000]],
  ['policy=Random, p2c', ['random', 'p2c']],
])('%s has the steps %j', (text, values) => expect(parseSweep(text).values).toEqual(values));

test.each([
  ['server', 'is not a sweep'],
  ['server=3', '2 to 30 steps'],
  ['server=1..1000000', '2 to 30 steps'],
  ['server=0..2', 'whole numbers from 1'],
  ['server=a..b', 'a is not a number'],
  ['policy=best,p2c', 'a policy is one of'],
])('%s is refused: %s', (text, reason) => expect(() => parseSweep(text)).toThrow(reason));

/** Round robin over servers that each take one request at a time. */
function servers(count: number, serviceMs = (): number => 40): VirtualServer {
  const freeAtMs = Array<number>(count).fill(0);
  let turn = 0;
  return (arrivedMs) => {
    const at = turn++ % count;
    freeAtMs[at] = Math.max(freeAtMs[at] ?? 0, arrivedMs) + serviceMs();
    return { doneMs: freeAtMs[at], worker: `server-${at + 1}` };
  };
}

const users = (count: number): Partial<LoadPlan> => ({ loop: { kind: 'closed', users: count, thinkMs: 0 } });
const atRate = (rate: number): Partial<LoadPlan> => ({ loop: { kind: 'open', rate, shape: { kind: 'constant' } } });

type Case = {
  load: Partial<LoadPlan>;
  server: (value: number, index: number) => VirtualServer;
  head?: (value: number) => Partial<LoadRun>;
};

function runsOf(text: string, { load, server, head }: Case): LoadRun[] {
  const sweep = parseSweep(text);
  return sweep.values.map((value, index) => {
    const given = planOfStep(
      completePlan({ seed: 's', durationMs: 15_000, warmupMs: 1_000, ...load }),
      { sweep, index },
      0,
    );
    const { plan, seconds } = runVirtually(given, server(Number(value), index), () => 1);
    const ended = {
      state: 'finished',
      startedAtMs: index,
      endedAtMs: index,
      summary: summarise(plan, seconds),
      failure: null,
    } as const;
    const step = { id: 'a', sweep, index };
    return {
      run: `${index}`,
      name: stepName(step),
      note: '',
      by: 'user',
      cluster: null,
      cpuS: 0,
      plan,
      seconds,
      marks: [],
      step,
      ...ended,
      ...head?.(Number(value)),
    };
  });
}

const busy = (from: number) => (value: number) => ({ machine: { cores: 2, busyRatio: value >= from ? 0.97 : 0.5 } });
const noise = createRandom('noise');

describe('the conclusion', () => {
  const cases: [string, string, Case, string][] = [
    [
      'keeps-scaling',
      'server=2..6',
      { load: users(8), server: (count) => servers(count) },
      'server=6 serves 150 requests/s, 3.00 times',
    ],
    [
      'ends-with-users',
      'server=1..5',
      { load: users(20), server: (count) => servers(Math.min(3, count)) },
      'ends at server=3 and 75.0',
    ],
    [
      'ends',
      'server=1..3',
      { load: { ...atRate(60), timeoutMs: 60_000 }, server: (count) => servers(Math.min(2, count)) },
      'ends at server=2 and 50.0',
    ],
    [
      'machine-limit',
      'workers=1..4',
      { load: users(8), server: (count) => servers(Math.min(2, count)), head: busy(2) },
      'at workers=2 and 50.0 requests/s, its 2 cores',
    ],
    [
      'generator-limit',
      'server=1..3',
      { load: users(8), server: () => servers(1), head: () => ({ cpuS: 15 }) },
      'generator is the limit',
    ],
    [
      'users-limit',
      'server=1..4',
      { load: users(2), server: (count) => servers(count) },
      '2 users keep no more than server=2 busy',
    ],
    [
      'rate-limit',
      'server=1..3',
      { load: atRate(40), server: (count) => servers(count) },
      'all 40 requests/s are served',
    ],
    [
      'unused-replicas',
      'server=1..2',
      {
        load: users(8),
        server: () => servers(1),
        head: (count) => ({
          served: [9, 0].slice(0, count).map((requests, at) => ({ server: `s${at}`, service: 'server', requests })),
        }),
      },
      'only 1 replica got',
    ],
    [
      'too-noisy',
      'server=8..9',
      { load: users(12), server: () => servers(2, () => (noise.next() < 0.01 ? 1_500 : 20)) },
      'run longer',
    ],
    [
      'failing',
      'server=1..2',
      { load: users(8), server: () => (atMs) => ({ doneMs: atMs + 5, error: 'status-502' }) },
      '100 % of the requests failed',
    ],
    [
      'rate-fails',
      'rate=20,40,60,80',
      { load: atRate(1), server: () => servers(2) },
      '40/s is the highest rate that meets p95<500ms, errors=0; 60/s fails.',
    ],
    ['rate-fails', 'rate=60,80', { load: atRate(1), server: () => servers(2) }, 'No rate meets'],
    ['all-rates', 'rate=20,40', { load: atRate(1), server: () => servers(2) }, 'no higher one was tried'],
    [
      'rate-machine',
      'rate=40,60',
      { load: atRate(1), server: () => servers(2), head: busy(60) },
      'at 60/s this machine is the limit',
    ],
    ['rate-undecided', 'rate=1,2', { load: atRate(1), server: () => servers(2) }, '1/s is inconclusive'],
    [
      'best-throughput',
      'policy=random,p2c',
      { load: users(8), server: (_, index) => servers(index + 1) },
      'policy=p2c serves the most',
    ],
    [
      'best-latency',
      'policy=random,p2c',
      { load: atRate(10), server: (_, index) => servers(1, () => 20 + 20 * index) },
      'policy=random has the lowest',
    ],
    ['policies-alike', 'policy=random,p2c', { load: atRate(10), server: () => servers(1) }, 'No policy'],
  ];

  test.each(cases)('%s, for %s', (kind, text, given, sentence) => {
    const scaling = scalingOf(runsOf(text, given));
    expect([conclusionOf(scaling)?.text, describeConclusion(scaling, sweepInEnglish)]).toEqual([
      kind,
      expect.stringContaining(sentence),
    ]);
    for (const language of LANGUAGES)
      expect(describeConclusion(scaling, translator(SWEEP_TEXTS, language))).not.toContain('{');
  });

  test('leaves out a step that was stopped', () => {
    const runs = runsOf('server=1..2', {
      load: users(8),
      server: (count) => servers(count),
      head: (count) => (count === 2 ? { state: 'stopped' } : {}),
    });
    expect(conclusionOf(scalingOf(runs))).toEqual({ text: 'too-few-steps' });
  });
});

test("the throughput's interval holds the true rate in about 95 % of runs", () => {
  const random = createRandom('coverage');
  const covers = Array.from({ length: 60 }, () => {
    const [run] = runsOf('server=1,2', {
      load: { ...users(4), durationMs: 5_000 },
      server: () => servers(1, () => -20 * Math.log(1 - random.next())),
    });
    const { low, high } = scalingOf(run ? [run] : []).steps[0]?.throughput ?? {};
    return (low ?? Infinity) <= 50 && 50 <= (high ?? 0);
  });
  expect(covers.filter(Boolean).length).toBeGreaterThanOrEqual(53);
});

test('a report has a row for each step and server, and the counts add up', () => {
  const files = scalingFiles(
    scalingOf(runsOf('server=1..2', { load: users(8), server: (count) => servers(count) })),
    sweepInEnglish,
  );
  const rowsOf = (name: string) =>
    (files[name] ?? '')
      .trim()
      .split('\n')
      .map((line) => line.split(','));
  const [head = [], , second = []] = rowsOf('summary.csv');
  const [, ...served] = rowsOf('per-server.csv');
  expect(served.map((row) => row.slice(0, 2).join(' '))).toEqual(['1 server-1', '2 server-1', '2 server-2']);
  expect(Number(served[1]?.[2]) + Number(served[2]?.[2])).toBe(Number(second[head.indexOf('sent_with_warmup')]));
  expect(files['report.html']?.match(/<svg/g)).toHaveLength(4);
});

test('runs of no single sweep are grouped by name', () => {
  const runs = runsOf('server=1..4', { load: users(8), server: (count) => servers(count) });
  const { sweep, steps } = scalingOf(
    runs.map((run, at) => ({
      ...run,
      step: { sweep: parseSweep('server=1,2'), id: `${at}`, index: 0 },
      name: ['a', 'b', 'c', 'a'][at] ?? '',
    })),
  );
  expect([sweep, steps.map(({ name, runs: named }) => `${name}${named.length}`)]).toEqual([null, ['a2', 'b1', 'c1']]);
});
