/** Formats a scenario's steps, expectations and results as localised text. */
import type { Expected, ScenarioMetric, CheckReason, CheckResult } from '#core/shared/scenario/scenario-result.ts';
import { allowsNoError } from '#core/shared/scenario/result-text.ts';
import { invalidText } from '#core/shared/load/report-numbers.ts';
import type { StepAction } from '#core/shared/scenario/step-schema.ts';
import { formatDuration, formatMs, percent } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { describeFault } from '../../parts/describe-fault.ts';
import { translateReport } from '../load/export-run.ts';

export function describeAction(action: StepAction): string {
  switch (action.kind) {
    case 'note':
      return '';
    case 'kill':
    case 'respawn':
      return t(`scenario.do.${action.kind}`, { nodes: action.nodes.join(', ') });
    case 'fault':
      return describeFault(action.spec);
    case 'heal':
      return t('scenario.do.heal');
    case 'scale':
      return t('scenario.do.scale', { what: formatPairs(action.counts) });
    case 'set':
      return t('scenario.do.set', { what: formatPairs(action.settings) });
    case 'submit':
      return t('scenario.do.submit', { count: action.tasks.length });
    case 'wait':
      return t('scenario.do.wait', { text: action.text });
  }
}

const formatPairs = (values: object): string =>
  Object.entries(values)
    .map(([name, value]) => `${name} ${value !== null && typeof value === 'object' ? formatPairs(value) : value}`)
    .join(', ');

const isPercentile = (figure: ScenarioMetric): figure is Extract<ScenarioMetric, `p${number}`> => /^p\d/.test(figure);

type FigureExpected = Extract<Expected, { kind: 'figure' }>;

/** Appends the expectation's time range, if any, to `what`. */
function withTimeRange(what: string, { during }: FigureExpected): string {
  if (during === null) return what;
  return t('scenario.during', { what, from: formatDuration(during.fromMs), to: formatDuration(during.toMs) });
}

export function describeExpected(expected: Expected): string {
  switch (expected.kind) {
    case 'open':
      return t('scenario.opens');
    case 'close':
      return t('scenario.closes');
    case 'recovered':
    case 'something':
    case 'finished':
      return t(`scenario.check.${expected.kind}`);
    case 'guarantee':
      return expected.isBroken ? t('scenario.not-promised', { name: expected.name }) : expected.name;
    case 'step':
      return describeAction(expected.action);
    case 'figure': {
      if (allowsNoError(expected)) return withTimeRange(t('scenario.limit.no-errors'), expected);
      const { figure, limit } = expected;
      const value = figure === 'errors' ? percent(limit.value) : formatDuration(limit.value);
      const name = isPercentile(figure) ? figure : t(`scenario.figure.${figure}`);
      return withTimeRange(t(`scenario.limit.${limit.side}`, { figure: name, value }), expected);
    }
  }
}

export function describeValue({ expected, found }: CheckResult): string {
  const value = found?.value ?? null;
  if (value === null) return '∞';
  return expected.kind === 'figure' && expected.figure === 'errors' ? percent(value) : formatMs(value);
}

function describeReason(reason: CheckReason): string {
  if (typeof reason === 'string') return t(`scenario.reason.${reason}`);
  return reason.invalidity === undefined ? reason.text : invalidText(reason.invalidity, translateReport);
}

/** Describes the outcome of an expectation: the measured value, the reason for the verdict, or both. */
export function describeActual(check: CheckResult): string {
  const { found, reason } = check;
  const why = reason === null ? '' : describeReason(reason);
  return [found === null ? '' : describeValue(check), why].filter(Boolean).join(' · ') || '–';
}

/**
 * Describes a measured metric in one sentence. Returns null if the expectation is not about a metric, or if nothing was
 * measured.
 */
export function metricSentence(check: CheckResult): string | null {
  const { expected, found } = check;
  if (expected.kind !== 'figure' || (found?.value ?? null) === null) return null;
  const { figure } = expected;
  const value = describeValue(check);
  const what = isPercentile(figure)
    ? t('scenario.plain.latency', { share: figure.slice(1), value })
    : t(`scenario.plain.${figure}`, { value });
  return `${withTimeRange(what, expected)}.`;
}
