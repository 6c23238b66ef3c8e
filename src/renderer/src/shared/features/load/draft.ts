/** The load form's raw text fields, and their conversion to and from a plan. */
import type { z } from 'zod';
import { OrreryError } from '#protocol/errors.ts';
import {
  completePlan,
  type HttpHeaders,
  type LoadPlan,
  type LoadShape,
  type LoadTarget,
} from '#core/shared/load/load-plan.ts';
import {
  formatHeaders,
  formatShape,
  formatThreshold,
  parseHeaders,
  parseShape,
  parseTarget,
  parseThresholds,
  parseWork,
} from '#core/shared/load/plan-text.ts';
import { loadPlan } from '#core/shared/load/plan-schema.ts';
import { parseDuration, parseNumber, parseRate, throwUsageError } from '#core/shared/input/parse-values.ts';
import { formatDuration } from '#core/shared/format.ts';

/** `sync` and `durable` submit tasks, and `record-*` write or read records, all on Orrery's own cluster. */
export const TARGETS = ['sync', 'durable', 'record-put', 'record-get', 'function', 'http'] as const;
export type TargetName = (typeof TARGETS)[number];
export const SHAPES = ['poisson', 'constant', 'step', 'ramp', 'spike', 'sine'] as const;
export type ShapeName = LoadShape['kind'];

export type Draft = {
  target: TargetName;
  work: string;
  function: string;
  /** The path of a file of inputs; empty for none. */
  inputs: string;
  /** The name of the swept parameter; empty for a single run. */
  sweep: string;
  sweepValues: string;
  url: string;
  method: string;
  /** One `Name: value` per line. */
  headers: string;
  body: string;
  /** True if `body` is Base64-encoded, which happens when the draft is copied from a run that sent a binary file. */
  isBase64: boolean;
  /** Skip TLS certificate verification for an https:// URL. */
  insecure: boolean;
  /**
   * An open loop sends `rate` requests per second, varied over time by `shape`, however slow the responses are. In a
   * closed loop, each of the `users` waits for its response and then pauses for `think` before the next request.
   */
  loop: 'open' | 'closed';
  rate: string;
  shape: ShapeName;
  /** Each shape's argument: the text after the colon in `shape:argument`. */
  shapeArguments: Record<ShapeName, string>;
  users: string;
  think: string;
  /** Request limit; empty for none. */
  requests: string;
  duration: string;
  /** Warm-up time. If empty, a default is derived from the duration. */
  warmup: string;
  timeout: string;
  thresholds: string;
  name: string;
  /** Whether to open the Stop Cluster dialog when the run ends. */
  quitAtEnd: boolean;
};

/**
 * The presets' task takes as long as the demo traffic's, on average. A worker finishes 19 a second, so the rates below
 * are sized for the default cluster: `gentle` fits one worker, `busy` needs all three, and `steps` needs more.
 */
const PRESET_WORK = '50ms,exponential';

export const FIRST_DRAFT: Draft = {
  target: 'sync',
  work: PRESET_WORK,
  function: '',
  inputs: '',
  sweep: '',
  sweepValues: '',
  url: 'http://127.0.0.1:8080/',
  method: 'GET',
  headers: '',
  body: '',
  isBase64: false,
  insecure: false,
  loop: 'open',
  rate: '10',
  shape: 'poisson',
  shapeArguments: {
    constant: '',
    poisson: '',
    step: '50@10s,100@20s',
    ramp: '120',
    spike: '100@20s+5s',
    sine: '5@20s',
  },
  users: '1',
  think: '0ms',
  requests: '',
  duration: '30s',
  warmup: '',
  timeout: '10s',
  // 300 requests are too few to show that under 1 % fail.
  thresholds: 'p95<500ms, errors=0',
  name: '',
  quitAtEnd: false,
};

/** Beginner presets, which need no knowledge of load models. */
export const BEGINNER_PRESETS = ['gentle', 'busy', 'break'] as const;
export const OTHER_PRESETS = ['row', 'row-quit', 'steps', 'spike', 'records'] as const;
export type Preset = (typeof BEGINNER_PRESETS | typeof OTHER_PRESETS)[number];

const SEQUENTIAL: Partial<Draft> = {
  work: '',
  loop: 'closed',
  requests: '1000',
  duration: '10min',
  warmup: '0s',
  thresholds: 'errors<1%',
};

const ONE_MINUTE: Partial<Draft> = { duration: '60s', thresholds: 'p95<500ms, errors<1%' };

const PRESET_DRAFTS: Record<Preset, Partial<Draft>> = {
  gentle: {},
  busy: { ...ONE_MINUTE, rate: '45' },
  break: { shape: 'ramp', duration: '60s', warmup: '0s', thresholds: '' },
  row: SEQUENTIAL,
  'row-quit': { ...SEQUENTIAL, quitAtEnd: true },
  steps: {
    rate: '20',
    shape: 'step',
    duration: '90s',
    warmup: '0s',
    thresholds: 'p95<500ms',
    shapeArguments: { ...FIRST_DRAFT.shapeArguments, step: '50@30s,100@60s' },
  },
  spike: { ...ONE_MINUTE, rate: '20', shape: 'spike' },
  records: { ...ONE_MINUTE, target: 'record-put', rate: '200' },
};

