/** The shell of a sandbox's experiments: sets the bench up, records what happens, and reports progress. */
import type { ServiceEdge } from '#core/compose/resilience/edge.ts';
import { Values } from '#core/compose/resilience/experiments/model/encode.ts';
import { valueTextsOf } from '#core/compose/resilience/experiments/report/difference-rows.ts';
import { numbersOf } from '#core/compose/resilience/experiments/noise/rising-numbers.ts';
import { renewedByFew } from '#core/compose/resilience/experiments/noise/stamps.ts';
import { placeOf } from '#core/compose/resilience/experiments/model/places.ts';
import { distinct, listOf } from '#core/compose/resilience/experiments/model/names.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { EventOf, RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import type { ExperimentCall, WriteFault } from '#core/compose/resilience/recording/experiment-events.ts';
import { SandboxAssessment } from '#core/compose/resilience/result/sandbox-report.ts';
import type { BlockedCalls } from '../outside/blocked-calls.ts';
import { readLogs } from '../resilience/log-reader.ts';
import type { ResilienceOptions } from '../resilience/run-resilience.ts';
import { watchPolls } from './lab/background.ts';
import type { Bench } from './lab/bench.ts';
import { missedCallbacksAmong, type Callback } from './cases/callbacks.ts';
import type { Gates } from './stores/gates.ts';
import type { Journey } from './journey/journey.ts';
import { loginsIn, refusedIn, type LearnedWrite } from './journey/learned-writes.ts';
import { Procedure } from './procedure.ts';
import { findQueries } from './cases/queries.ts';
import { confirmRivals, type Rival } from './cases/rival-reads.ts';
import type { Services } from './stores/services.ts';
import type { TrackedStores } from './stores/tracked-stores.ts';
import { readNameOf, Writes } from './journey/writes.ts';
import { COPIES_MAX, type Shard } from '#core/compose/resilience/experiments/model/shards.ts';
import { Progress, THROTTLED } from './progress.ts';

export type Site = {
  project: string;
  stores: TrackedStores;
  gates: Gates;
  services: Services;
  journey: Journey;
  blocked: BlockedCalls;
};

/** `rivals` and `callbacks` may turn out to be writes too. */
type Learned = { writes: readonly LearnedWrite[]; rivals: readonly Rival[]; callbacks: readonly Callback[] };

/** The texts of a run's values are known under this time, so no two of its copies may have the same. */
function startOf(part: Shard | undefined): number {
  const nowMs = Date.now();
  return part === undefined ? nowMs : nowMs - ((nowMs - part.index) % COPIES_MAX);
}

/** Resolves with the assessment, also if `signal` aborts. */
export async function runExperiments(
  options: ResilienceOptions,
  site: Site,
  learned: Learned,
  { faults, shard, part }: { faults: WriteFault[]; shard?: Shard | undefined; part?: Shard | undefined },
): Promise<SandboxAssessment> {
  const { client, signal, onEvents, logTexts, arrivalMs } = options;
  const began: EventOf<'began'> = { type: 'began', atMs: startOf(part), project: site.project, faults: [], only: [] };
  const [assessment, values, closing] = [new SandboxAssessment(began), new Values(), new AbortController()];
  const run = { startedAtMs: began.atMs, trialCount: 0, timeline: { exits: site.services.exits } };
  const { nodes } = await client.call('cluster.picture', undefined);
  const takeLogs = readLogs({ client, closed: closing.signal, run, texts: logTexts }, nodes);
  const progress = new Progress(options, assessment, {
    writes: learned.writes.filter(({ reason }) => !reason).length,
    faults,
    calls: site.journey.calls.map(({ call }) => call),
  });
  const record = (event: RecordedEvent): void => {
    const events = [...takeLogs(Date.now()), event];
    for (const one of events) assessment.add(one);
    onEvents?.(events);
    if (event.type === 'experiment' && event.action) run.trialCount += 1;
    const found = progress.follow(event);
    for (const [key, text] of valueTextsOf(found, began.atMs, values)) logTexts?.set(key, text);
  };
  onEvents?.([began]);
  const { polls, ...watched } = await watchIdle(options, site);
  const benchFor = (some: readonly LearnedWrite[]): Bench => ({
    ...site,
    ...watched,
    values,
    signal,
    writes: new Writes(options, some),
  });
  const writes = await confirmWrites(learned, benchFor);
  const bench = benchFor(writes);
  bench.writes.queries = await findQueries(bench, site.journey.steps);
  const setup = { ...watched.setting, ...describeNoise(options, site.journey, polls), ...describeWrites(bench.writes) };
  record({ type: 'sandbox', atMs: Date.now(), faults, ...(shard && { shard }), ...(part && { part }), ...setup });
  bench.writes.onThrottled = noteEachServiceOnce(record);
  for (const note of [...(options.notes ?? []), ...openingNotesOf(site)])
    record({ type: 'note', atMs: Date.now(), note });
  for (const [write, { reason }] of writes.entries())
    if (reason !== null) record({ type: 'write-untested', atMs: Date.now(), write, reason });
  const { experiments } = assessment;
  try {
    const onCheck = (write: number, fault: WriteFault): void => {
      // What plain repeats log is normal, up to the first fault.
      run.trialCount ||= 1;
      progress.begin(writes[write]?.label ?? '', fault);
    };
    const onFault = (point: ServiceEdge): void => progress.inject(point);
    if (experiments)
      await new Procedure({ bench, experiments, arrivalMs, record, onFault }, onCheck).run(options.faults.length > 0);
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    closing.abort();
  }
  for (const note of closingNotesOf(site, signal.aborted)) record({ type: 'note', atMs: Date.now(), note });
  record({ type: 'ended', atMs: Date.now(), end: signal.aborted ? 'stopped' : 'complete', leftWorking: null });
  return assessment;
}

