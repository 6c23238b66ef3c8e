/** Context menu of a node or edge, opened by right-click or the F key. */
import { Kbd, Menu } from '@mantine/core';
import { Fragment } from 'react';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { healFaults } from '../fault-actions.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget } from '../event-handlers.ts';
import { menuActionsFor, type ActionTarget } from '../registry/menu-actions.ts';
import { showTab } from '../stores/navigation-store.ts';
import { useCluster } from '../stores/cluster-store.ts';
import { selectEdge, selectNodes } from '../stores/selection-store.ts';
import { describeFault } from './describe-fault.ts';
import { faultsAffecting } from './fault-marks.ts';

/** `opener` is the element that regains focus on close. */
type MenuState = { target: ActionTarget; x: number; y: number; opener: Element | null };

const menuStore = createStore<MenuState | null>(() => null);

/** Opens the menu at a point of the window, in CSS pixels. */
export function openActionMenu(target: ActionTarget, x: number, y: number): void {
  menuStore.setState({ target, x, y, opener: document.activeElement });
}

function close(): void {
  const opener = menuStore.getState()?.opener;
  menuStore.setState(null);
  if (opener instanceof HTMLElement) opener.focus({ preventScroll: true });
}

export function ActionMenu() {
  const menuState = useStore(menuStore);
  const all = useCluster((snapshot) => snapshot.nodes);
  const faults = useCluster((snapshot) => snapshot.faults);
  if (menuState === null) return null;
  const { target, x, y } = menuState;
  const relatedFaults = faultsAffecting(faults, all, target);
  const targetName = 'nodes' in target ? target.nodes.join(', ') : `${target.from} – ${target.to}`;
  const actions = menuActionsFor(target, all);
  /** Opens the inspector's fault tab, where the parameters can be edited. */
  const openInspector = (): void => {
    if ('nodes' in target) selectNodes(target.nodes);
    else selectEdge(target.from, target.to);
    showTab('break');
  };
  return (
    <Menu
      opened
      shadow="md"
      styles={{ item: { minHeight: 'var(--row)', paddingBlock: 0 } }}
      onClose={close}
      position="bottom-start"
      offset={2}
      // Shift the menu vertically as far as needed, so that it stays fully visible near the bottom of the window.
      middlewares={{ shift: { crossAxis: true, limiter: { fn: ({ x, y }) => ({ x, y }) } } }}
      returnFocus={false}
      // Leave out `keydown`. Otherwise the key press that opened the menu would count as an outside event and close it.
      clickOutsideEvents={['mousedown', 'touchstart']}
      menuItemTabIndex={0}
      withInitialFocusPlaceholder={false}
      aria-label={t('break.menu', { what: targetName })}
    >
      <Menu.Target>
        <span style={{ position: 'fixed', left: x, top: y, width: 1, height: 1 }} aria-hidden="true" />
      </Menu.Target>
      <Menu.Dropdown data-testid="break-menu" maw={360} mah="calc(100vh - 10px)" style={{ overflowY: 'auto' }}>
        <Menu.Label>{targetName}</Menu.Label>
        {relatedFaults.map(({ fault, spec }) => (
          <Menu.Item key={fault} onClick={() => fireAndForget(healFaults(fault))}>
            {t('faults.heal-one', { fault: describeFault(spec) })}
          </Menu.Item>
        ))}
        {relatedFaults.length > 0 && <Menu.Divider />}
        {actions.map(({ id, icon: ActionGlyph, label, hint, group, shortcut, perform: act }, at) => (
          <Fragment key={id}>
            {at > 0 && actions[at - 1]?.group !== group && <Menu.Divider />}
            <Menu.Item
              data-group={group}
              leftSection={<ActionGlyph size={15} />}
              rightSection={shortcut && <Kbd size="xs">{shortcut.toUpperCase()}</Kbd>}
              aria-label={label}
              title={hint}
              onClick={() => fireAndForget(act())}
            >
              {label}
            </Menu.Item>
          </Fragment>
        ))}
        <Menu.Divider />
        <Menu.Item onClick={openInspector}>{t('break.more')}</Menu.Item>
      </Menu.Dropdown>
    </Menu>
  );
}
