/** Decides which events get a desktop notification while the window is in the background. */
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { UNKNOWN_EXIT_CODE } from '#core/shared/state/exit-cause.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import type { DesktopTranslate } from './desktop-texts.ts';

export type Notice = { title: string; body: string };

/**
 * Returns the notification for an unexpected node exit, a lost engine or a finished load test, and null for other
 * events. `after` is the cluster snapshot with the event applied.
 */
export function noticeOf({ body }: JournalEvent, after: ClusterSnapshot, t: DesktopTranslate): Notice | null {
  switch (body.type) {
    case 'node-exited': {
      const node = after.nodes.find((candidate) => candidate.node === body.node);
      // Skip requested exits and completed jobs. `tombstone.by` is who requested the exit, or null if it was
      // unexpected.
      if (body.cause === 'finished' || after.phase === 'stopping' || !node?.tombstone || node.tombstone.by !== null)
        return null;
      return {
        title: t('nodeDead', { node: body.node, cause: body.cause }),
        body: t('nodeDeadText', { code: body.exitCode === UNKNOWN_EXIT_CODE ? '?' : body.exitCode }),
      };
    }
    case 'engine-lost':
      return { title: t('engineGone'), body: body.reason };
    case 'load-finished':
      return { title: t('loadDone', { name: body.name, state: body.state }), body: t('loadDoneText') };
    default:
      return null;
  }
}
