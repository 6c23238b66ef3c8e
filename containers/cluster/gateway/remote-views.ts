/**
 * Receives shard views from the headnode, so that the master can route record requests. The last views stay in use
 * while the headnode is unreachable.
 */
import { FrameDialer } from '../kit/frames/frame-dialer.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import type { HeadnodeMessage } from '../protocol/store-messages.ts';
import type { LinkOptions } from './datanode-links.ts';
import { fromWire } from './store-frames.ts';
import type { ViewTable } from './view-table.ts';

/** Polling interval for views, because an announcement may be lost. */
const POLL_INTERVAL_MS = 1_000;

/** Keeps `table` up to date from the headnode's frames port at `address`. Returns a function that stops the updates. */
export function followViews(options: LinkOptions & { address: string; table: ViewTable }): () => void {
  const { table, ...dial } = options;
  const dialer = new FrameDialer({
    ...dial,
    peer: { role: 'headnode' },
    info: () => ({}),
    onOpen(connection) {
      connection.onFrame((frame) => {
        if (frame.head.t !== 'views') return;
        const { views, addresses, mode, lostTo } = fromWire(frame) as Extract<HeadnodeMessage, { t: 'views' }>;
        // `lostTo` is set while the headnode has lost its views. It lists the nodes whose reports are missing.
        table.blockingError = () => (lostTo === undefined ? null : viewsLost(lostTo));
        table.update(views, addresses, mode);
      });
    },
    // Clear the `views-lost` error on disconnect, because the headnode may have recovered its views since.
    onClosed: () => (table.blockingError = () => null),
    onRefused: () => undefined,
  });
  const stopPolling = dial.clock.every(POLL_INTERVAL_MS, () => {
    dialer.connection()?.send({ t: 'ask-views', epochSum: table.all().reduce((sum, { epoch }) => sum + epoch, 0) });
  });
  return () => {
    stopPolling();
    dialer.close();
  };
}

/**
 * Creates the error that requests get while the headnode has lost its shard views and is waiting for `nodes` to report
 * which shards they hold.
 */
export function viewsLost(nodes: readonly string[]): OrreryError {
  return new OrreryError('views-lost', { nodes: nodes.join(', ') || 'the datanodes' });
}