/** A project's endpoint is usually much faster than the presets' task. */
const PROJECT_RATES: Partial<Record<Preset, Partial<Draft>>> = {
  busy: { rate: '200' },
  break: { shapeArguments: { ...FIRST_DRAFT.shapeArguments, ramp: '2000' } },
};

/** In a Compose project, a preset keeps the chosen target, `inProject`. */
export function presetDraft(preset: Preset, inProject?: Pick<Draft, 'target' | 'url'>): Draft {
  const draft = { ...FIRST_DRAFT, ...PRESET_DRAFTS[preset] };
  return inProject ? { ...draft, ...PROJECT_RATES[preset], target: inProject.target, url: inProject.url } : draft;
}

/** Whether the draft has the load of a preset, whatever its target. */
export const isPreset = (draft: Draft): boolean =>
  BEGINNER_PRESETS.flatMap((preset) => [presetDraft(preset), presetDraft(preset, draft)]).some((preset) =>
    (['loop', 'rate', 'shape', 'requests', 'duration', 'warmup', 'thresholds'] as const).every(
      (field) => preset[field] === draft[field],
    ),
  );

/**
 * A field's validation error. `form`: the text cannot be parsed. `ambiguous`: a number such as `1,000`, with its value
 * as a whole number and as a decimal. The others name a limit that the value breaks.
 */
export type Problem =
  | { kind: 'form' }
  | { kind: 'ambiguous'; whole: string; decimal: string }
  | { kind: 'min' | 'above' | 'max'; limit: string };
export type DraftProblems = Partial<Record<keyof Draft, Problem>>;

/** Parses a draft into a plan, or returns its errors by field. */
export function readDraft(draft: Draft, seed: string): { plan: LoadPlan | null; problems: DraftProblems } {
  const problems: DraftProblems = {};
  const parseField = <T>(field: keyof DraftProblems, parse: () => T): T | null => {
    try {
      return parse();
    } catch (error) {
      if (!(error instanceof OrreryError)) throw error;
      const { whole, decimal } = error.details;
      problems[field] =
        whole === undefined ? { kind: 'form' } : { kind: 'ambiguous', whole: String(whole), decimal: String(decimal) };
      return null;
    }
  };
  const parseUnlessBlank = <T>(field: 'warmup' | 'work' | 'requests', parse: (text: string) => T): T | null =>
    draft[field].trim() === '' ? null : parseField(field, () => parse(draft[field]));
  // The fallbacks after `??` only let parsing continue, so that every field's error is collected.
  const durationMs = parseField('duration', () => parseDuration(draft.duration)) ?? 60_000;
  const warmupMs = parseUnlessBlank('warmup', parseDuration);
  const timeoutMs = parseField('timeout', () => parseDuration(draft.timeout)) ?? 10_000;
  const thresholds = parseField('thresholds', () => parseThresholds(draft.thresholds)) ?? [];
  const work = parseUnlessBlank('work', parseWork);
  const headers = parseField('headers', () => parseHeaders(draft.headers)) ?? {};
  const target = parseField('url', () => targetOf(draft, headers, work));
  // An open loop uses only `rate` and `shape`, and a closed loop only `users` and `think`. The other pair is ignored.
  const isOpenLoop = draft.loop === 'open';
  const rate = isOpenLoop ? (parseField('rate', () => parseRate(draft.rate)) ?? 1) : 0;
  const users = isOpenLoop ? 1 : (parseField('users', () => positiveInteger(draft.users)) ?? 1);
  const requests = parseUnlessBlank('requests', positiveInteger);
  const shape = isOpenLoop ? parseField('shape', () => shapeOf(draft, durationMs)) : null;
  // A rate of 0 is allowed for the other load shapes, because their rate changes over time.
  const needsPositiveRate = shape?.kind === 'constant' || shape?.kind === 'poisson';
  if (rate === 0 && needsPositiveRate) problems.rate = { kind: 'above', limit: '0' };
  const thinkMs = isOpenLoop ? 0 : (parseField('think', () => parseDuration(draft.think)) ?? 0);
  if (target === null) return { plan: null, problems };
  const plan = completePlan({
    target,
    loop: shape === null ? { kind: 'closed', users, thinkMs } : { kind: 'open', rate, shape },
    durationMs,
    timeoutMs,
    ...(warmupMs === null ? {} : { warmupMs }),
    requestsMax: requests,
    ...(draft.inputs.trim() !== '' &&
      (target.kind === 'http' || target.kind === 'function') && { inputs: draft.inputs.trim() }),
    seed,
    thresholds,
  });
  for (const issue of loadPlan.safeParse(plan).error?.issues ?? []) problems[fieldOf(issue)] ??= problemOf(issue);
  return { plan: Object.keys(problems).length === 0 ? plan : null, problems };
}

