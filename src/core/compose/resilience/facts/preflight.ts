/** Evaluates the user's requests before any fault: which status each gets, and which services it reaches. Pure. */
import { connectionKey } from '../edge.ts';
import { maxOf } from './calls.ts';
import { SKIP_REASONS, type SkipCounts } from '../../workload/har-requests.ts';
import { translator, type Message } from '../../../shared/texts.ts';
import type { OwnRequest } from '../recording/events.ts';
import { preflightTexts } from './preflight-texts.ts';
import type { CallTrees } from './call-trees.ts';
import { isWriteRequest } from './writes.ts';

export type PreflightMessage = Message<keyof typeof preflightTexts>;
type PreflightWarning = PreflightMessage | Message<'resilience.note.unreached'>;
type Translate = (message: PreflightMessage) => string;

const english = translator(preflightTexts, 'en');
const inEnglish: Translate = ({ text, values }) => english(text, values);

/** The result for one request. It is stored in reports, so it holds no header, body or query value. */
export type RequestCheck = {
  /** The method and target, such as `GET web:8000/orders`. */
  request: string;
  /** The name of its GraphQL operation. */
  operation?: string;
  /** The most frequent status; null if no response arrived. */
  status: number | null;
  /** The path that a redirect leads to. */
  location: string | null;
  /**
   * The services that handle the request, starting with the one that receives it. Null if it was not captured.
   */
  services: string[] | null;
  /**
   * Whether the request has credentials, a Host header or a query. Reports do not store these, so the request cannot be
   * reproduced from the `request` field alone.
   */
  isRedacted: boolean;
  /**
   * - `login`, `rejected`: a 401, a 403 or a redirect to a login page; `rejected` if the request has credentials.
   * - `error`: any other status from 400 up, or a body that reports a failure. `redirect`: any other redirect.
   * - `unstable`: the status varies. `shallow`: the request reaches only the service that receives it.
   */
  problem: 'no-response' | 'login' | 'rejected' | 'redirect' | 'error' | 'unstable' | 'shallow' | null;
};

/**
 * A request counts as reaching a service if at least this fraction of its repetitions reach the service. A smaller
 * fraction may be background calls that were wrongly linked to the request by timing.
 */
const MIN_REACH_RATIO = 0.2;
/**
 * Minimum fraction of responses that must have the same status. If the status varies more than that without a fault, a
 * change during a fault proves nothing.
 */
const MIN_STABLE_RATIO = 0.9;

