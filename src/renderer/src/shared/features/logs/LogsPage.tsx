/** The logs of all nodes, in one list. */
import { MultiSelect } from '@mantine/core';
import { useState } from 'react';
import { t } from '../../messages/i18n.ts';
import { LogLines } from '../../parts/LogLines.tsx';
import { useLogs } from '../../parts/use-logs.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { Page } from '../../ui/layout.tsx';

/** Maximum number of nodes whose logs are followed at once, since each needs a separate stream. */
const NODES_MAX = 40;

export function LogsPage() {
  // The selector returns a string rather than an array, so that the page re-renders only when the node names change.
  const allNodes = useCluster(({ nodes }) => nodes.map(({ node }) => node).join(' ')).split(' ');
  const [chosen, setChosen] = useState<string[]>([]);
  const selected = chosen.filter((node) => allNodes.includes(node));
  const followed = (selected.length > 0 ? selected : allNodes).slice(0, NODES_MAX);
  const { lines: all, ended } = useLogs(followed.join(' '));
  const lines = selected.length === 0 ? all : all.filter(({ node }) => chosen.includes(node));
  // `ended` holds each closed stream's error message, or '' after a normal end.
  const streamError = Object.values(ended).find(Boolean);
  return (
    <Page title={t('page.logs')} text={t('logs.text')}>
      <LogLines
        label={t('logs.all')}
        lines={lines}
        withNodes
        controls={
          <MultiSelect
            aria-label={t('logs.nodes')}
            placeholder={selected.length === 0 ? t('logs.all') : ''}
            data={allNodes}
            value={selected}
            onChange={setChosen}
            clearable
            searchable
            size="xs"
            w={300}
          />
        }
      >
        {allNodes.length > followed.length && selected.length === 0 && (
          <div className="dim">{t('logs.some', { shown: followed.length, count: allNodes.length })}</div>
        )}
        {lines.length === 0 && <div className="dim">{streamError ?? t('logs.nothing')}</div>}
      </LogLines>
    </Page>
  );
}
