/** The result of a scenario as text: expectations, steps, findings. */
import { kindOf } from '../faults/fault-kinds.ts';
import type { Violation } from '../guarantees/guarantee-result.ts';
import { digits, formatDuration, percent } from '../format.ts';
import { REPORT_TEXTS } from '../load/report-texts.ts';
import { inEnglish, type Text, type Translate } from '../texts.ts';
import { REASONS, type Expected, type CheckResult, type ScenarioCoverage } from './scenario-result.ts';
import type { StepAction } from './step-schema.ts';

export function describeAction(action: StepAction): string {
  switch (action.kind) {
    case 'note':
      return '';
    case 'kill':
    case 'respawn':
      return `${action.kind} ${action.nodes.join(', ')}`;
    case 'fault':
      return kindOf(action.spec).describe(action.spec, inEnglish);
    case 'heal':
      return 'heal all faults';
    case 'scale':
      return `scale ${Object.entries(action.counts)
        .map(([name, count]) => `${name} to ${count}`)
        .join(', ')}`;
    case 'set':
      return `set ${Object.entries(action.settings)
        .map(([name, value]) => `${name} ${typeof value === 'string' ? value : JSON.stringify(value)}`)
        .join(', ')}`;
    case 'submit':
      return `submit ${action.tasks.length} ${action.tasks.length === 1 ? 'task' : 'tasks'}`;
    case 'wait':
      return `wait until ${action.text}`;
  }
}

export const allowsNoError = ({ figure, limit }: Extract<Expected, { kind: 'figure' }>): boolean =>
  figure === 'errors' && limit.side === 'under' && limit.value === 0;

export function describeExpected(expected: Expected): string {
  if (expected.kind === 'step') return `step ${expected.number}: ${describeAction(expected.action)}`;
  if (expected.kind === 'open') return 'the scenario can be run';
  if (expected.kind === 'close') return 'its system can be closed';
  if (expected.kind === 'recovered') return 'the system recovers';
  if (expected.kind === 'something') return 'the scenario has an expectation';
  if (expected.kind === 'finished') return 'the scenario runs to its end';
  if (expected.kind === 'guarantee') return expected.isBroken ? `not promised: ${expected.name}` : expected.name;
  const { figure, limit, during } = expected;
  const value = figure === 'errors' ? percent(limit.value) : formatDuration(limit.value);
  const span = during === null ? '' : `, from ${formatDuration(during.fromMs)} to ${formatDuration(during.toMs)}`;
  return allowsNoError(expected) ? `no errors${span}` : `${figure} ${limit.side} ${value}${span}`;
}

/** The measured value with its interval, or the reason why there is none. */
export function describeActual({ expected, found, reason }: CheckResult): string {
  const reasonText = typeof reason === 'string' ? REASONS[reason] : (reason?.text ?? '');
  if (found === null) return reasonText;
  const format = (value: number | null) => {
    if (value === null) return 'failed requests';
    return expected.kind === 'figure' && expected.figure === 'errors' ? percent(value) : `${digits(value)} ms`;
  };
  const interval =
    found.low === null ? '' : ` (${format(found.low)} … ${found.high === null ? '∞' : format(found.high)})`;
  return `${format(found.value)}${interval}${reasonText === '' ? '' : `, but ${reasonText}`}`;
}

const COVERAGE_TEXTS = {
  checks: [
    '{checksDecided} of {checks} checks decided',
    'Vérifications tranchées : {checksDecided} sur {checks}',
    'Comprobaciones decididas: {checksDecided} de {checks}',
  ],
  faults: [
    '{faults, plural, =0 {no faults} other {{faultsConfirmed} of # faults confirmed}}',
    '{faults, plural, =0 {aucune panne} other {pannes confirmées : {faultsConfirmed} sur #}}',
    '{faults, plural, =0 {sin fallos} other {fallos confirmados: {faultsConfirmed} de #}}',
  ],
  requests: [
    '{count} {count, plural, one {request} other {requests}}',
    '{count} {count, plural, one {requête} other {requêtes}}',
    '{count} {count, plural, one {petición} other {peticiones}}',
  ],
  writes: [
    '{count} {count, plural, one {acknowledged write} other {acknowledged writes}}',
    '{count} {count, plural, one {écriture confirmée} other {écritures confirmées}}',
    '{count} {count, plural, one {escritura confirmada} other {escrituras confirmadas}}',
  ],
} satisfies Record<string, Text>;

/** Formats the coverage, for example `3 of 3 checks decided; 1 of 1 faults confirmed; 550 requests`. */
export function describeCoverage(
  { requests, resent, writes, ...counts }: ScenarioCoverage,
  t: Translate = inEnglish,
): string {
  return [
    t(COVERAGE_TEXTS.checks, counts),
    t(COVERAGE_TEXTS.faults, counts),
    ...(requests === null ? [] : [t(COVERAGE_TEXTS.requests, { count: requests })]),
    ...(resent === undefined ? [] : [t(REPORT_TEXTS['coverage-resent'], { resent })]),
    ...(writes === null ? [] : [t(COVERAGE_TEXTS.writes, { count: writes })]),
  ].join(t(['; ', ' ; ', '; ']));
}

/**
 * Formats the operations that prove a violation, one per line: client, times, request and response. Times are relative
 * to `zeroMs`.
 */
export function describeOperations({ operations }: Violation, zeroMs: number): string[] {
  const seconds = (atMs: number) => `${((atMs - zeroMs) / 1_000).toFixed(3)} s`;
  return operations.map(({ process, call, answer, startedAtMs, endedAtMs, target }) => {
    const end = endedAtMs === null ? 'no response' : `${seconds(endedAtMs)}`;
    const client = target === undefined ? process : `${process} at ${target}`;
    return `${client}, ${seconds(startedAtMs)} to ${end}: ${call} → ${answer ?? 'unknown'}`;
  });
}
