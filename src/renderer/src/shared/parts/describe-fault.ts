/** Describes faults and their measured effects as text. */
import { effectsOfLink, isShareKind } from '#protocol/message-effects.ts';
import type { ActiveFault, FaultSpec, Measure, Measured } from '#core/shared/faults/fault.ts';
import { kindOf } from '#core/shared/faults/fault-kinds.ts';
import { describeEffect } from '#core/shared/faults/fault-texts.ts';
import type { LinkSpec } from '#core/shared/faults/kinds/link.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';
import { briefPercent, formatElapsed, formatMs } from '#core/shared/format.ts';
import { t } from '../messages/i18n.ts';
import type { EdgeFaults } from './fault-marks.ts';

type FaultsProof = Extract<JournalBody, { type: 'faults-proved' }>;

const MEASURES_MAX = 2;

export const describeFault = (spec: FaultSpec): string => kindOf(spec).describe(spec, t);

/** Describes each effect of a link fault, briefly enough for an edge label. */
export const describeLink = (spec: LinkSpec): string[] =>
  effectsOfLink(spec).map(
    (effect) => `${describeEffect(effect, t)}${spec.port === undefined ? '' : ` (:${spec.port})`}`,
  );

/** Describes all faults on one direction of an edge. */
export function describeEdgeFaults({ isCut, links }: EdgeFaults): string {
  return [...(isCut ? [t('fault.text.cut')] : []), ...links.flatMap(describeLink)].join(', ');
}

/** Describes the active faults that are displayed on the node rather than on its edges. */
export function describeNodeFaults(node: string, faults: readonly ActiveFault[], nowMs: number): string[] {
  return faults.flatMap(({ spec, endsAtMs }) => {
    const kind = kindOf(spec);
    if (kind.describeOnNode === undefined || !kind.nodesOf(spec).includes(node)) return [];
    return kind.describeOnNode(spec, t, formatElapsed(Math.max(0, (endsAtMs ?? nowMs) - nowMs)));
  });
}

/**
 * Describes one measurement of a fault's effect: the expected and measured values, and the number of messages or the
 * period that it covers.
 */
function describeMeasure(measure: Measure): string {
  const { subject, quantity, asked, found, overMs, of } = measure;
  if (found === null) return t(of === 0 ? 'measure.silent' : 'measure.unknown', { subject });
  const over = { over: formatMs(overMs ?? 0), of: of ?? 0 };
  if (isShareKind(quantity)) {
    if (asked === null) return t('measure.cut-in-turn', { subject, found: Math.round(found * over.of), ...over });
    const effect = describeEffect({ kind: quantity, share: asked }, t);
    return t('measure.ratio', { subject, asked: effect, found: briefPercent(found), ...over });
  }
  switch (quantity) {
    case 'beats':
    case 'dropped':
    case 'rules':
    case 'other-rules':
      return t(`measure.${quantity}`, { subject, count: found, ...over });
    case 'passed':
      return t(of === undefined ? 'measure.passed' : 'measure.passed-of', { subject, count: found, ...over });
    case 'left-out':
      return t('measure.left-out', { subject });
    case 'exit':
      return t('measure.exit', { subject, found });
    case 'frozen':
      return t(found === 1 ? 'measure.frozen-1' : 'measure.frozen-0', { subject });
    case 'refused-writes':
      return t('measure.refused-writes', { subject, share: briefPercent(found) });
    case 'sync-ms':
      if (asked !== null)
        return t('measure.sync-expected', { subject, asked: formatMs(asked), found: formatMs(found) });
      return t('measure.sync-ms', { subject, found: formatMs(found) });
    case 'down-ms':
    case 'up-ms':
    case 'round-trip-ms':
    case 'added-ms':
      return t(`measure.${quantity}`, { subject, asked: formatMs(asked ?? 0), found: formatMs(found) });
  }
}

/** Sort key: measurements that missed their expected value come first, and those without a value come last. */
function sortKeyOf({ ok, found }: Measure): number {
  if (ok === false) return 0;
  return found === null ? 2 : 1;
}

/** Describes up to `MEASURES_MAX` measurements of a fault's effect, failed ones first, and counts the rest. */
function describeMeasures(measures: readonly Measure[]): string {
  // An edge is cut if no message crossed it, that is, if its `passed` measurement is 0.
  const areAllEdgesCut =
    measures.length > 1 && measures.every(({ quantity, found }) => quantity === 'passed' && found === 0);
  if (areAllEdgesCut) return t('measure.nothing-passed', { count: measures.length });
  const sorted = measures.toSorted((a, b) => sortKeyOf(a) - sortKeyOf(b));
  const text = sorted.slice(0, MEASURES_MAX).map(describeMeasure).join('; ');
  return measures.length <= MEASURES_MAX ? text : t('measure.more', { text, count: measures.length - MEASURES_MAX });
}

/** Describes one round of measurements of a fault's effect. Adds the sample size if only some edges were measured. */
export function describeMeasured({ measures, sample }: Pick<Measured, 'measures' | 'sample'>): string {
  const text = describeMeasures(measures);
  return sample ? t('measure.sample', { text, ...sample }) : text;
}

/** After healing, a check verifies that no fault is still in effect. Returns a description of its result. */
export function describeCleanupCheck(proof: Pick<FaultsProof, 'clean' | 'unknown' | 'checks'>) {
  const { clean, unknown, checks } = proof;
  // The check was inconclusive, and `unknown` says why.
  if (clean === null) return { tone: 'retry', text: t('event.faults-unknown', { why: unknown ?? '' }) } as const;
  if (clean) return { tone: 'ok', text: t('event.faults-clean', { count: checks.length }) } as const;
  const remaining = checks.filter(({ ok }) => ok !== true);
  return { tone: 'error', text: t('event.faults-dirty', { text: describeMeasures(remaining) }) } as const;
}
