/** Turns the steps of a journey into the writes that a sandbox tests. */
import { lettersOf } from '../../resilience/experiments/model/places.ts';
import { callKey } from '../../resilience/experiments/model/calls.ts';
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import type { HttpResponse } from '../../resilience/recording/response-classifier.ts';
import { templateOf } from '../../workload/carried-values.ts';
import { withoutChosenNames } from '../../workload/chosen-names.ts';
import { choicesOf } from '../../workload/choices.ts';
import { hasOwnIdentity, hasExpiringSignature } from '../../workload/delivery-identity.ts';
import { parseJson } from '../../workload/json-text.ts';
import {
  credentialsOf,
  isAuthenticated,
  isCredentialWrite,
  isReadRequest,
  kindOf,
  pathOf,
  type Captured,
  type Noted,
} from '../../workload/learned-requests.ts';
import { redeemsToken, storesPassword } from '../../workload/redeemed-tokens.ts';
import { pageOf } from '../../workload/redirect-page.ts';
import { fromByteString } from '../../workload/shell-words.ts';
import { labelWrites, plainLabelOf } from '../../workload/write-action.ts';
import type { Step as ChainStep } from '../../workload/write-steps.ts';
import { learnedBodyOf, repeatableHeaders, withHeaders, type Header } from '../../../shared/input/request-spec.ts';
import { addressedOf, AddressedRequest, addressOf } from '../../workload/addressed-request.ts';
import { accountOf, isRefresh } from './accounts.ts';
import { freshCopiesOf, type FreshCopy, type History } from './fresh-copies.ts';
import type { Journey, Step } from './journey.ts';
import { chosenBy, type Choice } from './write-choice.ts';

/** The time of a run grows with each write, and their bodies stay in memory. */
const WRITES_MAX = 500;
/** How many earlier writes are searched for the source of an id. */
const SUPPLIERS_MAX = 30;
/** Each read is sent a dozen times for a write that may clear a cache. */
const READS_MAX = 6;
/** A slower read may be a long poll. */
const READ_US_MAX = 5_000_000;
export const LATER_STATES_MAX = 3;

type IsQuery = (captured: Captured) => boolean;

export type LearnedWrite = Pick<
  Step,
  'state' | 'sentMs' | 'appended' | 'changed' | 'appendedBefore' | 'ownCalls' | 'transitions'
> & {
  /** The columns in which any step has replaced one value with another. */
  rewritten?: string[];
  label: string;
  /** The request as it was sent, and its response then. Null if it cannot be sent again. */
  original: { request: AddressedRequest; response: HttpResponse } | null;
  /** Further responses that would be a success. */
  alsoNormal?: HttpResponse[];
  /** Null unless it was learned. It has placeholders for the ids that earlier writes supplied. */
  template: (ChainStep & { history: History }) | null;
  /** What a script sends for a request that the user has named, with the others that they have named. */
  named?: { noted: Noted; history: History };
  /** What to send if the request cannot be repeated as it is, in the order in which to try them. */
  freshCopies(): IterableIterator<FreshCopy, void>;
  /** The reads that may show its change. */
  reads(isQuery?: IsQuery): AddressedRequest[];
  /** The latest pages that the smoke test has loaded before it. */
  pagesBefore?: () => string[];
  hasIdentity: boolean;
  isSingleUse?: boolean;
  /** Set if its signature is valid only for some minutes. */
  expires?: boolean;
  /** The states after the next writes that change one of its tables. */
  laterStates?: number[];
  /** Set for a GET that the user has not named. It is a write only if it adds or removes a row of these tables. */
  recordTables?: string[];
  /** The patterns of `--write` and `--skip` that name it. */
  patterns: string[];
  /** Why it is not tested. */
  reason: ResilienceMessage | null;
};

export function requestOf({ node, port, method, target, headers, body, sign }: Captured): AddressedRequest {
  const spec = {
    method,
    address: `${node}:${port}${fromByteString(target)}`,
    headers: repeatableHeaders(headers.map(([name, value]): Header => [name, fromByteString(value)])),
    ...learnedBodyOf(body === '' ? null : body),
    source: 'curl' as const,
    sign,
  };
  return new AddressedRequest(spec, { service: node, port });
}

/** A response may show the whole record. A flag that the write leaves alone says nothing about its success, and others may flip it. */
function withOtherFlags(response: HttpResponse, keptColumns: readonly string[]): HttpResponse[] {
  const [kept, record] = [new Set(keptColumns.map(lettersOf)), parseJson(response.body ?? '')];
  const flip = (name: string, value: unknown): unknown =>
    typeof value === 'boolean' && kept.has(lettersOf(name)) ? !value : value;
  return record === undefined || kept.size === 0 ? [] : [{ ...response, body: JSON.stringify(record, flip) }];
}

