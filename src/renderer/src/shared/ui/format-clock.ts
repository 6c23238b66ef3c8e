/** Formats timestamps in the local time zone. Not in core/shared/format.ts, because core may not use `Date`. */

/** Formats the date as `MM-DD`, which is the same in every language. */
export function formatDay(atMs: number): string {
  const at = new Date(atMs);
  return `${String(at.getMonth() + 1).padStart(2, '0')}-${String(at.getDate()).padStart(2, '0')}`;
}

/** Time of day, prefixed with the date unless it is today. */
export function formatTimestamp(atMs: number, withMs = false): string {
  const isToday = new Date(atMs).toDateString() === new Date().toDateString();
  return `${isToday ? '' : `${formatDay(atMs)} `}${formatClock(atMs, withMs)}`;
}

/** Time of day to the second, or to the millisecond. */
export function formatClock(atMs: number, withMs = false): string {
  const at = new Date(atMs);
  const two = (value: number): string => String(value).padStart(2, '0');
  const seconds = `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`;
  return withMs ? `${seconds}.${String(at.getMilliseconds()).padStart(3, '0')}` : seconds;
}
