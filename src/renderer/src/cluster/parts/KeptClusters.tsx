/** Lists stopped clusters with retained data, to restart or delete them. */
import { Button, Group, Text } from '@mantine/core';
import { useEffect, useState } from 'react';
import type { KeptCluster } from '#contract/contract.ts';
import { formatBytes } from '#core/shared/format.ts';
import { callPanel, startCluster } from '../../shared/actions.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { Dialog } from '../../shared/ui/layout.tsx';
import { Table } from '../../shared/ui/Table.tsx';

export function KeptClusters() {
  const left = useCluster((snapshot) => snapshot.left);
  const [clusters = [], setClusters] = useState<KeptCluster[]>();
  const [sizes = {}, setSizes] = useState<Record<string, number | null>>();
  const [deleting, setDeleting] = useState<string | null>(null);
  // Reload the list whenever a cluster stops, which is when `left` (its leftover resources) changes. Sizes are fetched
  // separately, because Docker can take seconds to compute them.
  useEffect(() => {
    fireAndForget(callPanel('cluster.kept', undefined).then(setClusters));
    fireAndForget(callPanel('cluster.kept-sizes', undefined).then(setSizes));
  }, [left]);
  const remove = async (name: string): Promise<void> => {
    setDeleting(null);
    await callPanel('cluster.delete-kept', { name });
    setClusters(await callPanel('cluster.kept', undefined));
  };
  if (clusters.length === 0) return null;
  return (
    <div>
      <Table
        label={t('kept.title')}
        rows={clusters}
        keyOf={({ name }) => name}
        isPlain
        columns={[
          {
            title: t('kept.name'),
            wide: true,
            // One column that wraps, because a card of the start page has no room for three.
            cell: ({ name }) => (
              <>
                <span className="mono">{name}</span> <span className="dim">{formatBytes(sizes[name])}</span>
              </>
            ),
          },
          { title: t('kept.actions'), cell: (cluster) => <Actions cluster={cluster} onDelete={setDeleting} /> },
        ]}
      />
      {deleting !== null && (
        <Dialog opened onClose={() => setDeleting(null)} title={t('kept.delete-named', { name: deleting })}>
          <Text size="sm">{t('kept.delete-text')}</Text>
          <Group mt="lg" gap="sm" justify="flex-end">
            <Button data-autofocus onClick={() => setDeleting(null)}>
              {t('action.cancel')}
            </Button>
            <Button color="red" variant="outline" onClick={() => fireAndForget(remove(deleting))}>
              {t('kept.delete')}
            </Button>
          </Group>
        </Dialog>
      )}
    </div>
  );
}

function Actions({ cluster, onDelete }: { cluster: KeptCluster; onDelete(name: string): void }) {
  const { name, workers, datanodes } = cluster;
  const start = (): void => fireAndForget(startCluster({ engine: 'auto', workers, datanodes, name }));
  return (
    <div className="row">
      <Button size="compact-xs" aria-label={t('start.kept', { name })} onClick={start}>
        {t('kept.start')}
      </Button>
      <Button
        size="compact-xs"
        variant="subtle"
        color="red"
        aria-label={t('kept.delete-named', { name })}
        onClick={() => onDelete(name)}
      >
        {t('kept.delete')}
      </Button>
    </div>
  );
}
