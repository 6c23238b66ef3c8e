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
  /** Where weather records are mirrored: the user's server, or one in the export, which has this password. */
  postgres: { url: string } | { password: string } | null;
};

/** A Kubernetes object. */
export type Manifest = { apiVersion: string; kind: string; metadata: { name: string } } & Record<string, unknown>;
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

/** PostgreSQL's official image, with the ID of its user `postgres` and the folder of its volume. */
export const POSTGRES = { image: 'postgres:17', user: 999, port: 5432, volume: '/var/lib/postgresql/data' };
/** The server's variables, except for its password. `initdb` needs an empty folder, which a volume's root may not be. */
export const POSTGRES_VARIABLES = { POSTGRES_USER: 'orrery', PGDATA: `${POSTGRES.volume}/pgdata` };

/** The URL of the database. The export's own server has the host name `postgres`. */
export const postgresUrl = (postgres: NonNullable<ExportedCluster['postgres']>): string =>
  'url' in postgres ? postgres.url : `postgres://orrery:${postgres.password}@postgres:${POSTGRES.port}/orrery`;

/** The mirror's variables, except for the database's URL. */
export const mirrorVariables = (cluster: ExportedCluster): Record<string, string> => ({
  ORRERY_CLUSTER: cluster.name,
  ORRERY_HEADNODE_URL: `http://headnode:${containerPort('headnode', 'http')}`,
});
