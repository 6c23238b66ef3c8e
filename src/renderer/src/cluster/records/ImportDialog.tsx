/** Dialog for importing records from a file, with a preview and per-row results. */
import { Button, Group } from '@mantine/core';
import { ensureString } from 'ensure-string';
import { useMemo, useRef, useState } from 'react';
import type { CsvLayout } from '#core/cluster/records/csv-table.ts';
import { defaultColumns, type ColumnChoice } from '#core/cluster/records/import-columns.ts';
import { readImportTable, rejectWorkbook, type ImportTable } from '#core/cluster/records/import-table.ts';
import { namesKeyAndValue } from '#core/cluster/records/record-fields.ts';
import { recordsOf, type ImportRow } from '#core/cluster/records/record-import.ts';
import { formatBytes, formatCount } from '#core/shared/format.ts';
import { getClient } from '../../shared/bridge.ts';
import { t } from '../messages/i18n.ts';
import { OpenFile } from '../../shared/parts/buttons.tsx';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { CheckboxField } from '../../shared/ui/fields.tsx';
import { Dialog } from '../../shared/ui/layout.tsx';
import { ColumnFields, EncodingField, LayoutFields } from './ImportOptions.tsx';
import { ImportPreview, reasonOf, type ImportRun } from './ImportPreview.tsx';
import styles from './records.module.css';
import { importRows, type ReplacesUntil } from './transfer.ts';

const FILE_BYTES_MAX = 64 * 1024 * 1024;

/** A file, with the user's corrections of how it is read. */
type Source = {
  name: string;
  savedAtMs: number;
  bytes: Uint8Array;
  decoding: { encoding?: string };
  layout: Partial<CsvLayout>;
};
type ImportState = { source?: Source; table?: ImportTable; columns?: ColumnChoice; failed?: string };

function stateOf(source: Source, earlier: ImportState = {}): ImportState {
  try {
    rejectWorkbook(source.bytes);
    const table = readImportTable(ensureString(source.bytes, source.decoding), source.layout);
    const hasSameColumns = JSON.stringify(earlier.table?.columns) === JSON.stringify(table.columns);
    return { source, table, columns: (hasSameColumns && earlier.columns) || defaultColumns(table) };
  } catch (error) {
    return { source, failed: t('import.unreadable', { reason: reasonOf(error) }) };
  }
}

async function stateOfFile(file: File): Promise<ImportState> {
  if (file.size > FILE_BYTES_MAX) {
    return { failed: t('import.large-file', { bytes: formatBytes(file.size), limit: formatBytes(FILE_BYTES_MAX) }) };
  }
  const bytes = new Uint8Array(await file.arrayBuffer());
  return stateOf({ name: file.name, savedAtMs: file.lastModified, bytes, decoding: {}, layout: {} });
}

function useImportRun() {
  const [run, setRun] = useState<ImportRun>();
  const controllerRef = useRef<AbortController | null>(null);
  /** The outcomes of other rows stay. */
  const write = async (rows: readonly ImportRow[], replacesUntil: ReplacesUntil): Promise<void> => {
    const controller = new AbortController();
    controllerRef.current = controller;
    const earlier = run?.outcomes ?? [];
    let outcomes: ImportRun['outcomes'] = new Map(earlier);
    setRun({ status: 'running', outcomes });
    const onProgress = (latest: typeof outcomes): void =>
      setRun({ status: 'running', outcomes: (outcomes = new Map([...earlier, ...latest])) });
    await importRows(getClient(), { rows, replacesUntil }, onProgress, controller.signal);
    setRun({ status: 'over', outcomes });
  };
  return { run, write, stop: () => controllerRef.current?.abort(), reset: () => setRun(undefined) };
}

