/**
 * Grid with a column per shard and a row per datanode, then a row that counts each shard's missing replicas. A `joiner`
 * is a datanode that is receiving a new replica. Uses a roving tabindex with arrow key navigation.
 */
import { memo, useCallback, useMemo, useState, type KeyboardEvent } from 'react';
import type { CellState, ShardColumn, ShardGrid, ShardRow } from '#core/cluster/records/shard-grid.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { t } from '../messages/i18n.ts';
import { describeReason } from '../../shared/parts/describe-event.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { selectNodes } from '../../shared/stores/selection-store.ts';
import styles from './records.module.css';

type CellPosition = { row: number; column: number };
const LEGEND: readonly CellState[] = ['primary', 'secondary', 'joiner', 'missing'];
const STEPS: Record<string, [row: number, column: number]> = {
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
  ArrowLeft: [0, -1],
  ArrowRight: [0, 1],
};

export function ShardMatrix({ grid }: { grid: ShardGrid }) {
  const { columns, rows } = grid;
  const [active, setActive] = useState<CellPosition>({ row: 0, column: 0 });
  const [hasActiveCell, setHasActiveCell] = useState(false);
  const point = useCallback((row: number, column: number): void => {
    setActive({ row, column });
    setHasActiveCell(true);
  }, []);
  const onArrowKey = (event: KeyboardEvent<HTMLDivElement>): void => {
    const next = stepFrom(active, event.key, rows.length + 1, columns.length);
    if (next === null) return;
    event.preventDefault();
    point(next.row, next.column);
    event.currentTarget.querySelector<HTMLElement>(`[data-at="${next.row}.${next.column}"]`)?.focus();
  };
  const style = useMemo(
    () => ({ gridTemplateColumns: `96px repeat(${columns.length}, minmax(9px, 1fr))` }),
    [columns.length],
  );
  return (
    <>
      <div className="scrolled pad">
        <div className={styles['grid']} role="grid" aria-label={t('shards.grid')} style={style} onKeyDown={onArrowKey}>
          {rows.map((row, at) => (
            <NodeRow key={row.node} row={row} at={at} active={active.row === at ? active.column : -1} onPoint={point} />
          ))}
          <MissingRow
            columns={columns}
            at={rows.length}
            active={active.row === rows.length ? active.column : -1}
            onPoint={point}
          />
        </div>
      </div>
      <div className="row between pad small">
        <Readout column={hasActiveCell ? columns[active.column] : undefined} />
        <span className="legend push">
          {LEGEND.map((state) => (
            <span key={state}>
              <i className={styles['cell']} style={{ width: 18 }} data-state={state} />
              {t(`shards.state.${state}`)}
            </span>
          ))}
        </span>
      </div>
    </>
  );
}

function stepFrom({ row, column }: CellPosition, key: string, rows: number, columns: number): CellPosition | null {
  if (key === 'Home') return { row, column: 0 };
  if (key === 'End') return { row, column: columns - 1 };
  const step = STEPS[key];
  if (step === undefined) return null;
  const clamp = (value: number, count: number): number => Math.max(0, Math.min(count - 1, value));
  return { row: clamp(row + step[0], rows), column: clamp(column + step[1], columns) };
}

/** `at` is the row's index. `active` is the column of the active cell, or -1 if that cell is in another row. */
type RowPosition = { at: number; active: number; onPoint: (row: number, column: number) => void };

/** Attributes that make a cell reachable by pointer and keyboard. */
const cellAt = ({ at, active, onPoint }: RowPosition, column: number) => ({
  role: 'gridcell',
  'data-at': `${at}.${column}`,
  tabIndex: active === column ? 0 : -1,
  onMouseEnter: () => onPoint(at, column),
  onFocus: () => onPoint(at, column),
});

const NodeRow = memo(function NodeRow({ row, ...position }: RowPosition & { row: ShardRow }) {
  return (
    <div role="row" className={styles['gridRow']} data-away={row.isAway}>
      <span role="rowheader">
        <button type="button" className="mono" onClick={() => selectNodes([row.node])}>
          {row.node}
        </button>
      </span>
      {row.cells.map(({ shard, state }, column) => (
        <div
          key={shard}
          {...cellAt(position, column)}
          className={styles['cell']}
          data-state={state}
          aria-label={t('shards.cell', { node: row.node, shard, state: t(`shards.state.${state}`) })}
        />
      ))}
    </div>
  );
});

const MissingRow = memo(function MissingRow({ columns, ...position }: RowPosition & { columns: ShardColumn[] }) {
  return (
    <div role="row" className={styles['gridRow']}>
      <span role="rowheader" className="mono dim">
        {t('shards.missing')}
      </span>
      {columns.map(({ view: { shard }, missing, isWritable }, column) => (
        <div
          key={shard}
          {...cellAt(position, column)}
          className={styles['missing']}
          data-tone={missing === 0 ? 'none' : isWritable ? 'short' : 'closed'}
          aria-label={t('shards.cell-missing', { shard, missing })}
        >
          {missing === 0 ? '' : missing}
        </div>
      ))}
    </div>
  );
});

/** Describes the shard under the pointer or focus. */
function Readout({ column }: { column: ShardColumn | undefined }) {
  const nowMs = useNowMs(1_000);
  if (column === undefined) return <p className="dim">{t('shards.readout-hint')}</p>;
  const { view, joiners, missing, sinceMs, lostReason } = column;
  const { shard, epoch, primary, members } = view;
  const secondaries = members.filter((node) => node !== primary).join(', ') || '–';
  const parts = [t('shards.readout', { shard, epoch, primary: primary ?? '–', others: secondaries })];
  if (joiners.length > 0) parts.push(t('shards.readout-joiner', { nodes: joiners.join(', ') }));
  if (missing > 0) {
    const age = sinceMs === null ? t('outcome.unknown') : formatElapsed(nowMs - sinceMs);
    const reason = lostReason === null ? t('outcome.unknown') : describeReason(lostReason);
    parts.push(t('shards.readout-short', { missing, age, reason }));
  }
  return (
    <p className="mono" data-testid="shard-readout">
      {parts.join(' · ')}
    </p>
  );
}
