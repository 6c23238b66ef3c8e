/** Parses and formats the parts of a load plan: `step:200@10s,400@20s`, `p95<250ms`, targets and headers. */
import {
  isZeroLimit,
  parseDuration,
  parseLimit,
  parseNames,
  parseRate,
  parsePercentage,
  throwUsageError,
} from '../input/parse-values.ts';
import { parseAddress } from './remote-host.ts';
import {
  completePlan,
  type HttpHeaders,
  type LoadPlan,
  type LoadShape,
  type LoadTarget,
  type Threshold,
  type Work,
} from './load-plan.ts';
import { formatDuration } from '../format.ts';

/**
 * Parses a load shape:
 * - `constant`, `poisson`, `ramp:400` or `spike:2000@20s+5s`
 * - `step:400@20s,800@40s`, or `step:400,800`, which splits the duration evenly and starts at the base rate
 * - `sine:100@20s` (amplitude and period)
 */
export function parseShape(text: string, durationMs: number): LoadShape {
  const [kind = '', ...rest] = text.trim().toLowerCase().split(':');
  const argument = rest.join(':').trim();
  switch (kind) {
    case 'constant':
    case 'poisson':
      return argument === '' ? { kind } : throwUsageError(`${kind} takes no numbers`);
    case 'step':
      return { kind, steps: parseSteps(argument, durationMs) };
    case 'ramp':
      return { kind, toRate: parseRate(argument) };
    case 'spike': {
      const [, rate = '', at = '', length = ''] = /^([^@]+)@([^+]+)\+(.+)$/.exec(argument) ?? [];
      if (rate === '') return throwUsageError('a spike is written like spike:2000@20s+5s');
      const atMs = withinLoad(parseDuration(at), durationMs);
      return { kind, rate: parseRate(rate), atMs, forMs: parseDuration(length) };
    }
    case 'sine': {
      const [, amplitude = '', period = ''] = /^([^@]+)@(.+)$/.exec(argument) ?? [];
      if (amplitude === '') return throwUsageError('a sine is written like sine:100@20s');
      return { kind, amplitude: parseRate(amplitude), periodMs: positive(parseDuration(period), 'period') };
    }
    default:
      return throwUsageError(`${text} is not a shape; use constant, poisson, step, ramp, spike or sine`);
  }
}

const positive = (value: number, label: string): number =>
  value > 0 ? value : throwUsageError(`the ${label} must not be 0`);

/** Rejects a rate change that is scheduled after the load has ended. */
const withinLoad = (atMs: number, durationMs: number): number =>
  atMs < durationMs
    ? atMs
    : throwUsageError(`nothing changes at ${formatDuration(atMs)}: the load ends at ${formatDuration(durationMs)}`);

function parseSteps(argument: string, durationMs: number): { atMs: number; rate: number }[] {
  const parts = argument.split(/[,;]/);
  const steps = parts.map((part, index) => {
    const [rate = '', at] = part.split('@');
    const atMs =
      at === undefined ? ((index + 1) * durationMs) / (parts.length + 1) : withinLoad(parseDuration(at), durationMs);
    return { atMs, rate: parseRate(rate) };
  });
  return steps.every((step, index) => index === 0 || step.atMs > (steps[index - 1]?.atMs ?? 0))
    ? steps
    : throwUsageError('steps must be in ascending order of time');
}

export function formatShape(shape: LoadShape): string {
  switch (shape.kind) {
    case 'constant':
    case 'poisson':
      return shape.kind;
    case 'step':
      return `step:${shape.steps.map((step) => `${step.rate}@${formatDuration(step.atMs)}`).join(',')}`;
    case 'ramp':
      return `ramp:${shape.toRate}`;
    case 'spike':
      return `spike:${shape.rate}@${formatDuration(shape.atMs)}+${formatDuration(shape.forMs)}`;
    case 'sine':
      return `sine:${shape.amplitude}@${formatDuration(shape.periodMs)}`;
  }
}

const METRIC = /^(?:p\s*\(?(\d+(?:[.,]\d+)?)\)?|error rate|errors?)\s*(?=[<≤:=a-z])/i;

/** Parses a threshold such as `p95<250ms`, `p99.9 < 1 s`, `errors under 1 %` or `errors=0`. */
export function parseThreshold(text: string): Threshold {
  const input = text.trim();
  const [metric, percentile] = METRIC.exec(input) ?? [];
  const quantile = Number(percentile?.replace(',', '.')) / 100;
  if (metric === undefined || (percentile !== undefined && !(quantile > 0 && quantile < 1)))
    return throwUsageError(`${text} is not a threshold; write it like p95<250ms or errors<1%`);
  if (percentile === undefined && isZeroLimit(input.slice(metric.length))) return { metric: 'errors', limitShare: 0 };
  const parseValue = percentile === undefined ? parsePercentage : parseDuration;
  const { side, value } = parseLimit(input.slice(metric.length), parseValue, percentile === undefined ? '1%' : '250ms');
  if (side === 'over')
    return throwUsageError(`${text} is not a threshold: a threshold is an upper limit, like p95<250ms`);
  if (percentile === undefined && value === 0)
    return throwUsageError(`nothing is under 0%; to allow no error, write errors=0`);
  return percentile === undefined
    ? { metric: 'errors', limitShare: value }
    : { metric: 'latency', quantile, limitMs: positive(value, 'limit') };
}

/** Parses a list such as `p95<1,5s, errors<1%`. A comma separates thresholds only if a metric name follows. */
export const parseThresholds = (text: string): Threshold[] =>
  text
    .split(/[,;\n]\s*(?=[a-z]|$)/i)
    .filter((part) => part.trim() !== '')
    .map(parseThreshold);

