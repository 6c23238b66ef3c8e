/** Lists stopped clusters with retained data, to restart or delete them. */
import { Button, Group, Text } from '@mantine/core';
import { useState } from 'react';
import type { KeptCluster } from '#contract/contract.ts';
import { formatBytes } from '#core/shared/format.ts';
import { callPanel, startCluster } from '../../shared/actions.ts';
import { getClient } from '../../shared/bridge.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useFetched } from '../../shared/parts/use-fetched.ts';
import { Dialog } from '../../shared/ui/layout.tsx';
import { Table } from '../../shared/ui/Table.tsx';

const listKept = () => getClient().call('cluster.kept', undefined);
/** Separate from the list, because Docker can take seconds to compute sizes. */
const listSizes = () => getClient().call('cluster.kept-sizes', undefined);

export function KeptClusters() {
  const { value: clusters = [], refresh } = useFetched(listKept);
  const { value: sizes = {} } = useFetched(clusters.length > 0 ? listSizes : null);
  const [deleting, setDeleting] = useState<string | null>(null);
  // Volumes cannot be restored, so this deletion has a confirmation instead of an undo.
  const remove = async (name: string): Promise<void> => {
    setDeleting(null);
    await callPanel('cluster.delete-kept', { name });
    refresh();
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
