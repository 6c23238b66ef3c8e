/** Lists the replicas of a record or shard, and verifies them on request. */
import { Button } from '@mantine/core';
import { useState } from 'react';
import { shardOf } from '#containers/cluster/algorithms/rendezvous.ts';
import type { ShardView } from '#protocol/stream.ts';
import type { ReplicaVerdict, VerifyResponse, VerifyBody } from '#protocol/control.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { callPanel } from '../../shared/actions.ts';
import { t } from '../messages/i18n.ts';
import { NodeChip } from '../../shared/parts/NodeChip.tsx';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { Outcome } from '../../shared/ui/StateText.tsx';
import { Table } from '../../shared/ui/Table.tsx';

type Props = { subject: VerifyBody; nodes: readonly string[] };

/** A row of the replica table. `state` is null until the replica has been verified. */
type Replica = Pick<ReplicaVerdict, 'node' | 'isPrimary' | 'version' | 'checksum' | 'corruptKeys'> & {
  state: ReplicaVerdict['state'] | null;
};

/** Table of the datanodes that hold a record's replicas, with a button to verify them. */
export function Replicas({ subject, nodes }: Props) {
  const views = useCluster((snapshot) => snapshot.views);
  const primary = primaryOf('key' in subject ? subject.key : '', views);
  const { answer, busy, verify } = useVerify(subject);
  const replicas: Replica[] =
    answer?.copies ?? nodes.map((node) => ({ node, isPrimary: node === primary, ...UNCHECKED }));
  return (
    <div className="stack">
      <div className="row between">
        <h3>{t('replicas.title')}</h3>
        <Verdict answer={answer} />
        <Button loading={busy} onClick={verify}>
          {t('replicas.verify')}
        </Button>
      </div>
      <Table
        label={t('replicas.title')}
        isPlain
        rows={replicas}
        keyOf={({ node }) => node}
        columns={[
          { title: t('field.node'), cell: ({ node }) => <NodeChip node={node} /> },
          { title: t('field.role'), cell: ({ isPrimary }) => t(`shards.state.${isPrimary ? 'primary' : 'secondary'}`) },
          { title: t('field.state'), cell: (copy) => <ReplicaState copy={copy} /> },
          { title: t('field.version'), num: true, cell: ({ version }) => version ?? '–' },
          { title: t('replicas.checksum'), num: true, cell: ({ checksum }) => checksum ?? '–' },
        ]}
      />
    </div>
  );
}

/** The current primary of a key's shard. */
export const primaryOf = (key: string, views: readonly ShardView[]): string | null =>
  views[shardOf(key, views.length)]?.primary ?? null;

const UNCHECKED = { version: null, checksum: null, state: null, corruptKeys: [] };

/**
 * Hook that checks the replicas of a record or shard when `verify` is called, and keeps the latest result in `answer`.
 */
export function useVerify(subject: VerifyBody) {
  const [answer, setAnswer] = useState<VerifyResponse | null>(null);
  const [busy, setBusy] = useState(false);
  const runVerify = async (): Promise<void> => {
    setBusy(true);
    const result = await callPanel('store.verify', subject);
    setBusy(false);
    if (result !== undefined) setAnswer(result);
  };
  return { answer, busy, verify: () => fireAndForget(runVerify()) };
}

export function Verdict({ answer }: { answer: VerifyResponse | null }) {
  const nowMs = useNowMs(1_000);
  if (answer === null) return <span role="status" />;
  const { isSound, copies, checkedAtMs } = answer;
  return (
    <Outcome role="status" status={isSound}>
      {isSound ? t('replicas.sound', { count: copies.length }) : t('replicas.unsound')}{' '}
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
