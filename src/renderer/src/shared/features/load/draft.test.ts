import { describe, expect, test } from 'vitest';
import { loadPlan } from '#core/shared/load/plan-schema.ts';
import { DEFAULT_NODES } from '#core/shared/doctor/preflight.ts';
import { peakRate } from '#core/shared/load/arrival-schedule.ts';
import { summarise } from '#core/shared/load/load-summary.ts';
import { runVirtually } from '#core/shared/load/virtual-run.testing.ts';
import {
  BEGINNER_PRESETS,
  draftOf,
  FIRST_DRAFT,
  OTHER_PRESETS,
  presetDraft,
  readDraft,
  SHAPES,
  TARGETS,
  type Preset,
} from './draft.ts';

describe('a draft', () => {
  test('keeps a binary body', () => {
    const { plan } = readDraft({ ...FIRST_DRAFT, target: 'http', body: 'CJYB/w==', isBase64: true }, 'seed');
    expect(plan?.target).toMatchObject({ body: 'CJYB/w==', bodyEncoding: 'base64' });
    expect(plan && readDraft(draftOf(plan), 'seed').plan).toEqual(plan);
  });

  test.each([...BEGINNER_PRESETS, ...OTHER_PRESETS])('of the preset %s parses to a valid plan', (preset) => {
    const { plan, problems } = readDraft(presetDraft(preset), 'seed');
    expect(problems).toEqual({});
    expect(loadPlan.parse(plan)).toEqual(plan);
  });

  test.each(TARGETS.flatMap((target) => SHAPES.map((shape) => [target, shape] as const)))(
    'for %s and %s round-trips through its plan',
    (target, shape) => {
      const { plan } = readDraft(
        { ...FIRST_DRAFT, function: 'count', target, shape, work: '20ms,exponential' },
        'seed',
      );
      expect(plan).not.toBeNull();
      if (plan !== null) expect(readDraft(draftOf(plan), 'seed').plan).toEqual(plan);
    },
  );

  test('of a closed loop round-trips through its plan', () => {
    const { plan } = readDraft(presetDraft('row'), 'seed');
    expect(plan).toMatchObject({ loop: { kind: 'closed', users: 1 }, requestsMax: 1_000, warmupMs: 0 });
    if (plan !== null) expect(readDraft(draftOf(plan), 'seed').plan).toEqual(plan);
  });

  test('of a run of calculations has no service time', () => {
    const { plan } = readDraft({ ...FIRST_DRAFT, work: '' }, 'seed');
    expect(plan && draftOf(plan).work).toBe('');
  });

  test('reports an error for each invalid field', () => {
    const wrong = { ...FIRST_DRAFT, duration: 'long', thresholds: 'p95', work: '5', shape: 'sine' as const };
    const { plan, problems } = readDraft({ ...wrong, shapeArguments: { ...wrong.shapeArguments, sine: 'x' } }, 'seed');
    expect(plan).toBeNull();
    expect(Object.keys(problems).sort()).toEqual(['duration', 'shape', 'thresholds', 'work']);
  });

  test.each([
    ['duration', '0s', { kind: 'min', limit: '100ms' }],
    ['duration', '25h', { kind: 'max', limit: '1440min' }],
    ['warmup', '11min', { kind: 'max', limit: '10min' }],
    ['timeout', '0s', { kind: 'min', limit: '10ms' }],
    ['timeout', '2min', { kind: 'max', limit: '1min' }],
    ['work', '2min', { kind: 'max', limit: '1min' }],
    ['rate', '200000', { kind: 'max', limit: '100000' }],
    ['thresholds', 'p95<2min', { kind: 'max', limit: '1min' }],
  ])('names the limit that a %s of %s breaks', (field, text, problem) => {
    expect(readDraft({ ...FIRST_DRAFT, [field]: text }, 'seed')).toEqual({
      plan: null,
      problems: { [field]: problem },
    });
  });

  test('needs a positive rate, unless it ramps up from zero', () => {
    const idle = { ...FIRST_DRAFT, rate: '0' };
    expect(readDraft(idle, 'seed')).toMatchObject({ plan: null, problems: { rate: { kind: 'above', limit: '0' } } });
    const rising = { ...FIRST_DRAFT.shapeArguments, ramp: '50' };
    expect(readDraft({ ...idle, shape: 'ramp', shapeArguments: rising }, 'seed').plan).not.toBeNull();
  });
});

describe('the presets', () => {
  /** Number of workers that a preset keeps busy at its peak. */
  function busyWorkers(preset: Preset): number {
    const { plan } = readDraft(presetDraft(preset), 'seed');
    if (plan?.target.kind !== 'sync' || plan.loop.kind !== 'open') throw new Error(`${preset} submits no tasks`);
    return (peakRate(plan.loop, plan.durationMs) * (plan.target.work?.serviceMs ?? 0)) / 1_000;
  }

  test.each(['gentle', 'busy', 'row'] as const)('%s sends enough requests for a healthy target to pass', (preset) => {
    const { plan, seconds } = runVirtually(readDraft(presetDraft(preset), 'seed').plan ?? {}, (at) => ({
      doneMs: at + 5,
    }));
    expect(summarise(plan, seconds).verdict).toBe('pass');
  });

  test('the smoke test fits one worker', () => {
    expect(busyWorkers('gentle')).toBeLessThan(0.7);
  });

  test('the load test needs every worker of the default cluster, so that a killed one shows', () => {
    expect(Math.ceil(busyWorkers('busy'))).toBe(DEFAULT_NODES.workers);
  });

  test.each(['steps', 'break', 'spike'] as const)('%s needs more workers than the default cluster has', (preset) => {
    expect(busyWorkers(preset)).toBeGreaterThan(DEFAULT_NODES.workers);
  });

  test('in a project, keep its target and use rates for HTTP', () => {
    const target = { target: 'http', url: 'http://localhost:9/' } as const;
    expect(presetDraft('busy', target)).toMatchObject({ ...target, rate: '200' });
  });
});
