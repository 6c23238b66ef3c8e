/** Record list on the left, the selected record on the right. */
import { ActionIcon, Button, CloseButton } from '@mantine/core';
import { useCallback, useEffect, useRef, useState } from 'react';
import { IconDownload, IconPlus, IconRefresh, IconTrash, IconUpload } from 'virtual:icons';
import { toOrreryError } from '#protocol/errors.ts';
import type { RecordSummary } from '#containers/cluster/protocol/records.ts';
import type { RecordContent } from '#contract/inputs.ts';
import { formatElapsed, formatBytes, formatCount } from '#core/shared/format.ts';
import { withErrorNotice } from '../../shared/actions.ts';
import { getClient } from '../../shared/bridge.ts';
import { failureText } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { NodeChips } from '../../shared/parts/NodeChip.tsx';
import { fireAndForget, onSingleClick } from '../../shared/event-handlers.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { useRecordsVersion } from '../../shared/stores/requests-store.ts';
import { RowButton, Table } from '../../shared/ui/Table.tsx';
import { TextBox } from '../../shared/ui/fields.tsx';
import { EmptyState, Section } from '../../shared/ui/layout.tsx';
import { primaryOf } from './Replicas.tsx';
import { ExportDialog } from './ExportDialog.tsx';
import { ImportDialog } from './ImportDialog.tsx';
import { RecordPanel, type RecordSelection } from './RecordPanel.tsx';
import { addExampleRecords, deleteRecord, restoreRecord } from './record-writes.ts';

export function RecordsTab() {
  const [query, setQuery] = useState<RecordQuery>({ prefix: '', contains: '' });
  const [shown, setShown] = useState<RecordSelection | null>(null);
  const [dialog, setDialog] = useState<'export' | 'import' | null>(null);
  const listing = useRecords(query);
  const [deleted, setDeleted] = useState<Deleted | null>(null);
  const remove = async (key: string): Promise<void> => {
    const content = await withErrorNotice(() => deleteRecord(key));
    if (content) setDeleted({ text: t('records.deleted', { key, version: content.version }), content });
  };
  return (
    <div className="detailed">
      <Section
        title={t('records.list')}
        fill
        aside={
          <span className="row">
            <Count listing={listing} />
            <Button leftSection={<IconPlus size={14} />} onClick={() => setShown({ key: null })}>
              {t('records.new')}
            </Button>
            <Button leftSection={<IconUpload size={14} />} onClick={() => setDialog('import')}>
              {t('records.import')}
            </Button>
            <Button leftSection={<IconDownload size={14} />} onClick={() => setDialog('export')}>
              {t('action.export')}
            </Button>
          </span>
        }
      >
        <Filters query={query} onChange={setQuery} refresh={listing.refresh} />
        {deleted && <DeletedBar deleted={deleted} onChange={setDeleted} />}
        <ListMessage listing={listing} query={query} />
        <RecordTable
          records={listing.records}
          chosen={shown?.key ?? null}
          onChoose={(key) => setShown({ key })}
          onDelete={(key) => fireAndForget(remove(key))}
          onEnd={listing.more}
        />
      </Section>
      {shown !== null && (
        <RecordPanel key={shown.key ?? ''} shown={shown} onShow={setShown} onClose={() => setShown(null)} />
      )}
      {dialog === 'export' && <ExportDialog prefix={query.prefix} onClose={() => setDialog(null)} />}
      {dialog === 'import' && <ImportDialog onClose={() => setDialog(null)} />}
    </div>
  );
}

type Records = ReturnType<typeof useRecords>;

function Count({ listing: { records, next, loaded: isLoaded, failed } }: { listing: Records }) {
  if (!isLoaded || failed !== null) return null;
  const loaded = formatCount(records.length);
  return (
    <span className="num dim">
      {next === null ? t('field.counted', { what: t('page.records'), count: loaded }) : t('records.loaded', { loaded })}
    </span>
  );
}

/** The last deletion. `content` is the record that Undo restores, or null once it has been restored. */
type Deleted = { text: string; content: RecordContent | null };

/** Offers to undo the last deletion, until it is dismissed or another record is deleted. */
function DeletedBar({ deleted, onChange }: { deleted: Deleted; onChange: (deleted: Deleted | null) => void }) {
  const { text, content } = deleted;
  const undo = async (deletedRecord: RecordContent): Promise<void> => {
    const { key } = deletedRecord;
    try {
      onChange({ text: t('records.restored', { key, version: await restoreRecord(deletedRecord) }), content: null });
    } catch (error) {
      const reason = toOrreryError(error, 'headnode').message;
      onChange({ text: t('records.not-restored', { key, reason }), content });
    }
  };
  return (
    <p className="row toolbar" role="status">
      <span>{text}</span>
      {content && <Button onClick={() => fireAndForget(undo(content))}>{t('records.undo')}</Button>}
      <CloseButton size="sm" aria-label={t('action.close')} onClick={() => onChange(null)} />
    </p>
  );
}

