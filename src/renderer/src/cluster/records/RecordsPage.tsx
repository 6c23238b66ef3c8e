/** Records page: the stored records, and the store's shards and replication state. */
import { Button, Group, SegmentedControl, Tooltip } from '@mantine/core';
import { useCallback, useState } from 'react';
import type { RecoveryResponse } from '#protocol/control.ts';
import { underReplicationOf } from '#core/shared/state/recovery.ts';
import { formatElapsed, formatBytes, formatCount } from '#core/shared/format.ts';
import { callPanel } from '../../shared/actions.ts';
import { getClient } from '../../shared/bridge.ts';
import { failureText } from '../../shared/messages/describe-error.ts';
import { useFetched } from '../../shared/parts/use-fetched.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { showRecordsTab, useNavigation } from '../../shared/stores/navigation-store.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { gaugeOf, useSampled } from '../../shared/stores/samples-store.ts';
import { CheckboxField } from '../../shared/ui/fields.tsx';
import { Dialog, Page } from '../../shared/ui/layout.tsx';
import { RecordsTab } from './RecordsTab.tsx';
import { ShardsTab } from './ShardsTab.tsx';

export function RecordsPage() {
  const tab = useNavigation(({ recordsTab }) => recordsTab);
  return (
    <Page title={t('page.records')} text={t('records.text')} aside={<Total />}>
      <div className="row wide-gap">
        <SegmentedControl
          aria-label={t('records.tabs')}
          value={tab}
          onChange={showRecordsTab}
          data={[
            { value: 'records', label: t('records.tab-records') },
            { value: 'shards', label: t('records.tab-shards') },
          ]}
        />
        <StoreState />
      </div>
      <StoreAlerts />
      {tab === 'records' ? <RecordsTab /> : <ShardsTab />}
    </Page>
  );
}

function Total() {
  const isAvailable = useCluster(({ monitors, store }) => monitors.headnode && store.status?.state !== 'views-lost');
  const records = useSampled(() => gaugeOf('headnode', 'records'));
  const bytes = useSampled(() => gaugeOf('headnode', 'record_bytes'));
  if (!isAvailable || records === undefined || bytes === undefined) return null;
  return (
    <p className="num push">
      {t('records.total', { count: records, records: formatCount(records), bytes: formatBytes(bytes) })}
    </p>
  );
}

/** Status line: the consistency mode, and whether any shard is under-replicated. */
function StoreState() {
  const status = useCluster(({ store }) => store.status);
  return (
    <div className="row small" role="status">
      {status === null ? (
        <span className="dim">{t('store.unknown')}</span>
      ) : (
        <>
          <Tooltip label={t(`store.${status.mode}-hint`)} multiline w={320}>
            <span className="hinted outcome" data-tone={status.mode === 'eventual' ? 'retry' : undefined} tabIndex={0}>
              {t(`store.${status.mode}`)}
            </span>
          </Tooltip>
          {status.state === 'serving' && <ReplicationStatus />}
          <HeadnodeDisconnected />
        </>
      )}
    </div>
  );
}

function ReplicationStatus() {
  const snapshot = useCluster((now) => now);
  const { nodes, store } = snapshot;
  const underReplication = underReplicationOf(snapshot);
  if (underReplication === null || store.settings === null || underReplication.shards === 0) return null;
  const { underReplicated, shards, lost } = underReplication;
  // `replicas` is the replication factor, and `minInSync` the number of replicas that a shard needs to accept writes.
  const { replicas, minInSync } = store.settings;
  const hasOneDatanode = minInSync === 1 && nodes.filter(({ role }) => role === 'datanode').length === 1 && lost === 0;
  const isFullyReplicated = underReplicated === 0;
  const replicationTone = isFullyReplicated ? 'ok' : 'retry';
  const replicationText = isFullyReplicated
    ? t('store.whole', { shards, replicas })
    : t('store.short', { short: underReplicated, shards, replicas });
  return (
    <span className="dotted" data-tone={lost > 0 ? 'error' : replicationTone}>
      {hasOneDatanode ? t('store.single') : replicationText}
    </span>
  );
}

/** Warns that the figures are stale while the headnode is disconnected. */
function HeadnodeDisconnected() {
  const nowMs = useNowMs(1_000);
  const isConnected = useCluster(({ monitors }) => monitors.headnode);
  const sinceMs = useCluster(({ nodes }) => nodes.find(({ node }) => node === 'headnode')?.sinceMs);
  if (isConnected || sinceMs === undefined) return null;
  return (
    <span className="dotted" data-tone="retry">
      {t('store.headnode-down', { age: formatElapsed(nowMs - sinceMs) })}
    </span>
  );
}

