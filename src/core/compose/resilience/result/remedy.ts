/** Chooses the advice for a weak spot from what was seen. A claim's own advice comes first, and its kind's last. Pure. */
import { jobQueueOn, type IdentifiedCaller } from '../advice/settings.ts';
import type { Weakness } from '../claims/cell.ts';
import type { ServiceEdge } from '../edge.ts';
import { isDatabase } from '../facts/calls.ts';
import { UNHANDLED_EVENT } from '../logs/entry.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { FaultName } from '../recording/events.ts';
import type { WeaknessKind } from '../weakness-kind.ts';

type Shown = Weakness & { edge: ServiceEdge; fault: FaultName };
type Connection = ServiceEdge & { protocol: string };
type Project = {
  rows: readonly Connection[];
  untested?: readonly Partial<Connection>[];
  callers?: readonly IdentifiedCaller[];
};
type Rule = (weakness: Shown, project: Project) => ResilienceMessage | null;

const remedyFor = (kind: WeaknessKind): ResilienceMessage => message(`resilience.remedy.${kind}`);

const missingWork: Rule = ({ said, edge, fault, circumstances: { worker, split } = {} }, project) => {
  const { from, to } = edge;
  if (said.text === 'resilience.weak.lost-work.restart') return message('resilience.fix.persistence', { to });
  if (worker && fault === 'stop') return message('resilience.fix.finish-jobs');
  if (worker === 'runs-jobs' && from !== to) return message('resilience.fix.retry-job', { to });
  const library = worker === 'takes-jobs' && jobQueueOn(project, edge);
  if (library && protocolsOf(project, to).includes('redis')) return message('resilience.fix.queue-loses', { library });
  if (worker) return message('resilience.fix.keep-job', { from });
  if (split === undefined) return null;
  const { isOneStore, ...places } = split;
  if (isOneStore) return message('resilience.fix.transaction', places);
  return message(
    `resilience.fix.${fault === 'slow' && protocolsOf(project, to).some(isDatabase) ? 'after-commit' : 'outbox'}`,
    places,
  );
};

const protocolsOf = ({ rows, untested = [] }: Project, service: string): string[] =>
  [...rows, ...untested].flatMap(({ to, protocol }) => (to === service ? (protocol ?? []) : []));

const repeatedWrite: Rule = ({ proof }, project) => {
  if (proof === undefined) return null;
  const { destinations, writes } = proof;
  const doubled = destinations.filter(({ copies }, index) =>
    writes.some(({ stored }) => (stored[index] ?? 0) > copies),
  );
  const table = doubled.find(({ store }) => protocolsOf(project, store).some(isDatabase));
  return table ? message('resilience.fix.unique-key', { places: table.name }) : message('resilience.fix.deduplicate');
};

const exit: Rule = ({ circumstances }) =>
  circumstances?.log?.[0]?.code === UNHANDLED_EVENT ? message('resilience.fix.listener') : null;

const RULES: Partial<Record<WeaknessKind, Rule>> = {
  'lost-work': missingWork,
  'partial-write': missingWork,
  'repeated-write': repeatedWrite,
  'false-success': ({ edge: { from }, fault }) =>
    // A store that restarts may have lost what it had confirmed.
    fault === 'restarted' ? null : message('resilience.fix.respond-last', { from }),
  'caller-ends': exit,
  crashes: exit,
  'no-recovery': ({ topic, circumstances }) => {
    if (topic === 'address') return message('resilience.fix.resolve-again');
    return topic === 'no-recovery' && circumstances?.isReconnected
      ? message('resilience.remedy.no-recovery.answered')
      : null;
  },
  'ignores-stop': ({ circumstances: { beganToStop, hasInit } = {} }) => {
    if (beganToStop) return message('resilience.remedy.ignores-stop.unfinished');
    return hasInit ? message('resilience.fix.exit-on-signal') : null;
  },
};

/** The advice to reconnect, to subscribe or to keep the loop running, which the user of a job queue cannot follow. */
const QUEUE_DUTIES = /no-recovery(?:\.(?:resubscribe|stalled))?$/;

export function remedyOf(project: Project, weakness: Shown): ResilienceMessage {
  const { kind, remedy, edge } = weakness;
  const library =
    kind === 'no-recovery' && QUEUE_DUTIES.test((remedy ?? remedyFor(kind)).text) ? jobQueueOn(project, edge) : null;
  if (library !== null) return message('resilience.fix.queue-release', { library });
  return remedy ?? RULES[kind]?.(weakness, project) ?? remedyFor(kind);
}

/** Each of these also saves the jobs that the later ones do. */
const JOB_REMEDIES = [
  'fix.queue-loses',
  'fix.keep-job',
  'fix.retry-job',
  'remedy.lost-work.stuck',
  'fix.finish-jobs',
].map((name) => `resilience.${name}`);

export function withoutOverlap(remedies: readonly ResilienceMessage[]): ResilienceMessage[] {
  const [widest] = JOB_REMEDIES.filter((key) => remedies.some(({ text }) => text === key));
  return remedies.filter(({ text }) => text === widest || !JOB_REMEDIES.includes(text));
}

/** The weak spots that a library can cause by itself. Any failed call has a trace in its driver, so others prove nothing. */
const LIBRARY_BUGS = new Set<WeaknessKind>(['caller-ends', 'crashes', 'no-recovery', 'pool-leak']);

/** Suggests a newer release if no logged line passes through the application's own code. */
export function releaseHint({
  kind,
  remedy,
  circumstances: { log = [], codes } = {},
}: Weakness): ResilienceMessage | null {
  const library = log.find((line) => line.library !== undefined)?.library;
  const isExplained = codes !== undefined && kind === 'no-recovery';
  const isOwn = log.some((line) => line.code === UNHANDLED_EVENT || (line.source && line.library === undefined));
  if (library === undefined || isOwn || isExplained || !LIBRARY_BUGS.has(kind)) return null;
  return remedy?.text === 'resilience.fix.queue-release'
    ? null
    : message('resilience.fix.library-release', { library });
}