type Steps = Pick<Journey, 'steps' | 'reads'>;

const exchangesIn = ({ steps, reads }: Steps): Captured[] =>
  [...steps, ...reads.values()].flatMap(({ captured }) => captured ?? []);
/** A chat streams its response, and a deleted account ends at the login. So does a request without a session, which works later. */
function endsUnusually(captured: Captured, all: readonly Captured[]): boolean {
  const { status, contentType } = captured;
  if (isReadRequest(captured) || status >= 400) return false;
  const hasWorked = (exchange: Captured): boolean =>
    exchange.target === captured.target && kindOf(exchange) === 'write';
  return status < 300
    ? contentType.startsWith('text/event-stream')
    : kindOf(captured) === 'unsuccessful' && !all.some(hasWorked);
}

/** A logout needs no id. `/visitors/7/sign-out` changes a record. */
const signsOutRecord = (captured: Captured): boolean =>
  kindOf(captured) === 'logout' && captured.status < 400 && /s\/(?:\d+|[\da-f-]{24,})\//.test(pathOf(captured));

const isWrite = ({ captured, changed }: Step, all: readonly Captured[]): boolean =>
  captured !== null &&
  (kindOf(captured) === 'write' ||
    (changed.length > 0 &&
      [isCredentialWrite, storesPassword, endsUnusually, signsOutRecord].some((is) => is(captured, all))));
/** A label shows an id below 100 if a format follows it. A row's name must be the same in the next run, which has other ids. */
export const withoutShortIds = (label: string): string => label.replace(/\/\d+\.[a-z]+(?=$|[? ])/, '/*');
const addressIn = (captured: Captured | null): string | null => captured && addressOf({ kind: 'write', captured });

/** A label masks what may be a name or a secret, as in `/accounts/deposit`. */
const wordsOf = ({ captured }: Step): string =>
  String(captured && pathOf(captured).match(/(?<=\/)[A-Z]?[a-z][a-zA-Z_-]*(?=\/|$)/g));

const callsOf = ({ ownCalls = [] }: Step): string => String([...new Set(ownCalls.map(callKey))].toSorted());

/** Whether two steps have made the same calls, and the jobs of `step` have got no further. How far they get before the next step is chance. */
const isBehind = (step: Step, earlier: Step): boolean =>
  callsOf(step) === callsOf(earlier) &&
  step.changed.every((place) => !step.jobTables?.includes(place) || earlier.jobTables?.includes(place));

/**
 * One form may create a page and edit it. The two differ in whether they add a row to its table, or remove one. Only a second default
 * address updates the first. One route may pay an order and cancel it, which differ in their transitions. Only a large order may send
 * a mail, which changes no table.
 */
function standsFor(first: Step, later: Step): boolean {
  const isSameCode = isBehind(first, later) || isBehind(later, first);
  const byJobs = isSameCode ? [first, later].flatMap(({ jobTables = [] }) => jobTables) : [];
  const isSame = (place: string): boolean =>
    first.changed.includes(place) &&
    first.appended.includes(place) === later.appended.includes(place) &&
    first.removed?.includes(place) === later.removed?.includes(place) &&
    (!later.updated?.includes(place) || first.updated?.includes(place) === true);
  return (
    wordsOf(first) === wordsOf(later) &&
    (later.ownCalls ?? []).every(({ to }) => first.ownCalls?.some((call) => call.to === to)) &&
    (later.transitions ?? []).every((transition) => first.transitions?.includes(transition)) &&
    later.changed.every((place) => byJobs.includes(place) || isSame(place))
  );
}

/** `shown` is null for a step that an earlier one with the same label stands for. */
function labelled(steps: readonly Step[]): { step: Step; label: string; shown: string | null }[] {
  const labels = labelWrites(
    withoutChosenNames(steps).map((captured, index) =>
      addressedOf(
        withoutShortIds(addressIn(captured) ?? steps[index]?.name ?? ''),
        captured ?? { target: '', headers: [], body: '' },
      ),
    ),
  );
  const choices = new Map(
    [...Map.groupBy(steps, (_, index) => labels[index]).values()].flatMap((group) => [...choicesOf(group)]),
  );
  const kept = new Map<string, Step[]>();
  return steps.map((step, index) => {
    const label = labels[index] ?? '';
    const earlier = kept.get(label) ?? [];
    if (earlier.some((first) => choices.get(first) === choices.get(step) && standsFor(first, step)))
      return { step, label, shown: null };
    kept.set(label, [...earlier, step]);
    return { step, label, shown: earlier.length === 0 ? label : `${label} (${earlier.length + 1})` };
  });
}

