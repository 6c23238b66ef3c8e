/** Reads a Docker engine's streams: the events of all nodes, and the logs and stats of a single container. */
import { once } from 'node:events';
import type Docker from 'dockerode';
import { OrreryError } from '#protocol/errors.ts';
import { isUnresponsive, type DockerClient } from './docker-engine-client.ts';
import { dockerError } from './docker-errors.ts';
import { DOCKER_EVENTS, DockerEventDecoder, withOomFirst, type RawEvent } from './docker-events.ts';
import { DockerLogDecoder, isAfter } from './docker-logs.ts';
import { parseStats } from './docker-stats.ts';
import type { EngineEvent, LogLine, LogOptions, NodeStats } from '../engine.ts';
import { nodeOfLabels, type LabelKeys } from '../engine-names.ts';
import { LineSplitter, parseJsonLine } from '#containers/shared/line-splitter.ts';
import { pause } from '../concurrency.ts';

/** Number of recent lines to request when a log stream is reopened, so that lines written in between are not missed. */
const LAST_LINES = 100;
const STATE_POLL_MS = 100;
/** How long after an exit the engine may still report its OOM kill. A busy machine needs about a tenth of this. */
const OOM_LAG_MS = 500;

/**
 * Streams the events of all nodes over one connection. Returns only when `signal` aborts; if the stream ends for any
 * other reason, throws engine-unavailable.
 */
export async function* dockerEvents(
  client: DockerClient,
  keys: LabelKeys,
  signal: AbortSignal,
  onListening?: () => void,
): AsyncGenerator<EngineEvent> {
  const decoder = new DockerEventDecoder(keys);
  // Filter by label in the decoder, not in this request. In Podman, a label filter without a value matches no events.
  const events = containerEvents(client, { event: DOCKER_EVENTS }, signal, onListening);
  const isOomOfNode = async (exit: RawEvent): Promise<boolean> =>
    nodeOfLabels(keys, exit.Actor?.Attributes) !== null && wasOomKilled(client, exit, signal);
  for await (const event of withOomFirst(events, isOomOfNode)) yield* decoder.decode(event);
  if (!signal.aborted) throw new OrreryError('engine-unavailable', { reason: 'it closed its event stream' });
}

/** Streams the engine's events of containers, which come as one JSON object per line. */
export function containerEvents(
  { docker, call }: DockerClient,
  filters: { label?: string[]; event?: string[]; container?: string[] },
  signal: AbortSignal,
  onListening?: () => void,
): AsyncGenerator<RawEvent> {
  const lines = new LineSplitter();
  return dockerStream(
    signal,
    () => call(docker.getEvents({ filters: { type: ['container'], ...filters } })),
    (chunk) => lines.push(chunk).flatMap((line) => parseJsonLine(line) ?? []),
    onListening,
  );
}

/** Waits for the OOM flag of a container that has exited. False if it has been removed or restarted meanwhile. */
export async function wasOomKilled(
  { docker, call }: DockerClient,
  { Actor }: RawEvent,
  signal: AbortSignal,
): Promise<boolean> {
  const container = docker.getContainer(Actor?.ID ?? '');
  for (let waitedMs = 0; ; waitedMs += STATE_POLL_MS) {
    const inspected = await call(container.inspect()).catch(() => null);
    if (inspected?.State.OOMKilled) return true;
    if (inspected?.State.Running !== false || waitedMs >= OOM_LAG_MS || signal.aborted) return false;
    await pause(STATE_POLL_MS, signal);
  }
}

/**
 * Streams a container's log; with `follow`, until the container exits. `after` is the last line that the caller read
 * from the container's previous run.
 */
