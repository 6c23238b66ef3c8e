/** Command palette (Ctrl+K or Cmd+K) for actions, pages and nodes. */
import { Kbd } from '@mantine/core';
import { Spotlight } from '@mantine/spotlight';
import { useMemo, useState } from 'react';
import type { ClusterSnapshot, NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { t } from '../../shared/messages/i18n.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { APP_ACTIONS } from '../../shared/registry/app-actions.ts';
import { availableActions } from '../../shared/registry/node-actions.ts';
import { PAGES, pagesFor } from '../pages.ts';
import { openPage } from '../../shared/stores/navigation-store.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { paletteStore } from '../../shared/stores/palette-store.ts';
import { findIn, matches } from './find.ts';
import { useTypeAhead } from './use-type-ahead.ts';
import { selectNodes, useSelection } from '../../shared/stores/selection-store.ts';

/** Maximum number of per-node commands in the results. */
const NODE_COMMANDS_MAX = 40;

type Item = { id: string; label: string; description?: string; rightSection?: React.ReactNode; onClick: () => void };

function appItems(snapshot: ClusterSnapshot, group: 'cluster' | 'view'): Item[] {
  return APP_ACTIONS.filter((action) => action.group === group && action.appliesTo(snapshot)).map((action) => ({
    id: action.id,
    label: t(action.label),
    onClick: () => fireAndForget(Promise.resolve(action.perform())),
  }));
}

function selectionItems(nodes: readonly NodeSnapshot[]): Item[] {
  return availableActions(nodes).map(({ action, nodes: targets }) => ({
    id: action.id,
    label: t(action.label),
    description: targets.length > 4 ? t('bulk.selected', { count: targets.length }) : targets.join(', '),
    ...(action.shortcut && { rightSection: <Kbd size="xs">{action.shortcut.toUpperCase()}</Kbd> }),
    onClick: () => fireAndForget(action.perform(targets)),
  }));
}

const isSingleton = ({ role }: NodeSnapshot): boolean => role === 'master' || role === 'headnode';

/** Per-node commands such as `kill worker-2`, listed once their verb is typed. */
function nodeItems(nodes: readonly NodeSnapshot[], query: string): Item[] {
  const items: Item[] = [];
  // Enter runs the first match, so rank the master and headnode last to avoid killing them by accident.
  const sorted = nodes.toSorted((a, b) => Number(isSingleton(a)) - Number(isSingleton(b)));
  for (const node of sorted) {
    for (const { action } of availableActions([node])) {
      const label = `${t(action.label)} ${node.node}`;
      if (!matches(label, query, true)) continue;
      const onClick = (): void => fireAndForget(action.perform([node.node]));
      items.push({ id: `${action.id}-${node.node}`, label, description: t(action.hint, { count: 1 }), onClick });
      if (items.length === NODE_COMMANDS_MAX) return items;
    }
  }
  return items;
}

export function Palette() {
  const snapshot = useCluster((now) => now);
  const { nodes: selected } = useSelection();
  const [query, setQuery] = useState('');
  const typeAhead = useTypeAhead();
  const groups = useMemo(() => {
    const { nodes } = snapshot;
    const chosen = nodes.filter(({ node }) => selected.includes(node));
    const named = {
      group: t('topology.nodes'),
      actions: nodes.map(({ node }) => ({ id: `node-${node}`, label: node, onClick: () => selectNodes([node]) })),
    };
    const pages = {
      group: t('rail.label'),
      actions: pagesFor(snapshot.project !== null).map((page) => ({
        id: `page-${page}`,
        label: t(PAGES[page].name),
        onClick: () => openPage(page),
      })),
    };
    const acting = [
      { group: t('inspector.label'), acts: true, actions: selectionItems(chosen) },
      { group: t('bar.label'), acts: true, actions: appItems(snapshot, 'cluster') },
      { group: t('palette.actions'), acts: true, actions: nodeItems(nodes, query) },
    ];
    const view = { group: t('topology.view'), actions: appItems(snapshot, 'view') };
    // Enter takes the first entry, so what only finds comes first. Without a query, many nodes would hide the actions.
    const ordered = query.trim() === '' ? [pages, ...acting, named, view] : [named, pages, ...acting, view];
    return ordered.filter(({ actions }) => actions.length > 0);
  }, [snapshot, selected, query]);
  return (
    <Spotlight
      store={paletteStore}
      onSpotlightClose={typeAhead.discard}
      actions={findIn(groups, '')}
      filter={(typed) => findIn(groups, typed)}
      query={query}
      onQueryChange={setQuery}
      shortcut="mod + K"
      // An empty list makes the shortcut work inside text inputs too.
      tagsToIgnore={[]}
      nothingFound={t('palette.nothing')}
      searchProps={{
        placeholder: t('palette.placeholder'),
        'aria-label': t('palette.placeholder'),
        onFocus: typeAhead.flush,
      }}
      attributes={{ content: { 'aria-label': t('palette.open'), 'data-palette': true } }}
      overlayProps={{ blur: 0, backgroundOpacity: 0.45 }}
      // Anchor the palette at the top, so that the input stays in place as the result list shrinks.
      centered={false}
      scrollable
      maxHeight={420}
      limit={60}
    />
  );
}
