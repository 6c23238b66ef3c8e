/** The ports of this machine at which an exported cluster is reached: published by Compose, or forwarded by kubectl. */
import { containerPort, type PortName } from '#protocol/roles.ts';
import { coursePublished } from '../course/course-ports.ts';
import type { ExportedCluster } from './exported-cluster.ts';

/** Default loopback ports of master and headnode. */
const HTTP_PORTS = { master: 5000, headnode: 5100 };
/** The master's host port when the `sockets` course is enabled, because the headnode then takes port 5000. */
const MASTER_PORT_BESIDE_SOCKETS = 5200;

/**
 * A container port and the host port that publishes it. `hostPort` is the default, which `variable` in .env overrides.
 */
export type PublishedPort = { variable: string; hostPort: number; port: number };

export function publishedPorts({ coursePorts }: ExportedCluster, role: 'master' | 'headnode'): PublishedPort[] {
  const hasPortConflict = role === 'master' && coursePorts.includes('sockets');
  const http = hasPortConflict ? MASTER_PORT_BESIDE_SOCKETS : HTTP_PORTS[role];
  const course = Object.entries(coursePublished(coursePorts, role)).map(([port, hostPort]) => {
    return { variable: `ORRERY_${port.toUpperCase()}_PORT`, hostPort, port: containerPort(role, port as PortName) };
  });
  return [
    { variable: `ORRERY_${role.toUpperCase()}_PORT`, hostPort: http, port: containerPort(role, 'http') },
    ...course,
  ];
}
