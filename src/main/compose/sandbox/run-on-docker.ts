/** The shell of a sandbox's experiments: gives them the copy's containers, and adds their logs and the progress. */
import { valueTextsOf } from '#core/compose/resilience/experiments/report/difference-rows.ts';
import { Values } from '#core/compose/resilience/experiments/model/encode.ts';
import { COPIES_MAX, type Shard } from '#core/compose/resilience/experiments/model/shards.ts';
import { RESPONSE_TIMEOUT_MS } from '#core/compose/resilience/experiments/model/times.ts';
import { message } from '#core/compose/resilience/message.ts';
import type { EventOf, RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { SandboxAssessment } from '#core/compose/resilience/result/sandbox-report.ts';
import type { Host } from '#core/compose/sandbox/host.ts';
import { runExperiments, type Learned, type Site } from '#core/compose/sandbox/run/run-experiments.ts';
import type { BlockedCalls } from '../outside/blocked-calls.ts';
import { readLogs } from '../resilience/log-reader.ts';
import { ProjectRequest } from '../resilience/project-request.ts';
import { systemClock } from './host/system-clock.ts';
import { Progress } from './progress.ts';
import type { SandboxOptions } from './sandbox-service.ts';

type Copy = Omit<Site, 'clock' | 'send'> & { project: string; blocked: BlockedCalls };

/** The texts of a run's values are known under this time, so no two of its copies may have the same. */
function startOf(part: Shard | undefined): number {
  const nowMs = Date.now();
  return part === undefined ? nowMs : nowMs - ((nowMs - part.index) % COPIES_MAX);
}

const senderFor =
  ({ client, signal }: SandboxOptions): Host['send'] =>
  async ({ spec, target }) => {
    const { nodes } = await client.call('cluster.picture', undefined);
    const timed = AbortSignal.any([signal, AbortSignal.timeout(RESPONSE_TIMEOUT_MS)]);
    const request = new ProjectRequest(spec, target, nodes);
    const response = await request.fetch(spec, nodes, { signal: timed }).catch(() => null);
    signal.throwIfAborted();
    return response;
  };

/** Resolves with the assessment, also if `signal` aborts. */
export async function runOnDocker(
  options: SandboxOptions,
  { project, ...copy }: Copy,
  learned: Learned,
): Promise<SandboxAssessment> {
  const { client, signal, onEvents, logTexts, sandbox } = options;
  const began: EventOf<'began'> = { type: 'began', atMs: startOf(sandbox.part), project, faults: [], only: [] };
  const [assessment, values, closing] = [new SandboxAssessment(began), new Values(), new AbortController()];
  const run = { startedAtMs: began.atMs, trialCount: 0, timeline: { exits: copy.services.exits } };
  const { nodes } = await client.call('cluster.picture', undefined);
  const takeLogs = readLogs({ client, closed: closing.signal, run, texts: logTexts }, nodes);
  const progress = new Progress(options, assessment, {
    writes: learned.writes.filter(({ reason }) => !reason).length,
    faults: sandbox.faults,
    calls: copy.journey.calls.map(({ call }) => call),
  });
  const record = (event: RecordedEvent): void => {
    const events = [...takeLogs(Date.now()), event];
    for (const recorded of events) assessment.add(recorded);
    onEvents?.(events);
    if (event.type === 'experiment' && event.action) run.trialCount += 1;
    const found = progress.follow(event);
    for (const [key, text] of valueTextsOf(found, began.atMs, values)) logTexts?.set(key, text);
  };
  onEvents?.([began]);
  options.onProgress({ step: 'watching', trial: null, done: 0, of: 0, leftMs: 0 });
  await runExperiments({ ...copy, clock: systemClock(signal), send: senderFor(options) }, learned, {
    ...options,
    ...sandbox,
    ignored: options.ignoredDestinations,
    hasTraffic: options.faults.length > 0,
    values,
    assessment,
    record,
    onCheck(request, fault) {
      // What plain repeats log is normal, up to the first fault.
      run.trialCount ||= 1;
      progress.begin(request, fault);
    },
    onFault: (point) => progress.inject(point),
  }).finally(() => closing.abort());
  for (const note of [...copy.blocked.notes, ...(signal.aborted ? [message('resilience.note.stopped')] : [])])
    record({ type: 'note', atMs: Date.now(), note });
  record({ type: 'ended', atMs: Date.now(), end: signal.aborted ? 'stopped' : 'complete', leftWorking: null });
  return assessment;
}