/** The writes so far. */
export function seenIn(journey: Journey): { label: string; changed: string[] }[] {
  const exchanges = exchangesIn(journey);
  return labelled(journey.steps.filter((step) => isWrite(step, exchanges))).flatMap(({ step, shown }) =>
    shown === null ? [] : { label: shown, changed: step.changed },
  );
}

/** The kinds of request that have no row, and of which each step is of one of `kinds`. */
function leftOutOf(steps: readonly Step[], all: readonly Captured[], kinds: readonly string[]): string[] {
  const sent = steps.flatMap((step) =>
    step.captured && !isReadRequest(step.captured) && addressIn(step.captured) ? { step, captured: step.captured } : [],
  );
  const labelOf = (captured: Captured): string =>
    plainLabelOf(addressedOf(withoutShortIds(addressIn(captured) ?? ''), captured));
  return [...Map.groupBy(sent, ({ captured }) => labelOf(captured))].flatMap(([label, group]) =>
    group.every(({ step, captured }) => kinds.includes(kindOf(captured)) && !isWrite(step, all)) ? label : [],
  );
}

/** The kinds of write that have only ever failed, and so have no normal outcome. */
export const refusedIn = (journey: Steps): string[] => leftOutOf(journey.steps, exchangesIn(journey), ['unsuccessful']);

/** The logins and logouts that have stored something. One of them may be a write that only looks like one. */
export const loginsIn = (journey: Steps): string[] =>
  leftOutOf(
    journey.steps.filter(({ changed }) => changed.length > 0),
    exchangesIn(journey),
    ['login', 'logout'],
  );

export function whyUnmatched(patterns: readonly string[], journey: Steps): string {
  const refused = refusedIn(journey).join(', ');
  return `no learned write matches ${patterns.join(', ')}${refused && `; these did not succeed in the smoke test: ${refused}`}`;
}

/** Adds the reads and logins to `writes`, since they begin sessions and supply tokens. */
function historyOf(steps: readonly Step[], writes: readonly Noted[]): History {
  const known = new Map(writes.map((noted) => [noted.captured, noted]));
  const entries = steps.flatMap(({ captured, ...step }): [Noted, typeof step][] =>
    captured ? [[known.get(captured) ?? { label: captured.target, kind: kindOf(captured), captured }, step]] : [],
  );
  return new Map(entries.toSorted(([a], [b]) => a.captured.startUs - b.captured.startUs));
}

const isQuick = ({ startUs, endUs }: Captured): boolean => endUs - startUs < READ_US_MAX;
export const isQuickRead = (captured: Captured): boolean => kindOf(captured) === 'read' && isQuick(captured);

/** The POSTs of a kind that has never stored anything. The repeat of a webhook only reads too, but would write in another state. */
export function possibleQueriesIn(steps: readonly Step[]): Step[] {
  const posts = steps.filter(({ captured }) => captured?.method === 'POST' && kindOf(captured) === 'write');
  return [...Map.groupBy(labelled(posts), ({ label, step }) => label + wordsOf(step)).values()]
    .filter((group) => group.every(({ step }) => step.isIdle === true || step.changed.length === 0))
    .flatMap((group) => group.flatMap(({ step }) => (step.captured && isQuick(step.captured) ? step : [])));
}

export const contentOf = ({ node, target, body }: Captured): string => `${node} ${target} ${body}`;

/** The nearest first, and those after the write before the earlier ones. A read that fills a cache stores something too. */
function readsAround(history: History, write: Noted, isRead: IsQuery): AddressedRequest[] {
  const all = [...history.keys()];
  const nearest = [...all.slice(all.indexOf(write)), ...all.slice(0, all.indexOf(write)).toReversed()].filter(
    ({ captured }) => captured !== write.captured && isRead(captured),
  );
  const distinct = Map.groupBy(nearest, ({ captured }) => contentOf(captured));
  return [...distinct.values()]
    .flatMap(([noted]) => (noted && addressOf(noted) !== null ? noted.captured : []))
    .slice(0, READS_MAX)
    .map(requestOf);
}

/** The reads with the write's credentials. The smoke test may read only as another user. */
export function asUserOf(
  { template }: Pick<LearnedWrite, 'template'>,
  reads: readonly AddressedRequest[],
): AddressedRequest[] {
  if (!template) return [...reads];
  const { captured } = template.noted;
  return reads.map((read) =>
    read.target.service === captured.node
      ? new AddressedRequest(withHeaders(read.spec, credentialsOf(captured)), read.target)
      : read,
  );
}