/** The list's error or empty-state message. */
function ListMessage({ listing, query }: { listing: Records; query: RecordQuery }) {
  const { records, failed, loaded, serves } = listing;
  // Show no message while the store is unavailable, because the page's alert banner already explains the outage.
  if (!serves) return null;
  if (failed !== null) {
    return (
      <p className="pad" role="alert">
        {failed}
      </p>
    );
  }
  if (!loaded || records.length > 0) return null;
  const isFiltered = query.prefix !== '' || query.contains !== '';
  if (isFiltered) return <p className="pad dim">{t('records.no-match')}</p>;
  return (
    <EmptyState title={t('records.none')} text={t('records.none-text')}>
      <Button variant="filled" onClick={onSingleClick(() => withErrorNotice(addExampleRecords))}>
        {t('records.add-examples')}
      </Button>
    </EmptyState>
  );
}

type FilterProps = { query: RecordQuery; onChange: (query: RecordQuery) => void; refresh: () => void };

function Filters({ query, onChange, refresh }: FilterProps) {
  return (
    <div className="row toolbar">
      <TextBox
        w={180}
        inside={t('records.prefix')}
        value={query.prefix}
        onChange={(prefix) => onChange({ ...query, prefix })}
      />
      <TextBox
        w={200}
        inside={t('records.find')}
        value={query.contains}
        onChange={(contains) => onChange({ ...query, contains })}
      />
      <ActionIcon className="push" aria-label={t('action.refresh')} onClick={refresh}>
        <IconRefresh size={15} />
      </ActionIcon>
    </div>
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
  const views = useCluster((snapshot) => snapshot.views);
  const marksOf = (key: string) => ({ [primaryOf(key, views) ?? '']: t('shards.state.primary') });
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
        { title: t('field.version'), num: true, cell: ({ version }) => version },
        { title: t('field.size'), num: true, cell: ({ size }) => formatBytes(size) },
        {
          title: t('records.type'),
          hideWhenNarrow: true,
          className: 'dim',
          cell: ({ contentType }) => <span title={contentType}>{contentType.split(';')[0]}</span>,
        },
        {
          title: t('record.replicas'),
          cell: ({ key, replicas }) => <NodeChips nodes={replicas} label={t('record.replicas')} marks={marksOf(key)} />,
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

const PAGE_SIZE = 500;
/** Debounce delay for the filter inputs. */
const DEBOUNCE_MS = 200;

type Listing = {
  records: readonly RecordSummary[];
  /** Cursor of the next page; null at the end. */
  next: string | null;
  failed: string | null;
  loaded: boolean;
};
const EMPTY_LISTING: Listing = { records: [], next: null, failed: null, loaded: false };

type RecordQuery = {
  prefix: string;
  /** List only keys that contain this text. */
  contains: string;
};

/**
 * Loads the records that match a query, page by page. `more` appends the next page, and `serves` is false while the
 * store is unavailable.
 */
function useRecords({ prefix, contains }: RecordQuery) {
  const [listing, setListing] = useState(EMPTY_LISTING);
  const version = useRecordsVersion();
  /**
   * False while the store cannot serve requests because it has lost its shard assignments (views). The list reloads
   * when this value changes.
   */
  const isStoreAvailable = useCluster(({ store }) => store.status?.state !== 'views-lost');
  /** Request counter, used to discard stale responses. */
  const latestRequest = useRef(0);
  const busy = useRef(false);
  const read = useCallback(
    async (after: string | null, loadedRecords: readonly RecordSummary[]): Promise<void> => {
      const requestId = (latestRequest.current += 1);
      busy.current = true;
      try {
        const response = await getClient().call('records.list', { prefix, contains, after, limit: PAGE_SIZE });
        if (requestId !== latestRequest.current) return;
        const records = [...loadedRecords, ...response.records];
        setListing({ records, next: response.next, failed: null, loaded: true });
      } catch (error) {
        if (requestId !== latestRequest.current) return;
        setListing((previous) => ({ ...previous, failed: failureText(error, 'headnode'), loaded: true }));
      } finally {
        if (requestId === latestRequest.current) busy.current = false;
      }
    },
    [prefix, contains],
  );
  useEffect(() => {
    const timer = setTimeout(() => fireAndForget(read(null, [])), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [read, version, isStoreAvailable]);
  const { records, next } = listing;
  const more = useCallback(() => {
    if (next !== null && !busy.current) fireAndForget(read(next, records));
  }, [read, next, records]);
  return { ...listing, more, refresh: () => fireAndForget(read(null, [])), serves: isStoreAvailable };
}
