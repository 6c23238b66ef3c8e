/** The rows of an import, with what will be or was written. */
import { Progress } from '@mantine/core';
import { useCallback, useMemo, useState } from 'react';
import { toOrreryError } from '#protocol/errors.ts';
import type { CsvRow } from '#core/cluster/records/csv-table.ts';
import { ImportError } from '#core/cluster/records/import-error.ts';
import type { ImportRow, RecordFile } from '#core/cluster/records/record-import.ts';
import { formatBytes, formatCount } from '#core/shared/format.ts';
import { getClient } from '../../shared/bridge.ts';
import { describeFailure } from '../../shared/messages/describe-error.ts';
import { useFetched } from '../../shared/parts/use-fetched.ts';
import { Outcome } from '../../shared/ui/StateText.tsx';
import { Table } from '../../shared/ui/Table.tsx';
import { CheckboxField } from '../../shared/ui/fields.tsx';
import { t } from '../messages/i18n.ts';
import styles from './records.module.css';
import type { RowOutcome } from './transfer.ts';

/** Number of keys whose current version the preview looks up. */
const VERSION_LOOKUPS_MAX = 100;

type Outcomes = ReadonlyMap<ImportRow, RowOutcome>;
export type ImportRun = { status: 'running' | 'over'; outcomes: Outcomes };

/** Why a file or row cannot be imported, without a full stop. */
export function reasonOf(error: unknown): string {
  if (error instanceof ImportError) return t(`import.problem.${error.problem}`, error.values);
  return describeFailure(toOrreryError(error, 'Orrery')).what.replace(/\.$/, '');
}

/** Fetches the current versions of the first `VERSION_LOOKUPS_MAX` keys. */
async function versionsOf(rows: readonly ImportRow[]): Promise<Versions> {
  const first = rows.filter(({ record }) => record !== null).slice(0, VERSION_LOOKUPS_MAX);
  if (first.length === 0) return new Map();
  const versions = await getClient().call('records.versions', { keys: first.map(({ key }) => key) });
  return new Map(first.map((row, at) => [row.key, versions[at] ?? null]));
}

type PreviewProps = {
  name: string;
  file: RecordFile;
  skipped: readonly CsvRow[];
  run: ImportRun | undefined;
  validCount: number;
  keepsExisting: boolean;
};

export function ImportPreview(props: PreviewProps) {
  const { name, file, skipped, run, validCount, keepsExisting } = props;
  const { rows, ignored } = file;
  const lookUp = useCallback(() => versionsOf(rows), [rows]);
  const { value: versions = new Map() } = useFetched(run === undefined ? lookUp : null);
  // Filter for rows that need attention. Before the import, these are the edited or invalid rows. Once it has started,
  // they are the rows that have not been written.
  const [isFiltered, setFiltered] = useState(false);
  const outcomes = run?.outcomes;
  const hasStarted = run !== undefined;
  const areSomeVersionsUnknown = versions.size > 0 && versions.size < validCount;
  // `isChanged` marks a row that was edited after it was exported.
  const editedCount = useMemo(() => rows.filter(({ isChanged }) => isChanged).length, [rows]);
  const shown = useMemo(() => {
    if (!isFiltered) return rows;
    return outcomes === undefined
      ? rows.filter(({ isChanged, record }) => isChanged || record === null)
      : rows.filter((row) => !isWritten(row, outcomes));
  }, [rows, outcomes, isFiltered]);
  return (
    <>
      <div className="row small" role="status">
        <span className="mono">{name}</span>
        <span>{t('import.counts', { good: formatCount(validCount), bad: formatCount(rows.length - validCount) })}</span>
        {!hasStarted && areSomeVersionsUnknown && (
          <span className="dim">{t('import.looked', { count: versions.size })}</span>
        )}
        {run?.status === 'running' && (
          <span className="num">{t('import.progress', { done: run.outcomes.size, all: formatCount(validCount) })}</span>
        )}
        {run?.status === 'over' && <strong>{t('import.done', countsOf(rows, run.outcomes))}</strong>}
        {!hasStarted && editedCount > 0 && (
          <strong>{t('import.counts-changed', { count: editedCount, rows: formatCount(editedCount) })}</strong>
        )}
        {(hasStarted || editedCount > 0) && (
          <CheckboxField
            size="xs"
            label={t(hasStarted ? 'import.only-refused' : 'import.only-changed')}
            checked={isFiltered}
            onChange={setFiltered}
          />
        )}
      </div>
      {skipped.length > 0 && <SkippedLines rows={skipped} />}
      {ignored.length > 0 && <p className="small dim">{t('import.ignored', { names: ignored.join(', ') })}</p>}
      {run?.status === 'running' && (
        <Progress
          mb="xs"
          value={(100 * run.outcomes.size) / Math.max(1, validCount)}
          aria-label={t('import.progress', { done: run.outcomes.size, all: validCount })}
        />
      )}
      <div className={`section ${styles['preview']}`}>
        <ImportTable
          label={t(run ? 'import.results' : 'import.preview')}
          rows={shown}
          versions={versions}
          keepsExisting={keepsExisting}
          outcomes={outcomes ?? null}
        />
      </div>
    </>
  );
}

