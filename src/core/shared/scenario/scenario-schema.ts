/** The schema of a scenario file: the system to start, the load, the steps and the expectations. */
import { z } from 'zod';
import { STORE_MODES } from '#protocol/stream.ts';
import { guaranteeSchema } from '../guarantees/guarantee.ts';
import { protocolOfTarget } from '../guarantees/target-address.ts';
import { isDatabase } from '../guarantees/validate-requests.ts';
import type { EngineName } from '../state/journal.ts';
import { type LoadTarget, PLAN_LIMITS } from '../load/load-plan.ts';
import { formatDuration } from '../format.ts';
import { parseShape, parseTarget, parseWork } from '../load/plan-text.ts';
import { DEFAULT_NODES, NODES_MAX } from '../doctor/preflight.ts';
import { parseRate } from '../input/parse-values.ts';
import { unmeasuredSteps } from './detection.ts';
import { lessonSchema, PLACEHOLDER } from './lesson-schema.ts';
import { clusterSettings, step } from './step-schema.ts';
import {
  duration,
  durationLimit,
  parseError,
  percentageLimit,
  numberOrText,
  parsedText,
} from '../input/value-schemas.ts';

const cluster = clusterSettings.extend({
  engine: z.enum(['auto', 'docker', 'kubernetes', 'process']).default('auto').describe('The runtime for the nodes.'),
  workers: numberOrText(z.int().min(0).max(NODES_MAX.worker)).default(DEFAULT_NODES.workers),
  datanodes: numberOrText(z.int().min(0).max(NODES_MAX.datanode)).default(DEFAULT_NODES.datanodes),
  store: z.enum(STORE_MODES).default('linearizable').describe('The consistency mode of the record store.'),
});

const project = z.strictObject({
  project: z
    .union([z.string().min(1), z.int().transform(String)])
    .describe('A Compose file or its folder, relative to the scenario, or the name of a running project.'),
});

/** `web:8000/path`: a service of the project with its port. */
export const SERVICE_ADDRESS = /^([a-z0-9][\w.-]*):(\d{1,5})([/?].*)?$/i;

/**
 * Builds the load target. `urlOf` resolves every HTTP address; by default a service address gets a placeholder, because
 * the published port is known only once the project is open.
 */
export function targetOf(
  {
    target,
    method,
    headers,
    body,
    bodyEncoding,
    work,
    good,
  }: Pick<ScenarioLoad, 'target' | 'method' | 'headers' | 'body' | 'bodyEncoding' | 'work' | 'good'>,
  urlOf: (address: string) => string = (address) => (SERVICE_ADDRESS.test(address) ? `http://${address}` : address),
): LoadTarget {
  const http = {
    method: method.toUpperCase(),
    headers,
    body: body ?? null,
    ...(bodyEncoding && { bodyEncoding }),
    ...(good && { good }),
  };
  if (SERVICE_ADDRESS.test(target)) return parseTarget(urlOf(target), http, work ?? null);
  const given = parseTarget(target, http, work ?? null);
  return given.kind === 'http' ? { ...given, url: urlOf(given.url) } : given;
}

const load = z
  .strictObject({
    target: z
      .string()
      .default('sync')
      .describe(
        'sync (a task, waiting for its result), durable (a task, acknowledged once stored), record, record-get, a URL, or a service of the project with its port: `web:8000/path`.',
      ),
    rate: numberOrText(z.number().positive().max(PLAN_LIMITS.rateMax), parseRate)
      .default(50)
      .describe('Requests per second.'),
    shape: z.string().default('poisson').describe('The arrival pattern, as in `orrery load`: `step:400@20s,800@40s`.'),
    users: numberOrText(z.int().min(1).max(PLAN_LIMITS.usersMax))
      .optional()
      .describe('Closed loop instead of a rate: this many users, each waiting for its response.'),
    think: duration('Think time between the requests of one user.').prefault('0s'),
    duration: duration('How long to measure.').prefault('20s'),
    warmup: duration('Warm-up before the measurement; excluded from all results.').prefault('1s'),
    timeout: duration('Timeout of each request.').prefault('10s'),
    retries: numberOrText(z.int().min(0).max(PLAN_LIMITS.retriesMax))
      .optional()
      .describe('How many times a failed request is retried, without backoff.'),
    work: parsedText(parseWork, 'How long each task takes: `20ms`, or `20ms,exponential`.').optional(),
    method: z.string().min(1).max(20).default('GET').describe('The HTTP method.'),
    headers: z.record(z.string(), z.string()).default({}).describe('HTTP request headers.'),
    body: z.string().optional().describe('The HTTP request body.'),
    bodyEncoding: z.literal('base64').optional().describe('For a binary `body`, written as Base64.'),
    good: z
      .array(numberOrText(z.int().min(100).max(599)))
      .optional()
      .describe('HTTP status codes that count as success. Default: 200 to 399.'),
  })
  .superRefine((input, context) => {
    const parts = {
      shape: parseError((text) => parseShape(text, input.duration), input.shape),
      target: parseError((text) => targetOf({ ...input, target: text }), input.target),
    };
    for (const [key, message] of Object.entries(parts))
      if (message !== undefined) context.addIssue({ code: 'custom', message, path: [key] });
  })
  .describe('Continuous load during the scenario.');

const latency = (quantile: string) => durationLimit(`Latency that ${quantile} of the requests stay within.`).optional();

const figures = {
  p50: latency('half'),
  p90: latency('90%'),
  p95: latency('95%'),
  p99: latency('99%'),
  'p99.9': latency('99.9%'),
  'closed-loop-p90': durationLimit('The p90 that a closed-loop client would measure.').optional(),
  errors: percentageLimit('Percentage of requests that fail.').optional(),
  detection: durationLimit(
    'Time from a fault until the failure detector suspects the node or declares it dead. The slowest counts.',
  ).optional(),
};

