/** An open Compose project and its containers, as stored in the journal. */

export type ProjectInfo = {
  /** The Compose project name, as in the label `com.docker.compose.project`. */
  name: string;
  /** The folder from which the project was started; null if the container labels do not record it. */
  folder: string | null;
  /** The project's state before Orrery opened it. By default, closing the project restores this state. */
  before: 'running' | 'stopped' | 'absent';
  /** Set if its folder does not identify it, as after `docker compose -p`. */
  needsName?: true;
  /** Set while a disposable copy runs in the project's place: that copy's Compose project name. */
  copy?: string;
};

/** The project as a saved scenario names it. `.` works on any machine, once the file is in the project's folder. */
export const scenarioProject = ({ name, folder, needsName }: ProjectInfo): string =>
  folder === null || needsName ? name : '.';

/** A container port and the host port at which it is published. */
export type ServicePort = {
  container: number;
  protocol: 'tcp' | 'udp';
  host: number;
  /** Set if 127.0.0.1 does not reach it. */
  address?: string;
  /** In a sandbox's copy, the host port of the original, by which users and the application know it. Never a target. */
  original?: number;
};

export type ServiceInfo = {
  /** The Compose service name; empty for a container that Compose did not create. */
  service: string;
  image: string;
  /** Whether the container uses the host's network, where its connections are mixed with those of other processes. */
  hostNetwork: boolean;
  ports: ServicePort[];
  /** The HTTP paths that the container's health check reads. Absent if it reads none, and in older journals. */
  healthPaths?: string[];
  /** IP addresses in the project's networks, as they appear in logs. Absent in older journals. */
  addresses?: string[];
  /** Whether the container's stdin is open. */
  interactive: boolean;
  /** Services for which Compose waits before it starts this one. Absent in older journals. */
  dependsOn?: Dependency[];
  /** Absent in older journals. */
  lifecycle?: Lifecycle;
};

/** How the engine runs, stops and restarts a container. `cpuLimit` is in cores. */
export type Lifecycle = {
  restart: 'no' | 'on-failure' | 'always';
  stopSignal: string;
  graceMs: number;
  hasHealthCheck: boolean;
  cpuLimit: number | null;
  /** Set by `init: true`. */
  hasInit?: true;
};

/** A `depends_on` entry with its condition. */
export type Dependency = { service: string; until: 'started' | 'healthy' | 'finished' };

/** Whether connections to a service are measured. If they are not, `reason` explains why. */
export type Measuring = { state: 'on' } | { state: 'off'; reason: string };

/**
 * What remains after `docker compose down`: volumes, and containers that Compose did not create but that still use the
 * project's networks.
 */
export type ProjectLeftovers = { containers: string[]; volumes: string[] };
