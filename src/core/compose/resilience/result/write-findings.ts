/** Groups the weak spots of a sandbox's writes by their cause. Pure. */
import { edgeText } from '../edge.ts';
import { columnOf, isSurplus } from '../experiments/model/differences.ts';
import { placeOf, tableOf } from '../experiments/model/places.ts';
import { endsTransaction, isInProcess } from '../experiments/model/calls.ts';
import { listOf } from '../experiments/model/names.ts';
import {
  familyOf,
  isSameCause,
  routeOf,
  withoutNumber,
  type WriteRow,
  type WriteWeakness,
} from '../experiments/model/write-row.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { WRITE_FAULTS, type WriteFault } from '../recording/experiment-events.ts';
import type { Finding } from './finding.ts';
import { harmOf, harmRankOf } from '../experiments/report/harm.ts';

/** `own` is the weak spot as its cell has it, which may be only a part of the one that describes it. */
type Sighting = WriteWeakness & { fault: WriteFault; own: WriteWeakness };

const [REQUESTS_NAMED_MAX, WHENS_MAX] = [6, 3];

/** A wrong acknowledged write comes before half a failed one, and a row in a shared log comes last. */
const rankOf = ({ kind, isShared, loser }: WriteWeakness): number =>
  3 * Number(isShared === true) + (loser ? 2 : Number(kind === 'partial-write'));

/** A call that fails is commoner, so that describes a finding first. */
const losesResponse = ({ when }: WriteWeakness): boolean => when.text === 'resilience.write.when.cut-after';

const advises = ({ remedy }: Sighting, ...names: string[]): boolean =>
  names.some((name) => remedy.text === `resilience.write.fix.${name}`);

/** MongoDB and SQLite have no locking read. Only MongoDB's commands are spelled like this. */
function remedyForStore(one: Sighting): ResilienceMessage {
  const isToMongo = /^(?:insert|update|delete|findAndModify|bulkWrite|commitTransaction)\b/.test(
    String(one.when.values?.['command']),
  );
  const addsDocument = one.differences.every(({ op, type }) => op === 'insert' && type === 'extra');
  if (isToMongo && addsDocument && advises(one, 'update', 'duplicate', 'apart'))
    return message('resilience.write.fix.document-duplicate');
  const lock = isInProcess(one.edge) ? 'sqlite' : isToMongo && 'document';
  return lock && advises(one, 'count', 'update', 'apart', 'pair', 'orphan')
    ? message(`resilience.write.fix.${lock}-lock`)
    : one.remedy;
}

const waiterOf = ({ requests, trigger }: Sighting): string | undefined =>
  requests.at(trigger === 'stale-edit' ? -1 : 0);

const windowOf = (one: Sighting): string =>
  JSON.stringify([one.kind, waiterOf(one), edgeText(one.edge), one.when.values?.['command']]);

/** Whether the statement at which the write waits leaves a wrong number. */
const losesHeldCounter = ({ differences, when }: Sighting): boolean =>
  differences.some(
    (one) =>
      one.op === 'update' && one.expected?.by !== undefined && when.values?.['command'] === `UPDATE ${one.table}`,
  );

/** A lost update of a stock also sells its last item twice. */
const isSameAtLimit = (a: Sighting, b: Sighting): boolean =>
  [a, b].some(({ setup }) => setup === 'last-item') &&
  [a, b].every(({ isShared }) => !isShared) &&
  ([a, b].every((one) => advises(one, 'update')) || [a, b].some(losesHeldCounter));

/** Each shared table is a cause of its own, but one race of two writes may damage several. */
const isSamePair = (a: Sighting, b: Sighting): boolean =>
  a.requests.length > 1 && String(a.requests) === String(b.requests) && [a, b].every(({ isShared }) => isShared);

/** A write that waits at one call loses to several others, or to its own job, and one change keeps them all out. A unique constraint stops no deletion. */
const isSameWindow = (a: Sighting, b: Sighting): boolean =>
  a.kind === 'race' &&
  windowOf(a) === windowOf(b) &&
  !['duplicate', 'orphan'].every((name) => advises(a, name) || advises(b, name)) &&
  (String(a.places) === String(b.places) ||
    a.places.some((place) => b.places.includes(place)) ||
    isSamePair(a, b) ||
    isSameAtLimit(a, b));

/** A client that sends a single call again does so for every write. A whole transaction is retried by the write's own code. */
const isResent = ({ kind, when }: Sighting): boolean =>
  kind === 'repeated-write' &&
  when.text === 'resilience.write.when.cut-after' &&
  !endsTransaction({ command: String(when.values?.['command']) });

