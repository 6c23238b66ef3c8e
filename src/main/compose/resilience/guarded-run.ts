/** Sends one copy of each request before a run repeats it, and keeps watching for calls that leave the project. */
import { randomInt } from 'node:crypto';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import { HOST } from '#core/compose/resilience/edge.ts';
import { message } from '#core/compose/resilience/message.ts';
import { gapOfRate, MIN_GAP_MS } from '#core/compose/resilience/planning/request-rate.ts';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { markOf } from '#core/compose/resilience/recording/marks.ts';
import { serviceOf } from '#core/compose/resilience/recording/recorder.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import type { Input } from '#core/compose/resilience/runner/runner.ts';
import type { Visit } from '../outside/visit.ts';
import { LearnedSupplies } from './learned-supply.ts';
import type { ResilienceOptions } from './run-resilience.ts';
import type { Observer } from './synthetic-traffic-request.ts';
import { startTraffic } from './synthetic-traffic.ts';

/** Every mark of the run begins with `prefix`. A service gets no request while it `isHeld`. */
export type RunOptions = ResilienceOptions & { prefix: string; isHeld?: (service: string) => boolean };
/** Runs the test. It takes its inputs from `inbox`, and sends requests until `closed`. */
type Drive = (options: RunOptions, inbox: Input[], closed: AbortSignal) => Promise<ResilienceReport>;

/** A service without a health check may still be starting, so a first copy that fails is repeated for this long. */
const STARTING_MS = 10_000;
const READS_MS = 5_000;

/** Few words begin with these two letters. The rest tells runs apart. */
const newPrefix = (): string => `zq${randomInt(36 ** 3, 36 ** 4).toString(36)}`;

/** Throws `OutsideDeclined`, `outside-not-blocked`, and the errors of `drive`. */
export async function guardRun(
  options: ResilienceOptions,
  first: readonly Input[],
  drive: Drive,
): Promise<ResilienceReport> {
  const { guard, outside, signal } = options;
  await using undo = new AsyncDisposableStack();
  undo.defer(() => guard?.forget());
  const visit = undo.use(await guard?.visit(outside, signal));
  const omissions = (options.learned?.notes ?? []).map((note): Input => ({ type: 'note', atMs: Date.now(), note }));
  let prefix = newPrefix();
  const isWatched = visit !== undefined && ((await sendFirstCopies(options, visit, prefix)) || visit.block !== null);
  for (; ; prefix = newPrefix()) {
    const report = await attempt({ ...options, prefix }, isWatched ? visit : null, [...first, ...omissions], drive);
    if (report !== null) return report;
    visit?.notes.push(message('resilience.outside.earlier-marks', { prefix }));
    await visit?.decide(visit.unexpected, null);
  }
}

