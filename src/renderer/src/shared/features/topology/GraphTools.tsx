/** The tools below the graph: a hint on injecting faults, the toggle for hidden links, and the zoom buttons. */
import { ActionIcon, Checkbox } from '@mantine/core';
import { IconMaximize, IconMinus, IconPlus } from 'virtual:icons';
import { t } from '../../messages/i18n.ts';
import { REPEATABLE } from '../../second-click.ts';
import { hiddenLinks } from './links.ts';
import styles from './topology.module.css';
import type { Topology } from './use-topology.ts';
import type { View } from './use-view.ts';

type Props = {
  view: View;
  topology: Topology;
  showsAllLinks: boolean;
  onShowAllLinks: (showsAll: boolean) => void;
  canInjectFaults: boolean;
};

export function GraphTools({
  view,
  topology: { links, layout },
  showsAllLinks,
  onShowAllLinks,
  canInjectFaults,
}: Props) {
  const hidden = hiddenLinks(links, layout);
  const kind = layout.hubs.size > 0 ? 'hub' : hidden[0]?.kind === 'peer' ? 'peer' : 'monitoring';
  return (
    <>
      <span className={styles['hint']}>{canInjectFaults && <span>{t('topology.fault-hint')}</span>}</span>
      {hidden.length > 0 && (
        <Checkbox
          mr={8}
          label={t(`topology.show-${kind}-links`, { count: hidden.length })}
          checked={showsAllLinks}
          onChange={(event) => onShowAllLinks(event.currentTarget.checked)}
        />
      )}
      <ActionIcon {...REPEATABLE} aria-label={t('action.zoom-out')} onClick={() => view.zoomBy(0.8)}>
        <IconMinus size={16} />
      </ActionIcon>
      <ActionIcon {...REPEATABLE} aria-label={t('action.zoom-in')} onClick={() => view.zoomBy(1.25)}>
        <IconPlus size={16} />
      </ActionIcon>
      <ActionIcon aria-label={t('action.fit')} onClick={view.fit}>
        <IconMaximize size={16} />
      </ActionIcon>
    </>
  );
}
