/**
 * Detects heartbeats: small liveness messages sent at a regular interval. A polling client is just as regular, so a TCP
 * message must also contain a keyword such as `ping` or `health`. UDP datagrams need no keyword.
 *
 * Similar messages share a hash, their *kind*. Each kind is a *candidate* whose intervals are recorded. A candidate is
 * *confirmed* as a heartbeat once its intervals are regular, and *revoked* if they become irregular. Pure.
 */
import type { TapBeat } from '../../shared/protocol/tap.ts';

const MESSAGE_BYTES_MAX = 1_500;
/** Number of leading bytes that are hashed to group similar messages. */
const PREFIX_BYTES = 24;
/** Number of leading bytes that are searched for keywords. */
const TEXT_BYTES = 400;
const KINDS_MAX = 8;
/** Liveness keywords in messages and routes, in English, Spanish, French and German. */
const LIVENESS_KEYWORDS =
  /heart|beat|(^|[^a-z])(ping|pong|hb|ready|live|probe)([^a-z]|$)|alive|health|liveness|readiness|gossip|append_?entries|keep.?alive|i.?am.?here|still.?here|beacon|renew|watchdog|latido|pulso|vivo|vivant|pouls|battement|herzschlag|lebenszeichen/i;

/**
 * Number of similar messages needed to confirm a heartbeat: `keyword` if they contain a liveness keyword, `datagram`
 * for UDP messages that do not.
 */
const MESSAGES_NEEDED = { keyword: 4, datagram: 6 } as const;
const INTERVALS_KEPT = 9;
/** An interval is regular if it deviates from the median by at most this fraction. */
const STRICT_DEVIATION = 0.25;
/** A heartbeat is confirmed when at least this fraction of its intervals is regular. */
const STRICT_RATIO = 0.75;
/** Hysteresis: a confirmed heartbeat is revoked only beyond these looser bounds. */
const LOOSE_DEVIATION = 0.6;
const LOOSE_RATIO = 0.5;
/** Shortest heartbeat interval. More frequent messages count as ordinary traffic. */
const INTERVAL_US_MIN = 400_000;
const INTERVAL_US_MAX = 120_000_000;
/** A heartbeat has stopped after this many intervals without a message. */
const STOPPED_AFTER = 5;

type Message = {
  from: TapBeat['from'];
  bytes: Uint8Array;
  start: number;
  end: number;
  /** Full length; bytes from `end` on were not captured. */
  length: number;
  /**
   * The command name, such as `POST /heartbeat`, or `POST ?` if the path is unknown. Null if the protocol has no
   * command names.
   */
  name: string | null;
  isDatagram: boolean;
};

/** One kind of recurring message that may be a heartbeat. */
type Candidate = {
  from: TapBeat['from'];
  /** Number of messages needed for confirmation. */
  needed: number;
  intervalUsMin: number;
  /** Whether its protocol defines the message as a heartbeat. */
  isDefined: boolean;
  /** Whether the latest interval was unusually long and was left out of `intervalsUs`. */
  isAfterGap: boolean;
  /** Time of the latest message of this kind. */
  lastUs: number;
  /** When the sender last sent any data on the same connection. */
  aliveUs: number;
  intervalsUs: number[];
  isConfirmed: boolean;
};

export class HeartbeatDetector {
  /** True if a confirmed heartbeat was revoked since the last call to `find`. */
  isRevoked = false;
  readonly #candidates = new Map<number, Candidate>();