/** The form's field for each part of a plan. An issue belongs to the first name in its path that is listed. */
const FIELDS: Partial<Record<PropertyKey, keyof Draft>> = {
  durationMs: 'duration',
  warmupMs: 'warmup',
  timeoutMs: 'timeout',
  requestsMax: 'requests',
  thresholds: 'thresholds',
  shape: 'shape',
  rate: 'rate',
  users: 'users',
  thinkMs: 'think',
  work: 'work',
  headers: 'headers',
};

const fieldOf = ({ path }: z.core.$ZodIssue): keyof Draft => path.flatMap((name) => FIELDS[name] ?? [])[0] ?? 'url';

function problemOf(issue: z.core.$ZodIssue): Problem {
  if ((issue.code !== 'too_small' && issue.code !== 'too_big') || issue.origin !== 'number') return { kind: 'form' };
  const bound = Number(issue.code === 'too_big' ? issue.maximum : issue.minimum);
  const limit = String(issue.path.at(-1)).endsWith('Ms') ? formatDuration(bound) : String(bound);
  if (issue.code === 'too_big') return { kind: 'max', limit };
  return { kind: issue.inclusive === false ? 'above' : 'min', limit };
}

function positiveInteger(text: string): number {
  const value = parseNumber(text);
  return Number.isInteger(value) && value > 0 ? value : throwUsageError(`${text} is not a whole number`);
}

/** Returns a field's value in canonical form (`1m30s` → `90s`), or null if the user already typed that form. */
export function canonicalTextOf(field: keyof Draft, draft: Draft, plan: LoadPlan): string | null {
  const { loop } = plan;
  const canonicalTexts: Partial<Record<keyof Draft, string>> = {
    duration: formatDuration(plan.durationMs),
    timeout: formatDuration(plan.timeoutMs),
    ...(draft.warmup.trim() !== '' && { warmup: formatDuration(plan.warmupMs) }),
    thresholds: plan.thresholds.map(formatThreshold).join(', '),
    ...(loop.kind === 'open' ? { rate: String(loop.rate) } : { think: formatDuration(loop.thinkMs) }),
    ...(plan.requestsMax !== null && { requests: String(plan.requestsMax) }),
  };
  const canonical = canonicalTexts[field];
  const withoutSpaces = (text: unknown) => String(text).replace(/\s/g, '');
  return canonical === undefined || withoutSpaces(canonical) === withoutSpaces(draft[field]) ? null : canonical;
}

function shapeOf(draft: Draft, durationMs: number): LoadShape {
  const argument = draft.shapeArguments[draft.shape].trim();
  return parseShape(argument === '' ? draft.shape : `${draft.shape}:${argument}`, durationMs);
}

function targetOf(draft: Draft, headers: HttpHeaders, work: ReturnType<typeof parseWork> | null): LoadTarget {
  const http = {
    method: draft.method,
    headers,
    body: draft.body === '' ? null : draft.body,
    ...(draft.isBase64 && { bodyEncoding: 'base64' as const }),
    ...(draft.insecure ? { insecure: true } : {}),
  };
  if (draft.target === 'http') return parseTarget(draft.url, http, null);
  if (draft.target === 'function') return parseTarget(`function:${draft.function}`, http, null);
  if (draft.target === 'record-put') return parseTarget('record', http, null);
  return parseTarget(draft.target, http, work);
}

/** Converts a plan back to a draft, to rerun it with changes. */
export function draftOf(plan: LoadPlan): Draft {
  const { target, loop } = plan;
  const shape = loop.kind === 'open' ? loop.shape : null;
  const kind = shape?.kind ?? 'poisson';
  const argument = shape === null ? '' : formatShape(shape).split(':').slice(1).join(':');
  return {
    ...FIRST_DRAFT,
    target: target.kind === 'record' ? `record-${target.action}` : target.kind,
    ...('work' in target && {
      work: target.work === null ? '' : `${formatDuration(target.work.serviceMs)},${target.work.distribution}`,
    }),
    ...(target.kind === 'http'
      ? {
          url: target.url,
          method: target.method,
          headers: formatHeaders(target.headers),
          body: target.body ?? '',
          isBase64: target.bodyEncoding === 'base64',
          insecure: target.insecure === true,
        }
      : {}),
    ...(target.kind === 'function' && { function: target.name, body: target.payload }),
    inputs: plan.inputs ?? '',
    loop: loop.kind,
    ...(loop.kind === 'open'
      ? { rate: String(loop.rate), shape: kind, shapeArguments: { ...FIRST_DRAFT.shapeArguments, [kind]: argument } }
      : { users: String(loop.users), think: formatDuration(loop.thinkMs) }),
    requests: plan.requestsMax === null ? '' : String(plan.requestsMax),
    duration: formatDuration(plan.durationMs),
    warmup: formatDuration(plan.warmupMs),
    timeout: formatDuration(plan.timeoutMs),
    thresholds: plan.thresholds.map(formatThreshold).join(', '),
  };
}