async function confirmWrites(
  { writes, rivals, callbacks }: Learned,
  benchFor: (some: readonly LearnedWrite[]) => Bench,
): Promise<LearnedWrite[]> {
  return [
    ...writes,
    ...(await confirmRivals(benchFor(rivals), rivals, writes)),
    ...(await missedCallbacksAmong(benchFor([]), callbacks)),
  ];
}

function noteEachServiceOnce(record: (event: RecordedEvent) => void): (service: string) => void {
  const noted = new Set<string>();
  return (service) => {
    if (!noted.has(service)) record({ type: 'note', atMs: Date.now(), note: message(THROTTLED, { service }) });
    noted.add(service);
  };
}

export function openingNotesOf({ stores, journey }: Pick<Site, 'stores' | 'journey'>): ResilienceMessage[] {
  const lists = {
    refused: listOf(refusedIn(journey)),
    logins: listOf(loginsIn(journey)),
    unmanaged: listOf(stores.files.listing.unmanaged),
  };
  return [
    ...Object.entries(lists).flatMap(([name, names]) => (names ? message(`resilience.write.${name}`, { names }) : [])),
    ...stores.untracked.map(({ service, cause }) => message('resilience.write.untracked', { service, cause })),
  ];
}

const closingNotesOf = ({ services, blocked }: Site, isStopped: boolean): ResilienceMessage[] => [
  ...blocked.notes,
  ...[...new Set(services.exits.map((exit) => exit.service))].map((service) =>
    message('resilience.write.exited', { service }),
  ),
  ...(isStopped ? [message('resilience.note.stopped')] : []),
];

/** Watches the idle project, to learn the calls that it makes by itself. */
async function watchIdle(
  { onProgress, signal }: ResilienceOptions,
  { stores, gates, journey }: Site,
): Promise<{ polls: ExperimentCall[] } & Pick<Bench, 'setting' | 'late'>> {
  onProgress({ step: 'watching', trial: null, done: 0, of: 0, leftMs: 0 });
  const setting = {
    stores: stores.stores.map(({ name }) => name),
    keyStores: stores.stores.flatMap(({ name, system }) => (system === 'redis' ? name : [])),
  };
  return { setting, ...(await watchPolls({ gates, signal, setting }, journey.calls)) };
}

const describeNoise = (
  { ignoredDestinations = [] }: ResilienceOptions,
  { steps }: Journey,
  polls: ExperimentCall[],
) => ({
  ignored: [...ignoredDestinations],
  background: polls.map(({ from, to, port, name, command }) => ({ from, to, port, name, command })),
  renewed: renewedByFew(steps),
  ...numbersOf(steps),
});

const describeWrites = (writes: Writes): Pick<EventOf<'sandbox'>, 'logs' | 'rewritten' | 'writes'> => ({
  // After the first write, such rows may be those of its jobs.
  logs: writes.learned[0]?.appendedBefore ?? [],
  rewritten: [...new Set(writes.learned.flatMap(({ rewritten = [] }) => rewritten))],
  writes: writes.learned.map(({ label, appended, hasIdentity, isSingleUse }, write) => ({
    request: label,
    appended,
    ...(hasIdentity && { hasIdentity }),
    ...(isSingleUse && { isSingleUse }),
    reads: distinct(
      writes
        .readsOf(write)
        .map(readNameOf)
        .map(({ service, name }) => placeOf({ store: service, table: name })),
    ),
  })),
});
