/** Draws a frame around each host's nodes. Clicking a host's name selects all of them. */
import { t } from '../../messages/i18n.ts';
import { hostName } from '../../parts/display-state.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { selectNodes } from '../../stores/selection-store.ts';
import type { HostFrame } from './host-frames.ts';
import styles from './nodes.module.css';

export function HostFrames({ frames }: { frames: readonly HostFrame[] }) {
  const lost = useCluster((snapshot) => snapshot.lostHosts);
  const select = (host: string): void =>
    selectNodes(frames.filter((frame) => frame.host === host).flatMap(({ nodes }) => nodes));
  return frames.map(({ host, left, top, width, height }) => {
    const lostReason = lost?.[host];
    return (
      <div
        key={`${left} ${top}`}
        className={styles['host']}
        data-lost={lostReason !== undefined}
        style={{ transform: `translate(${left}px, ${top}px)`, width, height }}
      >
        <button type="button" className="nopan" title={lostReason} onClick={() => select(host)}>
          <span className="visually-hidden">{t('topology.select-host')}</span> {hostName(host)}
          {lostReason !== undefined && ` · ${t('topology.host-lost')}`}
        </button>
      </div>
    );
  });
}
