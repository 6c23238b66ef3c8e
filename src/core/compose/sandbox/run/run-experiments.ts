/** Runs a sandbox's experiments on a host, from the watch of the idle project to the last event of the recording. */
import type { Values } from '../../resilience/experiments/model/encode.ts';
import { distinct, listOf } from '../../resilience/experiments/model/names.ts';
import { placeOf } from '../../resilience/experiments/model/places.ts';
import type { Shard } from '../../resilience/experiments/model/shards.ts';
import { numbersOf } from '../../resilience/experiments/noise/rising-numbers.ts';
import { renewedByFew } from '../../resilience/experiments/noise/stamps.ts';
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import type { EventOf, RecordedEvent } from '../../resilience/recording/events.ts';
import type { ExperimentCall, WriteFault } from '../../resilience/recording/experiment-events.ts';
import type { SandboxAssessment } from '../../resilience/result/sandbox-report.ts';
import type { Gates } from '../calls/gates.ts';
import { missedCallbacksAmong, type Callback } from '../cases/callbacks.ts';
import { findQueries } from '../cases/queries.ts';
import { confirmRivals, type Rival } from '../cases/rival-reads.ts';
import type { Host } from '../host.ts';
import type { Journey } from '../journey/journey.ts';
import { loginsIn, refusedIn, type LearnedWrite } from '../journey/learned-writes.ts';
import { readNameOf, Writes } from '../journey/writes.ts';
import { watchPolls } from '../lab/background.ts';
import type { Bench } from '../lab/bench.ts';
import type { Context } from '../lab/tester.ts';
import { Procedure } from './procedure.ts';
import type { Covered } from '../../resilience/experiments/model/write-row.ts';

/** This note explains why a run is slow, so it cannot wait for the report. */
export const THROTTLED = 'resilience.write.throttled';

/** A copy on which the smoke test has run. */
export type Site = Host & { gates: Gates; journey: Journey };

/** `rivals` and `callbacks` may turn out to be writes too. */
export type Learned = { writes: readonly LearnedWrite[]; rivals: readonly Rival[]; callbacks: readonly Callback[] };

export type Run = Pick<Context, 'onCheck' | 'onFault'> & {
  faults: WriteFault[];
  shard?: Shard | undefined;
  part?: Shard | undefined;
  /** The patterns of `--ignore-destination`, and the texts of `--expect`. */
  ignored?: readonly string[] | undefined;
  expected?: readonly string[] | undefined;
  arrivalMs?: number | undefined;
  covered?: Covered | undefined;
  /** When `signal` will abort, if that is known. */
  stopsAtMs?: number | undefined;
  /** Whether tests under traffic follow, which choose among all writes. */
  hasTraffic?: boolean;
  notes?: readonly ResilienceMessage[] | undefined;
  signal: AbortSignal;
  values: Values;
  /** `record` must add each event to this. */
  assessment: SandboxAssessment;
  record(event: RecordedEvent): void;
};

/** Resolves also if `signal` aborts, once the first write has been reached. The last event is left to the caller. */
export async function runExperiments({ journey, ...host }: Site, learned: Learned, run: Run): Promise<void> {
  const { faults, shard, part, signal, values, arrivalMs, onCheck, onFault } = run;
  const record: Context['record'] = (event) => run.record({ atMs: host.clock.now(), ...event });
  const { stores } = host.stores;
  const setting = {
    stores: stores.map(({ name }) => name),
    keyStores: stores.flatMap(({ name, system }) => (system === 'redis' ? name : [])),
  };
  const { polls, late } = await watchPolls({ ...host, setting }, journey.calls);
  const benchFor = (writes: readonly LearnedWrite[]): Bench => ({
    ...host,
    setting,
    late,
    values,
    signal,
    writes: new Writes(host, writes, run.expected),
  });
  const bench = benchFor([
    ...learned.writes,
    ...(await confirmRivals(benchFor(learned.rivals), learned.rivals, learned.writes)),
    ...(await missedCallbacksAmong(benchFor([]), learned.callbacks)),
  ]);
  bench.writes.queries = await findQueries(bench, journey.steps);
  const setup = { ...setting, ...describeNoise(run, journey, polls), ...describeWrites(bench.writes) };
  record({ type: 'sandbox', faults, ...(shard && { shard }), ...(part && { part }), ...setup });
  const throttled = new Set<string>();
  bench.writes.onThrottled = (service) => {
    if (!throttled.has(service)) record({ type: 'note', note: message(THROTTLED, { service }) });
    throttled.add(service);
  };
  for (const note of [...(run.notes ?? []), ...openingNotesOf({ ...host, journey })]) record({ type: 'note', note });
  for (const [write, { reason }] of bench.writes.learned.entries())
    if (reason !== null) record({ type: 'write-untested', write, reason });
  const { experiments } = run.assessment;
  try {
    if (experiments)
      await new Procedure({ bench, experiments, arrivalMs, record, onCheck, onFault }, run).run(
        run.hasTraffic === true,
      );
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  for (const service of new Set(host.services.exits.map((exit) => exit.service)))
    record({ type: 'note', note: message('resilience.write.exited', { service }) });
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

const describeNoise = ({ ignored = [] }: Run, { steps }: Journey, polls: ExperimentCall[]) => ({
  ignored: [...ignored],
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
