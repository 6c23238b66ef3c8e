/** A node's icon. Shape encodes the role, and stroke and fill encode the state; colour is never the only cue. */
import { membershipOf } from '#core/shared/state/replicated-store.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { NodeRole } from '#core/shared/state/node-role.ts';
import { protocolsServedBy, useSampled } from '../stores/samples-store.ts';
import { useCluster } from '../stores/cluster-store.ts';
import styles from './NodeIcon.module.css';
import { displayStateOf } from './display-state.ts';
import { serviceKind, type ServiceKind } from './service-kind.ts';

const OUTLINES: Record<NodeRole, string> = {
  master: 'M0-25 21.6-12.5 21.6 12.5 0 25-21.6 12.5-21.6-12.5Z',
  worker: 'M-20 0a20 20 0 1 1 40 0a20 20 0 1 1-40 0Z',
  headnode: 'M0-26 26 0 0 26-26 0Z',
  datanode: 'M-19-14c0-4 8.5-7 19-7s19 3 19 7v28c0 4-8.5 7-19 7s-19-3-19-7Z',
  service: 'M-14-20h28a6 6 0 0 1 6 6v28a6 6 0 0 1-6 6h-28a6 6 0 0 1-6-6v-28a6 6 0 0 1 6-6Z',
};

/**
 * Icon outline per service kind, as an SVG path: a cylinder for a database, a pipe for a queue, a browser window for a
 * web server, and an eye for a monitor.
 */
const SERVICE_OUTLINES: Record<ServiceKind, string> = {
  database: OUTLINES.datanode,
  queue: 'M-16-15c-4 0-7 6.7-7 15s3 15 7 15h32c4 0 7-6.7 7-15s-3-15-7-15Z',
  web: OUTLINES.service,
  monitor: 'M-25 0C-14-21 14-21 25 0 14 21-14 21-25 0Z',
};
/** Detail lines drawn inside each outline, such as the cylinder's rim. */
const SERVICE_RIMS: Record<ServiceKind, string> = {
  database: 'M-19-14c0 4 8.5 7 19 7s19-3 19-7',
  queue: 'M16-15c-4 0-7 6.7-7 15s3 15 7 15',
  web: 'M-20-9h40M-13.5-14.5h.1M-8-14.5h.1',
  monitor: 'M-7 0a7 7 0 1 1 14 0a7 7 0 1 1-14 0Z',
};

/** Returns the SVG path that fills a datanode's cylinder from the bottom up to `level` (0 to 1) of its height. */
const filledCylinder = (level: number): string =>
  `M-19 ${(14 - 28 * level).toFixed(1)}c0 4 8.5 7 19 7s19-3 19-7V14c0 4-8.5 7-19 7s-19-3-19-7Z`;

type Props = {
  node: NodeSnapshot;
  size?: number;
  /** The fraction of all shards that a datanode holds. The cylinder of a ready datanode is filled to this level. */
  level?: number | undefined;
};

/** The icon is hidden from screen readers, so callers must also render the name and state as text. */
export function NodeIcon({ node, size = 56, level }: Props) {
  const { role, service } = node;
  const state = displayStateOf(node);
  const holdsData = useCluster((snapshot) => membershipOf(snapshot.replicatedStores, node.node)?.member.holdsData);
  const guessed = useSampled(() => (service === undefined ? null : serviceKind(service, protocolsServedBy(node.node))));
  // A member of a replicated store needs no guess: it is a database if it holds data, and otherwise a monitor. `kind`
  // is null for Orrery's own nodes and for unrecognised services, whose icon depends on `role`.
  const isStoreMember = holdsData !== undefined;
  const memberKind = holdsData ? 'database' : 'monitor';
  const kind = isStoreMember ? memberKind : guessed;
  const hasLevel = level !== undefined && state === 'ready';
  const outline = kind === null ? OUTLINES[role] : SERVICE_OUTLINES[kind];
  const serviceRim = kind === null ? null : SERVICE_RIMS[kind];
  const rim = role === 'datanode' ? SERVICE_RIMS.database : serviceRim;
  return (
    <svg
      className={styles['shape']}
      data-role={role}
      data-kind={kind}
      data-state={state}
      data-has-level={hasLevel}
      width={size}
      height={size}
      viewBox="-30 -30 60 60"
      aria-hidden="true"
    >
      {(state === 'suspect' || state === 'unhealthy') && <path className={styles['alarm']} d={outline} />}
      <path className={styles['outline']} d={outline} pathLength={48} />
      {hasLevel && level > 0 && <path className={styles['level']} d={filledCylinder(level)} />}
      {rim !== null && <path className={styles['rim']} d={rim} />}
      {state === 'dead' && <path className={styles['cross']} d="M-8-8 8 8M8-8-8 8" />}
      {state === 'finished' && <path className={styles['cross']} d="M-9 1-3 7 9-7" />}
      {state === 'crashed' && <path className={styles['crack']} d="M3-15-4-3 4 2-3 15" />}
      {state === 'unheard' && (
        <path className={styles['waves']} d="M-9 3a13 13 0 0 1 18 0M-5 8a7 7 0 0 1 10 0M-9-10 9 12" />
      )}
      {state === 'paused' && <path className={styles['pause']} d="M-5-8v16M5-8v16" />}
    </svg>
  );
}
