/** Dialog for importing records from a file, with a preview and per-row results. */
import { Button, Group, Progress, Select } from '@mantine/core';
import { useMemo, useRef, useState } from 'react';
import { toOrreryError, type OrreryError } from '#protocol/errors.ts';
import {
  decodeText,
  detectEncoding,
  FILE_ENCODINGS,
  isWorkbook,
  sampleOf,
  type FileEncoding,
} from '#core/shared/input/file-encoding.ts';
import { readRecordFile, type ImportRow } from '#core/cluster/records/record-import.ts';
import { formatBytes, formatCount } from '#core/shared/format.ts';
import { getClient } from '../../shared/bridge.ts';
import { t } from '../messages/i18n.ts';
import { OpenFile } from '../../shared/parts/buttons.tsx';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { Outcome } from '../../shared/ui/StateText.tsx';
import { Table } from '../../shared/ui/Table.tsx';
import { CheckboxField } from '../../shared/ui/fields.tsx';
import { Dialog } from '../../shared/ui/layout.tsx';
import { recordsChanged } from './record-writes.ts';
import styles from './records.module.css';
import { importRows, type RowOutcome } from './transfer.ts';

/** The message of `unprocessable` speaks of a request's body, so only its reason applies to a file. */
const reasonOf = ({ code, details, message }: OrreryError): string =>
  code === 'unprocessable' ? String(details['reason']) : message.replace(/\.$/, '');

const FILE_BYTES_MAX = 64 * 1024 * 1024;
/** Number of keys whose current version the preview looks up. */
const VERSION_LOOKUPS_MAX = 100;

type Outcomes = ReadonlyMap<ImportRow, RowOutcome>;
type ParsedFile = { name: string; rows: ImportRow[]; ignored: string[]; versions: Versions };
type ImportRun = { status: 'running' | 'over'; outcomes: Outcomes };
type ImportState = {
  chosen?: ParsedFile;
  failed?: string;
  run?: ImportRun;
  /** Set if the file's encoding could not be detected, so the user must choose it. */
  encodingGuess?: { file: File; encoding: FileEncoding; sample: string };
};

/**
 * Hook that holds the selected import file and each row's outcome, with functions to choose a file and to start or stop
 * the import.
 */
