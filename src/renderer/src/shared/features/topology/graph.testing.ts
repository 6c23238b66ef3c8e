/** Clusters and projects for the tests of the graph. */
import type { Role } from '#protocol/roles.ts';
import type { Connection } from '#core/shared/services/traffic.ts';
import { assignSlots, layOutCluster, type LaneNode } from './cluster-layout.ts';
import type { Layout } from './layout.ts';
import type { Link } from './links.ts';
import { layOutProject, type StoreNodes } from './project-layout.ts';

/** The graph's area in a window of 1280 × 720. */
export const AREA = { width: 1_148, height: 500 };

export const numbered = (role: Role, count: number): LaneNode[] =>
  Array.from({ length: count }, (_, index) => ({ node: `${role}-${index + 1}`, role }));

export const clusterNodes = (workers: number, datanodes: number): LaneNode[] => [
  { node: 'master', role: 'master' },
  ...numbered('worker', workers),
  { node: 'headnode', role: 'headnode' },
  ...numbered('datanode', datanodes),
];

export function clusterLayout(workers: number, datanodes: number, area = AREA): Layout {
  const nodes = clusterNodes(workers, datanodes);
  return layOutCluster(nodes, assignSlots(new Map(), nodes), area);
}

/** Links written as `from>to`, separated by spaces. */
export const linksIn = (text: string, kind: Link['kind'] = 'calls'): Link[] =>
  text.split(' ').map((link) => {
    const [from = '', to = ''] = link.split('>');
    return { from, to, kind };
  });

/** The layout of a project whose services are the ends of `links`. */
export function projectLayout(links: readonly Link[], stores: readonly StoreNodes[] = [], area = AREA): Layout {
  const names = new Set(links.flatMap(({ from, to }) => [from, to]).filter((name) => name !== '(outside)'));
  const nodes = [...names].sort().map((node) => ({ node, service: node }));
  return layOutProject({ nodes, links, dependencies: [], stores }, area);
}

export const SHOP = linksIn('visitors>web web>api api>store api>queue packer>queue');

/** An open connection with 10 requests per second, unless `changes` say otherwise. */
export const connection = (from: string, to: string, changes: Partial<Connection> = {}): Connection => ({
  from,
  to,
  port: 6379,
  transport: 'tcp',
  protocol: 'redis',
  open: 1,
  waiting: 0,
  requests: 100,
  pushed: 0,
  failed: 0,
  requestsPerS: 10,
  failedPerS: 0,
  unclearPerS: 0,
  sampledOneIn: 1,
  isIncomplete: false,
  bytesPerS: 0,
  p50Ms: 4,
  p99Ms: 9,
  commands: [],
  group: null,
  heartbeats: null,
  ...changes,
});
