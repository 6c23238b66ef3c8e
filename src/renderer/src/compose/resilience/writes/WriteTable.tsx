/** A row for each write of a sandbox, with a column per fault. A cell expands. */
import { Fragment, useState } from 'react';
import { isUnconfirmed, type WriteCell } from '#core/compose/resilience/experiments/model/write-row.ts';
import type { LogTexts } from '#core/compose/resilience/logs/circumstances.ts';
import type { WriteFault } from '#core/compose/resilience/recording/experiment-events.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import { joinMessages } from '#core/compose/resilience/texts/texts.ts';
import table from '../../../shared/ui/table.module.css';
import { t } from '../../messages/i18n.ts';
import { CellButton, NoResult } from '../CellButton.tsx';
import { Field, Fields } from '../Field.tsx';
import { translate } from '../resilience-view.ts';
import styles from '../resilience.module.css';
import { Differences } from './Differences.tsx';
import { writeGridOf, type GridRow } from './write-grid.ts';

type Props = { report: ResilienceReport; progress: ResilienceProgress | null; texts: LogTexts; isOutdated: boolean };

export function WriteTable({ report, progress, texts, isOutdated }: Props) {
  const { faults, rows } = writeGridOf(report, progress, isOutdated);
  if (rows.length === 0) return null;
  return (
    <div className={`${table['across']} ${styles['matrix']}`}>
      <table
        className={`${table['table']} ${styles['report']} ${styles['writes']}`}
        aria-label={t('resilience.writes')}
      >
        <thead>
          <tr>
            <th>{t('resilience.writes.one')}</th>
            {faults.map((fault) => (
              <th key={fault} title={t(`resilience.writes.hint.${fault}`)}>
                {t(`resilience.fault.${fault}`)}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <Row key={row.request} row={row} texts={texts} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Row({ row: { request, changes, reason, checks }, texts }: { row: GridRow; texts: LogTexts }) {
  const [openFault, setOpenFault] = useState<WriteFault | null>(null);
  const openCell = checks.find(({ fault }) => fault === openFault)?.cell;
  const why = reason && t('resilience.writes.untested', { reason: translate(reason) });
  const isUntested = why !== undefined && checks.every(({ cell }) => cell === undefined);
  return (
    <>
      <tr>
        <th scope="row" title={changes.join(', ')}>
          <span className="mono">{request}</span>
          <span className={styles['detail']}>{changes.join(', ')}</span>
          {!isUntested && why && <span className="dim">{why}</span>}
        </th>
        {isUntested ? (
          <td colSpan={checks.length}>
            <span className={`dim ${styles['untested']}`}>{why}</span>
          </td>
        ) : (
          checks.map(({ fault, cell, isEarlier, pending }) => (
            <td key={fault} data-selected={fault === openFault}>
              {cell === undefined ? (
                <NoResult text={pending} />
              ) : (
                <CellButton
                  state={isUnconfirmed(cell) ? 'unconfirmed' : cell.state}
                  said={cell.weaknesses.map(({ kind }) => translate({ text: `resilience.kind.${kind}` }))}
                  isEarlier={isEarlier}
                  isOpen={fault === openFault}
                  onClick={() => setOpenFault(fault === openFault ? null : fault)}
                />
              )}
            </td>
          ))
        )}
      </tr>
      {openCell && (
        <tr>
          <td colSpan={checks.length + 1} className={styles['evidence']}>
            <Experiments request={request} cell={openCell} texts={texts} />
          </td>
        </tr>
      )}
    </>
  );
}

function Experiments({ request, cell, texts }: { request: string; cell: WriteCell; texts: LogTexts }) {
  const { fault, weaknesses, retested = [] } = cell;
  const said = [...cell.said, ...retested.flatMap(({ reason }) => reason ?? [])];
  return (
    <section className="stack" aria-label={`${request}, ${t(`resilience.fault.${fault}`)}`}>
      <Fields>
        <Field name={t('resilience.writes.experiment')}>{t(`resilience.writes.hint.${fault}`)}</Field>
        {said.length > 0 && (
          <Field name={t('resilience.outcome')}>
            <p className={styles['sentence']}>{joinMessages(said, translate)}.</p>
          </Field>
        )}
        {[...weaknesses.entries()].map(([index, { when, said: seen, differences, runMs }]) => (
          <Fragment key={index}>
            <Field name={t('resilience.field.seen')}>
              <p>{translate(seen)}.</p>
              <Differences {...{ differences, runMs, texts }} />
            </Field>
            <Field name={t('resilience.field.when')}>{translate(when)}.</Field>
          </Fragment>
        ))}
      </Fields>
    </section>
  );
}
