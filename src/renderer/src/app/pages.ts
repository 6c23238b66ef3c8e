/**
 * Registry of the window's pages, in the order of the navigation rail. To add a page, add its URL hash to `PageName`
 * and an entry to `PAGES`.
 */
import {
  IconActivityHeartbeat,
  IconArrowsHorizontal,
  IconChartLine,
  IconCloud,
  IconDatabase,
  IconFlask,
  IconGauge,
  IconListCheck,
  IconSchool,
  IconSettings,
  IconShieldHalf,
  IconTerminal2,
  IconTopologyStar3,
} from 'virtual:icons';
import type { ComponentType } from 'react';
import { CoursesPage } from '../cluster/courses/CoursesPage.tsx';
import { ElasticPage } from '../cluster/elastic/ElasticPage.tsx';
import { HeartbeatsPage } from '../cluster/heartbeats/HeartbeatsPage.tsx';
import { LatencyPage } from '../shared/features/latency/LatencyPage.tsx';
import { LoadPage } from '../shared/features/load/LoadPage.tsx';
import { LogsPage } from '../shared/features/logs/LogsPage.tsx';
import { RecordsPage } from '../cluster/records/RecordsPage.tsx';
import { ResiliencePage } from '../compose/resilience/ResiliencePage.tsx';
import { ScenariosPage } from '../shared/features/scenarios/ScenariosPage.tsx';
import { SettingsPage } from '../shared/features/settings/SettingsPage.tsx';
import { TasksPage } from '../cluster/tasks/TasksPage.tsx';
import { TopologyPage } from '../shared/features/topology/TopologyPage.tsx';
import { WeatherPage } from '../cluster/weather/WeatherPage.tsx';
import type { MessageKey } from '../shared/messages/i18n.ts';
import { useNavigation, type PageName } from '../shared/stores/navigation-store.ts';
import { useCluster } from '../shared/stores/cluster-store.ts';
import type { Icon } from '../shared/ui/drawn-icon.tsx';

export const PAGE_GROUPS = ['observe', 'test', 'data', 'learn'] as const;

type PageRecord = {
  name: MessageKey;
  icon: Icon;
  Body: ComponentType;
  /**
   * When the page is available: with Orrery's own cluster (`cluster`), also with a Compose project (`system`), or
   * even when nothing is running (`window`).
   */
  about: 'cluster' | 'system' | 'window';
  /** The heading under which the rail lists the page; null puts it at the bottom. */
  group: (typeof PAGE_GROUPS)[number] | null;
};

export const PAGES = {
  topology: { name: 'page.topology', icon: IconTopologyStar3, Body: TopologyPage, about: 'system', group: 'observe' },
  heartbeats: {
    name: 'page.heartbeats',
    icon: IconActivityHeartbeat,
    Body: HeartbeatsPage,
    about: 'cluster',
    group: 'observe',
  },
  latency: { name: 'page.latency', icon: IconChartLine, Body: LatencyPage, about: 'system', group: 'observe' },
  logs: { name: 'page.logs', icon: IconTerminal2, Body: LogsPage, about: 'system', group: 'observe' },
  load: { name: 'page.load', icon: IconGauge, Body: LoadPage, about: 'window', group: 'test' },
  resilience: { name: 'page.resilience', icon: IconShieldHalf, Body: ResiliencePage, about: 'window', group: 'test' },
  elastic: { name: 'page.elastic', icon: IconArrowsHorizontal, Body: ElasticPage, about: 'cluster', group: 'test' },
  tasks: { name: 'page.tasks', icon: IconListCheck, Body: TasksPage, about: 'cluster', group: 'data' },
  records: { name: 'page.records', icon: IconDatabase, Body: RecordsPage, about: 'cluster', group: 'data' },
  weather: { name: 'page.weather', icon: IconCloud, Body: WeatherPage, about: 'cluster', group: 'data' },
  scenarios: { name: 'page.scenarios', icon: IconFlask, Body: ScenariosPage, about: 'window', group: 'learn' },
  courses: { name: 'page.courses', icon: IconSchool, Body: CoursesPage, about: 'window', group: 'learn' },
  settings: { name: 'page.settings', icon: IconSettings, Body: SettingsPage, about: 'window', group: null },
} satisfies Record<PageName, PageRecord>;

const NAMES = Object.keys(PAGES) as PageName[];

/** Resolves a page name from a URL or deep link. */
export const pageNamed = (name: string): PageName | undefined => NAMES.find((candidate) => candidate === name);

/** Pages available for a Compose project or for a cluster. */
export const pagesFor = (isProject: boolean): PageName[] =>
  NAMES.filter((name) => !isProject || PAGES[name].about !== 'cluster');

/** The current page; falls back to Topology if the requested one is unavailable. */
export function usePage(): PageName {
  const page = useNavigation((state) => state.page);
  const isProject = useCluster((snapshot) => snapshot.project !== null);
  return pagesFor(isProject).find((name) => name === page) ?? 'topology';
}
