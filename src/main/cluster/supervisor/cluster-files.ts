/**
 * Persistent metadata, one file per cluster. The file is written before any resource is created. After a crash, the
 * next panel can therefore find what is still running, and take it over or remove it.
 */
import { existsSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { ROLES } from '#protocol/roles.ts';
import { STORE_MODES } from '#protocol/stream.ts';
import { kubernetesChoice, type KubernetesChoice } from '#contract/kubernetes-schema.ts';
import { COURSE_PORTS } from '#core/cluster/course/course-ports.ts';
import { DATA_VERSION, rejectNewerFormat } from '../../shared/store/private-file.ts';
import { writeAtomically } from '../../shared/store/private-file.ts';
import type { NodeSettings } from './node-spec.ts';

/** The desired state: the nodes that should exist, each with the state that it should be in (`intent`). */
const desired = z.object({
  nodes: z.array(
    z.object({
      node: z.string(),
      role: z.enum(ROLES),
      intent: z.enum(['running', 'killed', 'stopped', 'restarting', 'draining', 'removed']),
      /** Prevents the automatic restart of a master or headnode. */
      heldDown: z.boolean(),
      host: z.string().optional(),
      /** Whether the node may run only on `host`. */
      isPinned: z.boolean().optional(),
      function: z.string().optional(),
    }),
  ),
  /** The number in the name of the next node of each role. */
  next: z.object({ worker: z.number().int(), datanode: z.number().int() }),
});

const clusterFile = z.object({
  cluster: z.string().min(1),
  /** Id of the latest start. Unlike `cluster`, it changes when a kept cluster is started again. */
  run: z.string().min(1),
  /** A named cluster keeps its volumes when it stops; it is then called a kept cluster. */
  name: z.string().nullable(),
  secret: z.string().min(16),
  engine: z.enum(['docker', 'kubernetes', 'process', 'fake']),
  kubernetes: kubernetesChoice.optional(),
  /** Id of the Docker daemon or the Kubernetes namespace that stores the cluster's volumes. */
  engineId: z.string().optional(),
  /** True from the beginning of a start until the stop completes. A stopped cluster keeps its file if it is named. */
  running: z.boolean(),
  ports: z.object({ master: z.number().int(), headnode: z.number().int() }),
  /** Whether the cluster's network spans several hosts. */
  spansHosts: z.boolean().optional(),
  /** Consistency mode of the record store; defaults to the user's setting. */
  store: z.enum(STORE_MODES).optional(),
  /** The courses whose fixed ports are published, so that students' programs can connect. */
  coursePorts: z.array(z.enum(COURSE_PORTS)).default([]),
  /** Web origins that may call the cluster from a browser (CORS). */
  allowedOrigins: z.array(z.string()).optional(),
  /**
   * Set once the headnode has assigned replicas to the shards. If the headnode later starts without these assignments,
   * it knows that it has lost its state and that the store is not new.
   */
  storeExists: z.boolean().optional(),
  /**
   * Number of volumes that the cluster had when it was stopped and kept. Used to detect lost volumes at the next start.
   */
  volumes: z.number().int().optional(),
  /**
   * The user's advance consent to delete the cluster's data. `on-exit` allows deletion only when Orrery exits; `always`
   * allows it whenever the cluster ends. Ignored for a named cluster.
   */
  disposable: z.enum(['on-exit', 'always']).optional(),
  /** Set if the cluster was kept automatically because Orrery exited or crashed. Cleared when any cluster starts. */
  interrupted: z.literal(true).optional(),
  desired,
});

export type ClusterFile = z.infer<typeof clusterFile>;

/** A kind of engine, or a place on Kubernetes. */
export type EngineChoice = ClusterFile['engine'] | 'auto' | KubernetesChoice;

/** The engine on which a cluster is stored. */
export const engineOf = (file: ClusterFile): EngineChoice => file.kubernetes ?? file.engine;

export type KeptFile = ClusterFile & { name: string };

export const isKept = (file: ClusterFile): file is KeptFile => file.name !== null && !file.running;

/** Returns the environment variable that selects the cluster's record store mode. Empty if the cluster sets no mode. */
export const storeSetting = ({ store }: ClusterFile): NodeSettings => (store ? { ORRERY_STORE_MODE: store } : {});

export type ClusterFiles = ReturnType<typeof createClusterFiles>;

export function createClusterFiles(folder: string) {
  const fileOf = (cluster: string) => path.join(folder, `${cluster}.json`);
  return {
    /**
     * Returns all valid cluster files, sorted by file name. Corrupt files are skipped and left untouched. Throws
     * `format-unknown` for a file from a later release: if that file were skipped, its cluster would restart without
     * its data.
     */
    all(): ClusterFile[] {
      const names = (existsSync(folder) ? readdirSync(folder) : []).filter((name) => name.endsWith('.json'));
      return names.sort().flatMap((name) => {
        const json = readJson(path.join(folder, name));
        rejectNewerFormat(path.join(folder, name), json);
        const parsed = clusterFile.safeParse(json);
        return parsed.success && `${parsed.data.cluster}.json` === name ? [parsed.data] : [];
      });
    },
    /** Writes a cluster's file atomically. Throws `home-unwritable`. */
    save: (file: ClusterFile) => writeAtomically(fileOf(file.cluster), { version: DATA_VERSION, ...file }),
    drop: (cluster: string) => rmSync(fileOf(cluster), { force: true }),
  };
}

function readJson(file: string): unknown {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return null;
  }
}
