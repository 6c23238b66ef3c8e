/** The format-independent description of a cluster that is exported to run without Orrery. */
import { CONTAINER_PORTS, containerPort, type Role, ROLE_PORTS } from '#protocol/roles.ts';
import type { CoursePort } from '../course/course-ports.ts';
import { type CpuSupport, minInSyncOf } from '../../shared/state/node-limits.ts';

export type ExportedCluster = {
  /** Used in object names and labels, so it may contain only a–z, 0–9 and `-`. */
  name: string;
  image: string;
  secret: string;
  workers: number;
  datanodes: number;
  coursePorts: readonly CoursePort[];
  /** Which CPU limits the exporting engine can enforce. */
  cpuSupport: CpuSupport;
  settings: Readonly<Record<string, string>>;
};

export type ExportedFile = { name: string; text: string };
export const EXPORT_FORMATS = ['compose', 'kubernetes'] as const;
export type ExportFormat = (typeof EXPORT_FORMATS)[number];

/** A role's environment variables, except for the node name, address and secret, which each format sets itself. */
export function roleVariables(cluster: ExportedCluster, role: Role): Record<string, string> {
  return {
    ...cluster.settings,
    ...((role === 'headnode' || role === 'datanode') && {
      ORRERY_MIN_IN_SYNC: String(minInSyncOf(cluster.datanodes, cluster.settings['ORRERY_MIN_IN_SYNC'])),
    }),
    ...(role === 'headnode' && { ORRERY_DATANODES: String(cluster.datanodes) }),
    ORRERY_CLUSTER: cluster.name,
    ORRERY_ROLE: role,
    ORRERY_BIND: '0.0.0.0',
    ORRERY_DATA: '/data',
    ...Object.fromEntries(
      ROLE_PORTS[role].map((name) => [`ORRERY_PORT_${name.toUpperCase()}`, String(containerPort(role, name))]),
    ),
    ...(role === 'worker' && { ORRERY_MASTER: `master:${CONTAINER_PORTS.frames}` }),
    ...((role === 'master' || role === 'datanode') && { ORRERY_HEADNODE: `headnode:${CONTAINER_PORTS.frames}` }),
  };
}

/** The text that explains how to get the image. It is added as a comment to every exported file that uses the image. */
export const aboutImage = (image: string): string =>
  `Image ${image} is on the Docker host that Orrery uses. For another host: docker save ${image} | docker load there, or push it to a registry of yours.`;