export async function* dockerLogs(
  client: DockerClient,
  container: Docker.Container,
  node: string,
  { tailLines, follow, signal }: LogOptions,
  after: LogLine | null = null,
): AsyncGenerator<LogLine> {
  const { Config: config, State: initial } = await client.call(container.inspect(), { node });
  const hasTerminal = config.Tty;
  await client.syncClock();
  const inPanelTime = (line: LogLine): LogLine =>
    line.atMs === null ? line : { ...line, atMs: client.time.toPanel(line.atMs) };
  const logOptions = { stdout: true, stderr: true, timestamps: true };
  const readTail = async (tail: number): Promise<LogLine[]> => {
    const decoder = new DockerLogDecoder(hasTerminal);
    const text = await client.call(container.logs({ ...logOptions, tail, follow: false }), { node });
    return [...decoder.push(text), ...decoder.end()].map(inPanelTime);
  };
  if (!follow) return yield* await readTail(tailLines);
  // The last line that the caller received. A reopened stream repeats recent lines, so everything up to this line is
  // skipped.
  let lastLine = after;
  for (;;) {
    const decoder = new DockerLogDecoder(hasTerminal);
    const tail: number = lastLine === null ? tailLines : LAST_LINES;
    const isNew = isAfter(lastLine);
    for await (const line of dockerStream(
      signal,
      () => client.call(container.logs({ ...logOptions, tail, follow: true }), { node }),
      (chunk) => decoder.push(chunk).map(inPanelTime).filter(isNew),
    ))
      yield (lastLine = line);
    // The log stream ended, so check whether the container has really exited. Podman may also end the stream when the
    // container is paused, or is stopping but still logging.
    const state = await settledState(client, container, signal).catch(() => null);
    if (signal.aborted) return;
    const isAnotherRun = state !== null && state.StartedAt !== initial.StartedAt;
    const hasRunEnded = state?.Status !== 'running' || isAnotherRun;
    if (hasRunEnded) {
      // Read any lines that the stream missed. If the container is gone (`state` is null), so is its log.
      const finalTail: number = lastLine === null ? tailLines : LAST_LINES;
      const reread = state === null ? [] : await readTail(finalTail).catch(() => []);
      // If the container has restarted meanwhile, omit the lines of its new run.
      const untilMs = isAnotherRun ? client.time.toPanel(Date.parse(state.StartedAt)) : Infinity;
      const missedLines = reread.filter(isAfter(lastLine)).filter(({ atMs }) => (atMs ?? 0) < untilMs);
      // If the log could not be read again, flush the decoder's incomplete last line instead.
      return yield* reread.length > 0 ? missedLines : decoder.end().map(inPanelTime);
    }
    // The container is still running and has not restarted, so reopen the stream.
    await pause(STATE_POLL_MS, signal);
  }
}

/** Polls until the container is neither paused nor in Podman's transitional stop states. Rejects if it is gone. */
async function settledState(
  { call }: DockerClient,
  container: Docker.Container,
  signal: AbortSignal,
): Promise<{ Status: string; StartedAt: string }> {
  for (;;) {
    const { State: state } = await call(container.inspect());
    if (signal.aborted || !['paused', 'stopping', 'stopped'].includes(state.Status)) return state;
    await pause(STATE_POLL_MS, signal);
  }
}

/**
 * Waits for a killed container to exit. A timeout throws `engine-failed`, not `engine-unavailable`, because it means
 * that the process is stuck.
 */
export async function untilEnded({ call }: DockerClient, container: Docker.Container, node: string): Promise<void> {
  try {
    await call(container.wait(), { node });
  } catch (error) {
    if (!isUnresponsive(dockerError(error))) throw error;
    throw new OrreryError('engine-failed', { reason: `${node} was killed, but is still running` }, { cause: error });
  }
}

/**
 * Resolves when `signal` aborts. Used to keep an empty stats stream open on an engine that cannot report stats. If the
 * stream ended, its reader would reopen it in a loop.
 */
export async function untilAborted(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await once(signal, 'abort');
}

export async function* dockerStats(
  client: DockerClient,
  container: Docker.Container,
  node: string,
  signal: AbortSignal,
): AsyncGenerator<NodeStats> {
  const lines = new LineSplitter();
  for await (const line of dockerStream(
    signal,
    () => client.call(container.stats({ stream: true }), { node }),
    (chunk) => lines.push(chunk),
  )) {
    const stats = parseStats(line);
    // Once the container has exited, the engine sends empty stats.
    if (!stats) return;
    yield { ...stats, atMs: client.time.toPanel(stats.atMs) };
  }
}

/** Opens a stream and yields the items that `decode` makes of its chunks. Closes it on abort or early return. */
export async function* dockerStream<T>(
  signal: AbortSignal,
  open: () => Promise<NodeJS.ReadableStream>,
  decode: (chunk: Uint8Array) => T[],
  onOpen?: () => void,
): AsyncGenerator<T> {
  if (signal.aborted) return;
  const source = await open();
  const close = () => {
    if ('destroy' in source && typeof source.destroy === 'function') source.destroy();
  };
  signal.addEventListener('abort', close);
  try {
    onOpen?.();
    if (signal.aborted) return;
    for await (const chunk of source) {
      for (const item of decode(typeof chunk === 'string' ? Buffer.from(chunk) : chunk)) {
        yield item;
        if (signal.aborted) return;
      }
    }
  } catch (error) {
    if (!signal.aborted) throw dockerError(error);
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}
