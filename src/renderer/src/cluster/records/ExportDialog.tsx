/** Dialog for exporting records to a file. */
import { Button, Group, Progress, SegmentedControl } from '@mantine/core';
import { useRef, useState } from 'react';
import { FILE_FORMATS, type FileFormat } from '#core/cluster/records/record-file.ts';
import { formatBytes, formatCount } from '#core/shared/format.ts';
import { getClient } from '../../shared/bridge.ts';
import { failureText } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { saveFileAndWait } from '../../shared/save-file.ts';
import { gaugeOf } from '../../shared/stores/samples-store.ts';
import { Dialog } from '../../shared/ui/layout.tsx';
import { FilterFields } from './FilterFields.tsx';
import { exportRecords, type ExportProgress } from './transfer.ts';
import { isFiltered, type RecordFilter } from './use-records.ts';

type ExportRun = {
  status: 'idle' | 'running' | 'done' | 'cancelled' | 'failed';
  progress: ExportProgress;
  text?: string;
};
const IDLE: ExportRun = { status: 'idle', progress: { records: 0, bytes: 0 } };

/** Excel takes its separator from the system's region, as the browser does its decimal mark. */
const localCsv = (): FileFormat => ((0.5).toLocaleString(navigator.language).includes(',') ? 'csv-semicolon' : 'csv');

function fileNameOf({ prefix, search }: RecordFilter, format: FileFormat): string {
  const words = `${prefix} ${search}`.match(/[\p{L}\p{N}]+/gu) ?? ['records'];
  return `${words.join('-').slice(0, 60)}.${format === 'json' ? 'json' : 'csv'}`;
}

export function ExportDialog({ filter: listFilter, onClose }: { filter: RecordFilter; onClose: () => void }) {
  const [typed, setTyped] = useState(listFilter);
  const [format, setFormat] = useState(localCsv);
  const [state, setState] = useState(IDLE);
  const controllerRef = useRef<AbortController | null>(null);
  const filter = { ...typed, search: typed.search.trim() };
  const name = fileNameOf(filter, format);
  const run = async (): Promise<void> => {
    const controller = new AbortController();
    controllerRef.current = controller;
    setState({ ...IDLE, status: 'running' });
    const onProgress = (progress: ExportProgress): void => setState({ status: 'running', progress });
    try {
      const file = await exportRecords(getClient(), { filter, format }, onProgress, controller.signal);
      const isSaved = file !== null && (await saveFileAndWait(name, file));
      setState(({ progress }) => ({ status: isSaved ? 'done' : 'cancelled', progress }));
    } catch (error) {
      setState(({ progress }) => ({ status: 'failed', progress, text: failureText(error, 'headnode') }));
    }
  };
  const resetting =
    <T,>(set: (value: T) => void) =>
    (value: T): void => {
      set(value);
      setState(IDLE);
    };
  const isRunning = state.status === 'running';
  const close = (): void => {
    controllerRef.current?.abort();
    onClose();
  };
  return (
    <Dialog opened onClose={close} size={520} title={t('export.title')}>
      <p>{t('export.text')}</p>
      <div className="stack">
        <div className="row">
          <FilterFields filter={typed} disabled={isRunning} onChange={resetting(setTyped)} />
        </div>
        <SegmentedControl
          aria-label={t('export.format')}
          value={format}
          disabled={isRunning}
          onChange={resetting(setFormat)}
          data={FILE_FORMATS.map((value) => ({ value, label: t(`export.as-${value}`) }))}
        />
      </div>
      <ExportStatus state={state} name={name} isFullExport={!isFiltered(filter)} />
      <Group mt="lg" gap="sm" justify="flex-end">
        {isRunning ? (
          <Button onClick={() => controllerRef.current?.abort()}>{t('action.cancel')}</Button>
        ) : (
          <Button onClick={close}>{t('action.close')}</Button>
        )}
        <Button variant="filled" loading={isRunning} onClick={() => fireAndForget(run())}>
          {t('action.export')}
        </Button>
      </Group>
    </Dialog>
  );
}

type ExportStatusProps = { state: ExportRun; name: string; isFullExport: boolean };

/**
 * Shows an export's progress or result. Only a full export gets a progress bar, because the number of records that
 * match a filter is unknown.
 */
function ExportStatus({ state: { status, progress, text }, name, isFullExport }: ExportStatusProps) {
  const all = isFullExport ? gaugeOf('headnode', 'records') : undefined;
  const values = {
    count: progress.records,
    done: formatCount(progress.records),
    bytes: formatBytes(progress.bytes),
    name,
  };
  return (
    <div className="stack" style={{ minHeight: 40, paddingTop: 12 }} role="status">
      {status === 'running' && all !== undefined && all > 0 && (
        <Progress value={Math.min(100, (100 * progress.records) / all)} aria-label={t('export.progress', values)} />
      )}
      {status === 'running' && <p className="num">{t('export.progress', values)}</p>}
      {status === 'done' && <p>{t('export.done', values)}</p>}
      {status === 'cancelled' && <p>{t('export.cancelled', values)}</p>}
      {status === 'failed' && (
        <p className="outcome" data-tone="error">
          {text}
        </p>
      )}
    </div>
  );
}