/** The name of a quantile: 0.95 is `p95`, 0.999 is `p99.9`. */
export const quantileName = (quantile: number): string => `p${Number((quantile * 100).toFixed(6))}`;

export function formatThreshold(threshold: Threshold): string {
  if (threshold.metric === 'errors' && threshold.limitShare === 0) return 'errors=0';
  return threshold.metric === 'latency'
    ? `${quantileName(threshold.quantile)}<${formatDuration(threshold.limitMs)}`
    : `errors<${Number((threshold.limitShare * 100).toFixed(6))}%`;
}

/** Parses a task's service time with an optional distribution: `20ms` or `20ms,exponential`. */
export function parseWork(text: string): Work {
  const [, time = text, distribution = 'constant'] = /^(.*?)\s*[,;]\s*([a-z]+)\s*$/i.exec(text) ?? [];
  if (distribution !== 'constant' && distribution !== 'exponential' && distribution !== 'bimodal')
    return throwUsageError(`${distribution} is not constant, exponential or bimodal`);
  return { serviceMs: parseDuration(time), distribution };
}

/** Parses a list of status codes, such as `302` or `200, 302`. */
export function parseStatuses(text: string): number[] {
  const statuses = parseNames(text).map(Number);
  const areValid =
    statuses.length > 0 && statuses.every((status) => Number.isInteger(status) && status >= 100 && status < 600);
  return areValid ? statuses : throwUsageError(`${text} is not a list of status codes; write it like 200, 302`);
}

const RECORD_DEFAULTS = { keys: 1_000, valueBytes: 100 };

/** Matches an IPv6 address without brackets, which is ambiguous because its last group could be a port. */
const UNBRACKETED = /^(?:https?:\/\/)?[\da-f]*:[\da-f]*:[\da-f:]*(?:[/?#]|$)/;

/** Parses a load target: `sync`, `durable`, `record`, `record-get`, `function:NAME` or an HTTP address. */
export function parseTarget(
  text: string,
  http: Omit<Extract<LoadTarget, { kind: 'http' }>, 'kind' | 'url'>,
  work: Work | null,
): LoadTarget {
  const name = text.trim().toLowerCase();
  if (name === 'sync' || name === 'durable') return { kind: name, work };
  if (name === 'record') return { kind: 'record', action: 'put', ...RECORD_DEFAULTS };
  if (name === 'record-get') return { kind: 'record', action: 'get', ...RECORD_DEFAULTS };
  const [, called] = /^function:\s*(.+)$/i.exec(text.trim()) ?? [];
  if (called !== undefined) return { kind: 'function', name: called, payload: http.body ?? '' };
  const url = parseAddress(text);
  if (url === null && UNBRACKETED.test(name))
    return throwUsageError(
      `${text} can be read in two ways; write an IPv6 address in brackets, like http://[fd00::1]:8080`,
    );
  if (url === null)
    return throwUsageError(`${text} is not a target; use sync, durable, record, record-get, function:NAME or a URL`);
  return { kind: 'http', url, ...http };
}

/** Parses a header in curl's syntax: `Accept: text/plain`. */
export function parseHeader(line: string): [string, string] {
  const at = line.indexOf(':');
  if (at < 1) return throwUsageError(`${line} is not a header; write it like "Accept: text/plain"`);
  return [line.slice(0, at).trim(), line.slice(at + 1).trim()];
}

/** Groups headers by name, keeping repeated values. */
export function headersOf(pairs: readonly [string, string][]): HttpHeaders {
  const headers = new Map<string, string[]>();
  for (const [name, value] of pairs) headers.set(name, [...(headers.get(name) ?? []), value]);
  return Object.fromEntries(headers);
}

/** Parses text with one header per line. */
export const parseHeaders = (text: string): HttpHeaders =>
  headersOf(
    text
      .split('\n')
      .filter((line) => line.trim() !== '')
      .map(parseHeader),
  );

/** Formats headers, one per line. A secret that was redacted appears as its placeholder text. */
export const formatHeaders = (headers: HttpHeaders): string =>
  Object.entries(headers)
    .flatMap(([name, values]) => [values].flat().map((value) => `${name}: ${value}`))
    .join('\n');

/** The options that `orrery load` and a scenario's `load` share. Times are in ms. */
export type LoadOptions = {
  rate: number;
  shape: string;
  users?: number | undefined;
  think: number;
  duration: number;
  warmup?: number | undefined;
  timeout: number;
  retries?: number | undefined;
};

export function planOf(options: LoadOptions, seed: string, target: LoadTarget): LoadPlan {
  const { rate, users, think: thinkMs, duration: durationMs, warmup: warmupMs, timeout: timeoutMs, retries } = options;
  return completePlan({
    target,
    loop:
      // A number of users selects a closed loop.
      users === undefined
        ? { kind: 'open', rate, shape: parseShape(options.shape, durationMs) }
        : { kind: 'closed', users: Math.floor(users), thinkMs },
    durationMs,
    ...(warmupMs !== undefined && { warmupMs }),
    timeoutMs,
    seed,
    ...(retries !== undefined && { retries }),
  });
}

export function describeTarget(target: LoadTarget): string {
  switch (target.kind) {
    case 'sync':
    case 'durable':
      return target.work === null
        ? target.kind
        : `${target.kind} (${formatDuration(target.work.serviceMs)}, ${target.work.distribution})`;
    case 'function':
      return `function:${target.name}`;
    case 'record':
      return target.action === 'put' ? 'record' : 'record-get';
    case 'http':
      return `${target.method} ${target.url}`;
  }
}