  /** Records a message. Returns its kind (a hash shared by similar messages), or null if it cannot be a heartbeat. */
  add(message: Message, atUs: number): number | null {
    const { from, length, name } = message;
    if (length === 0 || length > MESSAGE_BYTES_MAX) return null;
    // If the full command name is known, the liveness keyword (such as `ping`) must be in that name. Otherwise the
    // keyword may be in the message's content.
    const hasCompleteName = name !== null && hasKnownPath(name);
    if (hasCompleteName && !hasLivenessKeyword(name)) return null;
    const kind = name === null ? kindOf(message) : hashOf(name, from);
    const candidate = this.#candidates.get(kind);
    if (candidate === undefined) {
      const hasKeyword = hasCompleteName || LIVENESS_KEYWORDS.test(textOf(message));
      if (!hasKeyword && !message.isDatagram) return null;
      this.#addCandidate(
        kind,
        {
          from,
          needed: MESSAGES_NEEDED[hasKeyword ? 'keyword' : 'datagram'],
          intervalUsMin: INTERVAL_US_MIN,
          isDefined: false,
        },
        atUs,
      );
    } else addInterval(candidate, atUs);
    return kind;
  }

  /** Records a message that its protocol defines as a heartbeat, and returns its kind. */
  addDefined(from: TapBeat['from'], atUs: number, intervalUsMin = INTERVAL_US_MIN): number {
    const kind = hashOf('', from);
    const candidate = this.#candidates.get(kind);
    if (candidate !== undefined) addInterval(candidate, atUs);
    else this.#addCandidate(kind, { from, needed: MESSAGES_NEEDED.keyword, intervalUsMin, isDefined: true }, atUs);
    return kind;
  }

  /** Records that the sender of this heartbeat sent other data, which also shows that it is alive. */
  noteAlive(kind: number, atUs: number): void {
    const candidate = this.#candidates.get(kind);
    if (candidate !== undefined) candidate.aliveUs = atUs;
  }

  /** Forgets all heartbeats. Call it when they end normally, so that they are not reported as missing. */
  revoke(): void {
    this.isRevoked ||= [...this.#candidates.values()].some(({ isConfirmed }) => isConfirmed);
    this.#candidates.clear();
  }

  #addCandidate(
    kind: number,
    rules: Pick<Candidate, 'from' | 'needed' | 'intervalUsMin' | 'isDefined'>,
    atUs: number,
  ): void {
    if (this.#candidates.size >= KINDS_MAX) this.#candidates.delete(this.#candidates.keys().next().value ?? 0);
    this.#candidates.set(kind, {
      ...rules,
      lastUs: atUs,
      aliveUs: atUs,
      intervalsUs: [],
      isConfirmed: false,
      isAfterGap: false,
    });
  }

  /**
   * Discards a possible heartbeat once its message grows beyond the size limit. Large messages at regular intervals may
   * be file chunks.
   */
  grow(kind: number | null, length: number): void {
    if (kind !== null && length > MESSAGE_BYTES_MAX) this.#candidates.delete(kind);
  }

  /**
   * Returns the confirmed heartbeat with the most recorded intervals, or null if there is none. Returns `work` instead
   * of null if a heartbeat was just revoked, which means that its messages turned out to be ordinary traffic.
   */
  find(nowUs: number): TapBeat | 'work' | null {
    let best: Candidate | null = null;
    let { isRevoked } = this;
    this.isRevoked = false;
    for (const candidate of this.#candidates.values()) {
      const { intervalsUs, needed } = candidate;
      const messageCount = intervalsUs.length + 1;
      if (messageCount < needed) continue;
      const hasStopped = nowUs - candidate.aliveUs >= median(intervalsUs) * STOPPED_AFTER;
      if (hasStopped) continue;
      if (candidate.isConfirmed && !isSteady(candidate, LOOSE_DEVIATION, LOOSE_RATIO)) {
        candidate.isConfirmed = false;
        isRevoked = true;
      }
      candidate.isConfirmed ||= isSteady(candidate, STRICT_DEVIATION, STRICT_RATIO);
      if (candidate.isConfirmed && (best === null || intervalsUs.length > best.intervalsUs.length)) best = candidate;
    }
    if (best === null) return isRevoked ? 'work' : null;
    return {
      from: best.from,
      intervalMs: Math.round(median(periodsOf(best)) / 1_000),
      lastSeenMs: Math.round(best.aliveUs / 1_000),
    };
  }
}

