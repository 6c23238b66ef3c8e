/** Parses the rate of the user's requests. Pure. */
import { throwUsageError } from '../../../shared/input/parse-values.ts';
import { MAX_GAP_MS } from '../recording/pacer.ts';

/** The minimum time between two requests, which limits the total rate to 25 a second. */
export const MIN_GAP_MS = 40;

const RATE =
  /^(?<count>\d*[.,]?\d+)(?:r|reqs?|requests?)?(?:\/|per|p)(?<units>\d+)?(?:(?<s>s|secs?|seconds?)|(?<m>m|mins?|minutes?)|h|hrs?|hours?)$/;

/** The time between two requests at a rate such as `30/min`, `0,5/s` or `100 per 15 minutes`. Throws `bad-usage`. */
export function gapOfRate(rate: string): number {
  const {
    count,
    units = '1',
    s,
    m,
  } = RATE.exec(rate.normalize('NFKC').replaceAll(/\s/g, '').toLowerCase())?.groups ?? {};
  if (count === undefined) return throwUsageError('--rate needs a number and a unit, such as 30/min, 2/s or 1000/h');
  if (/^[1-9]\d*[.,]\d{3}$/.test(count))
    throwUsageError(`${count} in --rate is ambiguous; write it without a thousands separator`);
  const gapMs = (Number(units) * (s ? 1_000 : m ? 60_000 : 3_600_000)) / Number(count.replace(',', '.'));
  return gapMs >= MIN_GAP_MS && gapMs <= MAX_GAP_MS
    ? gapMs
    : throwUsageError(`--rate must be between ${60_000 / MAX_GAP_MS}/min and ${1_000 / MIN_GAP_MS}/s`);
}
