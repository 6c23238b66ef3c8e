/**
 * The process engine's on-disk state: one record per node under <home>/processes/<cluster>/, so that a later panel can
 * take over or remove running nodes. A record without a process reserves the node's ports. Volumes are folders under
 * <home>/volumes/<cluster>/, each with a labels file beside it.
 *
 * The engines of the panel, a watchdog and an earlier panel may all use these files at once. Only the engine that
 * launches a node writes its record, before the process begins its work. An exit never changes the record: the
 * operating system tells whether a process is alive, and each launch has a separate exit code file. An exit that is
 * reported late therefore cannot overwrite the record of the node's next process.
 */
import { mkdir, readdir, readFile, rm, rmdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { z } from 'zod';
import { writeAtomic } from '#containers/shared/atomic-write.ts';
import { retryWhileLocked } from '#containers/shared/platform.ts';
import { OrreryError, messageOf } from '#protocol/errors.ts';
import { PORTS, ROLES } from '#protocol/roles.ts';
import type { NodeRef } from '../../shared/engine/engine.ts';
import { checkName, checkNode } from '../../shared/engine/engine-names.ts';

const port = z.number().int().min(1).max(65_535);

const ports = z.partialRecord(z.enum(PORTS), port);

const recordShape = z.object({
  cluster: z.string(),
  run: z.string(),
  node: z.string(),
  role: z.enum(ROLES),
  ports,
  /** Published ports, chosen by the caller. Each replaces the entry of the same name in `ports`. */
  published: ports,
  /** The process id; null if the ports are reserved but the node has not been launched yet. */
  pid: z.number().int().positive().nullable(),
  /** A fingerprint of the process's start time, which guards against pid reuse. */
  mark: z.string().nullable(),
  /**
   * The process's control pipe on Windows. There, it is used instead of `mark` to identify the process, and instead of
   * signals to control it.
   */
  controlPipe: z.string().optional(),
  startedAtMs: z.number().nullable(),
});
const exitShape = z.object({ exitCode: z.number() });

export type ProcessRecord = z.infer<typeof recordShape>;
export type ProcessPorts = ProcessRecord['ports'];

type NodeKey = { cluster: string; node: string };

export class ProcessRegistry {
  #processes: string;
  #volumes: string;

  /** @param home the data folder (ORRERY_HOME) */
  constructor(home: string) {
    this.#processes = path.join(home, 'processes');
    this.#volumes = path.join(home, 'volumes');
  }

  clusterFolder(cluster: string): string {
    return path.join(this.#processes, checkName('cluster', cluster));
  }

  logFile(node: NodeKey, stream: 'stdout' | 'stderr'): string {
    return path.join(this.clusterFolder(checkNode(node).cluster), `${node.node}.${stream}.log`);
  }

  volumeFolder(node: NodeKey): string {
    return path.join(this.#volumes, checkNode(node).cluster, node.node);
  }

  /** Reads a node's record; null if it is missing or corrupt. Throws engine-failed on I/O errors. */
  read(node: NodeKey): Promise<ProcessRecord | null> {
    return readValidatedJson(this.#file(node), recordShape);
  }

  /** Writes a record atomically. The file is readable only by its owner, although it holds no secrets. */
  async write(record: ProcessRecord): Promise<void> {
    await makePrivate(this.clusterFolder(record.cluster));
    await writeJsonAtomically(this.#file(record), record);
  }

  /** Records a process's exit code, unless the node's record has been removed. */
  async writeExitCode(record: ProcessRecord, exitCode: number): Promise<void> {
    const hasRecord = (await namesIn(this.clusterFolder(record.cluster))).includes(`${record.node}.json`);
    if (hasRecord) await writeJsonAtomically(this.#exitFile(record), { exitCode });
  }

  /** The exit code of a record's process. Null if the process is still running or its exit code is unknown. */
  async readExitCode(record: ProcessRecord): Promise<number | null> {
    return (await readValidatedJson(this.#exitFile(record), exitShape))?.exitCode ?? null;
  }

  /** Removes the exit code files of the node's earlier launches. */
  removeExitCodes({ cluster, node }: NodeKey): Promise<void> {
    return this.#removeFiles(cluster, (file) => file.startsWith(`${node}.`) && file.endsWith(EXIT_EXT));
  }

  /** Removes a node's record, logs and exit codes. Matching by prefix is safe, as node names contain no dots. */
  remove({ cluster, node }: NodeKey): Promise<void> {
    return this.#removeFiles(cluster, (file) => file.startsWith(`${node}.`));
  }

  /** Removes a cluster's remaining files and its folder. Returns false if a record still exists. */
  async removeCluster(cluster: string): Promise<boolean> {
    const records = new Set((await this.all(cluster)).map(({ node }) => `${node}.json`));
    await this.#removeFiles(cluster, (file) => !records.has(file));
    if (records.size > 0) return false;
    try {
      // Retry, because the folder is the nodes' working directory and Windows locks it until their processes have fully
      // exited.
      await retryWhileLocked(() => rmdir(this.clusterFolder(cluster)));
      return true;
    } catch (error) {
      return isMissing(error);
    }
  }

  async #removeFiles(cluster: string, shouldRemove: (file: string) => boolean): Promise<void> {
    const folder = this.clusterFolder(cluster);
    for (const file of (await namesIn(folder)).filter(shouldRemove)) await removeTree(path.join(folder, file));
  }

  /** The records of all clusters, or of one. */
  async all(cluster?: string): Promise<ProcessRecord[]> {
    const clusters = cluster === undefined ? await this.clusters() : [checkName('cluster', cluster)];
    const records = clusters.map(async (name) => {
      const nodes = await nodesIn(this.clusterFolder(name));
      return Promise.all(nodes.map((node) => this.read({ cluster: name, node })));
    });
    return (await Promise.all(records)).flat().filter((record) => record !== null);
  }

  /** Clusters that have a process folder or a volume. */
  async clusters(): Promise<string[]> {
    const names = [...(await namesIn(this.#processes)), ...(await namesIn(this.#volumes))];
    return [...new Set(names)].filter((name) => /^[a-z0-9][a-z0-9-]*$/.test(name));
  }

  async makeVolume(node: NodeRef): Promise<string> {
    const folder = this.volumeFolder(node);
    await makePrivate(folder);
    const { cluster, run, role } = node;
    await wrapIoErrors(() =>
      writeFile(`${folder}.json`, JSON.stringify({ cluster, run, node: node.node, role }), { mode: 0o600 }),
    );
    return folder;
  }

  /** Names of the nodes of a cluster that have a volume of ours. */
  volumes(cluster: string): Promise<string[]> {
    return nodesIn(path.join(this.#volumes, checkName('cluster', cluster)));
  }

  async removeVolume(node: NodeKey): Promise<void> {
    const folder = this.volumeFolder(node);
    if (!(await this.volumes(node.cluster)).includes(node.node)) return;
    await removeTree(folder);
    await rm(`${folder}.json`, { force: true });
    // Remove the cluster's volume folder if it is now empty. `rmdir` fails otherwise, so files that Orrery did not
    // create survive.
    await rmdir(path.dirname(folder)).catch(() => undefined);
  }

  #file(node: NodeKey): string {
    return path.join(this.clusterFolder(checkNode(node).cluster), `${node.node}.json`);
  }

  #exitFile(record: ProcessRecord): string {
    const { pid, startedAtMs } = record;
    return path.join(this.clusterFolder(checkNode(record).cluster), `${record.node}.${startedAtMs}-${pid}${EXIT_EXT}`);
  }
}

const EXIT_EXT = '.end';

/**
 * Reads and validates a JSON file; returns null if it is missing or corrupt. Throws on other I/O errors, so that an
 * unreadable file is not mistaken for a missing one.
 */
async function readValidatedJson<T>(file: string, shape: z.ZodType<T>): Promise<T | null> {
  const text = await retryWhileLocked(() => readFile(file, 'utf8')).catch((error: unknown) => {
    if (isMissing(error)) return null;
    throw engineFailed(error);
  });
  if (text === null) return null;
  try {
    return shape.parse(JSON.parse(text));
  } catch {
    return null;
  }
}

function writeJsonAtomically(file: string, content: unknown): Promise<void> {
  return wrapIoErrors(() =>
    writeAtomic(file, (temporary) => temporary.writeFile(JSON.stringify(content, null, 1)), 0o600),
  );
}

const removeTree = (target: string): Promise<void> =>
  retryWhileLocked(() => rm(target, { recursive: true, force: true }));

async function namesIn(folder: string): Promise<string[]> {
  try {
    return await readdir(folder);
  } catch (error) {
    if (isMissing(error)) return [];
    throw engineFailed(error);
  }
}

/** Names of the nodes that have a JSON file in the folder. */
const nodesIn = async (folder: string): Promise<string[]> =>
  (await namesIn(folder)).flatMap((file) => /^([^.]+)\.json$/.exec(file)?.[1] ?? []);

const isMissing = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && (error.code === 'ENOENT' || error.code === 'ENOTDIR');

async function makePrivate(folder: string): Promise<void> {
  await wrapIoErrors(() => mkdir(folder, { recursive: true, mode: 0o700 }));
}

/** Wraps I/O errors as engine-failed. */
async function wrapIoErrors(work: () => Promise<unknown>): Promise<void> {
  try {
    await work();
  } catch (error) {
    throw engineFailed(error);
  }
}

function engineFailed(error: unknown): OrreryError {
  const reason = messageOf(error);
  return new OrreryError('engine-failed', { reason }, { cause: error });
}
