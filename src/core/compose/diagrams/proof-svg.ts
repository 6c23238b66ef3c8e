/** A proof as a self-contained SVG document. */
import type { Proof } from '../resilience/audit/proof.ts';
import { groupAt, MARGIN, palette, svgDocument } from '../../shared/sequence/export-svg.ts';
import { describeColumn, drawAxes, drawColumn, drawProofLegend, drawSelection } from './proof-draw.ts';
import { firstWrongWrite, layOutProof } from './proof-layout.ts';
import { proofTexts } from './proof-texts.ts';
import { element } from '../../shared/sequence/svg-element.ts';
import type { TranslateSequence } from '../../shared/sequence/texts.ts';

/** With its margins it fills an HTML report, so that its small signs are not scaled. */
const PROOF_WIDTH = 926;

/** The timeline of a proof. Its first wrong write is outlined, because the report draws that one's diagram. */
export function proofSvg(proof: Proof, t: TranslateSequence): string {
  const layout = layOutProof(proof, PROOF_WIDTH, t);
  const legend = drawProofLegend(layout, palette, t);
  const columns = layout.strips.flatMap((strip) => strip.columns);
  const drawings = columns.map((column) =>
    element('g', {}, element('title', {}, describeColumn(column, proof, t)), ...drawColumn(column, layout, palette)),
  );
  const first = firstWrongWrite(proof);
  const outline = columns.flatMap((column) => (column.write === first ? drawSelection(column, layout, palette) : []));
  const size = { width: layout.width + 2 * MARGIN, height: legend.height + 2 * MARGIN };
  return svgDocument({ title: t(proofTexts.title, { request: proof.request }), ...size }, [
    groupAt(MARGIN, [...drawings, ...drawAxes(layout, palette, t), ...outline, ...legend.elements]),
  ]);
}