export function ImportDialog({ onClose }: { onClose: () => void }) {
  const [state, setState] = useState<ImportState>({});
  const { source, table, columns, failed } = state;
  const [keepsExisting, setKeepsExisting] = useState(false);
  const { run, write, stop, reset } = useImportRun();
  const file = useMemo(() => table && columns && recordsOf(table, columns), [table, columns]);
  const choose = async (chosen: File): Promise<void> => {
    setState(await stateOfFile(chosen));
    reset();
  };
  const close = (): void => {
    stop();
    onClose();
  };
  const isRunning = run?.status === 'running';
  const validCount = file?.rows.filter(({ record }) => record !== null).length ?? 0;
  const replacesUntil: ReplacesUntil = ({ updatedAt }) =>
    keepsExisting ? 0 : (updatedAt === null ? source?.savedAtMs : Date.parse(updatedAt)) || 0;
  return (
    <Dialog opened onClose={close} closeOnClickOutside={source === undefined} size={900} title={t('import.title')}>
      <p>{t('import.text')}</p>
      {run === undefined && <Options state={state} onChange={setState} />}
      {run === undefined && table && table.rows.length > 0 && !namesKeyAndValue(table.columns) && (
        <p className="outcome small" role="alert" data-tone="retry">
          {t('import.check-columns')}
        </p>
      )}
      {failed !== undefined && (
        <p className="outcome" role="alert" data-tone="error">
          {failed}
        </p>
      )}
      {source && table && file && (
        <ImportPreview name={source.name} skipped={table.skipped} {...{ file, run, validCount, keepsExisting }} />
      )}
      {run?.status === 'over' && !keepsExisting && (
        <NewerRecords run={run} onReplace={(rows) => fireAndForget(write(rows, () => null))} />
      )}
      <Group mt="lg" gap="sm" justify="flex-end">
        {file && run === undefined && (
          <CheckboxField
            mr="auto"
            label={t('import.keep-existing')}
            checked={keepsExisting}
            onChange={setKeepsExisting}
          />
        )}
        <OpenFile
          accept=".csv,.tsv,.txt,.json,text/csv,application/json"
          disabled={isRunning}
          onOpen={(chosen) => fireAndForget(choose(chosen))}
        >
          {t('import.choose')}
        </OpenFile>
        <Button onClick={isRunning ? stop : close}>{t(isRunning ? 'action.cancel' : 'action.close')}</Button>
        {file && (
          <Button
            variant="filled"
            disabled={validCount === 0 || run?.status === 'over'}
            loading={isRunning}
            onClick={() => fireAndForget(write(file.rows, replacesUntil))}
          >
            {t('import.do', { count: validCount, rows: formatCount(validCount) })}
          </Button>
        )}
      </Group>
    </Dialog>
  );
}

/** Asks whether to replace the records that were written after the file. */
function NewerRecords({ run, onReplace }: { run: ImportRun; onReplace: (rows: ImportRow[]) => void }) {
  const rows = [...run.outcomes].flatMap(([row, { status }]) => (status === 'kept' ? row : []));
  if (rows.length === 0) return null;
  return (
    <div className="alert row between" role="alert" data-tone="retry">
      {t('import.newer', { count: rows.length })}
      <Button color="red" variant="outline" onClick={() => onReplace(rows)}>
        {t('import.replace-newer', { count: rows.length })}
      </Button>
    </div>
  );
}

function Options({ state, onChange }: { state: ImportState; onChange: (state: ImportState) => void }) {
  const { source, table, columns } = state;
  if (source === undefined) return null;
  const reread = (change: Partial<Source>): void => onChange(stateOf({ ...source, ...change }, state));
  return (
    <div className={styles['options']}>
      {table && columns && (
        <ColumnFields table={table} choice={columns} onChange={(choice) => onChange({ ...state, columns: choice })} />
      )}
      <EncodingField {...source.decoding} onChange={(decoding) => reread({ decoding })} />
      {table?.layout !== null && (
        <LayoutFields
          layout={table?.layout ?? source.layout}
          head={table?.head ?? []}
          onChange={(change) => reread({ layout: { ...source.layout, ...change } })}
        />
      )}
    </div>
  );
}
