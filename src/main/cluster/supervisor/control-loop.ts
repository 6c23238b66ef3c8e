/**
 * The reconciliation loop. It runs the planner after changes, once per burst of changes, and again at the time that the
 * planner requests. Code that observes a change only wakes this loop and never acts on the change directly.
 */
import type { Action, Plan } from '#core/cluster/reconcile/plan.ts';

/** Creates the loop. `execute` must start an action in the background and return immediately. */
export function createControlLoop(options: { plan(): Plan; execute(action: Action): void; nowMs(): number }) {
  let scheduled: NodeJS.Immediate | null = null;
  let timer: NodeJS.Timeout | undefined;
  let stopped = false;

  function reconcile(): void {
    scheduled = null;
    clearTimeout(timer);
    if (stopped) return;
    const { actions, wakeAtMs } = options.plan();
    for (const action of actions) options.execute(action);
    if (wakeAtMs !== null) timer = setTimeout(wake, Math.max(1, wakeAtMs - options.nowMs()));
  }

  function wake(): void {
    if (!stopped) scheduled ??= setImmediate(reconcile);
  }

  return {
    /** Schedules a reconciliation. */
    wake,
    /** Stops reconciling. Actions in progress continue. */
    stop() {
      stopped = true;
      clearTimeout(timer);
      if (scheduled !== null) clearImmediate(scheduled);
    },
  };
}
