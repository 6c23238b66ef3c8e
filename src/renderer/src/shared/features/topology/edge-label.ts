/** The text on an edge: its rate and latency, or what a fault has changed. */
import { formatChange, formatCount, formatMs, fixed, rateDecimals } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { describeLink } from '../../parts/describe-fault.ts';
import type { LinkMark } from '../../parts/fault-marks.ts';
import { isDegraded, type LatencyComparison } from '../../stores/comparison-store.ts';
import type { EdgeTraffic } from './edge-traffic.ts';
import type { Size } from './geometry.ts';
import type { Link } from './links.ts';

export type LabelLine = { text: string; tone: 'plain' | 'retry' | 'error' };

/** Formats a rate without its unit. Rates of 10 or more have no decimal, because that digit would flicker. */
export const rateText = (perS: number): string => (perS >= 9.95 ? formatCount(perS) : fixed(perS, rateDecimals(perS)));

/** The lines that describe a link's traffic, the most important first. Empty if the link is idle. */
export function trafficLines({ from, to, kind }: Link, traffic: EdgeTraffic): LabelLine[] {
  const { rate, pushedRate, failedPercent, unknownPercent, p50Ms } = traffic;
  if (kind === 'replication' && traffic.isDisconnected) return [{ text: t('edge.disconnected'), tone: 'retry' }];
  const isTasks = from === 'master' && to.startsWith('worker');
  const unit = kind === 'replication' ? 'messages' : isTasks ? 'tasks' : 'requests';
  const plain = [
    rate > 0 && t(`edge.rate.${unit}`, { rate: rateText(rate) }),
    pushedRate > 0 && t('edge.rate.pushed', { rate: rateText(pushedRate) }),
    failedPercent === 0 && unknownPercent > 0 && t('projects.unclear', { percent: unknownPercent }),
    failedPercent === 0 && rate > 0 && p50Ms !== null && `p50 ${formatMs(p50Ms)}`,
  ].flatMap((text): LabelLine[] => (text === false ? [] : [{ text, tone: 'plain' }]));
  if (failedPercent === 0) return plain;
  const failing = t('projects.failing', { percent: failedPercent });
  return [{ text: unknownPercent > 0 ? `≥ ${failing}` : failing, tone: 'error' }, ...plain];
}

/**
 * Returns the label lines for the faults on a link: their effects, and the latency if it has changed noticeably. If no
 * latency was measured, the label says "no response", but only while requests are in flight.
 */
export function faultLines(
  mark: LinkMark | null,
  comparison: LatencyComparison | undefined,
  { inFlight }: EdgeTraffic,
): LabelLine[] {
  const texts = mark?.links.flatMap(describeLink) ?? [];
  if (comparison !== undefined && isDegraded(comparison)) {
    if (comparison.nowMs !== null) texts.push(formatChange(comparison.beforeMs, comparison.nowMs));
    else if (inFlight > 0) texts.push(t('edge.no-response'));
  }
  return texts.map((text) => ({ text, tone: 'retry' }));
}

/**
 * A label as it is drawn. It is either `lines` of text or, if `cut` is set, the symbol of a partition that blocks that
 * direction.
 */
export type EdgeLabel = Size & { lines: LabelLine[]; cut: LinkMark['cut']; scale: number };

/** Metrics of the monospace label font, in pixels. */
export const LABEL_FONT = { characterWidth: 7.2, lineHeight: 15 };
const PADDING: Size = { width: 10, height: 4 };
/** Maximum numbers of characters in a label line, so that it fits between two columns of cards: usual, and narrow. */
const LINE_LENGTHS = [14, 8];
const LINES_MAX = 4;

/** Breaks a line between words, but not before a unit. A single longer word is kept whole. */
function wrap({ text, tone }: LabelLine, lengthMax: number): LabelLine[] {
  const rows: string[] = [];
  for (const word of text.split(/ (?!(?:m?s|%)(?: |$))/)) {
    const extended = `${rows.at(-1) ?? ''} ${word}`;
    if (rows.length > 0 && extended.length <= lengthMax) rows[rows.length - 1] = extended;
    else rows.push(word);
  }
  return rows.map((row) => ({ text: row, tone }));
}

function textLabel(lines: LabelLine[], scale: number): EdgeLabel {
  const width = Math.max(...lines.map(({ text }) => text.length)) * LABEL_FONT.characterWidth + PADDING.width;
  const height = lines.length * LABEL_FONT.lineHeight + PADDING.height;
  return { lines, cut: null, scale, width: width * scale, height: height * scale };
}

/**
 * Returns the ways to draw a label, from the complete text down to only its first line. Placement uses the first one
 * that fits.
 */
export function textVariants(lines: readonly LabelLine[], scale: number): EdgeLabel[] {
  return lines.flatMap((_, dropped) =>
    LINE_LENGTHS.map((length) => lines.slice(0, lines.length - dropped).flatMap((line) => wrap(line, length)))
      .filter((rows) => rows.length <= LINES_MAX || dropped === lines.length - 1)
      .map((rows) => textLabel(rows, scale)),
  );
}

/** The symbol of a partition. A one-way partition also has an arrow, which needs more room. */
export function cutLabel(cut: NonNullable<LinkMark['cut']>): EdgeLabel {
  const size = cut === 'both' ? 22 : 40;
  return { lines: [], cut, scale: 1, width: size, height: size };
}
