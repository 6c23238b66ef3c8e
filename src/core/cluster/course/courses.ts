/**
 * Presets for the five course assignments. Each says what a cluster needs for the assignment, and how to call it from a
 * terminal.
 */
import type { AutoscalerChange } from '#protocol/autoscaler.ts';
import type { LineChange } from '#protocol/control.ts';
import type { OrderChange } from '#protocol/external.ts';
import { COURSE_PORTS, courseConflict, courseEndpoints, type CoursePort } from './course-ports.ts';

export const COURSES = ['calculator', 'salad', 'sockets', 'elastic', 'weather'] as const;
export type Course = (typeof COURSES)[number];

/** The cluster that one course needs. `master` holds settings that are applied as soon as the master responds. */
type Preset = {
  workers: number;
  datanodes: number;
  ports: readonly CoursePort[];
  page: CoursePage;
  master?: MasterPreset;
};
export type MasterPreset = {
  autoscaler?: AutoscalerChange | undefined;
  orders?: OrderChange | undefined;
  lines?: LineChange | undefined;
};
type CoursePage = 'tasks' | 'records' | 'elastic' | 'weather';

export const PRESETS: Record<Course, Preset> = {
  calculator: { workers: 1, datanodes: 1, ports: ['calculator'], page: 'tasks' },
  salad: { workers: 1, datanodes: 1, ports: ['salad'], page: 'tasks', master: { orders: { native: true } } },
  sockets: { workers: 1, datanodes: 3, ports: ['sockets'], page: 'records' },
  elastic: { workers: 3, datanodes: 1, ports: ['lines'], page: 'elastic', master: { autoscaler: { enabled: true } } },
  weather: { workers: 2, datanodes: 3, ports: [], page: 'weather' },
};

/** The addresses at which students' programs reach the cluster; null for a port that is not published. */
export type Addresses = {
  http: string;
  salad: string;
  shared: string;
  lines: string | null;
  sockets: string | null;
};

type Endpoints = { master: string; course: Record<string, string> };

/**
 * Returns the addresses of a running cluster. An HTTP course port that is not published falls back to the master's own
 * URL, which serves the same routes.
 */
export function addressesOf({ master, course }: Endpoints): Addresses {
  const { calculator = master, salad = master, shared = master, lines = null, sockets = null } = course;
  return { http: calculator, salad, shared, lines, sockets };
}

/**
 * The addresses that a cluster would have with these ports published. `master` is a placeholder for the master's URL.
 */
export function addressesWith(ports: readonly CoursePort[], master: string): Addresses {
  return addressesOf({ master, course: courseEndpoints(ports) });
}

export const portsPublished = (course: Record<string, string>): CoursePort[] =>
  COURSE_PORTS.filter((port) => port in course);

/** Adds the ports of `course` to `current`, and removes any existing ports that conflict with them. */
export function portsWith(current: readonly CoursePort[], course: Course): CoursePort[] {
  const required = PRESETS[course].ports;
  const compatible = current.filter((port) => !required.includes(port) && courseConflict([...required, port]) === null);
  return COURSE_PORTS.filter((port) => required.includes(port) || compatible.includes(port));
}

export const portsWithout = (current: readonly CoursePort[], course: Course): CoursePort[] =>
  current.filter((port) => !PRESETS[course].ports.includes(port));

/** Example shell commands for the course's system. */
export function curlsOf(course: Course, { http, salad, shared, lines, sockets }: Addresses): string[] {
  const json = "-H 'Content-Type: application/json'";
  switch (course) {
    case 'calculator':
      return [
        `curl '${http}/submit-task?wait=5s' ${json} -d '{"payload":"4 * (2 + 3)"}'`,
        `curl ${http}/tasks`,
        `curl ${http}/slaves`,
      ];
    case 'salad':
      return [
        `curl ${shared}/create_task/ ${json} -d '[{"fruit":"mango"},{"fruit":"kiwi"}]'`,
        `curl ${salad}/send_task ${json} -d '{"nom_worker":"w1"}'`,
        `curl ${salad}/send_command`,
      ];
    case 'sockets':
      return sockets === null
        ? []
        : [`(printf Cliente; sleep 1; printf hola; sleep 1; printf salir) | ${netcat(sockets)}`];
    case 'elastic':
      return [
        ...(lines === null ? [] : [`printf '2 + 3\\nquit\\n' | ${netcat(lines)}`]),
        `for n in $(seq 1000); do curl -sS ${http}/submit-task ${json} -d '{"payload":"'$n' * 2"}'; done`,
      ];
    case 'weather':
      return [`curl '${http}/weather?city=Paris&source=demo'`, `curl '${http}/records?prefix=weather/paris&limit=5'`];
  }
}

/** host:port as the two arguments of nc. */
const netcat = (address: string): string => `nc ${address.replace(':', ' ')}`;