function addInterval(candidate: Candidate, atUs: number): void {
  const intervalUs = atUs - candidate.lastUs;
  candidate.lastUs = atUs;
  candidate.aliveUs = atUs;
  const isGap = candidate.isConfirmed && intervalUs >= median(candidate.intervalsUs) * STOPPED_AFTER;
  // Ignore a single long gap, which is an outage or a busy period. Two consecutive gaps mean that the heartbeat has
  // slowed down, so the new interval replaces the recorded ones.
  const hasSlowedDown = isGap && candidate.isAfterGap;
  candidate.isAfterGap = isGap && !hasSlowedDown;
  if (candidate.isAfterGap) return;
  if (hasSlowedDown) candidate.intervalsUs.fill(intervalUs);
  candidate.intervalsUs.push(intervalUs);
  if (candidate.intervalsUs.length > INTERVALS_KEPT) candidate.intervalsUs.shift();
}

/**
 * Returns a heartbeat's periods, which normally equal its intervals. A MongoDB member may run two heartbeat timers for
 * one peer, so that short and long intervals alternate. In that case, each period is the sum of two consecutive
 * intervals.
 */
function periodsOf({ intervalsUs, isDefined }: Candidate): readonly number[] {
  const isAlternating =
    isDefined && intervalsUs.every((us, index) => Math.abs(us - (intervalsUs[index - 1] ?? 0)) > us * STRICT_DEVIATION);
  return isAlternating ? intervalsUs.slice(1).map((us, index) => us + (intervalsUs[index] ?? 0)) : intervalsUs;
}

/**
 * Whether the intervals are regular: the median is a plausible heartbeat interval, and at least the fraction `ratio` of
 * them is close to it. `deviation` is the largest distance that counts as close, as a fraction of the median.
 */
function isSteady(candidate: Candidate, deviation: number, ratio: number): boolean {
  const { intervalUsMin } = candidate;
  const intervalsUs = periodsOf(candidate);
  const medianUs = median(intervalsUs);
  if (medianUs < intervalUsMin || medianUs > INTERVAL_US_MAX) return false;
  const close = intervalsUs.filter((us) => Math.abs(us - medianUs) <= medianUs * deviation);
  return close.length >= intervalsUs.length * ratio;
}

/**
 * For an even count, this median is the lower of the two middle values, because lost messages can only lengthen
 * intervals.
 */
const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.max(0, Math.ceil(values.length / 2) - 1)] ?? 0;

const hasKnownPath = (name: string): boolean => !name.endsWith('?');

/** Caches the results of `hasLivenessKeyword`, because the same few routes recur. */
const keywordCache = new Map<string, boolean>();
const KEYWORD_CACHE_MAX = 1_000;

function hasLivenessKeyword(name: string): boolean {
  const cached = keywordCache.get(name);
  if (cached !== undefined) return cached;
  if (keywordCache.size >= KEYWORD_CACHE_MAX) keywordCache.clear();
  const hasKeyword = LIVENESS_KEYWORDS.test(name);
  keywordCache.set(name, hasKeyword);
  return hasKeyword;
}

const textOf = ({ bytes, start, end }: Message): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset + start, Math.min(end - start, TEXT_BYTES)).toString('latin1');

/**
 * Returns a hash of the message's first bytes, which similar messages share. All digits hash alike, because heartbeats
 * carry counters and timestamps.
 */
function kindOf({ from, bytes, start, end }: Message): number {
  let hash = from === 'caller' ? 1 : 2;
  const last = Math.min(end, start + PREFIX_BYTES);
  for (let at = start; at < last; at += 1) {
    const byte = bytes[at] ?? 0;
    hash = (Math.imul(hash, 31) + (byte >= 48 && byte <= 57 ? 48 : byte)) | 0;
  }
  return hash;
}

function hashOf(name: string, from: TapBeat['from']): number {
  let hash = from === 'caller' ? 3 : 4;
  for (let at = 0; at < name.length; at += 1) hash = (Math.imul(hash, 31) + name.charCodeAt(at)) | 0;
  return hash;
}
