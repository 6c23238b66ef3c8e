/** Limits on master–worker messages. Separate from the schemas so that workers need no schema library. */
export const TASK_ID_LENGTH_MAX = 200;
export const ERROR_LENGTH_MAX = 1_000;
export const RESULT_LENGTH_MAX = 256 * 1024;
/**
 * Maximum number of task leases that a worker may list in a hello or heartbeat frame. It is twice the largest worker
 * capacity.
 */
export const HOLDING_MAX = 2_000;
