/**
 * Two numbers that a table has besides its sums, if it has a `state` or `status` column: its rows in each of these groups
 * of states. The names are those of the numbers' fields.
 */
export const [IN_PROGRESS, WAITING] = ['(in progress)', '(waiting)'] as const;

export const JOB_STATES: Readonly<Record<string, readonly string[]>> = {
  [IN_PROGRESS]: ['active', 'running', 'processing', 'executing', 'doing', 'started', 'in_progress'],
  [WAITING]: ['created', 'queued', 'pending', 'waiting', 'available', 'todo', 'new', 'retry'],
};