/**
 * Shows the most serious of three problems: the shard assignments (views) are lost, a shard has no replica left, or a
 * forced recovery may have lost data. The first two need an operator, so they come with a recovery button.
 */
function StoreAlerts() {
  const status = useCluster(({ store }) => store.status);
  const rebuilt = useCluster(({ store }) => store.rebuilt);
  const lostShardCount = useCluster(({ views }) => views.filter(({ members }) => members.length === 0).length);
  const [open, setOpen] = useState(false);
  const areViewsLost = status?.state === 'views-lost';
  const wasRebuiltUnsafely = rebuilt !== null && rebuilt.by === 'unsafe-recovery';
  const needsRecovery = areViewsLost || lostShardCount > 0;
  if (!needsRecovery && !wasRebuiltUnsafely) return null;
  return (
    <div className="alert row between" role="alert" data-tone={needsRecovery ? 'error' : 'retry'}>
      {areViewsLost && (
        <div>
          <strong>{t('store.lost-title')}</strong>
          <p>{t('store.lost-text', { nodes: status.waitingFor.join(', ') || '–' })}</p>
        </div>
      )}
      {!areViewsLost && lostShardCount > 0 && (
        <div>
          <strong>{t('store.shards-gone', { count: lostShardCount })}</strong>
          <p>{t('store.shards-gone-text')}</p>
        </div>
      )}
      {!needsRecovery && wasRebuiltUnsafely && (
        <p>{t('store.rebuilt-doubt', { doubtful: rebuilt.doubtful.length, lost: rebuilt.lost.length })}</p>
      )}
      {needsRecovery && (
        <Button color="red" variant="outline" onClick={() => setOpen(true)}>
          {areViewsLost ? t('store.recover') : t('store.begin-anew')}
        </Button>
      )}
      {open && <RecoveryDialog mustEmpty={!areViewsLost} onClose={() => setOpen(false)} />}
    </div>
  );
}

/**
 * Dialog that previews and confirms the recovery of the record store. Set `mustEmpty` if the shard assignments are
 * intact. Recovery then has only one option: to replace lost shards (those with no replica left) with empty ones.
 */
function RecoveryDialog({ mustEmpty, onClose }: { mustEmpty: boolean; onClose: () => void }) {
  const readPreview = useCallback(
    () => getClient().call('store.recover', { empty: mustEmpty, preview: true }),
    [mustEmpty],
  );
  const { value: preview, error } = useFetched(readPreview);
  // Whether recovery replaces lost shards (those with no replica left) with empty ones.
  const [empty, setEmpty] = useState(mustEmpty);
  const [understood, setUnderstood] = useState(false);
  const [busy, setBusy] = useState(false);
  const recover = async (): Promise<void> => {
    setBusy(true);
    const done = await callPanel('store.recover', { empty, preview: false });
    setBusy(false);
    if (done) onClose();
  };
  const lost = preview?.lost.length ?? 0;
  return (
    <Dialog opened onClose={onClose} size={520} title={t('recover.title')}>
      <p>{t('recover.text')}</p>
      {error && (
        <p className="outcome" role="alert" data-tone="error">
          {failureText(error, 'headnode')}
        </p>
      )}
      {preview && <RecoveryPreview preview={preview} />}
      {lost > 0 && !mustEmpty && (
        <CheckboxField mb="sm" label={t('recover.empty')} checked={empty} onChange={setEmpty} />
      )}
      <CheckboxField label={t('recover.confirm')} checked={understood} onChange={setUnderstood} />
      <Group mt="lg" gap="sm" justify="flex-end">
        <Button data-autofocus onClick={onClose}>
          {t('action.cancel')}
        </Button>
        <Button
          variant="filled"
          color="red"
          disabled={!understood || preview === undefined || error !== null}
          loading={busy}
          onClick={() => fireAndForget(recover())}
        >
          {t('recover.do')}
        </Button>
      </Group>
    </Dialog>
  );
}

/** A `doubtful` shard is rebuilt from only some of its replicas, so acknowledged writes may be missing from it. */
function RecoveryPreview({ preview: { shards, doubtful, lost } }: { preview: RecoveryResponse }) {
  return (
    <ul className="bullets">
      <li>{t('recover.certain', { count: shards - doubtful.length - lost.length, shards })}</li>
      {doubtful.length > 0 && <li>{t('recover.doubtful', { count: doubtful.length })}</li>}
      {lost.length > 0 && <li>{t('recover.lost', { count: lost.length })}</li>}
    </ul>
  );
}