/** Returns whether there is a write, or a read that calls the outside. */
async function sendFirstCopies(options: ResilienceOptions, visit: Visit, prefix: string): Promise<boolean> {
  const { client, signal, faults, only, rate } = options;
  const snapshot = await client.call('cluster.picture', undefined);
  const { nodes } = snapshot;
  let [serial, isServed] = [0, false];
  const onWrite: Observer['onWrite'] = () => ({
    // With a letter in its serial number, it differs from every copy of the run.
    mark: markOf(prefix, (serial += 1)).replace(`${prefix}0`, `${prefix}x`),
    end: (status) => (isServed = status !== null && status < 500),
  });
  // For a closed project, the requests are checked and created, but not repeated.
  const project = { snapshot: async () => snapshot, closed: AbortSignal.abort() };
  const { requests } = await startTraffic(project, options.requests, { onWrite }, options);
  // Each copy runs its own preparing steps, as it does after a fault.
  const context = { nodes: async () => nodes, signal, record: () => undefined };
  new LearnedSupplies(requests, options.learned?.chains, context).follow({ type: 'heal', trial: null });
  const { writes = [], reads = [] } = Object.groupBy(requests, ({ isWrite }) => (isWrite ? 'writes' : 'reads'));
  const isOnHost = requests.some(({ target }) => target.service === HOST);
  if (isOnHost && visit.block !== null)
    throw new OrreryError('outside-not-blocked', { reason: 'the application runs on the host' });
  const unseen = [...(isOnHost ? [HOST] : []), ...nodes.filter(({ service }) => service?.hostNetwork).map(serviceOf)];
  if (writes.length > 0 && unseen.length > 0 && options.outside !== 'allow')
    visit.notes.push(message('resilience.outside.unseen', { names: unseen.join(', ') }));
  const roundMs = requests.length * (rate === undefined ? MIN_GAP_MS : gapOfRate(rate));
  visit.size = {
    faults,
    only,
    perSecond: Math.min(1_000 / roundMs, rate === undefined ? visit.size.perSecond : Infinity),
  };
  const limited = AbortSignal.any([signal, AbortSignal.timeout(READS_MS)]);
  const readsLeave =
    reads.length > 0 &&
    visit.block === null &&
    (await visit.read(reads.map(({ label }) => label).join(' + '), () =>
      Promise.all(reads.map((read) => read.send(nodes, limited))),
    ));
  const deadlineMs = Date.now() + STARTING_MS;
  for (const [index, write] of writes.entries()) {
    // Writes that differ only in their bodies have the same label.
    const isRepeated = writes.findIndex(({ label }) => label === write.label) < index;
    const learnedAs = options.learned?.labels[options.learned.requests.indexOf(write.spec)];
    const label = learnedAs ?? (isRepeated ? `${write.label} (${index + 1})` : write.label);
    const known = visit.callsOf(label);
    isServed = false;
    if (known !== undefined) await visit.decide(known, label);
    else
      do
        await visit.copy(
          label,
          () => write.send(nodes, signal),
          () => isServed,
        );
      while (visit.callsOf(label) === undefined && Date.now() < deadlineMs);
  }
  return writes.length > 0 || readsLeave;
}

/**
 * Returns null if a late job needs the user's answer before the first fault. The run then starts again, because a wait
 * or a block would distort what it has observed as normal. Until that fault, its events are therefore held back.
 */
async function attempt(
  options: RunOptions,
  visit: Visit | null,
  inbox: Input[],
  drive: Drive,
): Promise<ResilienceReport | null> {
  const [closing, interruption] = [new AbortController(), new Error('a call has left the project')];
  const held: RecordedEvent[] = [];
  let [hasInjected, isStopping, noted] = [false, false, 0];
  const onEvents = (events: readonly RecordedEvent[]): void => {
    if (visit === null) return options.onEvents?.(events);
    const { unexpected } = visit;
    if (!hasInjected && visit.needsAnswer(unexpected)) throw interruption;
    visit.note(unexpected, null);
    for (const note of visit.notes.slice(noted)) inbox.push({ type: 'note', atMs: Date.now(), note });
    noted = visit.notes.length;
    hasInjected ||= events.some(({ type }) => type === 'trial');
    held.push(...events);
    if (hasInjected || options.outside !== 'ask') options.onEvents?.(held.splice(0));
    if (!hasInjected) visit.block?.ended.throwIfAborted();
    if (!visit.block?.ended.aborted || isStopping) return;
    isStopping = true;
    const reason = String(toOrreryError(visit.block.ended.reason).details['reason']);
    const note = message('resilience.outside.block-failed', { reason });
    inbox.push({ type: 'note', atMs: Date.now(), note }, { type: 'interrupt', by: 'stop' });
  };
  // Until the checks are planned, the runner's progress has no warnings.
  const onProgress: typeof options.onProgress = (progress) =>
    options.onProgress({ warnings: [...(visit?.notes ?? [])], ...progress });
  const isHeld = (service: string): boolean => visit?.block?.isIsolated(service) === true;
  try {
    return await drive({ ...options, onEvents, onProgress, isHeld }, inbox, closing.signal);
  } catch (error) {
    if (error !== interruption) throw error;
    held.length = 0;
    return null;
  } finally {
    closing.abort();
    options.onEvents?.(held);
  }
}
