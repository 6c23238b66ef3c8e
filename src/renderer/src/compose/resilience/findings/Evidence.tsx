/** The evidence of a weak spot: its sequence diagram, and what the audit counted. */
import { useElementSize } from '@mantine/hooks';
import { useMemo, useState } from 'react';
import type { Proof, ProofWrite } from '#core/compose/resilience/audit/proof.ts';
import type { ReportedWeakness } from '#core/compose/resilience/result/report.ts';
import {
  describeColumn,
  drawAxes,
  drawColumn,
  drawProofLegend,
  drawSelection,
} from '#core/compose/diagrams/proof-draw.ts';
import { firstWrongWrite, layOutProof, totalsTable } from '#core/compose/diagrams/proof-layout.ts';
import { proofTexts } from '#core/compose/diagrams/proof-texts.ts';
import { weaknessSequence } from '#core/compose/diagrams/weakness-sequence.ts';
import { t } from '../../messages/i18n.ts';
import { Table } from '../../../shared/ui/Table.tsx';
import { SequenceDiagram } from '../../../shared/features/sequence/SequenceDiagram.tsx';
import { moveFocus, palette, toReact } from '../../../shared/features/sequence/svg-view.ts';
import { RaceTable } from './RaceTable.tsx';
import styles from './evidence.module.css';
import { translate } from '../resilience-view.ts';

/** Until the element has been measured. */
const DEFAULT_WIDTH = 900;

export const hasEvidence = ({ evidence, proof, race }: ReportedWeakness): boolean =>
  evidence !== undefined || race !== undefined || Boolean(proof?.totals.length);

/** Weak spots that share a cause are each shown under their own description. */
export function Evidence({ weaknesses }: { weaknesses: readonly ReportedWeakness[] }) {
  return [...weaknesses.filter(hasEvidence).entries()].map(([index, weakness]) => (
    <div key={index} className={styles['evidence']}>
      {weaknesses.length > 1 && <strong>{translate(weakness.said)}</strong>}
      {weakness.race ? <RaceTable race={weakness.race} /> : <Diagrams weakness={weakness} />}
    </div>
  ));
}

function Diagrams({ weakness }: { weakness: ReportedWeakness }) {
  const { proof } = weakness;
  // A mark outlasts the updates of a report, which replace its objects.
  const [mark, setMark] = useState<string | null>(null);
  const write = proof && (proof.writes.find((one) => mark !== null && one.mark === mark) ?? firstWrongWrite(proof));
  const sequence = useMemo(() => weaknessSequence(weakness, t, translate, write), [weakness, write]);
  return (
    <>
      {proof && write && <Timeline proof={proof} selected={write} onSelect={setMark} />}
      {sequence !== null && <SequenceDiagram sequence={sequence} layoutWidthMax={2_000} />}
      {proof && proof.totals.length > 0 && <Totals proof={proof} />}
    </>
  );
}

type TimelineProps = { proof: Proof; selected: ProofWrite; onSelect: (mark: string | null) => void };

/** The wrong writes are the options of a list, which is a single tab stop. The selection follows the focus. */
function Timeline({ proof, selected, onSelect }: TimelineProps) {
  const { ref, width } = useElementSize();
  const { layout, columns, axes, legend } = useMemo(() => {
    const placed = layOutProof(proof, Math.floor(width) || DEFAULT_WIDTH, t);
    const drawn = placed.strips
      .flatMap((strip) => strip.columns)
      .map((column) => ({
        ...column,
        text: describeColumn(column, proof, t),
        drawing: drawColumn(column, placed, palette).map(toReact),
      }));
    const frame = { axes: drawAxes(placed, palette, t).map(toReact), legend: drawProofLegend(placed, palette, t) };
    return { layout: placed, columns: drawn, ...frame };
  }, [proof, width]);
  const current = columns.find(({ write }) => write === selected);
  return (
    <div ref={ref} className={styles['timeline']}>
      <svg
        viewBox={`0 0 ${layout.width} ${legend.height}`}
        role="listbox"
        aria-orientation="horizontal"
        aria-label={t(proofTexts.title, { request: proof.request })}
      >
        {columns.map(({ write, isWrong, text, drawing }) => (
          <g
            key={write.mark}
            {...(isWrong
              ? {
                  role: 'option',
                  'aria-selected': write === selected,
                  tabIndex: write === selected ? 0 : -1,
                  onFocus: () => onSelect(write.mark),
                  onKeyDown: moveFocus,
                }
              : { 'aria-hidden': true })}
          >
            <title>{text}</title>
            {drawing}
          </g>
        ))}
        <g aria-hidden="true" className={styles['overlay']}>
          {axes}
          {legend.elements.map(toReact)}
          {current && toReact(drawSelection(current, layout, palette), 0)}
        </g>
      </svg>
      {columns.some(({ write, isWrong }) => isWrong && write !== selected) && (
        <p className="dim">
          <span className="mono">{selected.mark}</span> {t(proofTexts.select)}
        </p>
      )}
    </div>
  );
}

function Totals({ proof }: { proof: Proof }) {
  const { head, rows } = totalsTable(proof, t);
  return (
    <div className={styles['totals']}>
      <Table
        label={t(proofTexts.counter)}
        isPlain
        rows={rows}
        keyOf={([name = '']) => name}
        columns={head.map((title, index) => ({
          title,
          ...(index > 0 && { num: true }),
          cell: (row: string[]) => row[index],
        }))}
      />
    </div>
  );
}