function SkippedLines({ rows }: { rows: readonly CsvRow[] }) {
  return (
    <div className={`small outcome ${styles['skipped']}`} data-tone="retry" role="note">
      {rows.map(({ line, cells }) => (
        <p key={line}>{t('import.skipped', { line, text: cells.filter(Boolean).join(', ') })}</p>
      ))}
    </div>
  );
}

function isWritten(row: ImportRow, outcomes: Outcomes): boolean {
  const status = outcomes.get(row)?.status;
  return status === 'created' || status === 'replaced';
}

function countsOf(rows: readonly ImportRow[], outcomes: Outcomes) {
  const counts = { written: 0, kept: 0, refused: 0, unknown: 0, waiting: 0 };
  for (const row of rows) {
    const status = row.record === null ? 'refused' : (outcomes.get(row)?.status ?? 'waiting');
    counts[status === 'created' || status === 'replaced' ? 'written' : status] += 1;
  }
  return counts;
}

/**
 * Each record's current version by key, or null if the record does not exist. A key that was not looked up has no
 * entry.
 */
type Versions = ReadonlyMap<string, number | null>;

type ImportTableProps = {
  label: string;
  rows: readonly ImportRow[];
  versions: Versions;
  keepsExisting: boolean;
  /** The result of writing each row; null until the import starts. */
  outcomes: ReadonlyMap<ImportRow, RowOutcome> | null;
};

/** The file's rows with their predicted or actual outcomes. */
function ImportTable(props: ImportTableProps) {
  const { label, rows, outcomes } = props;
  return (
    <Table
      label={label}
      scroll="long"
      isPlain
      rows={rows}
      keyOf={({ line }) => line}
      columns={[
        { title: t('import.line'), num: true, cell: ({ line }) => line },
        {
          title: t('record.key'),
          mono: true,
          wide: true,
          cell: ({ key }) => key,
        },
        { title: t('records.type'), className: 'dim', cell: ({ contentType }) => contentType.split(';')[0] },
        {
          title: t('field.size'),
          num: true,
          cell: ({ record, bytes }) => (record === null ? '–' : formatBytes(bytes)),
        },
        {
          title: t('record.value'),
          mono: true,
          wide: true,
          cell: ({ sample }) => <span className={styles['sample']}>{sample.replaceAll(/[\r\n]+/g, ' ')}</span>,
        },
        {
          title: t(outcomes === null ? 'import.would' : 'field.outcome'),
          className: styles['action'],
          cell: (row) => {
            const { status, text } = describeRow(row, props);
            return (
              <Outcome title={text} status={status}>
                {text}
              </Outcome>
            );
          },
        },
      ]}
    />
  );
}

/** An import row's status. Before the import it is `refused` (invalid), `edited` (changed since export) or `write`. */
type RowStatus = { status: RowOutcome['status'] | 'write' | 'edited'; text: string };

function describeRow(row: ImportRow, { versions, outcomes, keepsExisting }: ImportTableProps): RowStatus {
  if (row.error) {
    return { status: 'refused', text: t('import.refused', { reason: reasonOf(row.error) }) };
  }
  if (outcomes !== null) {
    const { status, ...outcomeFields }: RowOutcome = outcomes.get(row) ?? { status: 'waiting' };
    return { status, text: t(`import.${status}`, outcomeFields) };
  }
  const plan = describePlannedWrite(versions.get(row.key), keepsExisting);
  // Warn if the row was edited after export.
  return row.isChanged
    ? { status: 'edited', text: `${plan}; ${t('import.changed')}` }
    : { status: 'write', text: plan };
}

/** `version` is the stored record's version: null if there is no such record, undefined if it was not looked up. */
function describePlannedWrite(version: number | null | undefined, keepsExisting: boolean): string {
  if (version === undefined) return t('import.write');
  return version === null ? t('import.create') : t(keepsExisting ? 'import.keep' : 'import.replace', { version });
}
