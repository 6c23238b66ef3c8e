/**
 * The "What happened?" dialog, which shows the sequence diagram of a node's failure. New steps appear while the cluster
 * is still reacting.
 */
import { Select } from '@mantine/core';
import { useMemo, useState } from 'react';
import { useStore } from 'zustand';
import { shardOf } from '#containers/cluster/algorithms/rendezvous.ts';
import { underReplicationOf } from '#core/shared/state/recovery.ts';
import { findFailure, shardRecoveriesOf, type ShardRecovery } from '#core/shared/sequence/node-failure.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { t } from '../messages/i18n.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { failureSequence, summarizeFailure } from './failure-sequence.ts';
import { SequenceDialog } from '../../shared/features/sequence/SequenceDialog.tsx';
import { useEventsAround } from './use-events-around.ts';
import {
  closeWhatHappened,
  whatHappenedStore,
  type FailureQuery,
} from '../../shared/features/sequence/what-happened.ts';

export function WhatHappenedDialog() {
  const query = useStore(whatHappenedStore);
  return query === null ? null : <FailureDialog key={`${query.node} ${query.atMs}`} {...query} />;
}

function FailureDialog({ node, atMs }: FailureQuery) {
  const snapshot = useCluster((now) => now);
  // Keep the initial time, because the node's `sinceMs` changes when it restarts.
  const [diedAtMs] = useState(atMs ?? snapshot.nodes.find((other) => other.node === node)?.sinceMs ?? null);
  const events = useEventsAround(diedAtMs);
  const failure = useMemo(() => (events === null ? null : findFailure(events, node, atMs)), [events, node, atMs]);
  const shards = useMemo(() => (failure === null ? [] : shardRecoveriesOf(failure)), [failure]);
  const [chosenShard, setChosenShard] = useState<number | null>(null);
  const followed = shards.find(({ shard }) => shard === chosenShard) ?? defaultShard(shards, snapshot);
  const runtime = runtimeName(snapshot.engine);
  const delayMs = snapshot.store.settings?.rereplicationDelayMs ?? null;
  const lacksSpare = (underReplicationOf(snapshot)?.replicasWithoutNode ?? 0) > 0;
  const sequence = useMemo(
    () => failure && failureSequence(failure, { runtime, delayMs, lacksSpare, shards, followed }),
    [failure, runtime, delayMs, lacksSpare, shards, followed],
  );
  const placeholder = t(events === null ? 'outage.loading' : 'outage.not-recorded', { node });
  const shardNumbers = [...new Set(shards.map(({ shard }) => shard))].toSorted((a, b) => a - b);
  return (
    <SequenceDialog
      title={t('outage.title', { node })}
      summary={failure === null ? placeholder : summarizeFailure(failure, shards)}
      sequence={sequence}
      fileName={`what-happened-${node}`}
      onClose={closeWhatHappened}
      controls={
        followed !== undefined && (
          <Select
            aria-label={t('outage.follow-shard')}
            title={t('outage.follow-shard')}
            w={120}
            value={String(followed.shard)}
            data={shardNumbers.map((shard) => ({ value: String(shard), label: t('outage.shard', { shard }) }))}
            onChange={(value) => setChosenShard(Number(value))}
          />
        )
      }
    />
  );
}

/**
 * Returns the shard whose repair is drawn by default. Prefers the shard of the user's most recent write, among the
 * failed node's shards. Otherwise picks the earliest transferred shard, preferring one that holds records.
 */
function defaultShard(
  shards: readonly ShardRecovery[],
  { requests, views }: ClusterSnapshot,
): ShardRecovery | undefined {
  const [usersShard] = requests
    .filter(({ kind, outcome }) => kind === 'record-put' && outcome === 'ok' && views.length > 0)
    .flatMap(({ subject }) => shards.filter(({ shard }) => shard === shardOf(subject, views.length)));
  const startSeqOf = ({ starts }: ShardRecovery): number => starts[0]?.seq ?? Number.MAX_SAFE_INTEGER;
  const byStart = shards.toSorted((a, b) => startSeqOf(a) - startSeqOf(b));
  return usersShard ?? byStart.find(({ finish }) => finish !== undefined && finish.payload.records > 0) ?? byStart[0];
}

/**
 * Returns the runtime's display name, taken from the start of the engine's title: "Docker 28.5" gives "Docker". When
 * nodes run as plain processes, the name is "Orrery".
 */
const runtimeName = (engine: ClusterSnapshot['engine']): string =>
  /^(?:Docker|Podman|Kubernetes)/.exec(engine?.title ?? '')?.[0] ?? (engine?.name === 'process' ? 'Orrery' : 'Runtime');