const expectation = z.strictObject({
  ...figures,
  recovery: durationLimit(
    'Time from a fault until latency and errors are back to their baseline. The slowest counts.',
  ).optional(),
  during: z
    .array(
      z
        .strictObject({
          from: duration('Start of the time range, from the start of the measured load.'),
          to: duration('End of the time range.'),
          ...figures,
        })
        .refine(({ from, to }) => from < to, { path: ['to'], message: 'must be later than from' }),
    )
    .default([])
    .describe('Expectations for a time range of the load.'),
  guarantees: z
    .array(guaranteeSchema)
    .default([])
    .describe('Guarantees that must hold throughout the run; checked continuously.'),
  broken: z
    .array(guaranteeSchema)
    .default([])
    .describe(
      'Guarantees that the service is expected to violate: the scenario passes when each violation is observed.',
    ),
  settle: duration(
    'How long guarantees keep running after the last fault, before their final read. Default: 30s for a project, 3s for a cluster.',
  ).optional(),
});
export type Expectation = z.output<typeof expectation>;
export type Figures = Pick<Expectation, keyof typeof figures>;
export const FIGURES = Object.keys(figures) as (keyof Figures)[];
const MEASURED_BY_LOAD = new Set<string>([...FIGURES, 'recovery'].filter((name) => name !== 'detection'));

export const scenarioSchema = z
  .strictObject({
    name: z.string().min(1).max(200).describe('A short title.'),
    about: z.string().max(5_000).optional().describe('A description for the report.'),
    lesson: lessonSchema.optional().describe('For teaching: a question before the run and an explanation after it.'),
    seed: z
      .union([z.string().min(1).max(100), z.int()])
      .default('scenario')
      .transform(String)
      .describe('The same seed sends the same requests at the same times.'),
    open: z
      .union([project, cluster])
      .prefault({})
      .describe('The system under test: a built-in cluster or a Compose project.'),
    load: load.optional(),
    steps: z.array(step).max(200).default([]).describe('The steps, in order.'),
    expect: expectation.prefault({}).describe('What must hold.'),
  })
  .superRefine((input, context) => {
    const requireLoad = (where: (string | number)[], expectations: object) => {
      const key = Object.keys(expectations).find((name) => MEASURED_BY_LOAD.has(name));
      if (key !== undefined && input.load === undefined)
        context.addIssue({
          code: 'custom',
          path: [...where, key],
          message: `${key} is measured by a load, and there is none`,
        });
    };
    for (const index of unmeasuredSteps(input, (at) => input.steps[at]?.atMs ?? null))
      context.addIssue({
        code: 'custom',
        path: ['steps', index, 'at'],
        message: `the load ends at ${formatDuration(input.load?.duration ?? 0)}, so nothing measures this step`,
      });
    for (const list of ['guarantees', 'broken'] as const)
      for (const [index, { target }] of input.expect[list].entries())
        if (!('project' in input.open) && [target].flat().map(protocolOfTarget).some(isDatabase))
          context.addIssue({
            code: 'custom',
            path: ['expect', list, index, 'target'],
            message: 'a database target must be a service of a Compose project; add open: { project: … }',
          });
    requireLoad(['expect'], input.expect);
    input.expect.during.forEach((part, index) => requireLoad(['expect', 'during', index], part));
    for (const text of [input.lesson?.en, input.lesson?.fr, input.lesson?.es]) {
      const missing = unexpectedPlaceholder(text?.result ?? '', input.expect);
      if (missing !== undefined)
        context.addIssue({
          code: 'custom',
          path: ['lesson'],
          message: `result uses ${missing}, which is not under expect`,
        });
    }
  });

/**
 * Returns the first placeholder, such as `{p95}`, whose metric is missing from `expect`. Braces around anything other
 * than a metric name are ignored.
 */
function unexpectedPlaceholder(template: string, expect: Expectation): string | undefined {
  const names = [expect, ...expect.during].flatMap((part) => Object.keys(part));
  return [...template.matchAll(PLACEHOLDER)].find(([, , name = '', nth = '1']) => {
    const isFigure = name === 'detection' || MEASURED_BY_LOAD.has(name);
    return isFigure && names.filter((candidate) => candidate === name).length < Number(nth);
  })?.[0];
}

export type Scenario = z.output<typeof scenarioSchema>;
type ScenarioLoad = NonNullable<Scenario['load']>;

export const isProject = (open: Scenario['open']): open is z.output<typeof project> => 'project' in open;

/**
 * Returns the scenario with its engine set to `engine`. A scenario that already names an engine, or opens a Compose
 * project, is returned unchanged.
 */
export function onEngine(scenario: Scenario, engine: EngineName | 'auto' | null): Scenario {
  const { open } = scenario;
  const isUnchanged = isProject(open) || open.engine !== 'auto' || engine === null || engine === 'fake';
  return isUnchanged ? scenario : { ...scenario, open: { ...open, engine } };
}

/** Whether the scenario checks anything besides its expected violations (`broken`). */
export function expectsMoreThanBroken({ steps, expect }: Pick<Scenario, 'steps' | 'expect'>): boolean {
  const hasFigure = [expect, ...expect.during].some((part) => FIGURES.some((name) => part[name] !== undefined));
  const hasWait = steps.some(({ action }) => action.kind === 'wait');
  return hasFigure || hasWait || expect.recovery !== undefined || expect.guarantees.length > 0;
}

export const expectsNothing = (scenario: Scenario): boolean =>
  !expectsMoreThanBroken(scenario) && scenario.expect.broken.length === 0;
