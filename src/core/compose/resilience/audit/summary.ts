/** What a report says about the audit itself: where each write request is stored, or why it was not audited. Pure. */
import { isStateName } from '#protocol/row-state.ts';
import { formatRoundedMs, message, type ResilienceMessage } from '../message.ts';
import type { Audit } from './audit.ts';
import { isBalance, type AuditedRequest, type Destination } from './destinations.ts';
import type { PinnedDestination } from './pinned.ts';
import { referenceTallies, unfaultedIn } from './unfaulted.ts';
import { placeKey, type Unread } from '../recording/reading.ts';

/** Stored, and printed as JSON. */
export type AuditSummary = {
  /** Every mark of the run begins with it. */
  prefix: string;
  /** How many writes were sent. */
  writes: number;
  requests: {
    request: string;
    isMarked: boolean;
    /** `amount` is the number of copies of a write, or for a counter what each write adds. */
    destinations: (Omit<PinnedDestination, 'request'> & {
      lagMs: number;
      isCounter: boolean;
      isQueue?: true;
      /** Set if the application removed a write from it during the run. */
      hasRemovals?: true;
      /** Set for a number in a place with marks, or that preparing steps move too. */
      isShared?: true;
      /** The rare final states that may be none. */
      doubtfulStates?: string[];
    })[];
    /** The places that the request reaches, and that were left out. */
    rejected: AuditedRequest['rejected'];
  }[];
  unread: Unread[];
};

export function auditSummaryOf(audit: Audit): AuditSummary | null {
  const { ledger, requests } = audit;
  if (ledger.setup === null || requests.length === 0) return null;
  const uneven = referenceTallies(audit).flatMap((tally) =>
    unfaultedIn(tally).flatMap(({ how, places }) => places.filter((one) => how === 'repeated' || tally.isOverdue(one))),
  );
  const describe = (destination: Destination) => {
    const {
      key,
      amount,
      lagMs,
      counter,
      isQueue,
      place,
      states: { labels: states = [], doubtful = [] } = {},
    } = destination;
    const isShared = counter !== null && (ledger.holdings.has(placeKey(place)) || ledger.stepsKeyOf(key) !== undefined);
    return {
      name: key,
      amount,
      lagMs: Math.round(lagMs),
      isCounter: counter !== null,
      ...(isQueue && { isQueue }),
      ...(audit.hasRemovals(destination) && { hasRemovals: true as const }),
      ...(isShared && { isShared }),
      ...(states.length > 0 && { states }),
      ...(doubtful.length > 0 && { doubtfulStates: doubtful }),
      ...(uneven.includes(destination) && { isUneven: true as const }),
    };
  };
  const unread = new Map([...ledger.unsearched, ...ledger.unread].map((one) => [JSON.stringify(one), one]));
  return {
    prefix: ledger.setup.prefix,
    writes: ledger.writes.size,
    requests: requests.map(({ own, isMarked, destinations, rejected }) => ({
      request: ledger.nameOf(own),
      isMarked,
      destinations: destinations.map(describe),
      rejected,
    })),
    unread: [...unread.values()],
  };
}

export const isOfStateField = (state: string): boolean => isStateName(state.slice(0, state.lastIndexOf('=')));

/** Every destination of a run, to compare with those that were pinned. */
export const destinationsOf = (summary: AuditSummary | null | undefined): PinnedDestination[] =>
  (summary?.requests ?? []).flatMap(({ request, destinations }) =>
    destinations.map(({ name, amount, states, isUneven }) => ({
      request,
      name,
      amount: Number(amount.toFixed(6)),
      ...(states && { states }),
      ...(isUneven && { isUneven }),
    })),
  );

/**
 * What a later run must find again. That leaves out queues, which a fix may replace, and what only some runs learn:
 * counters beside marks, and states that show by their changes alone.
 */
