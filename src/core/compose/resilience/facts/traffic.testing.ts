/**
 * Builds small recordings by hand. Unless a test says otherwise, `api` serves `GET /` with one query to `db`. The project
 * is observed from -20 s to -10 s, and the fault begins at 0.
 */
import type { WeaknessKind } from '../weakness-kind.ts';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { serviceSubject, type ServiceEdge } from '../edge.ts';
import type { Call, EventOf, FaultName, KnownConnection, RecordedEvent, Service } from '../recording/events.ts';
import { Timeline, type MessageFlow, type TimeRange } from '../recording/timeline.ts';
import { Assessment } from '../result/assessment.ts';
import type { CheckFacts } from './check-facts.ts';
import { Normal } from './normal.ts';

export const OBSERVED = { startMs: -20_000, endMs: -10_000 };
export const DB = { from: 'api', to: 'db', port: 5_432 };
export const FRONT = { from: OUTSIDE, to: 'api', port: 80 };

/** Calls and other events, in any order and nesting. */
export type Traffic = Call | RecordedEvent | readonly Traffic[];
/** Makes a call that takes `tookMs`, or is still in flight if that is Infinity. */
export type MakeCall = (startMs: number, tookMs?: number, fields?: Partial<Call>) => Call;

let lastId = 0;

export const callsOf =
  (kind: ServiceEdge & Pick<Call, 'protocol' | 'command'> & Partial<Call>, usualMs = 10): MakeCall =>
  (startMs, tookMs = usualMs, fields = {}) => {
    const { status, ...call }: Call = {
      id: ++lastId,
      callerPort: lastId,
      seenBy: kind.from === OUTSIDE ? 'callee' : 'caller',
      startMs,
      endMs: tookMs === Infinity ? null : startMs + tookMs,
      outcome: tookMs === Infinity ? 'waiting' : (fields.status ?? 0) >= 500 ? 'error' : 'answered',
      ...kind,
      ...fields,
    };
    const hasStatus = call.outcome === 'answered' || call.outcome === 'error' || fields.status !== undefined;
    return { ...call, ...(hasStatus && status !== undefined && { status }) };
  };

export const request = callsOf({ ...FRONT, protocol: 'http', command: 'GET /', status: 200 }, 20);
export const query = callsOf({ ...DB, protocol: 'postgres', command: 'SELECT items' });
/** A query of a job. */
export const poll = callsOf({ ...DB, protocol: 'postgres', command: 'SELECT jobs' });

export const REFUSED = { outcome: 'refused', command: null } as const;
export const RESET = { outcome: 'reset' } as const;
export const GAVE_UP = { outcome: 'gave-up' } as const;
export const SENT = { outcome: 'sent' } as const;
export const FAILED = { status: 503 } as const;

/** A request and its query, which takes `queryMs`. */
export const visit = (startMs: number, queryMs = 10, ofQuery: Partial<Call> = {}, ofRequest: Partial<Call> = {}) => [
  request(startMs, queryMs + 10, ofRequest),
  query(startMs + 5, queryMs, ofQuery),
];
/** A request that fails because its connection to the database is refused. */
export const refusedVisit = (startMs: number): Call[] => visit(startMs, 1, REFUSED, FAILED);

/** What `make` returns at each step from `startMs` up to, but not including, `endMs`. */
export const every = <Item>(
  stepMs: number,
  startMs: number,
  endMs: number,
  make: (atMs: number, index: number) => Item,
) => Array.from({ length: Math.ceil((endMs - startMs) / stepMs) }, (_, index) => make(startMs + index * stepMs, index));

/** The traffic of normal operation. */
export const usually = <Item>(make: (atMs: number, index: number) => Item, stepMs = 1_000): Item[] =>
  every(stepMs, OBSERVED.startMs, OBSERVED.endMs, make);

export const VISITS = usually((atMs) => visit(atMs));
export const POLLS = usually((atMs) => poll(atMs + 500));
/** A job that runs every 8 s. */
export const RARE_POLLS = usually((atMs) => poll(atMs + 100), 8_000);

export function service(name: string, fields: Partial<Service> = {}, atMs = -30_000): EventOf<'service'> {
  const settings = { restart: 'no', stopSignal: 'SIGTERM', graceMs: 10_000, awaited: [] } satisfies Partial<Service>;
  const state = { hasHealthCheck: false, isThrottled: false, addresses: name, isUp: true };
  return { type: 'service', atMs, service: { service: name, ...settings, ...state, ...fields } };
}

