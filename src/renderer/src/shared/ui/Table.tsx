/** Generic table, defined by its columns. */
import { useEffect, type ComponentProps, type Key, type MouseEvent, type ReactNode } from 'react';
import styles from './table.module.css';
import { useVisibleRows } from './visible-rows.ts';

export type Column<Row> = {
  title: ReactNode;
  /** Tooltip of the header. */
  hint?: string;
  /** Numeric column, aligned to the right. */
  num?: boolean;
  /** Fills the remaining width. Its text wraps, or is truncated in a `long` table. */
  wide?: boolean;
  /** Hidden when the table is narrow. */
  hideWhenNarrow?: boolean;
  mono?: boolean;
  className?: string | undefined;
  cell: (row: Row) => ReactNode;
};

type Props<Row> = {
  label: string;
  columns: readonly Column<Row>[];
  rows: readonly Row[];
  keyOf: (row: Row) => Key;
  isChosen?: (row: Row) => boolean;
  /** If true, rows are not clickable. */
  isPlain?: boolean;
  /** `long`: fills its container and is virtualised. `short`: fits its rows, up to a maximum height. */
  scroll?: 'long' | 'short';
  /** Called when the last row of a `long` table becomes visible, to load more. */
  onEnd?: () => void;
  /** Text shown instead of an empty table. */
  none?: string;
};

export function Table<Row>({ label, columns, rows, keyOf, isChosen, isPlain, scroll, onEnd, none }: Props<Row>) {
  if (none !== undefined && rows.length === 0) return <p className="pad dim">{none}</p>;
  const head = (
    <tr>
      {columns.map(({ title, hint, num, wide, hideWhenNarrow, className }, at) => (
        <th key={at} title={hint} data-num={num} data-wide={wide} data-spare={hideWhenNarrow} className={className}>
          {title}
        </th>
      ))}
    </tr>
  );
  const rowOf = (row: Row) => {
    const cells = columns.map(({ num, wide, hideWhenNarrow, mono, className, cell }, at) => (
      <td
        key={at}
        data-num={num}
        data-wide={wide}
        data-spare={hideWhenNarrow}
        className={mono ? `mono ${className ?? ''}` : className}
        onMouseEnter={wide ? showTruncatedText : undefined}
      >
        {cell(row)}
      </td>
    ));
    if (isPlain) return <tr key={keyOf(row)}>{cells}</tr>;
    return (
      <ClickableRow key={keyOf(row)} isChosen={isChosen?.(row)}>
        {cells}
      </ClickableRow>
    );
  };
  if (scroll === 'long')
    return <VirtualTable label={label} columns={columns.length} head={head} rows={rows} row={rowOf} onEnd={onEnd} />;
  const table = (
    <table className={styles['table']} aria-label={label}>
      <thead>{head}</thead>
      <tbody>{rows.map(rowOf)}</tbody>
    </table>
  );
  if (scroll === undefined) return <div className={styles['across']}>{table}</div>;
  return (
    <div className="scrolled" tabIndex={0} role="group" aria-label={label}>
      {table}
    </div>
  );
}

/** Shows truncated cell text as a tooltip. */
export function showTruncatedText({ currentTarget: cell }: MouseEvent<HTMLTableCellElement>): void {
  cell.title = cell.scrollWidth > cell.clientWidth ? (cell.textContent ?? '') : '';
}

/** Link-style button that opens a row's details. */
export function RowButton(props: ComponentProps<'button'>) {
  return <button type="button" className={styles['linkish']} {...props} />;
}

type LongProps<Row> = {
  label: string;
  head: ReactNode;
  rows: readonly Row[];
  columns: number;
  row: (row: Row) => ReactNode;
  /** Called when the last row becomes visible, to load more. */
  onEnd?: (() => void) | undefined;
};

/** Virtualised table. `columns` is the number of header cells. */
function VirtualTable<Row>({ label, head, rows, columns, row, onEnd }: LongProps<Row>) {
  const { first, end, before, after, isMeasured, scroller } = useVisibleRows(rows.length);
  const isAtEnd = rows.length > 0 && isMeasured && end === rows.length;
  useEffect(() => {
    if (isAtEnd) onEnd?.();
  }, [isAtEnd, rows.length, onEnd]);
  return (
    <div {...scroller} className={styles['scroll']} tabIndex={0} role="group" aria-label={label}>
      <table className={styles['table']} aria-label={label} aria-rowcount={rows.length + 1}>
        <thead hidden={rows.length === 0}>{head}</thead>
        <tbody>
          <Gap height={before} columns={columns} />
          {rows.slice(first, end).map(row)}
          <Gap height={after} columns={columns} />
        </tbody>
      </table>
    </div>
  );
}

function Gap({ height, columns }: { height: number; columns: number }) {
  if (height === 0) return null;
  return (
    <tr aria-hidden="true">
      <td colSpan={columns} style={{ height, padding: 0, border: 0 }} />
    </tr>
  );
}

/** A row that forwards clicks to its first button. */
export function ClickableRow({ isChosen, children }: { isChosen?: boolean | undefined; children: ReactNode }) {
  return (
    <tr data-clickable data-selected={isChosen} onClick={openRow}>
      {children}
    </tr>
  );
}

function openRow({ target, currentTarget }: MouseEvent<HTMLTableRowElement>): void {
  const isControl = target instanceof Element && target.closest('button, a, input, label') !== null;
  // Open the row, unless the click was on a control or ended a text selection.
  if (!isControl && getSelection()?.isCollapsed !== false) currentTarget.querySelector('button')?.click();
}
