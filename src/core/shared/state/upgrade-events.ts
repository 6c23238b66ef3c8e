/**
 * Upgrades version 1 journal events (docs/data-formats.md) to the current format. Used by the journal's migration and
 * by the reader of recordings.
 */
import type { StoreReason } from '#protocol/stream.ts';

type Json = Record<string, unknown>;

/** Maps version 1 error codes to current ones. Version 1 called external programs "guests". */
const RENAMED_CODES: Record<string, string> = {
  'guest-unhealthy': 'external-unhealthy',
  'guest-refused': 'external-refused',
  'guest-node': 'external-node',
};

/** Maps the English sentences that version 1 stored as reasons to the current reason codes. */
const REASONS: [RegExp, (node: string) => StoreReason][] = [
  [/^the cluster is new$/, () => ({ code: 'new' })],
  [/^found again from block reports$/, () => ({ code: 'found-again' })],
  [/^unsafe recovery$/, () => ({ code: 'unsafe-recovery' })],
  [/^begun anew, empty, by the operator$/, () => ({ code: 'recreated' })],
  [/^too few copies$/, () => ({ code: 'short' })],
  [/^copies are spread anew$/, () => ({ code: 'rebalanced' })],
  [/^no progress for /, () => ({ code: 'stalled' })],
  [/^(.+) is dead$/, (node) => ({ code: 'dead', node })],
  [/^(.+) does not acknowledge$/, (node) => ({ code: 'silent', node })],
  [/^(.+) lacks entries$/, (node) => ({ code: 'lacks', node })],
  [/^the copy on (.+) is damaged$/, (node) => ({ code: 'damaged', node })],
  [/^the disk of (.+) is full$/, (node) => ({ code: 'disk-full', node })],
  [/^(.+) lost its disk$/, (node) => ({ code: 'disk-lost', node })],
  [/^(.+) leaves$/, (node) => ({ code: 'leaves', node })],
  [/^(.+) started again$/, (node) => ({ code: 'restarted', node })],
  [/^(.+) holds a copy$/, (node) => ({ code: 'joined', node })],
  [/^(.+) cannot take a copy$/, (node) => ({ code: 'refused', node })],
  [/^(.+) holds a copy too many$/, (node) => ({ code: 'surplus', node })],
  [/^(.+) leads few shards$/, (node) => ({ code: 'leads-few', node })],
];
const EVENTS_WITH_REASON = new Set(['view-changed', 'repair-started', 'repair-finished', 'repair-abandoned']);

/** Upgrades a version 1 event to version 2. Idempotent. */
export function upgradedBody(body: Json): Json {
  switch (body['type']) {
    case 'guest-steps':
      return { ...body, type: 'external-steps', steps: allWithCurrentNames(body['steps']) };
    case 'monitor-picture':
      return {
        ...body,
        members: allWithCurrentNames(body['members']),
        ...(isObject(body['store']) && { store: upgradedStore(body['store']) }),
      };
    case 'monitor-event':
      return { ...body, event: upgradedMonitorEvent(withCurrentNames(body['event'] as Json)) };
    case 'request-sent':
      return { ...body, request: withCurrentNames(body['request'] as Json) };
    default:
      return withCurrentNames(body);
  }
}

/** Upgrades a monitor's sample; recordings store samples alongside events. */
export function upgradedSample({ guestSteps, ...sample }: Json): Json {
  if (!isObject(guestSteps)) return sample;
  return { ...sample, externalSteps: { ...guestSteps, steps: allWithCurrentNames(guestSteps['steps']) } };
}

function upgradedMonitorEvent(event: Json): Json {
  const { type, shard, to } = event;
  if (!EVENTS_WITH_REASON.has(String(type))) return event;
  const upgraded = 'reason' in event ? { ...event, reason: upgradedReason(event['reason']) } : event;
  if (type !== 'repair-started') return upgraded;
  // Supply defaults for the repair's id and reason, which a version 1 event may lack.
  return { repair: `${String(shard)}>${String(to)}`, reason: { code: 'short' }, ...upgraded };
}

function upgradedStore(store: Json): Json {
  const repairs = (store['repairs'] ?? []) as Json[];
  return { ...store, repairs: repairs.map((repair) => ({ ...repair, reason: upgradedReason(repair['reason']) })) };
}

function upgradedReason(reason: unknown): unknown {
  if (typeof reason !== 'string') return reason;
  for (const [sentence, reasonOf] of REASONS) {
    const match = sentence.exec(reason);
    if (match !== null) return reasonOf(match[1] ?? '');
  }
  // An unknown sentence gets the generic reason.
  return { code: 'view-changed' } satisfies StoreReason;
}

const allWithCurrentNames = (list: unknown): Json[] => (list as Json[]).map(withCurrentNames);

/** Renames the field `guest` to `external`, and upgrades the error code in `code`. */
function withCurrentNames({ guest, ...fields }: Json): Json {
  const code = RENAMED_CODES[String(fields['code'])];
  return { ...fields, ...(code !== undefined && { code }), ...(guest !== undefined && { external: guest }) };
}

const isObject = (value: unknown): value is Json =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
