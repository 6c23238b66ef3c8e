/** The options for starting a cluster, and the type that describes a stopped cluster whose data was kept. */
import { z } from 'zod';
import { autoscalerBody } from '#protocol/autoscaler.ts';
import { linesBody } from '#protocol/control.ts';
import { orderSettingsBody } from '#protocol/external.ts';
import { STORE_MODES } from '#protocol/stream.ts';
import { COURSE_PORTS } from '#core/cluster/course/course-ports.ts';
import { DEFAULT_NODES } from '#core/shared/doctor/preflight.ts';
import { kubernetesChoice } from './kubernetes-schema.ts';
import { CLUSTER_NAME, DATANODES_MAX, ENGINES, WORKERS_MAX } from './names.ts';

export const coursePorts = z.array(z.enum(COURSE_PORTS)).max(COURSE_PORTS.length).default([]);

export type ClusterOptions = z.infer<typeof clusterOptions>;
/** Cluster options as a caller passes them; omitted options take their defaults. */
export type ClusterRequest = z.input<typeof clusterOptions>;
export const clusterOptions = z.strictObject({
  engine: z.enum(ENGINES).default('auto'),
  /** For the engine `kubernetes`. What is omitted comes from a kept cluster, the environment or Settings. */
  kubernetes: kubernetesChoice.optional(),
  workers: z.number().int().min(0).max(WORKERS_MAX).default(DEFAULT_NODES.workers),
  datanodes: z.number().int().min(0).max(DATANODES_MAX).default(DEFAULT_NODES.datanodes),
  /** A named cluster keeps its volumes when it stops. */
  name: z.string().regex(CLUSTER_NAME).nullable().default(null),
  /**
   * Set if the user agreed in advance to the deletion of the cluster's data. With `on-exit` (used by `orrery up`), it
   * is deleted when Orrery exits. With `always` (used by scenarios), it is deleted however the cluster ends.
   */
  disposable: z.enum(['on-exit', 'always']).optional(),
  coursePorts,
  /** Consistency mode of the cluster's record store. Defaults to the user's setting. */
  store: z.enum(STORE_MODES).optional(),
  /** Settings applied to the master as soon as it responds. */
  master: z
    .strictObject({
      autoscaler: autoscalerBody.optional(),
      orders: orderSettingsBody.optional(),
      lines: linesBody.optional(),
    })
    .optional(),
});

/** A stopped cluster whose volumes were kept, so that it can be started again with its data. */
export type KeptCluster = {
  name: string;
  engine: string;
  workers: number;
  datanodes: number;
  /** Set if this cluster was running when Orrery last exited or crashed, and no cluster has started since. */
  interrupted?: true;
};
