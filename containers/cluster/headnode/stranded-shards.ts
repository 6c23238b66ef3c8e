/** Logs the shards whose last replica is on a dead datanode. Without a panel, nothing else would name that datanode. */
import type { RoleContext } from '../kit/role-main.ts';
import { isGone } from '../membership/membership.ts';
import type { HeadnodeState } from './types.ts';

const CHECK_INTERVAL_MS = 2_000;

/** Logs every change of the stranded shards. Returns a canceller. */
export function logStrandedShards({ clock, logMessage }: RoleContext, state: () => HeadnodeState): () => void {
  let lastReport = '0 ';
  return clock.every(CHECK_INTERVAL_MS, () => {
    const { views, members } = state();
    const isDead = (node: string): boolean => {
      const member = members.get(node);
      return member === undefined || isGone(member);
    };
    const stranded = [...views.values()].filter((view) => view.members.length > 0 && view.members.every(isDead));
    const datanodes = [...new Set(stranded.flatMap((view) => view.members))].toSorted().join(',');
    const report = `${stranded.length} ${datanodes}`;
    if (report === lastReport) return;
    lastReport = report;
    if (stranded.length === 0) return logMessage('info', 'no shard is stranded any more');
    const fields = { shards: stranded.length, datanodes };
    logMessage('error', 'shards are stranded; start these datanodes again on their volumes', fields);
  });
}
