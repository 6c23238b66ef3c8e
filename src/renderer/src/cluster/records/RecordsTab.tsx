/** Record list on the left, the selected record on the right. */
import { ActionIcon, Button, Menu } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useMemo, useState } from 'react';
import { IconDownload, IconPlus, IconRefresh, IconTrash, IconUpload } from 'virtual:icons';
import type { RecordSummary } from '#containers/cluster/protocol/records.ts';
import { formatElapsed, formatBytes, formatCount } from '#core/shared/format.ts';
import { withErrorNotice } from '../../shared/actions.ts';
import { failureText } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { NodeChips } from '../../shared/parts/NodeChip.tsx';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { RowButton, Table } from '../../shared/ui/Table.tsx';
import { EmptyState, Section } from '../../shared/ui/layout.tsx';
import { viewOf } from './Replicas.tsx';
import { ExportDialog } from './ExportDialog.tsx';
import { FilterFields } from './FilterFields.tsx';
import { ImportDialog } from './ImportDialog.tsx';
import { RecordPanel } from './RecordPanel.tsx';
import { NEW_RECORD, useUnsavedIds } from './record-drafts.ts';
import { addExampleRecords, deleteRecord } from './record-writes.ts';
import styles from './records.module.css';
import { isFiltered, useRecordList, type RecordFilter, type RecordList } from './use-records.ts';

/** Debounce delay for the filter inputs. */
const DEBOUNCE_MS = 200;

export function RecordsTab() {
  const [typed, setTyped] = useState<RecordFilter>({ prefix: '', search: '' });
  const [{ prefix, search }] = useDebouncedValue(typed, DEBOUNCE_MS);
  const filter = useMemo(() => ({ prefix, search: search.trim() }), [prefix, search]);
  const list = useRecordList(filter);
  const [shown, setShown] = useState<string | null>(null);
  const [dialog, setDialog] = useState<'export' | 'import' | null>(null);
  return (
    <div className={styles['browser']}>
      <div className={`row ${styles['tools']}`}>
        <FilterFields filter={typed} onChange={setTyped} />
        <ActionIcon aria-label={t('action.refresh')} onClick={list.refresh}>
          <IconRefresh size={15} />
        </ActionIcon>
        <Button className="push" leftSection={<IconPlus size={14} />} onClick={() => setShown(NEW_RECORD)}>
          {t('records.new')}
        </Button>
        <Button leftSection={<IconUpload size={14} />} onClick={() => setDialog('import')}>
          {t('records.import')}
        </Button>
        <Button leftSection={<IconDownload size={14} />} onClick={() => setDialog('export')}>
          {t('action.export')}
        </Button>
      </div>
      <Section
        title={t('records.list')}
        fill
        aside={
          <span className="row">
            <UnsavedEdits shown={shown} onShow={setShown} />
            <Count list={list} />
          </span>
        }
      >
        <EmptyList list={list} filter={filter} />
        <RecordTable
          records={list.records}
          chosen={shown}
          onChoose={setShown}
          onDelete={(key) => fireAndForget(deleteRecord(key))}
          onEnd={list.loadMore}
        />
        <ListError list={list} />
      </Section>
      {shown !== null && <RecordPanel key={shown} id={shown} onShow={setShown} onClose={() => setShown(null)} />}
      {dialog === 'export' && <ExportDialog filter={typed} onClose={() => setDialog(null)} />}
      {dialog === 'import' && <ImportDialog onClose={() => setDialog(null)} />}
    </div>
  );
}

function Count({ list: { records, hasMore, isLoaded, error } }: { list: RecordList }) {
  if (error !== null) return null;
  const loaded = formatCount(records.length);
  const count = hasMore
    ? t('records.loaded', { loaded })
    : t('field.counted', { what: t('page.records'), count: loaded });
  return <span className="num dim">{isLoaded ? count : t('request.busy')}</span>;
}

