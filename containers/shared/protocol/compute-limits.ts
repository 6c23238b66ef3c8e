/** Limits on master–worker messages. Separate from the schemas so that workers need no schema library. */
export const TASK_ID_LENGTH_MAX = 200;
export const ERROR_LENGTH_MAX = 32 * 1024;
/** Room for the results of a chunk, whose JSON is escaped once more (see functions.ts). It still fits in one frame. */
export const RESULT_LENGTH_MAX = 2_500_000;
/** The limit for workers that are students' programs. */
export const EXTERNAL_RESULT_LENGTH_MAX = 256 * 1024;
/**
 * Maximum number of task leases that a worker may list in a hello or heartbeat frame. It is twice the largest worker
 * capacity.
 */
export const HOLDING_MAX = 2_000;

/** Cuts the middle out of a long error, because a traceback has its exception at the start or at the end. */
export function clippedError(text: string, lengthMax = ERROR_LENGTH_MAX): string {
  const mark = '\n…\n';
  const half = Math.floor((lengthMax - mark.length) / 2);
  return text.length <= lengthMax ? text : `${text.slice(0, half)}${mark}${text.slice(-half)}`;
}
