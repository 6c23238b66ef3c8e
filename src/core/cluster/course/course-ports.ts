/**
 * The fixed ports that the five course assignments prescribe, and the conflicts between them. Students' programs call
 * 127.0.0.1 at these ports, so the cluster can publish them.
 */
import type { PortName } from '#protocol/roles.ts';
import type { Monitor } from '../../shared/state/node-names.ts';

/**
 * The sets of ports that a cluster can publish, each named after the system that uses it. `calculator` and `sockets`
 * both need port 5000.
 */
export const COURSE_PORTS = ['calculator', 'salad', 'lines', 'sockets'] as const;
export type CoursePort = (typeof COURSE_PORTS)[number];

type Publication = { node: Monitor; port: PortName; hostPort: number };

/**
 * For each course, the ports that it publishes, by endpoint name. `calculator` publishes the master's main HTTP port.
 */
const PUBLICATIONS: Record<CoursePort, Record<string, Publication>> = {
  calculator: { calculator: { node: 'master', port: 'http', hostPort: 5000 } },
  salad: {
    salad: { node: 'master', port: 'salad', hostPort: 8000 },
    shared: { node: 'master', port: 'shared', hostPort: 8001 },
  },
  lines: { lines: { node: 'master', port: 'lines', hostPort: 5001 } },
  sockets: { sockets: { node: 'headnode', port: 'sockets', hostPort: 5000 } },
};

const publications = (courses: readonly CoursePort[]): Publication[] =>
  courses.flatMap((name) => Object.values(PUBLICATIONS[name]));

/** Returns a host port that two of the chosen courses both need, or null if there is no conflict. */
export function courseConflict(courses: readonly CoursePort[]): number | null {
  const seen = new Set<number>();
  for (const { hostPort } of publications(courses)) {
    if (seen.has(hostPort)) return hostPort;
    seen.add(hostPort);
  }
  return null;
}

export const courseHostPorts = (courses: readonly CoursePort[]): number[] =>
  publications(courses).map(({ hostPort }) => hostPort);

/** The host port that the chosen courses require for the master's HTTP API; null if any port will do. */
export const courseHttpPort = (courses: readonly CoursePort[]): number | null =>
  publications(courses).find(({ port }) => port === 'http')?.hostPort ?? null;

/** The extra ports that the chosen courses publish on a node, as port name → host port. */
export function coursePublished(courses: readonly CoursePort[], node: string): Partial<Record<PortName, number>> {
  const nodePorts = publications(courses).filter(
    (publication) => publication.node === node && publication.port !== 'http',
  );
  return Object.fromEntries(nodePorts.map(({ port, hostPort }) => [port, hostPort]));
}

/** Addresses for display and for `up --json`: URLs for HTTP, otherwise host:port. */
export function courseEndpoints(courses: readonly CoursePort[]): Record<string, string> {
  const named = courses.flatMap((name) => Object.entries(PUBLICATIONS[name]));
  return Object.fromEntries(
    named.map(([name, { port, hostPort }]) => {
      const isHttp = port !== 'lines' && port !== 'sockets';
      return [name, `${isHttp ? 'http://' : ''}127.0.0.1:${hostPort}`];
    }),
  );
}