/** Leads back to the edits that are not on screen. */
function UnsavedEdits({ shown, onShow }: { shown: string | null; onShow: (id: string) => void }) {
  const ids = useUnsavedIds().filter((id) => id !== shown);
  if (ids.length === 0) return null;
  return (
    <Menu>
      <Menu.Target>
        <Button size="compact-xs">{t('records.unsaved', { count: ids.length })}</Button>
      </Menu.Target>
      <Menu.Dropdown>
        {ids.map((id) => (
          <Menu.Item key={id} onClick={() => onShow(id)}>
            {id === NEW_RECORD ? t('records.new') : id}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}

/** Below the rows, so that they stay in place when it comes and goes. */
function ListError({ list: { error } }: { list: RecordList }) {
  // The page's alert explains lost views.
  if (error === null || error.code === 'views-lost') return null;
  return (
    <p className="pad" role="alert">
      {failureText(error, 'headnode')}
    </p>
  );
}

function EmptyList({ list: { records, isLoaded, error }, filter }: { list: RecordList; filter: RecordFilter }) {
  const [isAdding, setAdding] = useState(false);
  const addExamples = async (): Promise<void> => {
    setAdding(true);
    await withErrorNotice(addExampleRecords);
    setAdding(false);
  };
  if (!isLoaded || error !== null || records.length > 0) return null;
  if (isFiltered(filter)) return <p className="pad dim">{t('records.no-match')}</p>;
  return (
    <EmptyState title={t('records.none')} text={t('records.none-text')}>
      <Button variant="filled" loading={isAdding} onClick={() => fireAndForget(addExamples())}>
        {t('records.add-examples')}
      </Button>
    </EmptyState>
  );
}

type Props = {
  records: readonly RecordSummary[];
  chosen: string | null;
  onChoose: (key: string) => void;
  onDelete: (key: string) => void;
  onEnd: () => void;
};

/** Virtualised table of records in key order. */
function RecordTable({ records, chosen, onChoose, onDelete, onEnd }: Props) {
  const nowMs = useNowMs(1_000);
  return (
    <Table
      label={t('records.list')}
      scroll="long"
      onEnd={onEnd}
      rows={records}
      keyOf={({ key }) => key}
      isChosen={({ key }) => key === chosen}
      columns={[
        {
          title: t('record.key'),
          wide: true,
          mono: true,
          cell: ({ key }) => (
            <RowButton title={key} aria-pressed={key === chosen} onClick={() => onChoose(key)}>
              {key}
            </RowButton>
          ),
        },
        { title: t('field.version'), num: true, className: styles['detail'], cell: ({ version }) => version },
        { title: t('field.size'), num: true, className: styles['detail'], cell: ({ size }) => formatBytes(size) },
        {
          title: t('records.type'),
          hideWhenNarrow: true,
          className: 'dim',
          cell: ({ contentType }) => <span title={contentType}>{contentType.split(';')[0]}</span>,
        },
        {
          title: t('record.replicas'),
          className: styles['chips'],
          cell: (record) => <ReplicaChips record={record} />,
        },
        {
          title: t('field.updated'),
          num: true,
          hideWhenNarrow: true,
          cell: ({ updatedAt }) => (
            <span title={updatedAt}>{t('age.ago', { age: formatElapsed(nowMs - Date.parse(updatedAt)) })}</span>
          ),
        },
        {
          title: <span className="visually-hidden">{t('field.actions')}</span>,
          cell: ({ key }) => (
            <ActionIcon size={22} aria-label={t('record.delete', { key })} onClick={() => onDelete(key)}>
              <IconTrash size={14} />
            </ActionIcon>
          ),
        },
      ]}
    />
  );
}

/** The journal reports a new replica set before the list is fetched again. */
function ReplicaChips({ record: { key, replicas } }: { record: RecordSummary }) {
  const view = useCluster(({ views }) => viewOf(key, views));
  const marks = { [view?.primary ?? '']: t('shards.state.primary') };
  return <NodeChips nodes={view?.members ?? replicas} label={t('record.replicas')} marks={marks} />;
}
