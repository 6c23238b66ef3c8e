/**
 * Positions the timeline of an audit's proof: a column for each write, a row for the responses, and one for each
 * destination. Columns show order, not duration, so that no write hides another. A long timeline wraps into strips.
 */
import { placeKey } from '../resilience/recording/reading.ts';
import type { Proof, ProofWrite } from '../resilience/audit/proof.ts';
import { FONT_SIZE } from '../../shared/sequence/layout.ts';
import { proofTexts } from './proof-texts.ts';
import { textWidth, wrapText } from '../../shared/sequence/text-fit.ts';
import type { TranslateSequence } from '../../shared/sequence/texts.ts';

export const ROW_HEIGHT = 20;
/** Above the rows of a strip are the labels of the fault, and below them the times. */
export const STRIP_MARGIN = { top: 20, bottom: 24 };
const PITCH = { min: 7, max: 16 };
const LABEL_WIDTH_MAX = 240;
const GAP = 12;

/** `absent`: a failed write that is stored nowhere, which is correct. `stuck`: acknowledged, but in an unusual state. */
export const SIGNS = [
  'acknowledged',
  'failed',
  'unanswered',
  'stored',
  'absent',
  'missing',
  'doubled',
  'stuck',
] as const;
export type Sign = (typeof SIGNS)[number];

/** `signs` has the response, then each destination. `isWrong`: the write is one of those that the weak spot counts. */
export type Column = { write: ProofWrite; signs: Sign[]; isWrong: boolean };
export type PlacedColumn = Column & { x: number; top: number };

export type Strip = {
  /** The top of its first row. */
  top: number;
  columns: PlacedColumn[];
  /** The part that the fault covers. It has no width if no write was sent meanwhile. */
  fault: { left: number; right: number; starts: boolean; ends: boolean } | null;
  /** Where the stopped or killed service exited. */
  exit: { x: number; service: string } | null;
};

export type ProofLayout = {
  width: number;
  height: number;
  pitch: number;
  faultMs: number;
  /** `summary` counts the row's wrong writes, and is drawn at `summaryX`. */
  rows: { label: string; summary: string }[];
  summaryX: number;
  strips: Strip[];
};

export function signsOf({ status, isAcknowledged, stored, states }: ProofWrite, { destinations }: Proof): Sign[] {
  const isAbsent = !isAcknowledged && stored.every((count) => count === 0);
  const held = destinations.map(({ copies }, index): Sign => {
    const count = stored[index] ?? 0;
    if (count === copies) return isAcknowledged && typeof states?.[index] === 'string' ? 'stuck' : 'stored';
    return count > copies ? 'doubled' : isAbsent ? 'absent' : 'missing';
  });
  return [isAcknowledged ? 'acknowledged' : status === null ? 'unanswered' : 'failed', ...held];
}

/** Only the first of the wrong writes have `steps`. The later ones are those that fared the same. */
export function columnsOf(proof: Proof): Column[] {
  const columns = proof.writes.map((write) => ({ write, signs: signsOf(write, proof) }));
  const fateOf = ({ write, signs }: Omit<Column, 'isWrong'>): string => [write.isAcknowledged, signs.slice(1)].join();
  const wrongFates = new Set(columns.filter(({ write }) => write.steps !== undefined).map(fateOf));
  const lastWithSteps = proof.writes.findLastIndex(({ steps }) => steps !== undefined);
  return columns.map((column, index) => ({
    ...column,
    isWrong: column.write.steps !== undefined || (index > lastWithSteps && wrongFates.has(fateOf(column))),
  }));
}

/** The write that a diagram shows at first. Undefined if no single write is wrong, as when only the totals are. */
export const firstWrongWrite = ({ writes }: Proof): ProofWrite | undefined =>
  writes.find(({ steps }) => steps !== undefined);