const pagesBefore = (history: History, write: Noted): string[] =>
  [...history.keys()]
    .filter(({ kind, captured }) => kind === 'read' && captured.startUs < write.captured.startUs)
    .flatMap(({ captured }) => pageOf(captured.response) || [])
    .slice(-READS_MAX);

const laterStatesOf = (steps: readonly Step[], step: Step): number[] =>
  steps
    .slice(steps.indexOf(step) + 1)
    .flatMap(({ changed, stateAfter }) => (changed.some((place) => step.changed.includes(place)) && stateAfter) || [])
    .slice(0, LATER_STATES_MAX);

/** The tables whose rows the smoke test edits or deletes, and to which something between two of its writes has added one. */
function recordTablesIn(steps: readonly Step[]): string[] {
  const added = new Set(steps.flatMap(({ appendedBefore = [] }) => appendedBefore));
  return [...new Set(steps.flatMap(({ updated = [], removed = [] }) => [...updated, ...removed]))].filter((place) =>
    added.has(place),
  );
}

type Status = Pick<LearnedWrite, 'patterns' | 'reason' | 'recordTables'>;

function statusOf(choice: Choice, noted: Noted | undefined, index: number, recordTables: string[]): Status {
  const untested = (reason: string) => message(`resilience.write.untested.${reason}`, { limit: WRITES_MAX });
  if (noted === undefined) return { patterns: [], reason: untested('unread') };
  const { patterns, reason } = chosenBy(choice, noted);
  if (reason !== null || patterns.length > 0) return { patterns, reason };
  if (index >= WRITES_MAX) return { patterns, reason: untested('limit') };
  if (noted.captured.method !== 'GET') return { patterns, reason: null };
  return { patterns, reason: recordTables.length > 0 ? null : untested('read'), recordTables };
}

/** `storingReads` are the labels of the GETs that store something. */
export function writesOf({ steps, reads }: Steps, choice: Choice, storingReads: readonly string[]): LearnedWrite[] {
  const responses = exchangesIn({ steps, reads });
  const all = labelled([
    ...steps.filter((step) => step.captured === null || isWrite(step, responses)),
    ...[...reads.values()].filter(({ captured }) => storingReads.includes(addressIn(captured) ?? '')),
  ]);
  const history = all.flatMap(({ step: { captured, records }, label }): Noted | [] =>
    captured ? { label, kind: 'write', captured, records } : [],
  );
  const whole = historyOf([...steps, ...reads.values()], history);
  // A refreshed token is no record, of which another client could have its own.
  const refreshes = new Set(
    history.filter((noted) => isRefresh(noted) && accountOf(whole, noted) && !isAuthenticated(noted.captured)),
  );
  const recordTables = recordTablesIn(steps);
  const rewritten = [...new Set(steps.flatMap((step) => step.rewritten ?? []))];
  return all
    .filter(({ shown }) => shown !== null)
    .map(({ step, shown }, index): LearnedWrite => {
      const { captured, state, sentMs = 0, appended, appendedBefore = [], keptColumns = [] } = step;
      const position = history.findIndex((request) => request.captured === captured);
      const noted = addressIn(captured) === null ? undefined : history[position];
      const suppliers = history
        .slice(0, position)
        .slice(-SUPPLIERS_MAX)
        .filter((request) => !refreshes.has(request));
      const template = noted ? { ...templateOf(noted, suppliers, () => true), noted, history: whole } : null;
      return {
        label: shown ?? '',
        state,
        sentMs,
        appended,
        changed: step.changed,
        transitions: step.transitions ?? [],
        ownCalls: step.ownCalls ?? [],
        appendedBefore,
        rewritten,
        alsoNormal: captured ? withOtherFlags(captured.response, keptColumns) : [],
        original: noted ? { request: requestOf(noted.captured), response: noted.captured.response } : null,
        template,
        freshCopies: () => (template ? freshCopiesOf(whole, template) : [].values()),
        reads: (isQuery = () => false) =>
          noted ? [isQuickRead, isQuery].flatMap((isRead) => readsAround(whole, noted, isRead)) : [],
        pagesBefore: () => (noted ? pagesBefore(whole, noted) : []),
        hasIdentity: noted !== undefined && hasOwnIdentity(noted.captured, responses),
        isSingleUse: noted !== undefined && redeemsToken(noted.captured, responses),
        expires: noted !== undefined && hasExpiringSignature(noted.captured),
        laterStates: laterStatesOf(steps, step),
        ...statusOf(choice, noted, index, recordTables),
      };
    });
}
