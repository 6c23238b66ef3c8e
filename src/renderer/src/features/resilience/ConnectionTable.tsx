/**
 * The resilience report as a table, with a row per connection and a column per fault. Checkboxes select what to test,
 * and clicking a cell expands its details.
 */
import { Checkbox } from '@mantine/core';
import { IconAlertTriangle, IconCircleCheck, IconCircleDashed, IconCircleX, IconClockPlus } from 'virtual:icons';
import { useState } from 'react';
import { describeCell, type Cell, type CellState } from '#core/resilience/report/cell.ts';
import { FAULT_NAMES, type FaultName } from '#core/resilience/recording/events.ts';
import type { ResilienceProgress } from '#core/resilience/planning/progress.ts';
import { describeOrigins, type ConnectionRow } from '#core/resilience/report/report.ts';
import { edgeText } from '#core/resilience/edge.ts';
import { joinMessages } from '#core/resilience/report/texts.ts';
import { t, type MessageKey } from '../../messages/i18n.ts';
import type { Icon } from '../../ui/drawn-icon.tsx';
import table from '../../ui/table.module.css';
import { CellEvidence } from './CellEvidence.tsx';
import { toggleConnection, toggleFault, useResilience } from './resilience-store.ts';
import { translate, type ShownRow } from './resilience-view.ts';
import styles from './resilience.module.css';

const STATE_ICONS: Record<CellState, { Sign: Icon; tone: string }> = {
  fine: { Sign: IconCircleCheck, tone: 'ok' },
  slower: { Sign: IconClockPlus, tone: 'retry' },
  broken: { Sign: IconCircleX, tone: 'retry' },
  weak: { Sign: IconAlertTriangle, tone: 'error' },
  unclear: { Sign: IconCircleDashed, tone: 'unknown' },
};

/** `progress` is null unless a resilience test is running. While one is, the checkboxes are disabled. */
type RunProps = { progress: ResilienceProgress | null };

export function ConnectionTable({ rows, progress }: RunProps & { rows: readonly ShownRow[] }) {
  const faults = useResilience((resilience) => resilience.faults);
  const [openCellKey, setOpenCellKey] = useState<string | null>(null);
  return (
    <div className={table['across']}>
      <table className={`${table['table']} ${styles['report']}`} aria-label={t('page.resilience')}>
        <thead>
          <tr>
            <th>{t('resilience.connection')}</th>
            {FAULT_NAMES.map((fault) => (
              <th key={fault} title={t(`resilience.hint.${fault}`)}>
                <Checkbox
                  label={t(`resilience.fault.${fault}`)}
                  checked={(progress?.report?.faults ?? faults).includes(fault)}
                  disabled={progress !== null}
                  onChange={() => toggleFault(fault)}
                />
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ edge, row, untested }) => {
            const key = `${edge}:${(row ?? untested)?.port ?? ''}`;
            const openCell = row?.cells.find(({ fault }) => `${key} ${fault}` === openCellKey) ?? null;
            const toggle = (cell: Cell): void => setOpenCellKey(cell === openCell ? null : `${key} ${cell.fault}`);
            return <Connection key={key} {...{ edge, row, untested, shown: openCell, toggle, progress }} />;
          })}
        </tbody>
      </table>
    </div>
  );
}

/**
 * One connection's table row, followed by the details of `openCell`. `row` holds the results, or is null if the
 * connection was not tested; `untested` then gives the reason, if there is one.
 */
function Connection({
  edge,
  row,
  untested,
  shown: openCell,
  toggle,
  progress,
}: ShownRow & RunProps & { shown: Cell | null; toggle(cell: Cell): void }) {
  const isChosen = useResilience((resilience) => !resilience.skipped.has(edge));
  return (
    <>
      <tr>
        <th scope="row">
          <Checkbox
            label={<span className="mono">{edge}</span>}
            description={row && joinMessages(describeOrigins(row), translate)}
            checked={isChosen}
            disabled={progress !== null}
            onChange={() => toggleConnection(edge)}
          />
        </th>
        {row === null && (
          <td colSpan={FAULT_NAMES.length}>
            <Untested reason={untested && t(`resilience.untested.${untested.reason}` as MessageKey)} />
          </td>
        )}
        {row &&
          FAULT_NAMES.map((fault) => {
            const cell = row.cells.find((other) => other.fault === fault);
            if (cell === undefined)
              return (
                <td key={fault}>
                  <NoResult row={row} fault={fault} progress={progress} />
                </td>
              );
            return (
              <td key={fault} data-selected={cell === openCell}>
                <CellButton cell={cell} isOpen={cell === openCell} onClick={() => toggle(cell)} />
              </td>
            );
          })}
      </tr>
      {row && openCell && (
        <tr>
          <td colSpan={FAULT_NAMES.length + 1} className={styles['evidence']}>
            <CellEvidence cell={openCell} row={row} />
          </td>
        </tr>
      )}
    </>
  );
}

/**
 * Placeholder for a table cell that has no result. Shows whether its check is running, queued or not part of the run.
 */
function NoResult({ row, fault, progress }: RunProps & { row: ConnectionRow; fault: FaultName }) {
  if (!progress?.report?.faults.includes(fault)) return <Untested reason={null} />;
  const isRunning = progress.running?.some(
    (check) => check.fault === fault && edgeText(check) === edgeText(row) && check.port === row.port,
  );
  return (
    <span className={`${isRunning ? 'dotted' : 'dim'} ${styles['untested']}`} data-running={isRunning}>
      {t(isRunning ? 'resilience.testing' : 'resilience.queued')}
    </span>
  );
}

function Untested({ reason }: { reason: string | null }) {
  return (
    <span className={`dim ${styles['untested']}`}>
      {reason === null ? t('resilience.not-tested') : t('resilience.summary.untested' as MessageKey, { list: reason })}
    </span>
  );
}

function CellButton({ cell, isOpen, onClick }: { cell: Cell; isOpen: boolean; onClick(): void }) {
  const { Sign, tone } = STATE_ICONS[cell.state];
  const state = t(`resilience.state.${cell.state}`);
  return (
    <button type="button" className={styles['cell']} aria-expanded={isOpen} title={state} onClick={onClick}>
      <span className="outcome" data-tone={tone}>
        <Sign size={16} />
        <span className="visually-hidden">{state}: </span>
      </span>
      <span>{joinMessages(describeCell(cell), translate)}</span>
    </button>
  );
}