function useImport() {
  const [state, setState] = useState<ImportState>({});
  const update = (change: ImportState): void => setState((previous) => ({ ...previous, ...change }));
  const controllerRef = useRef<AbortController | null>(null);
  const choose = async (file: File, chosenEncoding?: FileEncoding): Promise<void> => {
    setState({});
    if (file.size > FILE_BYTES_MAX) {
      update({ failed: t('import.large-file', { bytes: formatBytes(file.size), limit: formatBytes(FILE_BYTES_MAX) }) });
      return;
    }
    try {
      const bytes = new Uint8Array(await file.arrayBuffer());
      if (isWorkbook(bytes)) {
        update({ failed: t('import.workbook') });
        return;
      }
      const { encoding, isCertain } = detectEncoding(bytes);
      const used = chosenEncoding ?? encoding;
      const text = decodeText(bytes, used);
      if (!isCertain) update({ encodingGuess: { file, encoding: used, sample: sampleOf(text) } });
      const { rows, ignored } = readRecordFile(text, /^\s*[[{]/.test(text) ? 'json' : 'csv');
      update({ chosen: { name: file.name, rows, ignored, versions: await versionsOf(rows) } });
    } catch (error) {
      update({ failed: t('import.unreadable', { reason: reasonOf(toOrreryError(error, 'headnode')) }) });
    }
  };
  const write = async (rows: readonly ImportRow[]): Promise<void> => {
    const controller = new AbortController();
    controllerRef.current = controller;
    let outcomes: Outcomes = new Map();
    update({ run: { status: 'running', outcomes } });
    const onProgress = (latest: Outcomes): void =>
      update({ run: { status: 'running', outcomes: (outcomes = latest) } });
    await importRows(getClient(), rows, onProgress, controller.signal);
    recordsChanged();
    update({ run: { status: 'over', outcomes } });
  };
  return { ...state, choose, write, stop: () => controllerRef.current?.abort() };
}

/** Import dialog: previews the rows of the chosen file, imports them, and shows each row's result. */
export function ImportDialog({ onClose }: { onClose: () => void }) {
  const { chosen, failed, run, encodingGuess, choose, write, stop } = useImport();
  const close = (): void => {
    stop();
    onClose();
  };
  const validCount = chosen?.rows.filter(({ record }) => record !== null).length ?? 0;
  return (
    <Dialog opened onClose={close} size={900} title={t('import.title')}>
      <p>{t('import.text')}</p>
      {failed !== undefined && (
        <p className="outcome" role="alert" data-tone="error">
          {failed}
        </p>
      )}
      {encodingGuess && (
        <Select
          label={t('import.encoding')}
          description={t('import.encoding-hint', { sample: encodingGuess.sample })}
          data={[...FILE_ENCODINGS]}
          value={encodingGuess.encoding}
          disabled={run !== undefined}
          onChange={(value) => value && fireAndForget(choose(encodingGuess.file, value))}
        />
      )}
      {chosen && <Preview chosen={chosen} run={run} validCount={validCount} />}
      <Group mt="lg" gap="sm" justify="flex-end">
        <OpenFile
          accept=".csv,.json,text/csv,application/json"
          disabled={run?.status === 'running'}
          onOpen={(file) => fireAndForget(choose(file))}
        >
          {t('import.choose')}
        </OpenFile>
        {run?.status === 'running' ? (
          <Button onClick={stop}>{t('action.cancel')}</Button>
        ) : (
          <Button onClick={close}>{t('action.close')}</Button>
        )}
        {chosen && run?.status !== 'over' && (
          <Button
            variant="filled"
            disabled={validCount === 0}
            loading={run?.status === 'running'}
            onClick={() => fireAndForget(write(chosen.rows))}
          >
            {t('import.do', { count: validCount, rows: formatCount(validCount) })}
          </Button>
        )}
      </Group>
    </Dialog>
  );
}

/** Fetches the current versions of the first `VERSION_LOOKUPS_MAX` keys. */
async function versionsOf(rows: readonly ImportRow[]): Promise<Versions> {
  const first = rows.filter(({ record }) => record !== null).slice(0, VERSION_LOOKUPS_MAX);
  if (first.length === 0) return new Map();
  const versions = await getClient().call('records.versions', { keys: first.map(({ key }) => key) });
  return new Map(first.map((row, at) => [row.key, versions[at] ?? null]));
}

type PreviewProps = { chosen: ParsedFile; run: ImportRun | undefined; validCount: number };

function Preview({ chosen: { name, rows, ignored, versions }, run, validCount }: PreviewProps) {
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
      {ignored.length > 0 && <p className="small dim">{t('import.ignored', { names: ignored.join(', ') })}</p>}
      {run?.status === 'running' && (
        <Progress
          mb="xs"
          value={(100 * run.outcomes.size) / Math.max(1, validCount)}
          aria-label={t('import.progress', { done: run.outcomes.size, all: validCount })}
        />
      )}
      <div className="section" style={{ height: 340 }}>
        <ImportTable
          label={t(run ? 'import.results' : 'import.preview')}
          rows={shown}
          versions={versions}
          outcomes={outcomes ?? null}
        />
      </div>
    </>
  );
}

function isWritten(row: ImportRow, outcomes: Outcomes): boolean {
  const status = outcomes.get(row)?.status;
  return status === 'created' || status === 'replaced';
}

function countsOf(rows: readonly ImportRow[], outcomes: Outcomes) {
  const counts = { written: 0, refused: 0, unknown: 0, waiting: 0 };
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
          cell: ({ sample }) => sample,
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

function describeRow(row: ImportRow, { versions, outcomes }: ImportTableProps): RowStatus {
  if (row.error) {
    return { status: 'refused', text: t('import.refused', { reason: reasonOf(row.error) }) };
  }
  if (outcomes !== null) {
    const { status, ...outcomeFields }: RowOutcome = outcomes.get(row) ?? { status: 'waiting' };
    return { status, text: t(`import.${status}`, outcomeFields) };
  }
  const plan = describePlannedWrite(versions.get(row.key));
  // Warn if the row was edited after export.
  return row.isChanged
    ? { status: 'edited', text: `${plan}; ${t('import.changed')}` }
    : { status: 'write', text: plan };
}

/** `version` is the stored record's version: null if there is no such record, undefined if it was not looked up. */
function describePlannedWrite(version: number | null | undefined): string {
  if (version === undefined) return t('import.write');
  return version === null ? t('import.create') : t('import.replace', { version });
}
