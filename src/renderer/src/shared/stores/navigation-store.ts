/** Navigation state: page, dialog and inspector tab. The page is in the URL hash, so back and forward work. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { clearSelection } from './selection-store.ts';

export type PageName =
  | 'topology'
  | 'heartbeats'
  | 'latency'
  | 'logs'
  | 'load'
  | 'resilience'
  | 'elastic'
  | 'tasks'
  | 'records'
  | 'weather'
  | 'scenarios'
  | 'courses'
  | 'settings';

const pageNameIn = (hash: string): string => hash.replace(/^#\/?/, '') || 'topology';

export const INSPECTOR_TABS = ['overview', 'logs', 'terminal', 'break'] as const;
type Tab = (typeof INSPECTOR_TABS)[number];

/**
 * Initial state of the Open Project dialog. `from` says where the path came from. A path from a deep `link` is
 * untrusted, so the dialog shows a warning. A `browser` reveals only the name of a dropped file, so the dialog asks for
 * the path.
 */
export type ProjectOffer = { path: string; from: 'person' | 'link' } | { path: ''; from: 'browser'; name: string };
const NO_OFFER: ProjectOffer = { path: '', from: 'person' };

type NavigationState = {
  /**
   * The page name in the URL hash. It may be unknown or unavailable; `usePage` returns the page that is actually shown.
   */
  page: string;
  eventsOpen: boolean;
  /** The time around which the event list is shown; null for the latest events. */
  eventsAtMs: number | null;
  /** Tab of the inspector; it stays when another node is selected. */
  inspectorTab: Tab;
  recordsTab: 'records' | 'shards';
  dialog: 'stop' | 'open-project' | 'keys' | null;
  offer: ProjectOffer;
};

export const navigationStore = createStore<NavigationState>(() => ({
  page: pageNameIn(globalThis.location?.hash ?? ''),
  eventsOpen: false,
  eventsAtMs: null,
  inspectorTab: 'overview',
  recordsTab: 'records',
  dialog: null,
  offer: NO_OFFER,
}));

export const showTab = (inspectorTab: Tab): void => navigationStore.setState({ inspectorTab });
export const showRecordsTab = (recordsTab: NavigationState['recordsTab']): void =>
  navigationStore.setState({ recordsTab });
export const openStopDialog = (): void => navigationStore.setState({ dialog: 'stop' });
export const openKeysDialog = (): void => navigationStore.setState({ dialog: 'keys' });
export const openProjectDialog = (offer: ProjectOffer = NO_OFFER): void =>
  navigationStore.setState({ dialog: 'open-project', offer });
export const closeDialog = (): void => navigationStore.setState({ dialog: null });

function showPage(page: string): void {
  if (navigationStore.getState().page === page) return;
  // Only the Topology and Heartbeats pages keep the inspector open. On other pages it takes up too much room, so close
  // it by clearing the selection.
  if (page !== 'topology' && page !== 'heartbeats') clearSelection();
  navigationStore.setState({ page });
}

export function openPage(page: PageName): void {
  showPage(page);
  globalThis.location.hash = `/${page}`;
}

export function toggleEvents(open?: boolean): void {
  navigationStore.setState((state) => ({ eventsOpen: open ?? !state.eventsOpen, eventsAtMs: null }));
}

/** Opens the event list at a timestamp; null returns to the latest events. */
export function showEventsAt(eventsAtMs: number | null): void {
  navigationStore.setState({ eventsOpen: true, eventsAtMs });
}

/** Switches the page when the URL hash changes, as with the browser's back and forward buttons. */
export function followUrlHash(): void {
  globalThis.addEventListener('hashchange', () => showPage(pageNameIn(globalThis.location.hash)));
}

export const useNavigation = <T>(select: (current: NavigationState) => T): T => useStore(navigationStore, select);
