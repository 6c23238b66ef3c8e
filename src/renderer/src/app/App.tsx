/** Root component: navigation rail, top bar, page, inspector and timeline. */
import { MantineProvider } from '@mantine/core';
import { useWindowEvent } from '@mantine/hooks';
import { Notifications } from '@mantine/notifications';
import { useEffect, useRef } from 'react';
import { pathOf } from '../shared/bridge.ts';
import { Inspector } from '../shared/features/inspector/Inspector.tsx';
import { Palette } from './palette/Palette.tsx';
import { WhatHappenedDialog } from '../cluster/what-happened/WhatHappenedDialog.tsx';
import { Timeline } from '../shared/features/timeline/Timeline.tsx';
import { Tour } from '../cluster/tour/Tour.tsx';
import { Boundary, ConnectionBanner } from './frame/Boundary.tsx';
import { KeysDialog, OpenProjectDialog, StopDialog } from './frame/Dialogs.tsx';
import { Rail } from './frame/Rail.tsx';
import { TopBar } from './frame/TopBar.tsx';
import { DeferredCluster } from './frame/DeferredCluster.tsx';
import styles from './frame/frame.module.css';
import { t } from '../shared/messages/i18n.ts';
import { PAGES, usePage } from './pages.ts';
import { ActionMenu } from '../shared/parts/ActionMenu.tsx';
import { StartPanel } from './StartPanel.tsx';
import { fireAndForget } from '../shared/event-handlers.ts';
import { takeFunctionDrop } from '../cluster/functions/dropped-files.ts';
import { Suspicion } from '../cluster/heartbeats/Suspicion.tsx';
import { QuickActions } from '../cluster/parts/QuickActions.tsx';
import { ProjectBar, ProjectGone } from '../compose/project/ProjectBar.tsx';
import { CopyBanner } from '../compose/resilience/copy/CopyBanner.tsx';
import { CloseTabsDialog, ReturnedPortsBanner } from '../compose/resilience/copy/LentPorts.tsx';
import { OutsideDialog } from '../compose/resilience/OutsideDialog.tsx';
import { WeakSpotBadge } from '../compose/resilience/WeakSpotBadge.tsx';
import { Slots } from '../shared/parts/slots.ts';
import { PlaybackBar } from '../shared/player/PlaybackBar.tsx';
import { RecorderBar } from '../shared/player/RecorderBar.tsx';
import { playFile } from '../shared/player/playback.ts';
import { navigationStore, openProjectDialog, toggleEvents, type PageName } from '../shared/stores/navigation-store.ts';
import { useHasCluster, useLoaded } from '../shared/stores/cluster-store.ts';
import { clearSelection, selectionStore } from '../shared/stores/selection-store.ts';
import { onMotionAllowed, useSettings } from '../shared/stores/settings-store.ts';
import { cssVariables, theme } from '../shared/theme/theme.ts';

const SLOTS = { ServiceBadge: WeakSpotBadge, Health: Suspicion, ClusterBar: QuickActions, ProjectBar, ProjectGone };

function PageBody({ page }: { page: PageName }) {
  const isLoaded = useLoaded();
  const hasCluster = useHasCluster();
  const { name, about, Body } = PAGES[page];
  // Pages with `about: 'window'`, such as Settings, need no running cluster or project.
  if (about === 'window' || hasCluster) return <Body />;
  // Render nothing until the first snapshot shows whether a cluster or project is running.
  if (!isLoaded) return null;
  return (
    <>
      <h1 className="visually-hidden">{t(name)}</h1>
      <StartPanel />
    </>
  );
}

function Frame() {
  const page = usePage();
  useEscape();
  useDrop();
  useFocusOnPage(page);
  return (
    <div className={styles['frame']}>
      <Rail />
      <TopBar />
      <Tour />
      <main id="page" tabIndex={-1} className={styles['page']} aria-label={t(PAGES[page].name)}>
        <ReturnedPortsBanner />
        <ConnectionBanner />
        <PlaybackBar />
        <RecorderBar />
        <CopyBanner />
        <Boundary key={page} area="page">
          <PageBody page={page} />
        </Boundary>
      </main>
      <DeferredCluster>
        <Boundary area="inspector">
          <Inspector />
        </Boundary>
        <Boundary area="time">
          <Timeline />
        </Boundary>
      </DeferredCluster>
      <StopDialog />
      <CloseTabsDialog />
      <OpenProjectDialog />
      <OutsideDialog />
      <KeysDialog />
      <WhatHappenedDialog />
      <Palette />
      <ActionMenu />
    </div>
  );
}

export function App({ nonce }: { nonce: string }) {
  const { theme: scheme, language } = useSettings();
  useEffect(() => {
    document.documentElement.lang = language;
  }, [language]);
  useEffect(
    () =>
      onMotionAllowed((allowed) => {
        document.documentElement.dataset['motion'] = allowed ? 'full' : 'reduced';
      }),
    [],
  );
  return (
    <MantineProvider
      theme={theme}
      cssVariablesResolver={cssVariables}
      getStyleNonce={() => nonce}
      {...(scheme === 'auto' ? { defaultColorScheme: 'auto' as const } : { forceColorScheme: scheme })}
    >
      {/* Notifications appear over the timeline, where they cover no button. */}
      <Notifications
        position="bottom-left"
        className={styles['notices'] ?? ''}
        limit={1}
        containerWidth={640}
        zIndex={150}
      />
      <Slots value={SLOTS}>
        {/* Changing the key remounts the app, so that every message is translated into the new language. */}
        <Frame key={language} />
      </Slots>
    </MantineProvider>
  );
}

/** Moves the focus to a new page if the control that had it, such as the palette or a link in the old page, is gone. */
function useFocusOnPage(page: PageName): void {
  const previous = useRef(page);
  useEffect(() => {
    if (previous.current === page) return;
    previous.current = page;
    const { activeElement, body } = document;
    if (activeElement === body || activeElement?.closest('[data-palette]')) document.getElementById('page')?.focus();
  }, [page]);
}

const useEscape = (): void => useWindowEvent('keydown', closeOnEscape);

/** Escape clears the selection, or else closes the event list. An open dialog handles the key itself. */
function closeOnEscape(event: KeyboardEvent): void {
  if (event.key !== 'Escape' || event.defaultPrevented) return;
  if ([...document.querySelectorAll('[role="dialog"]')].some((dialog) => dialog.checkVisibility())) return;
  const { nodes, edge, request } = selectionStore.getState();
  if (nodes.length > 0 || edge || request) clearSelection();
  else if (navigationStore.getState().eventsOpen) toggleEvents(false);
}

function useDrop(): void {
  useWindowEvent('dragover', allowFileDrop);
  useWindowEvent('drop', handleDrop);
}

/** Allows file drops; by default the browser would navigate to the file. */
function allowFileDrop(event: DragEvent): void {
  if (event.dataTransfer?.types.includes('Files')) event.preventDefault();
}

function handleDrop(event: DragEvent): void {
  const file = event.dataTransfer?.files[0];
  // Ignore a drop that has no file or that a component has already handled.
  if (file === undefined || event.defaultPrevented) return;
  event.preventDefault();
  if (file.name.endsWith('.orrery')) {
    fireAndForget(playFile(file));
    return;
  }
  if (event.dataTransfer !== null && takeFunctionDrop(event.dataTransfer)) return;
  const path = pathOf(file);
  openProjectDialog(path === '' ? { path, from: 'browser', name: file.name } : { path, from: 'person' });
}
