/** The shell of a sandbox's experiments: sets the bench up, records what happens, and reports progress. */
import { edgeOf, type ServiceEdge } from '#core/compose/resilience/edge.ts';
import { Values } from '#core/compose/resilience/experiments/encode.ts';
import { valueTextsOf } from '#core/compose/resilience/experiments/difference-rows.ts';
import { numbersOf } from '#core/compose/resilience/experiments/rising-numbers.ts';
import { renewedByFew } from '#core/compose/resilience/experiments/stamps.ts';
import { placeOf } from '#core/compose/resilience/experiments/encode.ts';
import { distinct, listOf } from '#core/compose/resilience/experiments/write-results.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { EventOf, RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import type { ExperimentCall, WriteFault } from '#core/compose/resilience/recording/experiment-events.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { SandboxAssessment } from '#core/compose/resilience/result/sandbox-report.ts';
import type { BlockedCalls } from '../outside/blocked-calls.ts';
import { readLogs } from '../resilience/log-reader.ts';
import type { ResilienceOptions } from '../resilience/run-resilience.ts';
import { watchPolls } from './background.ts';
import type { Bench } from './bench.ts';
import { missedCallbacksAmong, type Callback } from './callbacks.ts';
import type { Gates } from './gates.ts';
import type { Journey } from './journey.ts';
import { loginsIn, refusedIn, type LearnedWrite } from './learned-writes.ts';
import { Procedure } from './procedure.ts';
import { findQueries } from './queries.ts';
import { confirmRivals, type Rival } from './rival-reads.ts';
import type { Services } from './services.ts';
import type { TrackedStores } from './tracked-stores.ts';
import { readNameOf, Writes } from './writes.ts';

/** For the estimate, until the first check has been timed. */
const CHECK_MS = 4_000;
/** This note explains why a run is slow, so it cannot wait for the report. */
const THROTTLED = 'resilience.write.throttled';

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

/** Resolves with the assessment, also if `signal` aborts. */
export async function runExperiments(
  options: ResilienceOptions,
  site: Site,
  learned: Learned,
  faults: WriteFault[],
): Promise<SandboxAssessment> {
  const { client, signal, onEvents, logTexts, arrivalMs } = options;
  const began: EventOf<'began'> = { type: 'began', atMs: Date.now(), project: site.project, faults: [], only: [] };
  const [assessment, values, closing] = [new SandboxAssessment(began), new Values(), new AbortController()];
  const run = { startedAtMs: began.atMs, trialCount: 0, timeline: { exits: site.services.exits } };
  const { nodes } = await client.call('cluster.picture', undefined);
  const takeLogs = readLogs({ client, closed: closing.signal, run, texts: logTexts }, nodes);
  const progress = new Progress(
    options,
    assessment,
    learned.writes.filter(({ reason }) => !reason).length * faults.length,
  );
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
  record({
    type: 'sandbox',
    atMs: Date.now(),
    faults,
    ...watched.setting,
    ignored: [...(options.ignoredDestinations ?? [])],
    background: polls.map(({ from, to, port, name, command }) => ({ from, to, port, name, command })),
    renewed: renewedByFew(site.journey.steps),
    ...numbersOf(site.journey.steps),
    ...describeWrites(bench.writes),
  });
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
    if (experiments) await new Procedure({ bench, experiments, arrivalMs, record, onFault }, onCheck).run();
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
  const lists = { refused: listOf(refusedIn(journey)), logins: listOf(loginsIn(journey)) };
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

class Progress {
  readonly #options: ResilienceOptions;
  readonly #assessment: SandboxAssessment;
  readonly #startMs = Date.now();
  #total: number;
  /** A write with a late job ends its checks twice. */
  readonly #done = new Set<string>();
  #trial: { fault: WriteFault; edge: string; point?: ServiceEdge } | null = null;
  /** Building a report judges every experiment so far, so it is renewed only after news. */
  #report: ResilienceReport;

  constructor(options: ResilienceOptions, assessment: SandboxAssessment, total: number) {
    [this.#options, this.#assessment, this.#total] = [options, assessment, total];
    this.#report = assessment.report(Date.now());
  }

  begin(edge: string, fault: WriteFault): void {
    this.#trial = { fault, edge };
    this.#publish();
  }

  inject(point: ServiceEdge): void {
    this.#trial &&= { ...this.#trial, point: edgeOf(point) };
    this.#publish();
  }

  /** Returns the differences that the report shows now. */
  follow(event: RecordedEvent) {
    if (event.type === 'write-tested') this.#done.add(`${event.write} ${event.fault}`);
    if (!this.#isNews(event)) return [];
    this.#report = this.#assessment.report(Date.now());
    const { writes = [], sandbox } = this.#report;
    const tested = writes.filter(({ reason }) => reason === undefined).length;
    this.#total = Math.max(this.#done.size, tested * (sandbox?.faults.length ?? 0));
    queueMicrotask(() => this.#publish());
    const found = writes.flatMap(({ cells }) => cells.flatMap(({ weaknesses }) => weaknesses));
    return found.flatMap(({ differences }) => differences);
  }

  /** Of the experiments, only a learned write's plain run can confirm a finding. */
  #isNews(event: RecordedEvent): boolean {
    if (event.type !== 'experiment') return event.type !== 'write-derived';
    const { action, write, sent } = event;
    return !action && String(sent) === String(write) && this.#assessment.experiments?.parentOf(write) === write;
  }

  #publish(): void {
    const [done, of] = [this.#done.size, this.#total];
    const checkMs = done === 0 ? CHECK_MS : (Date.now() - this.#startMs) / done;
    this.#options.onProgress({
      step: 'trying',
      trial: this.#trial,
      done,
      of,
      leftMs: Math.round(checkMs * (of - done)),
      report: this.#report,
      warnings: this.#report.notes.filter(({ text }) => text === THROTTLED),
    });
  }
}
