/**
 * The animation canvas over the graph. Passes heartbeats, traces, replica transfers, the viewport and the edges to
 * `Motion`, which draws them.
 */
import { useEffect, useRef } from 'react';
import { useStoreApi } from '@xyflow/react';
import { clusterStore } from '../../stores/cluster-store.ts';
import { windowNowMs } from '../../stores/clock-store.ts';
import { onSample } from '../../stores/samples-store.ts';
import { onMotionAllowed } from '../../stores/settings-store.ts';
import { onTheme } from '../../ui/canvas.ts';
import type { GraphEdge } from './edge-routing.ts';
import type { Layout } from './layout.ts';
import type { Motion } from './motion.ts';
import { startedSince } from './repair-status.ts';
import styles from './topology.module.css';

/**
 * Replica transfers that started longer ago than this are not animated. Such old transfers arrive when a snapshot is
 * loaded, or when the user seeks in a recording.
 */
const TRANSFER_AGE_MAX_MS = 3_000;

export function MotionLayer({
  motion,
  layout,
  edges,
}: {
  motion: Motion;
  layout: Layout;
  edges: readonly GraphEdge[];
}) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const flow = useStoreApi();

  useEffect(() => {
    if (!canvas.current) return undefined;
    const followViewport = (): void => {
      const [x, y, zoom] = flow.getState().transform;
      motion.setViewport({ x, y, zoom });
    };
    const disposers = [
      motion.attach(canvas.current),
      flow.subscribe(followViewport),
      onSample((push) => motion.addSample(push)),
      clusterStore.subscribe(({ snapshot }, before) => {
        const started = startedSince(before.snapshot.store.repairs, snapshot.store.repairs);
        motion.addTransfers(started.filter(({ startedAtMs }) => windowNowMs() - startedAtMs < TRANSFER_AGE_MAX_MS));
      }),
      onMotionAllowed((allowed) => motion.setAllowed(allowed)),
      onTheme(() => motion.readColours()),
    ];
    followViewport();
    return () => disposers.forEach((dispose) => dispose());
  }, [motion, flow]);

  useEffect(() => motion.setEdges(layout, edges), [motion, layout, edges]);

  return <canvas ref={canvas} className={styles['motion']} aria-hidden="true" />;
}