export function layOutProof(proof: Proof, width: number, t: TranslateSequence): ProofLayout {
  const columns = columnsOf(proof);
  const labelBox = { width: Math.min(LABEL_WIDTH_MAX, width / 4), fontSize: FONT_SIZE.small, linesMax: 1 };
  const rows = [t(proofTexts.responses), ...proof.destinations.map(placeKey)].map((name, row) => ({
    // Non-breaking spaces keep as much of a long name as fits.
    label: wrapText(name.replaceAll(' ', '\u00a0'), labelBox).join(''),
    summary: summaryOf(columns, row, t),
  }));
  const widest = (texts: string[]): number =>
    Math.ceil(Math.max(...texts.map((one) => textWidth(one, FONT_SIZE.small))));
  const left = widest(rows.map(({ label }) => label)) + GAP;
  const plotWidth = Math.max(PITCH.max, width - left - GAP - widest(rows.map(({ summary }) => summary)));
  const stripCount = Math.ceil(columns.length / Math.floor(plotWidth / PITCH.min));
  const perStrip = Math.ceil(columns.length / stripCount);
  const pitch = Math.min(PITCH.max, Math.floor(plotWidth / perStrip));
  const stripHeight = STRIP_MARGIN.top + rows.length * ROW_HEIGHT + STRIP_MARGIN.bottom;
  const sentBefore = (atMs: number): number => proof.writes.filter((write) => write.atMs < atMs).length;
  const [faultStart, faultEnd] = [sentBefore(0), sentBefore(proof.faultMs)];
  const exit = firstWrongWrite(proof)?.steps?.find((step) => step.type === 'exit');
  const strips = Array.from({ length: stripCount }, (_, index): Strip => {
    const [first, top] = [index * perStrip, index * stripHeight + STRIP_MARGIN.top];
    const own = columns.slice(first, first + perStrip);
    const xOf = (position: number): number => left + Math.min(own.length, Math.max(0, position - first)) * pitch;
    const holds = (position: number): boolean => Math.min(stripCount - 1, Math.floor(position / perStrip)) === index;
    const hasFault = holds(faultStart) || xOf(faultStart) < xOf(faultEnd);
    return {
      top,
      columns: own.map((column, offset) => ({ ...column, x: xOf(first + offset), top })),
      fault: hasFault
        ? {
            left: xOf(faultStart),
            right: xOf(faultEnd),
            starts: holds(faultStart),
            ends: faultEnd <= first + own.length,
          }
        : null,
      exit: exit && holds(sentBefore(exit.atMs)) ? { x: xOf(sentBefore(exit.atMs)), service: exit.service } : null,
    };
  });
  const summaryX = left + perStrip * pitch + GAP;
  return { width, height: stripCount * stripHeight, pitch, faultMs: proof.faultMs, rows, summaryX, strips };
}

function summaryOf(columns: readonly Column[], row: number, t: TranslateSequence): string {
  return (['missing', 'doubled', 'stuck'] as const)
    .flatMap((sign) => {
      const count = columns.filter(({ signs, isWrong }) => isWrong && signs[row] === sign).length;
      return count === 0 ? [] : t(proofTexts[`${sign}Count`], { count });
    })
    .join(', ');
}

/** The counters of a proof as a table. They hold no marks, so only their totals are known. */
export function totalsTable({ totals }: Proof, t: TranslateSequence): { head: string[]; rows: string[][] } {
  const { counter, acknowledgedWrites, failedWrites, storedWrites, difference } = proofTexts;
  const signed = (count: number): string => `${count > 0 ? '+' : count < 0 ? '−' : ''}${Math.abs(count)}`;
  return {
    head: [counter, acknowledgedWrites, failedWrites, storedWrites, difference].map((text) => t(text)),
    rows: totals.map(({ acknowledged, failed, stored, ...place }) => [
      placeKey(place),
      ...[acknowledged, failed, stored].map(String),
      signed(stored - acknowledged),
    ]),
  };
}
