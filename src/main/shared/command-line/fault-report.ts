/** Formats faults, their measurements and the result of healing them for the command line. */
import { isShareKind, SHARE_EFFECTS, type ShareKind } from '#protocol/message-effects.ts';
import type { FaultInjected, FaultsHealed } from '#contract/inputs.ts';
import { kindOf } from '#core/shared/faults/fault-kinds.ts';
import type { ActiveFault, FaultSpec, Measure, Measured } from '#core/shared/faults/fault.ts';
import { percent } from '#core/shared/format.ts';
import { inEnglish } from '#core/shared/texts.ts';
import { EXIT, type ExitCode } from './exit.ts';

const headline = (id: string, spec: FaultSpec): string => `${id}  ${kindOf(spec).describe(spec, inEnglish)}`;

/** One line with the fault's id, its description and the time left. */
export function describeActiveFault({ fault, spec, endsAtMs }: ActiveFault, nowMs: number): string {
  const timeLeft = endsAtMs === null ? '' : `  ${Math.max(0, Math.ceil((endsAtMs - nowMs) / 1_000))} s left`;
  return headline(fault, spec) + timeLeft;
}

export function describeInjectedFault(result: FaultInjected & { spec: FaultSpec; verified: boolean }): string[] {
  const lines = [headline(result.fault, result.spec), ...result.measured.flatMap(describePhase)];
  if (!result.verified) lines.push('Not verified: the fault was injected, but the measurements do not confirm it.');
  return lines;
}

function describePhase({ phase, measures, sample }: Measured): string[] {
  const lines = measures.map(describeMeasure);
  if (sample) lines.push(`measured on ${sample.edges} of ${sample.of} edges, sampled evenly`);
  return lines.map((line) => `  ${phase}: ${line}`);
}

type MeasureLabel = [name: string, unit: string];
const MEASURE_LABELS: Record<Exclude<Measure['quantity'], ShareKind | 'left-out'>, MeasureLabel> = {
  'down-ms': ['was down after', ' ms'],
  'up-ms': ['was ready again after', ' ms'],
  exit: ['exit code', ''],
  beats: ['heartbeats', ''],
  frozen: ['frozen', ''],
  'round-trip-ms': ['round trip', ' ms'],
  'added-ms': ['added delay', ' ms'],
  passed: ['messages delivered', ''],
  dropped: ['messages dropped', ''],
  'sync-ms': ['sync', ' ms'],
  'refused-writes': ['writes refused', '%'],
  rules: ['active rules', ''],
  'other-rules': ['rules of another Orrery process', ''],
};

/** Formats one measurement of a fault, for example `web→api added delay: expected 200 ms, measured 203.1 ms`. */
export function describeMeasure(measure: Measure): string {
  const { subject, quantity, asked: expected, found: actual, ok, of: sampleSize } = measure;
  if (quantity === 'left-out') return `${subject} is not affected: all means the project's nodes, so name outside`;
  const [label, unit] = isShareKind(quantity)
    ? [`messages ${SHARE_EFFECTS[quantity].outcome}`, '%']
    : MEASURE_LABELS[quantity];
  const format = (value: number) => (unit === '%' ? percent(value) : `${Number(value.toFixed(1))}${unit}`);
  const expectedText = expected === null ? '' : `expected ${format(expected)}, `;
  const whyUnmeasured = sampleSize === 0 ? 'nothing sent yet (send a request to see the effect)' : 'not measured';
  const actualText = actual === null ? whyUnmeasured : `measured ${format(actual)}${describeSample(measure)}`;
  return `${subject} ${label}: ${expectedText}${actualText}${ok === false ? '  MISMATCH' : ''}`;
}

/**
 * Formats what a measurement covers: the number of messages (` of 200`) if known, otherwise the period (` in 1.5 s`).
 */
function describeSample({ of: sampleSize, overMs }: Measure): string {
  if (sampleSize !== undefined) return ` of ${sampleSize}`;
  return overMs === undefined ? '' : ` in ${(overMs / 1_000).toFixed(1)} s`;
}

/** The output and exit code of `orrery heal`. */
export function describeHealed(result: FaultsHealed): { lines: string[]; code: ExitCode } {
  const { healed, down } = result;
  const cleanup = describeCleanup(result);
  const lines = [
    ...healed.map(({ fault, reason }) => `${fault} ${reason === 'failed' ? 'could not be healed' : 'healed'}`),
    ...cleanup.lines,
    ...(down.length > 0 ? [`still down: ${down.join(', ')} (orrery respawn ${down.join(' ')})`] : []),
  ];
  const isSuccess = cleanup.isAcceptable && healed.every(({ reason }) => reason !== 'failed');
  return { lines, code: isSuccess ? EXIT.done : EXIT.failed };
}

/**
 * Describes the cleanup check, which looks for leftover effects of healed faults. `isAcceptable` is true if the check
 * passed. It is also true if other faults are still active, whether this panel or another Orrery process injected them.
 */
function describeCleanup(result: FaultsHealed): { lines: string[]; isAcceptable: boolean } {
  const { clean: isClean, unknown: whyUnverified, checks, othersOn: remainingFaults } = result;
  const unpassed = checks.filter(({ ok }) => ok !== true);
  const hasOnlyForeignRules = unpassed.length > 0 && unpassed.every(({ quantity }) => quantity === 'other-rules');
  if (remainingFaults > 0)
    return { lines: [`still active: ${remainingFaults} more, see orrery faults`], isAcceptable: true };
  if (hasOnlyForeignRules) return { lines: [`still active: ${whyUnverified}`], isAcceptable: true };
  if (isClean === true) return { lines: [`All faults cleared (${checks.length} checks passed)`], isAcceptable: true };
  if (isClean === null) return { lines: [`Not verified: ${whyUnverified}`], isAcceptable: false };
  return { lines: unpassed.map((check) => `not cleared: ${describeMeasure(check)}`), isAcceptable: false };
}