export function destinationsToPin(summary: AuditSummary | null | undefined): PinnedDestination[] {
  const requests = (summary?.requests ?? []).map((request) => {
    const lasting = request.destinations.filter(({ isQueue }) => !isQueue);
    const marked = lasting.filter(({ isCounter }) => !isCounter);
    return { ...request, destinations: marked.length > 0 ? marked : lasting };
  });
  return destinationsOf(summary && { ...summary, requests })
    .map(({ states: all = [], ...destination }) => {
      const states = all.filter(isOfStateField);
      return { ...destination, ...(states.length > 0 && { states }) };
    })
    .toSorted((a, b) => (a.request + a.name < b.request + b.name ? -1 : 1));
}

/** Whether a marked request could not be audited, because its mark was found nowhere or a store could not be read. */
export const isAuditBlocked = ({ requests, unread }: AuditSummary): boolean =>
  requests.some(
    ({ isMarked, destinations, rejected }) =>
      isMarked &&
      destinations.length === 0 &&
      (unread.length > 0 || rejected.every(({ reason }) => ['bookkeeping', 'coalesced', 'steps'].includes(reason))),
  );

const NAMES_MAX = 5;
export const listOf = (names: readonly string[]): string =>
  [...names.slice(0, NAMES_MAX), ...(names.length > NAMES_MAX ? [`+${names.length - NAMES_MAX}`] : [])].join(', ');

/** The number of writes is given only once it is final. */
export function describeAudit(
  { prefix, writes, requests, unread }: AuditSummary,
  hasEnded: boolean,
): ResilienceMessage[] {
  const failures = [...Map.groupBy(unread, ({ store, cause }) => `${store} ${cause}`).values()].map((group) => {
    const names = listOf(group.map(({ store, name }) => (name === null ? store : `${store}: ${name}`)));
    return message('resilience.audit.not-read', { names, cause: group[0]?.cause ?? '' });
  });
  const count = requests.some(({ isMarked }) => isMarked) ? 'resilience.audit.marks' : 'resilience.audit.writes';
  return [...requests.flatMap(describeRequest), ...failures, ...(hasEnded ? [message(count, { writes, prefix })] : [])];
}

function describeRequest({
  request,
  isMarked,
  destinations,
  rejected,
}: AuditSummary['requests'][number]): ResilienceMessage[] {
  const places = destinations.map(({ name, amount, lagMs, isCounter, states = [] }) => {
    const sign = isBalance({ amount }) ? '±' : amount > 0 ? '+' : '';
    const size = isCounter ? `${sign}${Number(amount.toFixed(6))}` : `×${amount}`;
    const details = [size, ...states.filter(isOfStateField), ...(lagMs === 0 ? [] : [formatRoundedMs(lagMs)])];
    return `${name} (${details.join(', ')})`;
  });
  const left = [...Map.groupBy(rejected, ({ reason }) => reason)].map(([reason, group]) =>
    message(`resilience.audit.${reason}`, { request, names: listOf(group.map(({ key }) => key)) }),
  );
  const doubts = destinations.flatMap(({ name, doubtfulStates: states }) =>
    states ? message('resilience.audit.unlike-most', { request, places: name, states: states.join(', ') }) : [],
  );
  if (places.length > 0)
    return [message('resilience.audit.destinations', { request, places: places.join(', ') }), ...left, ...doubts];
  const cause = rejected.some(({ reason }) => reason !== 'bookkeeping' && reason !== 'steps')
    ? 'no-destination'
    : isMarked
      ? 'not-found'
      : 'unmarked';
  return [message(`resilience.audit.${cause}`, { request, mark: '{value}' }), ...left];
}

/** Whether a note counts the writes that a run left in the project's data. */
export const isAboutLeftWrites = ({ text }: ResilienceMessage): boolean =>
  text === 'resilience.audit.marks' || text === 'resilience.audit.writes';

/** Whether a note only says what the audit covers, and so is no warning. */
export const isAuditScope = ({ text }: ResilienceMessage): boolean =>
  /^resilience\.audit\.(?:destinations|ignored|temporary|coalesced|bookkeeping)$/.test(text);
