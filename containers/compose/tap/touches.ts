/** Recognizes an UPDATE that stores nothing but times, such as that of a user's last visit. It goes by the values. Pure. */
import type { DecodedRequests } from './decoders/decoder.ts';

const UPDATE = /^\s*UPDATE\b[^;]*?\bSET\b([^;]*?)(?:\bWHERE\b([^;]*?))?(?:\bRETURNING\b[^;]*)?;?\s*$/i;
const DATE_TIME = /\d{4}-\d\d-\d\d[ T]\d\d:\d\d/g;
const CLOCK = /^(?:current_timestamp|localtimestamp|(?:now|sysdate|\w+_timestamp)\s*\(\d?\))(?:\(\d?\))?$/i;
const PARAMETER = /^(?:\?|\$\d+)$/;
const CAST = /::[\w ]+(?:\(\d\))?$/;
/** A number is a time if it is this close to now. */
const NEAR_MS = 24 * 3_600_000;
const POSTGRES_EPOCH_MS = Date.UTC(2000, 0);
const PARAMETER_BYTES_MAX = 512;

/** Whether the request with this index is such an UPDATE. */
export function isTouch(decoded: DecodedRequests, index: number, nowMs: number): boolean {
  const query = decoded.queries?.[index];
  if (!query?.name.startsWith('UPDATE') || query.isTruncated) return false;
  const [, assignments, condition = ''] = UPDATE.exec(query.sql) ?? [];
  if (assignments === undefined) return false;
  const pairs = assignments.split(',').map((one) => {
    const [, column = '', value = ''] = /(\w*)["`]?\s*=([^]*)/.exec(one) ?? [];
    return { column, value: value.trim().replace(CAST, '') };
  });
  const bound = pairs.filter(({ value }) => PARAMETER.test(value));
  if (!pairs.every((pair) => bound.includes(pair) || isTimeLiteral(pair.value, nowMs))) return false;
  if (bound.length === 0) return true;
  // The parameters are only counted, so a time among those of the condition would pass for an assigned one.
  if (/[<>]/.test(condition) || pairs.some(({ column }) => new RegExp(`\\b${column}\\b`).test(condition))) return false;
  const parameters = decoded.contentOf?.(index)?.[1];
  return parameters instanceof Uint8Array && timesIn(parameters, nowMs) >= bound.length;
}

const isNear = (ms: number, nowMs: number): boolean => Math.abs(ms - nowMs) < NEAR_MS;
const isUnixTime = (value: number, nowMs: number): boolean => isNear(value * 1_000, nowMs) || isNear(value, nowMs);

const isTimeLiteral = (value: string, nowMs: number): boolean =>
  CLOCK.test(value) ||
  (/^'[^']*'$/.test(value) && value.search(DATE_TIME) === 1) ||
  isUnixTime(Number(value.replaceAll("'", '')), nowMs);

/** Counts the times among bound parameters: as text, as Unix time, and in the binary forms of PostgreSQL and MySQL. */
function timesIn(parameters: Uint8Array, nowMs: number): number {
  const bytes = Buffer.from(parameters.subarray(0, PARAMETER_BYTES_MAX));
  const [text, year] = [bytes.toString('latin1'), new Date(nowMs).getUTCFullYear()];
  const isBinaryAt = (at: number): boolean =>
    [bytes.readUInt32BE(at), bytes.readUInt32LE(at)].some((seconds) => isNear(seconds * 1_000, nowMs)) ||
    ((bytes[at] === 7 || bytes[at] === 11) && bytes.readUInt16LE(at + 1) === year) ||
    (at + 8 <= bytes.length &&
      [bytes.readBigInt64BE(at), bytes.readBigInt64LE(at)]
        .map(Number)
        .some((value) => isNear(value, nowMs) || isNear(POSTGRES_EPOCH_MS + value / 1_000, nowMs)));
  let count = text.match(DATE_TIME)?.length ?? 0;
  count += text.match(/\d{10,}/g)?.filter((digits) => isUnixTime(Number(digits), nowMs)).length ?? 0;
  // Text can look like a binary number by chance.
  const binary = text.replaceAll(/[ -~]{6,}/g, (run) => ' '.repeat(run.length));
  for (let at = 0; at + 4 <= bytes.length; at += 1)
    if (!binary.startsWith('    ', at) && isBinaryAt(at)) [count, at] = [count + 1, at + 3];
  return count;
}