/** A write that notices a failed statement, and not a failed commit, has that from the code that runs all transactions. */
const ignoresCommit = ({ kind, when }: Sighting): boolean =>
  kind === 'false-success' &&
  when.text === 'resilience.write.when.cut-before' &&
  endsTransaction({ command: String(when.values?.['command']) });

/** A client that stays silent when its last attempt has failed does so for every write. */
const givesUp = ({ kind, when, trigger }: Sighting): boolean =>
  (kind === 'false-success' || kind === 'lost-work') && !trigger && when.text === 'resilience.write.when.cut-always';

/** A saga that undoes only the steps that it knows to have succeeded does so for every write. */
const ignoresDoubt = (one: Sighting): boolean => advises(one, 'doubt');

const isSameClient = (a: Sighting, b: Sighting): boolean =>
  [isResent, ignoresCommit, givesUp, ignoresDoubt].some((has) => has(a) && has(b)) &&
  edgeText(a.edge) === edgeText(b.edge);

const operationsOf = ({ differences }: Sighting): string =>
  [...new Set(differences.map(({ op }) => op))].toSorted().join();

/** Two writes that lose a new row and a changed one of the same table run different code. */
const sharesOperation = (a: Sighting, b: Sighting): boolean =>
  operationsOf(a) === operationsOf(b) ||
  a.differences.some(
    (one) =>
      a.places.includes(placeOf(one)) &&
      b.differences.some((other) => other.op === one.op && placeOf(other) === placeOf(one)),
  );

/** The rows of one route share its code. */
const routesOf = ({ requests }: Sighting): string => String(requests.map(withoutNumber).toSorted());

function isSameDamage(a: Sighting, b: Sighting): boolean {
  const isSameWrite = routesOf(a) === routesOf(b);
  // An ignored error in one write says nothing about a missing transaction in another.
  const isAlike = sharesOperation(a, b) && advises(a, 'error') === advises(b, 'error');
  return isSameCause(a, b, isSameWrite) && (isSameWrite || isAlike);
}

/** A number that has moved too far only follows a request that got through, unless that request has checked the number itself. */
const countersOf = ({ kind, trigger, remedy, differences, when }: Sighting): string[] =>
  differences.flatMap((one) =>
    kind === 'race' &&
    !trigger &&
    remedy.text !== 'resilience.write.fix.duplicate' &&
    one.op === 'update' &&
    (one.expected ?? one.seen)?.by !== undefined &&
    ((one.expected && !isSurplus(one)) || tableOf({ command: String(when.values?.['previous']) }) === one.table)
      ? columnOf(one, one.column)
      : [],
  );

/** A counter stays right only if all of its writers take the same lock. */
const isSameCounter = (a: Sighting, b: Sighting): boolean => countersOf(a).some((name) => countersOf(b).includes(name));

/** The race is only another way for that request to fail halfway. */
const failsHalfway = (race: Sighting, earlier: Sighting): boolean =>
  earlier.kind === 'partial-write' && earlier.requests[0] === race.loser;

const isUnstored = (one: Sighting): boolean => advises(one, 'afterwards');

/**
 * Work that waits in memory is lost whether the request fails before it, or the work fails itself. Its first call may come before
 * the response, and look like one of the request.
 */
const isSameUnstoredJob = (a: Sighting, b: Sighting): boolean =>
  [a, b].some(isUnstored) &&
  [a, b].every(
    (one) => isUnstored(one) || (one.kind === 'lost-work' && !one.trigger && edgeText(a.edge) === edgeText(b.edge)),
  ) &&
  String([a.requests, a.places]) === String([b.requests, b.places]);

/** A hook that also runs after a rollback does so for every write. */
const isSameLeftover = (a: Sighting, b: Sighting): boolean => a.leftover !== undefined && a.leftover === b.leftover;

/** The code that appends to such a table may end before the response of one write, and after that of another. */
const isSameSharedTable = (a: Sighting, b: Sighting): boolean =>
  a.isShared === true && isSameCause({ ...a, isInJob: true }, { ...b, isInJob: true }, false);

/** If one of these holds, one change fixes both. */
const SAME_CAUSE = [
  isSameDamage,
  isSameWindow,
  isSameClient,
  isSameCounter,
  failsHalfway,
  isSameUnstoredJob,
  isSameLeftover,
  isSameSharedTable,
];

/**
 * The same requests have shown these rows of a shared table, beside worse damage or at the same call. If a fault makes other writes lose them too,
 * that table has a cause of its own.
 */
