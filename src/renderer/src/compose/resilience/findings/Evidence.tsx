/** The evidence of a weak spot: its sequence diagram, and the tables that a report of an earlier release has. */
import { useMemo } from 'react';
import { weaknessSequence } from '#core/compose/diagrams/weakness-sequence.ts';
import { storedTables, type StoredTable } from '#core/compose/resilience/legacy/stored-tables.ts';
import type { ReportedWeakness } from '#core/compose/resilience/result/report.ts';
import { SequenceDiagram } from '../../../shared/features/sequence/SequenceDiagram.tsx';
import { Table } from '../../../shared/ui/Table.tsx';
import { t } from '../../messages/i18n.ts';
import { translate } from '../resilience-view.ts';
import styles from './evidence.module.css';

export const hasEvidence = ({ evidence, proof, race }: ReportedWeakness): boolean =>
  (evidence ?? proof ?? race) !== undefined;

/** Weak spots that share a cause are each shown under their own description. */
export function Evidence({ weaknesses }: { weaknesses: readonly ReportedWeakness[] }) {
  return [...weaknesses.filter(hasEvidence).entries()].map(([index, weakness]) => (
    <div key={index} className={styles['evidence']}>
      {weaknesses.length > 1 && <strong>{translate(weakness.said)}</strong>}
      {storedTables(weakness, t).map((table) => (
        <PlainTable key={table.title} {...table} />
      ))}
      <Diagram weakness={weakness} />
    </div>
  ));
}

function Diagram({ weakness }: { weakness: ReportedWeakness }) {
  const sequence = useMemo(() => weaknessSequence(weakness, t, translate), [weakness]);
  return sequence && <SequenceDiagram sequence={sequence} layoutWidthMax={2_000} />;
}

export const PlainTable = ({ title, head, rows }: StoredTable) => (
  <div className={styles['table']}>
    <p className="dim">{title}</p>
    <Table
      label={title}
      isPlain
      rows={[...rows.entries()]}
      keyOf={([index]) => index}
      columns={head.map((name, column) => ({ title: name, cell: ([, row]: [number, string[]]) => row[column] }))}
    />
  </div>
);
