/** Decides when demo traffic may run. `main/cluster/supervisor/demo-traffic.ts` sends it. */
import type { ClusterSnapshot } from '../state/cluster-snapshot.ts';

/** Rates of the demo traffic, in requests per second. */
export const DEMO_RATES = { tasks: 3, reads: 2 };

/**
 * Why no demo traffic is sent, even if it is switched on. `unavailable`: there is no built-in cluster, or the cluster
 * belongs to a script or a scenario. The other reasons are temporary: a load test or the autoscaler is active, or the
 * cluster is open to students' programs (`course`).
 */
export type DemoBlocker = 'unavailable' | 'load-test' | 'autoscaler' | 'course';

/** `isOn` is whether the user switched demo traffic on; null if they have not chosen yet. */
export type DemoTrafficState = { isOn: boolean | null; blocker: DemoBlocker | null };

type Activity = { isScripted: boolean; isLoadTestRunning: boolean; isAutoscaling: boolean };

export function blockerOf(snapshot: ClusterSnapshot, activity: Activity): DemoBlocker | null {
  const { phase, project, endpoints, externals } = snapshot;
  if (phase !== 'running' || project !== null || endpoints === null || activity.isScripted) return 'unavailable';
  if (activity.isLoadTestRunning) return 'load-test';
  if (activity.isAutoscaling) return 'autoscaler';
  if (externals.length > 0 || Object.keys(endpoints.course).length > 0) return 'course';
  return null;
}
