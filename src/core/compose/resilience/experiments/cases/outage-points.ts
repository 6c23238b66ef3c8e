/** Chooses the writes that meet each outage, and the calls at which they do. Pure. */
import { connectionKey } from '../../edge.ts';
import type { Action, Outage } from '../../recording/experiment-events.ts';
import { killsOf } from './kill-points.ts';
import type { NormalOutcome, UsualCall } from '../noise/normal-outcome.ts';
import { isInProcess, isWrite } from '../model/calls.ts';
import { at, hasJobs, isTried, matters, meetsJob, unitsOf, type Unit } from '../noise/steps.ts';

/** The last ones are inside a job's work, and before its acknowledgement. */
const STOPS_MAX = 2;

/** Whether the service has a container in the project. */
type IsRunning = (service: string) => boolean;

/** By what they cover, such as a connection, the actions for one write. */
type Choices = Map<string, Action[]>;

const firstOf = ({ calls: [first], last }: Unit): UsualCall => first ?? last;

/** The steps that may hold a part of the outcome. A wait for the next job holds none. */
const stepsOf = (normal: NormalOutcome): Unit[] =>
  unitsOf(normal).filter(
    (unit) => matters(normal, unit) && isTried(unit.last) && !unit.last.isBlocking && !isInProcess(unit.last),
  );

function byConnection(steps: readonly Unit[], choose: (connectionUnits: Unit[]) => Action | undefined): Choices {
  const groups = [...Map.groupBy(steps, ({ last }) => connectionKey(last))];
  return new Map(
    groups.flatMap(([key, connectionUnits]) =>
      [choose(connectionUnits)].flatMap((action) => (action ? [[key, [action]]] : [])),
    ),
  );
}

/**
 * A refusal does most damage after its caller has made a step elsewhere, and otherwise before its last one. After a mail,
 * every design that retries sends that mail again.
 */
function refusalsOf(normal: NormalOutcome): Choices {
  const steps = stepsOf(normal);
  const previousOf = (unit: Unit): UsualCall | undefined =>
    steps.slice(0, steps.indexOf(unit)).findLast(({ last }) => last.from === unit.last.from)?.last;
  return byConnection(steps, (connectionUnits) => {
    const open = connectionUnits.filter((unit) => previousOf(unit)?.command !== 'message');
    const unit =
      open.find((candidate) => (previousOf(candidate) ?? candidate.last).to !== candidate.last.to) ?? open.at(-1);
    return unit && at(normal, 'refuse', firstOf(unit));
  });
}

/** A retry after a timeout repeats a step that is not idempotent. The sender of a message can only send it again. */
const hangsOf = (normal: NormalOutcome): Choices =>
  byConnection(
    stepsOf(normal).filter(({ last }) => !last.isOneWay),
    (connectionUnits) => {
      const unit =
        connectionUnits.find(({ calls }) => calls.some(({ write }) => write === 'once')) ?? connectionUnits[0];
      return unit && at(normal, 'hang', unit.last);
    },
  );

/** A service may drain its requests, but not its jobs. */
function stopsOf(normal: NormalOutcome, isRunning: IsRunning): Choices {
  const stops = killsOf(normal, isRunning).flatMap(({ point }): Action | [] =>
    isInProcess(point) ? [] : { type: 'stop', point },
  );
  const groups = Map.groupBy(stops, (action) => `${action.point.from} ${meetsJob(normal, { action })}`);
  return new Map([...groups].map(([key, actions]) => [key, actions.slice(-STOPS_MAX)]));
}

/** The calls with which the request hands a job to Redis or a broker. A database keeps its rows across a restart. */
function handoversOf(normal: NormalOutcome): UsualCall[] {
  const isBroker = ({ to, isHttp, command }: UsualCall): boolean =>
    normal.isUnreadable(to) && !isHttp && command !== 'message';
  const calls = hasJobs(normal) ? stepsOf(normal).map(({ last }) => last) : [];
  return calls.filter((call) => !call.isJob && (normal.isQueue(call.to) || isBroker(call)));
}

/** A job can be kept waiting only if its worker takes no part in the request. */
function restartsOf(normal: NormalOutcome, isRunning: IsRunning): Choices {
  const servers = normal.calls.flatMap(({ from, isJob }) => (isJob ? [] : from));
  const jobs = normal.calls.flatMap((call) => (call.isJob && isWrite(call) ? call.from : []));
  const workers = [...new Set(jobs)].filter((service) => !servers.includes(service) && isRunning(service));
  const calls = workers.length > 0 ? handoversOf(normal).filter(({ to }) => isRunning(to)) : [];
  return new Map(calls.map((call) => [call.to, [{ ...at(normal, 'restart', call), workers }]]));
}

const CHOICES: Record<Outage, (normal: NormalOutcome, isRunning: IsRunning) => Choices> = {
  refused: refusalsOf,
  hung: hangsOf,
  stop: stopsOf,
  restarted: restartsOf,
};

/**
 * By write, its actions. Few writes are chosen that together cover every connection or service, and each of them meets the
 * outage only where no earlier one has. A write to which the outage does not apply has no actions; one that is left out has no entry.
 */
export function outagesOf(
  outage: Outage,
  normals: ReadonlyMap<number, NormalOutcome>,
  isRunning: IsRunning,
): Map<number, Action[]> {
  const all = [...normals].map(([write, normal]) => ({ write, normal, choices: CHOICES[outage](normal, isRunning) }));
  const [chosen, covered] = [new Map<number, Action[]>(), new Set<string>()];
  const ranked = all.toSorted(
    (a, b) => b.choices.size - a.choices.size || stepsOf(b.normal).length - stepsOf(a.normal).length,
  );
  for (const { write, normal, choices } of ranked) {
    const open = [...choices].filter(([key]) => !covered.has(key));
    const applies = choices.size > 0 || (outage === 'restarted' ? handoversOf(normal) : []).length > 0;
    if (open.length > 0 || !applies)
      chosen.set(
        write,
        open.flatMap(([, actions]) => actions),
      );
    for (const [key] of open) covered.add(key);
  }
  return chosen;
}
