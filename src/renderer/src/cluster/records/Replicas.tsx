/** Lists the replicas of a record or shard, and verifies them on request. */
import { Button } from '@mantine/core';
import { useState } from 'react';
import { shardOf } from '#containers/cluster/algorithms/rendezvous.ts';
import type { ShardView } from '#protocol/stream.ts';
import type { ReplicaVerdict, VerifyResponse, VerifyBody } from '#protocol/control.ts';
import type { RecordContent } from '#contract/inputs.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { callPanel } from '../../shared/actions.ts';
import { t } from '../messages/i18n.ts';
import { NodeChip } from '../../shared/parts/NodeChip.tsx';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { Outcome } from '../../shared/ui/StateText.tsx';
import { Table } from '../../shared/ui/Table.tsx';
import styles from './records.module.css';

/** A row of the replica table. `state` is null until the replica has been verified. */
type Replica = Pick<ReplicaVerdict, 'node' | 'isPrimary' | 'version' | 'checksum' | 'corruptKeys'> & {
  state: ReplicaVerdict['state'] | null;
};

/** Table of the datanodes that hold a record's replicas, with a button to verify them. */
export function Replicas({ record }: { record: RecordContent }) {
  const view = useCluster(({ views }) => viewOf(record.key, views));
  const { verification, busy, verify } = useVerify({ key: record.key }, `${record.version} ${view?.epoch}`);
  const replicas: Replica[] = verification?.isCurrent
    ? verification.copies
    : (view?.members ?? record.replicas).map((node) => ({ node, isPrimary: node === view?.primary, ...UNCHECKED }));
  return (
    <div className="stack">
      <div className="row between">
        <h3>{t('replicas.title')}</h3>
        <Button loading={busy} onClick={verify}>
          {t('replicas.verify')}
        </Button>
      </div>
      <div className={styles['replicas']}>
        <Table
          label={t('replicas.title')}
          isPlain
          rows={replicas}
          keyOf={({ node }) => node}
          columns={[
            { title: t('field.node'), cell: (replica) => <ReplicaNode replica={replica} /> },
            { title: t('field.state'), cell: (copy) => <ReplicaState copy={copy} /> },
            { title: t('field.version'), num: true, cell: ({ version }) => version ?? '–' },
            { title: t('replicas.checksum'), num: true, cell: ({ checksum }) => checksum ?? '–' },
          ]}
        />
      </div>
      <Verdict verification={verification} />
    </div>
  );
}

function ReplicaNode({ replica: { node, isPrimary } }: { replica: Replica }) {
  return (
    <>
      <NodeChip node={node} />
      <div className="dim">{t(`shards.state.${isPrimary ? 'primary' : 'secondary'}`)}</div>
    </>
  );
}

/** The current view of a key's shard. */
export const viewOf = (key: string, views: readonly ShardView[]): ShardView | undefined =>
  views[shardOf(key, views.length)];

const UNCHECKED = { version: null, checksum: null, state: null, corruptKeys: [] };

/** `isCurrent` is false once the data or the replica set has changed. */
type Verification = VerifyResponse & { isCurrent: boolean };

/** Checks the replicas of a record or shard on request. `basis` identifies what a check is made on. */
export function useVerify(subject: VerifyBody, basis: string) {
  const run = useCluster((snapshot) => snapshot.run);
  const [last, setLast] = useState<{ run: string | null; basis: string; response: VerifyResponse } | null>(null);
  const [busy, setBusy] = useState(false);
  const runVerify = async (): Promise<void> => {
    setBusy(true);
    const response = await callPanel('store.verify', subject);
    setBusy(false);
    if (response !== undefined) setLast({ run, basis, response });
  };
  const verification: Verification | null =
    last?.run === run ? { ...last.response, isCurrent: last.basis === basis } : null;
  return { verification, busy, verify: () => fireAndForget(runVerify()) };
}

export function Verdict({ verification }: { verification: Verification | null }) {
  const nowMs = useNowMs(1_000);
  // A failed check stays: it makes the headnode replace the replica, often before the user has read it.
  if (verification === null || (verification.isSound && !verification.isCurrent)) return <span role="status" />;
  const { isSound, isCurrent, copies, checkedAtMs } = verification;
  const faults = copies.flatMap(({ node, state }) =>
    state === 'ok' ? [] : `${node} (${t(`replica.state.${state}`)})`,
  );
  const unsound = isCurrent ? t('replicas.unsound') : t('replicas.was-unsound', { faults: faults.join(', ') });
  return (
    <Outcome role="status" status={isSound}>
      {isSound ? t('replicas.sound', { count: copies.length }) : unsound}{' '}
      <span className="dim">{t('age.checked', { age: formatElapsed(nowMs - checkedAtMs) })}</span>
    </Outcome>
  );
}

function ReplicaState({ copy: { state, corruptKeys } }: { copy: Replica }) {
  const keys = corruptKeys.length === 0 ? undefined : t('replicas.corrupt-keys', { keys: corruptKeys.join(', ') });
  return (
    <Outcome status={state ?? 'unchecked'} title={keys}>
      {state === null ? t('replicas.unchecked') : t(`replica.state.${state}`)}
    </Outcome>
  );
}