const isPartOf = (minor: Sighting, whole: Sighting, all: readonly Sighting[]): boolean =>
  minor.isShared === true &&
  !whole.isShared &&
  String([minor.kind, minor.trigger, minor.requests]) === String([whole.kind, whole.trigger, whole.requests]) &&
  (whole.differences.some((one) => minor.places.includes(placeOf(one))) ||
    (minor.kind === 'race' && windowOf(minor) === windowOf(whole))) &&
  (minor.kind === 'race' || all.every((one) => !isSameSharedTable(minor, one) || routesOf(one) === routesOf(minor)));

/** A job that is queued twice repeats the same steps as one that is retried. */
const startsAgain = (request: Sighting, job: Sighting): boolean =>
  advises(request, 'retry') &&
  advises(job, 'step') &&
  String([request.requests, request.places]) === String([job.requests, job.places]) &&
  request.differences.every(({ store }) => store !== request.edge.to);

/** The weak spots of each finding. */
export function groupedByCause(rows: readonly WriteRow[]): [Sighting, ...Sighting[]][] {
  const sightings = rows
    .flatMap(({ cells }) =>
      cells.flatMap(({ fault, weaknesses }) => weaknesses.map((one) => ({ ...one, fault, own: one }))),
    )
    .map((one, _, all) => ({
      ...(all.find((other) => isPartOf(one, other, all) || startsAgain(one, other)) ?? one),
      fault: one.fault,
      own: one.own,
    }))
    .toSorted((a, b) => rankOf(a) - rankOf(b) || Number(losesResponse(a)) - Number(losesResponse(b)));
  const causes: [Sighting, ...Sighting[]][] = [];
  for (const sighting of sightings) {
    const cause = causes.find((group) => group.some((other) => SAME_CAUSE.some((holds) => holds(sighting, other))));
    if (cause === undefined) causes.push([sighting]);
    else cause.push(sighting);
  }
  return causes;
}

/** That of the weak spot which describes the finding, after that of a worse one. */
function harmsIn([first, ...others]: readonly [Sighting, ...Sighting[]]): ResilienceMessage[] {
  const worse = others.find((one) => !one.isShared && harmRankOf(one.differences) < harmRankOf(first.differences));
  return [worse, first].flatMap((one) => (one && harmOf(one)) ?? []);
}

/** It must be the same in a run of one write and one fault, and with another smoke test. */
const keyOf = ({ kind, places, requests, trigger }: Sighting): string =>
  [familyOf({ kind }), ...places, ...(trigger ? [trigger] : []), ...new Set(requests.map(routeOf).toSorted())].join(
    ' ',
  );

export function writeFindingsOf(rows: readonly WriteRow[] = []): Finding[] {
  const keys: string[] = [];
  return groupedByCause(rows).map((group) => {
    const [{ kind, places, requests, said, log, differences, runMs, edge, isShared }] = group;
    const key = keyOf(group[0]);
    const namesakes = keys.filter((earlier) => earlier === key).length;
    keys.push(key);
    const setup = group[0].setup && message(`resilience.write.setup.${group[0].setup}`);
    const unusual = group[0].isUnusual && message('resilience.write.seen.unusual');
    const all = [...new Set(group.flatMap((one) => one.requests))];
    // A fix that only stops an equal request would leave the race with another write.
    const pair = requests.length === 1 ? group.find((one) => one.requests.length > 1 && one.kind === kind) : undefined;
    const others = all.filter((request) => !requests.includes(request) && !pair?.requests.includes(request));
    const faults = WRITE_FAULTS.filter((fault) => group.some((one) => one.fault === fault));
    const also = message('resilience.write.seen.also', { names: listOf(others, REQUESTS_NAMED_MAX) });
    return {
      key: namesakes === 0 ? key : `${key} ${namesakes + 1}`,
      kind,
      title: message(`resilience.title.${kind}`),
      isToReview: false,
      isKnown: group.some(({ isKnown }) => isKnown),
      weaknesses: [],
      writes: {
        requests: all,
        faults,
        edge,
        places,
        differences,
        runMs,
        isShared: isShared === true && !group.some(({ holdsJobs }) => holdsJobs),
        harm: harmsIn(group),
        order: group[0].order ?? [],
      },
      seen: [said, setup, unusual, pair?.said, others.length > 0 && also].flatMap((one) => one || []),
      when: [...Map.groupBy(group, (one) => edgeText(one.edge)).values()]
        .slice(0, WHENS_MAX)
        .flatMap(([one]) => one?.when ?? []),
      log,
      logNotes: [],
      fix: [remedyForStore(group[0])],
      settings: [],
      moreSettings: [],
      strips: [],
    };
  });
}
