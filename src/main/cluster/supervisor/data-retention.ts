/**
 * Data retention: a cluster that holds user data is deleted only at the user's request. If a cluster ends and the user
 * has not chosen what happens to its data, `retain` decides. Keeping the data means giving the cluster a name, because
 * only named clusters keep their volumes.
 */
import { z } from 'zod';
import { generateName } from '#contract/names.ts';
import { callNode, jsonOf } from '../../shared/system/node-http.ts';
import type { ClusterFile, ClusterFiles } from './cluster-files.ts';
import type { ClusterState } from './cluster-state.ts';

/** Timeout for asking a node whether it holds data. Short, because the OS allows little time to exit at logout. */
const PROBE_TIMEOUT_MS = 3_000;

/** Why a cluster ends: Orrery exits, Orrery cleans up after a crash, or any other stop (such as to open a project). */
export type StopReason = 'exit' | 'crash' | 'stop';

/**
 * Decides whether to keep a cluster's data. Returns its file, with a generated name if an unnamed cluster must be kept.
 * If the returned file has no name, the caller may delete the data.
 * @param mayHoldData resolves with false only if the cluster is known to be empty
 */
export async function retain(
  file: ClusterFile,
  stopReason: StopReason,
  files: Pick<ClusterFiles, 'all'>,
  mayHoldData: () => Promise<boolean>,
): Promise<ClusterFile> {
  const hasConsent = file.disposable === 'always' || (file.disposable === 'on-exit' && stopReason === 'exit');
  if (hasConsent || (file.name === null && !(await mayHoldData()))) return file;
  const taken = files.all().flatMap(({ name }) => name ?? []);
  // `interrupted` lets the desktop app and `serve` resume the cluster at their next start.
  const name = file.name ?? generateName(Date.now(), taken);
  return { ...file, name, ...(stopReason !== 'stop' && { interrupted: true }) };
}

/**
 * Clears `disposable` on a cluster that was taken over after a crash, so that its data is kept. The user's consent to
 * delete the data applied only to the command that crashed.
 */
export function withdrawConsent(state: ClusterState): void {
  state.change({ disposable: undefined });
  state.save();
}

const noRecords = z.object({ records: z.tuple([]), next: z.null() });
const noTasks = z.tuple([]);

/**
 * Asks the headnode and the master whether a running cluster holds records or tasks. A node that does not respond is
 * assumed to hold data if it was ever up. `hadMaster` is true if the master has ever been reachable.
 */
export async function probeForData({ ports, storeExists }: ClusterFile, hadMaster: boolean): Promise<boolean> {
  const probe = (port: number, path: string, empty: z.ZodType, wasUp: boolean): Promise<boolean> =>
    callNode({ method: 'GET', base: `http://127.0.0.1:${port}`, path, timeoutMs: PROBE_TIMEOUT_MS })
      .then((response) => !empty.safeParse(jsonOf(response)).success)
      .catch(() => wasUp);
  const results = await Promise.all([
    probe(ports.headnode, '/records?limit=1', noRecords, storeExists === true),
    probe(ports.master, '/tasks?limit=1', noTasks, hadMaster),
  ]);
  return results.includes(true);
}
