/** The project's services, with the connections that the user's requests reach, or during a run with its faults. */
import { useMemo } from 'react';
import { edgeText, isService, type ServiceEdge } from '#core/compose/resilience/edge.ts';
import type { AnyFault } from '#core/compose/resilience/recording/events.ts';
import { routeEdges } from '../../../shared/features/topology/edge-routing.ts';
import { useParsed } from '../../../shared/features/topology/use-parsed.ts';
import { useCluster } from '../../../shared/stores/cluster-store.ts';
import { allConnections, useSampled } from '../../../shared/stores/samples-store.ts';
import { t } from '../../messages/i18n.ts';
import { useHasCopy } from '../copy/copy-store.ts';
import { useLearning } from '../learning-store.ts';
import { serviceIn } from '../resilience-view.ts';
import { layOutMap, linksOf, type MapLink, type Reach } from './project-map.ts';
import styles from './setup.module.css';

const REACHES: readonly Reach[] = ['reached', 'background', 'unreached'];
const ZOOM_MAX = 1.2;

type Fault = ServiceEdge & { fault: AnyFault };

/** The service that a fault stops; undefined if it acts on a connection. */
const victimOf = (one: Fault): string | undefined =>
  one.fault === 'restarted' ? one.to : one.fault === 'kill' || isService(one) ? one.from : undefined;

export function ProjectMap({ faults }: { faults?: readonly Fault[] }) {
  const nodes = useCluster((snapshot) => snapshot.nodes);
  const { phase, requests = [] } = useLearning() ?? {};
  // A copy is tested with every request. Elsewhere, nothing is chosen until the requests have been tried.
  const countsAll = useHasCopy() || phase !== 'idle';
  const reached = faults
    ? []
    : requests.flatMap(({ isChosen, connections }) => (isChosen || countsAll ? connections : []));
  const links = useParsed<MapLink[]>(useSampled(() => JSON.stringify(linksOf(nodes, allConnections(), reached))));
  const { placed, box, edges } = useMemo(() => {
    const layout = layOutMap([...new Set(nodes.map(({ node }) => serviceIn(nodes, node)))], links);
    return {
      ...layout,
      edges: routeEdges(
        layout,
        links.map((link) => ({ ...link, kind: 'calls' })),
      ),
    };
  }, [nodes, links]);
  if (placed.length === 0) return null;
  const [width, height] = [box.right - box.left, box.bottom - box.top];
  const used = new Set(links.flatMap(({ from, to, reach }) => (reach === 'reached' ? [from, to] : [])));
  return (
    <figure className={styles['map']} data-compact={faults !== undefined} aria-label={t('resilience.map')}>
      <svg viewBox={`${box.left} ${box.top} ${width} ${height}`} style={{ maxWidth: ZOOM_MAX * width }}>
        {edges.map(({ id, from, to, paths }) => {
          const reach = links.find((link) => link.from === from && link.to === to)?.reach ?? 'unreached';
          const hit = faults?.find((one) => one.from === from && one.to === to && victimOf(one) === undefined);
          const text = t(hit ? `resilience.fault.${hit.fault}` : `resilience.map.${reach}`);
          return (
            <g key={id} role="img" data-reach={hit ? 'fault' : reach}>
              <title>{`${edgeText({ from, to })}: ${text}`}</title>
              <path d={paths.startStub + paths.line.replace('M', 'L')} className={styles['link']} />
              <path d={paths.endArrow} fill="currentcolor" />
            </g>
          );
        })}
        {placed.map(({ id, x, y, ...size }) => (
          <g
            key={id}
            data-reach={faults?.some((one) => victimOf(one) === id) ? 'fault' : used.has(id) ? 'reached' : 'unreached'}
          >
            <rect x={x - size.width / 2} y={y - size.height / 2} width={size.width} height={size.height} rx={6} />
            <text x={x} y={y} className="mono">
              {id}
            </text>
          </g>
        ))}
      </svg>
      {faults === undefined && (
        <figcaption className="legend">
          {REACHES.map((reach) => (
            <span key={reach}>
              <i data-reach={reach} /> {t(`resilience.map.${reach}`)}
            </span>
          ))}
        </figcaption>
      )}
    </figure>
  );
}