export function connection(fields: Partial<KnownConnection> = {}, atMs = -30_000): EventOf<'connection'> {
  const state = { isOpen: true, hasServed: true, hasFailed: false, hasPushed: false };
  return { type: 'connection', atMs, connection: { ...DB, protocol: 'postgres', ...state, ...fields } };
}

export const messages = (flow: MessageFlow, atMs: number, edge = DB, count = 1): EventOf<'messages'> => ({
  type: 'messages',
  atMs,
  ...edge,
  flow,
  count,
});
export const started = (atMs: number, name = 'api'): EventOf<'started'> => ({ type: 'started', atMs, service: name });
export const exited = (atMs: number, fields: Partial<EventOf<'exited'>> = {}): EventOf<'exited'> => ({
  type: 'exited',
  atMs,
  service: 'api',
  exitCode: 1,
  isRequested: false,
  ...fields,
});
export const pressure = (atMs: number): EventOf<'pressure'> => ({ type: 'pressure', atMs, load: 30, cores: 2 });
/** A call in flight, and the tap's report at `atMs` that it has lost track of it. */
export const lost = (call: Call, atMs: number): Traffic => [call, { type: 'calls', atMs, calls: [], lost: [call.id] }];

function eventsOf(traffic: Traffic): RecordedEvent[] {
  const events = ([traffic] as unknown[]).flat(Infinity) as (Call | RecordedEvent)[];
  return events
    .map((one): RecordedEvent => ('type' in one ? one : { type: 'calls', atMs: one.startMs, calls: [one], lost: [] }))
    .toSorted((a, b) => a.atMs - b.atMs);
}

export function timelineOf(traffic: Traffic): Timeline {
  const timeline = new Timeline();
  for (const event of eventsOf(traffic)) timeline.add(event);
  return timeline;
}

export const normalOf = (traffic: Traffic, range: TimeRange = OBSERVED): Normal =>
  new Normal(timelineOf(traffic), range);

export type Check = {
  fault?: FaultName;
  /** Everything up to the end of the observation. */
  normal?: Traffic;
  /** Everything after it. */
  traffic?: Traffic;
  subject?: ServiceEdge;
  /** When the injection was confirmed, and when the service was signalled. */
  injectedMs?: number;
  signalMs?: number;
  faultMs?: number;
  /** The time since the fault ended. Without it, the fault is still in force. */
  afterMs?: number;
  isFollowUp?: true;
  known?: WeaknessKind[];
  company?: string[];
  earlierFaults?: FaultName[];
};

export function factsOf(check: Check): CheckFacts {
  const { fault = 'refused', normal = VISITS, traffic = [], faultMs = 5_000, afterMs, isFollowUp } = check;
  const isOnService = fault === 'stop' || fault === 'start';
  const { subject = isOnService ? serviceSubject('api') : DB, injectedMs = 0, signalMs } = check;
  const endMs = afterMs === undefined ? undefined : faultMs;
  const phases = [
    ['injected', injectedMs],
    ['signalled', signalMs],
    ['healing', endMs],
    ['healed', endMs],
  ] as const;
  const assessment = new Assessment();
  const events: RecordedEvent[] = [
    service('api'),
    service('db'),
    ...eventsOf(normal),
    { type: 'observed', atMs: OBSERVED.endMs, startMs: OBSERVED.startMs },
    { type: 'trial', atMs: 0, trial: 1, fault, subjects: [subject], ...(isFollowUp && { isFollowUp }) },
    ...phases.flatMap(([phase, atMs]) => (atMs === undefined ? [] : { type: 'phase' as const, atMs, trial: 1, phase })),
    ...eventsOf(traffic),
  ];
  for (const event of events) assessment.add(event);
  const facts = assessment.facts(1, subject, faultMs + (afterMs ?? 0));
  return Object.assign(facts, {
    known: new Set(check.known),
    earlierFaults: check.earlierFaults ?? [],
    company: new Set(check.company),
  });
}

/** Names calls by their start, which is unique within a test. */
export const startsOf = (calls: Iterable<{ startMs: number }>): number[] => Array.from(calls, ({ startMs }) => startMs);
