/** Streams the logs of nodes, across their restarts. */
import { useEffect, useState } from 'react';
import { toOrreryError } from '#protocol/errors.ts';
import type { LogPush } from '#contract/contract.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { getClient } from '../bridge.ts';
import { describeFailure } from '../messages/describe-error.ts';
import { clusterStore, untilSnapshot, useCluster } from '../stores/cluster-store.ts';
import { useConnection } from '../stores/connection-store.ts';
import { createFrameBatcher } from '../stores/frame-batcher.ts';

const LINES_KEPT = 2_000;
const TAIL_LINES = 200;

export type LogLine = LogPush & { id: number; node: string };
/**
 * The log lines received so far. `ended` has a text for each node whose log stream is closed: the error message, or ''
 * after a normal end.
 */
type Logs = { lines: readonly LogLine[]; ended: Readonly<Record<string, string | undefined>> };

const NONE: Logs = { lines: [], ended: {} };
let lastId = 0;

/** Merges a batch in timestamp order. Lines without a timestamp sort last, in arrival order. */
function withLines(existing: readonly LogLine[], batch: readonly LogLine[]): LogLine[] {
  const lines = [...existing, ...batch];
  const timeOf = (line: LogLine | undefined): number => line?.atMs ?? Infinity;
  const isUnordered = timeOf(existing.at(-1)) > timeOf(batch[0]);
  if (isUnordered || batch.length > 1) lines.sort((a, b) => timeOf(a) - timeOf(b) || a.id - b.id);
  return lines.slice(-LINES_KEPT);
}

/** When the node's current process was launched; null while it has none that Orrery can reach. */
function launchOf(name: string, { nodes, engineLost }: ClusterSnapshot): number | null {
  const node = nodes.find((other) => other.node === name);
  const hasProcess = node?.engineState === 'running' || node?.engineState === 'paused';
  return hasProcess && engineLost === null ? node.launchedAtMs : null;
}

type Listener = { onLine(line: LogPush): void; onEnded(reason: string | undefined): void };

/** Reads a node's log, and opens it again whenever the node has a new process. */
async function followLog(node: string, { onLine, onEnded }: Listener, signal: AbortSignal): Promise<void> {
  let lastMs = -Infinity;
  let launchedMs = launchOf(node, clusterStore.getState().snapshot);
  /** The launch that the last line came from. */
  let shownLaunchMs = launchedMs;
  while (!signal.aborted) {
    // A reopened log may begin with lines that are already shown.
    const shownUntilMs = lastMs;
    try {
      for await (const line of getClient().stream(
        'nodes.logs',
        { node, tailLines: TAIL_LINES, follow: true },
        signal,
      )) {
        if ((line.atMs ?? Infinity) <= shownUntilMs) continue;
        if (shownLaunchMs !== launchedMs && shownUntilMs > -Infinity) onLine({ ...line, text: '', restarted: true });
        shownLaunchMs = launchedMs;
        lastMs = Math.max(lastMs, line.atMs ?? lastMs);
        onLine(line);
      }
      onEnded('');
    } catch (error) {
      onEnded(describeFailure(toOrreryError(error)).what);
    }
    await untilSnapshot((snapshot) => {
      const before = launchedMs;
      launchedMs = launchOf(node, snapshot);
      return launchedMs !== null && launchedMs !== before;
    }, signal);
    onEnded(undefined);
  }
}

/**
 * Follows the logs of `nodes`, a space-separated list. The lines of a node that has left the system stay, because they
 * show how it ended.
 */
export function useLogs(nodes: string): Logs {
  const { connected } = useConnection();
  const run = useCluster((snapshot) => snapshot.run);
  const [logs, setLogs] = useState(NONE);
  // After a reconnection the streams start over, and so does the list.
  const [source, setSource] = useState({ connected, run });
  if (source.connected !== connected || source.run !== run) {
    setSource({ connected, run });
    if (connected) setLogs(NONE);
  }
  const [readers] = useState(() => new Map<string, AbortController>());
  useEffect(() => {
    if (!connected) return undefined;
    return () => {
      for (const reader of readers.values()) reader.abort();
      readers.clear();
    };
  }, [readers, connected, run]);
  useEffect(() => {
    if (!connected) return;
    const followed = nodes.split(' ').filter(Boolean);
    const without = (node: string): void =>
      setLogs(({ lines, ended }) => ({
        lines: lines.filter((line) => line.node !== node),
        ended: { ...ended, [node]: undefined },
      }));
    for (const [node, reader] of readers) {
      if (followed.includes(node)) continue;
      reader.abort();
      readers.delete(node);
      if (clusterStore.getState().snapshot.nodes.some((other) => other.node === node)) without(node);
    }
    for (const node of followed.filter((name) => !readers.has(name))) {
      const reader = new AbortController();
      readers.set(node, reader);
      const update: typeof setLogs = (next) => reader.signal.aborted || setLogs(next);
      const add = createFrameBatcher<LogLine>((batch) =>
        update((before) => ({ ...before, lines: withLines(before.lines, batch) })),
      );
      const listener: Listener = {
        onLine: (line) => add([{ ...line, node, id: (lastId += 1) }]),
        onEnded: (reason) => update((before) => ({ ...before, ended: { ...before.ended, [node]: reason } })),
      };
      followLog(node, listener, reader.signal).catch(reportError);
    }
  }, [readers, nodes, connected, run]);
  return logs;
}
