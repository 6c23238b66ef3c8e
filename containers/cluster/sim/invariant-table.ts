/**
 * Invariants that must hold at all times, whatever fails. The simulator checks most of them after every step; the rest
 * are checked on real containers. scripts/generate/docs.ts lists their names in docs/algorithms.md.
 */
export const INVARIANTS = {
  Membership: {
    'dead is final':
      'Incarnation and heartbeat numbers never decrease. An incarnation that was declared dead never rejoins.',
    'crashes are detected':
      'Every crashed node is declared dead within seconds, and no healthy node is declared dead without cause.',
    'a paused monitor declares no node dead':
      'Time during which the master or headnode was paused does not count as missed heartbeats of its members.',
  },
  Requests: {
    'one response, on time': 'Every request gets exactly one outcome, and never a result after its deadline.',
    'only ready workers get tasks':
      'No worker holds more tasks than its capacity. Suspect, standby, draining and dead workers get no tasks.',
    'ejected workers get no tasks':
      'A worker that was ejected for its errors gets no tasks, unless too few others are healthy.',
    'retries are bounded':
      'A request is attempted at most twice, or once if it is not idempotent. Retries stay within the retry budget.',
  },
  'Tasks and batches': {
    'acknowledged tasks are durable': 'An acknowledged task survives every crash.',
    'stale tokens have no effect':
      'Lease tokens only increase, each is held by one worker, and a result with a stale token is ignored.',
    'an outcome is final': 'The outcome of a done or failed task never changes. Only a redrive runs the task again.',
    'a batch ends once':
      'A batch ends when its last task finishes. Its end event is published exactly once, even across restarts.',
    'batches are atomic': 'Either all tasks of a batch exist, or none.',
    'attempts are bounded': 'No task exceeds the attempt limit.',
    'one key, one task':
      'The same idempotency key returns the same task or batch. A different body with that key is rejected.',
  },
  Autoscaler: {
    'workers within bounds':
      'The number of active workers never exceeds the maximum, and is below the minimum only briefly.',
    'standbys are replaced': "A standby that was promoted or lost is replaced within a worker's startup time.",
    'drained workers finish':
      'No worker stops with tasks in flight before its drain deadline. Tasks left at the deadline are requeued.',
    'scaling is deterministic': 'A scaling rule depends only on its inputs.',
    'no resources leak':
      'After Orrery exits, or crashes and restarts, no container, network, volume or port is left behind.',
  },
  'Record store': {
    'one view per epoch':
      "A shard's epochs only increase, and are durable before they are announced. " +
      'Each view overlaps the previous view, and its primary was a member of that view.',
    'replicas agree':
      'A committed entry is identical on every node that committed it, and is in the log of every later primary. ' +
      'Each operation is applied once.',
    'enough replicas':
      'A write is acknowledged once it is on disk at every replica in its view, of which there are at least two ' +
      'by default.',
    linearizable: "Each key's history is equivalent to that of a single replica that runs one operation at a time.",
    'damage is never served': 'Every value that is read matches its checksum. Corruption is reported and repaired.',
    'replicas heal': 'After the faults end, every shard is fully replicated again, and its replicas are identical.',
  },
  Observation: {
    'timestamps respect causality':
      'An event that happened before another has the smaller timestamp, even after a restart or a clock rollback.',
    'counts reconcile':
      'Every accepted task is done, failed, waiting or in flight. Master, workers and load generator agree on the ' +
      'counts.',
    'runs are deterministic': 'The same seed produces the same run.',
    'the window is derived from the journal':
      'The same events produce the same snapshot. There is no second source of truth.',
  },
} as const;

type Areas = typeof INVARIANTS;
export type InvariantName = { [Area in keyof Areas]: keyof Areas[Area] }[keyof Areas];