export const isLoginLocation = (location: string): boolean =>
  /(?:log|sign)[-_]?(?:in|on)(?![a-z])|\b(?:o?auth\d?|authorize|authenticate|sso|saml|sessions?\/new)\b/i.test(
    location.replace(/[?#].*/, ''),
  );

/** A redirect within the request's own section, such as `/admin/auth/`, does not lead to a login because of that name. */
export function staysInSection(location: string, requestPath: string): boolean {
  const section = /^.*?\/auth\//i.exec(URL.parse(location, 'http://host')?.pathname ?? '')?.[0];
  return (
    section !== undefined && requestPath.startsWith(section) && !isLoginLocation(location.replace(/\/auth\//i, '/'))
  );
}

export function checkRequest(
  evidence: OwnRequest,
  services: string[] | null,
): { check: RequestCheck; warning: PreflightWarning | null } {
  const { request, isRedacted, responses, error } = evidence;
  const byStatus = [...Map.groupBy(responses, ({ status }) => status).values()].toSorted((a, b) => b.length - a.length);
  const typical = byStatus[0]?.at(-1);
  if (typical === undefined)
    return {
      check: { request, status: null, location: null, services: null, isRedacted, problem: 'no-response' },
      warning: { text: 'resilience.note.unreached', values: { request, reason: error ?? 'it is still in flight' } },
    };
  const { status, location } = typical;
  const isLoginRedirect = typical.isLoginRedirect && !staysInSection(location ?? '', request.replace(/^[^/]*/, ''));
  const problem = ((): Exclude<RequestCheck['problem'], 'no-response'> => {
    if (status === 401 || status === 403 || isLoginRedirect) return evidence.hasCredentials ? 'rejected' : 'login';
    if (status >= 400 || evidence.isFailed) return 'error';
    // A form redirects after it has done its work.
    if (location !== null && !isWriteRequest(request)) return 'redirect';
    if ((byStatus[0]?.length ?? 0) < MIN_STABLE_RATIO * responses.length) return 'unstable';
    return services?.length === 1 ? 'shallow' : null;
  })();
  const check = {
    request,
    ...(evidence.operation && { operation: evidence.operation }),
    status,
    location,
    services,
    isRedacted,
    problem,
  };
  const statuses = byStatus.map((group) => `${group.length} × ${group[0]?.status}`).join(', ');
  const values = { request, status: statusText(check), statuses, service: services?.[0] ?? '' };
  const cause = problem === 'error' && status < 400 ? 'failed' : problem;
  return { check, warning: cause && { text: `resilience.preflight.${cause}`, values } };
}

/** The services that the user's request with this index reaches, nearest first; null if it was not captured. */
export function servicesReached(trees: CallTrees, own: number): string[] | null {
  const paths = [...trees.calls.values()]
    .flatMap((calls) => calls.map((call) => trees.pathOf(call)))
    .filter((path) => path.at(-1)?.own === own)
    .toSorted((a, b) => a.length - b.length || (a[0]?.startMs ?? 0) - (b[0]?.startMs ?? 0));
  const repetitions = (some: typeof paths): number => new Set(some.map((path) => path.at(-1))).size;
  if (paths.length === 0) return null;
  return [...Map.groupBy(paths, (path) => path[0]?.to ?? '')].flatMap(([service, visits]) => {
    // Only the last calls of a busy connection were linked.
    const sinceMs = maxOf(
      (visits[0] ?? []).map((call) => trees.ranges.get(connectionKey(call))?.startMs ?? 0),
      -Infinity,
    );
    const linked = paths.filter((path) => (path.at(-1)?.endMs ?? Infinity) >= sinceMs);
    return repetitions(visits) >= MIN_REACH_RATIO * repetitions(linked) ? service : [];
  });
}

/** Whether the request got no response or was rejected. It then tests nothing, so the run cannot pass. */
export const invalidatesRun = ({ problem }: RequestCheck): boolean =>
  problem === 'no-response' || problem === 'rejected';

/**
 * Whether an observed operation, such as `GET /orders`, comes from a redacted request: one whose credentials, Host
 * header or query are left out of the report.
 */
export const isFromRedactedRequest = ({ name }: { name: string }, checks: readonly RequestCheck[]): boolean =>
  checks.some(({ request, isRedacted }) => isRedacted && request.replace(/ [^/]*/, ' ').replace(/\?.*/, '') === name);

/** Formats the status with any redirect target, such as `200` or `303 → /login`. */
export const statusText = ({ status, location }: RequestCheck): string =>
  location === null ? String(status ?? '–') : `${status} → ${location}`;

export function describeReach({ status, services }: RequestCheck): PreflightMessage {
  if (status === null) return { text: 'resilience.preflight.no-response' };
  if (services === null) return { text: 'resilience.preflight.not-traced' };
  return { text: 'resilience.preflight.reaches', values: { names: services.join(', ') } };
}

/** One aligned line per request, for a terminal. */
export function requestLines({ requests = [] }: { requests?: readonly RequestCheck[] }): string[] {
  const widthOf = (text: (check: RequestCheck) => string): number =>
    Math.max(...requests.map((one) => text(one).length));
  const labelOf = ({ request, operation }: RequestCheck): string => (operation ? `${request} #${operation}` : request);
  const [requestWidth, statusWidth] = [widthOf(labelOf), widthOf(statusText)];
  return requests.map(
    (check) =>
      `${labelOf(check).padEnd(requestWidth)}  ${statusText(check).padEnd(statusWidth)}  ${inEnglish(describeReach(check))}`,
  );
}

/** Says which entries of a HAR file were skipped; null if none were. */
export function describeSkipped(skipped: SkipCounts, translate: Translate = inEnglish): string | null {
  const parts = SKIP_REASONS.flatMap((reason) => {
    const count = skipped[reason];
    return count === undefined ? [] : translate({ text: `resilience.har.${reason}`, values: { count } });
  });
  return parts.length === 0
    ? null
    : translate({ text: 'resilience.preflight.skipped', values: { list: parts.join(', ') } });
}
