/** Names the containers of a Compose project, and turns their state changes into journal events. */
import type { JournalBody } from '../state/journal.ts';
import { exitCause, UNKNOWN_EXIT_CODE } from '../state/exit-cause.ts';
import type { ServiceInfo } from './project.ts';

/** Labels that Compose puts on its objects; the same in Compose v1 and v2. */
export const COMPOSE_LABELS = {
  project: 'com.docker.compose.project',
  service: 'com.docker.compose.service',
  number: 'com.docker.compose.container-number',
  folder: 'com.docker.compose.project.working_dir',
  files: 'com.docker.compose.project.config_files',
  envFiles: 'com.docker.compose.project.environment_file',
  /** A list such as `store:service_healthy:false,job:service_completed_successfully:false`. Compose v1 omits it. */
  dependsOn: 'com.docker.compose.depends_on',
  /** Has the value `True` on containers started by `docker compose run`. */
  oneOff: 'com.docker.compose.oneoff',
} as const;

/** The restart policy of a container in a sandbox's copy, which Orrery applies in Docker's place. */
export const RESTART_LABEL = 'dev.orrery.copy.restart';
/** Such a container publishes nothing. This has the ports of its relay: a JSON list of `ServicePort` and `replica`. */
export const PORTS_LABEL = 'dev.orrery.copy.ports';

type ContainerState = 'created' | 'running' | 'paused' | 'exited';

export type ProjectContainer = {
  id: string;
  /** Docker's name, without the leading slash. */
  containerName: string;
  service: string;
  number: number;
  /** True for a container from `docker compose run` or a lifecycle hook, which is not a replica of its service. */
  oneOff: boolean;
  state: ContainerState;
  startedAtMs: number;
  finishedAtMs: number;
  exitCode: number;
  outOfMemory: boolean;
  /** How many times Docker has restarted the container under its restart policy. */
  restarts: number;
  /** Whether the restart policy restarts the container even after exit code 0. */
  alwaysRestarts: boolean;
  /** Result of the health check; null if the container has no health check. */
  healthy: boolean | null;
  /** Output of the last health check while Docker reports the container as unhealthy; otherwise null. */
  unhealthy: string | null;
  /** The container's IP addresses in the project's networks. */
  addresses: string[];
  /** ID of the container whose network namespace this one joins (`network_mode: service:…`), if any. */
  networkOf: string | null;
  /** Id of the container whose PID namespace it shares (`pid: service:…`). */
  pidOf?: string | undefined;
  /** Id of the container whose IPC namespace it shares (`ipc: service:…`). */
  ipcOf?: string | undefined;
  facts: ServiceInfo;
};

/**
 * Filters out replaced containers. While Compose recreates a replica, both the old and the new container exist. Also
 * keeps at most one exited one-off container per service, the newest.
 * @param containers sorted newest first
 */
export function withoutReplaced(containers: readonly ProjectContainer[]): ProjectContainer[] {
  const slotOf = ({ service, number, oneOff }: ProjectContainer) => `${service} ${oneOff ? 'run' : number}`;
  const chosen = new Map<string, ProjectContainer>();
  for (const container of containers) {
    const slot = slotOf(container);
    if (!chosen.has(slot) || isUp(container)) chosen.set(slot, container);
  }
  return containers.filter((candidate) => isUp(candidate) || chosen.get(slotOf(candidate)) === candidate);
}

/**
 * Matches the suffix of a `docker compose run` container, as in `shop_client_run_9bdf33498f4b`. Captures the first four
 * hex digits, for a short node name.
 */
const RUN = /[-_]run[-_]([0-9a-f]{4})[0-9a-f]+$/;

/**
 * Returns the node name for each container id. Replicas are named `web`, `web-2`, `web-3` and so on. If a name is
 * already taken, the container's own name is used.
 */
export function nodeNames(containers: readonly ProjectContainer[]): Map<string, string> {
  const names = new Map<string, string>();
  const taken = new Set<string>();
  const byPrecedence = [...containers].sort((a, b) => Number(a.oneOff) - Number(b.oneOff) || a.number - b.number);
  for (const { id, service, number, oneOff, containerName } of byPrecedence) {
    const run = RUN.exec(containerName)?.[1];
    const oneOffName = run === undefined ? containerName : `${service}-run-${run}`;
    const replicaName = number === 1 ? service : `${service}-${number}`;
    const preferred = oneOff ? oneOffName : replicaName;
    const name = taken.has(preferred) ? containerName : preferred;
    taken.add(name);
    names.set(id, name);
  }
  return names;
}

/** Docker's restart backoff is at most one minute. */
export const RESTART_BACKOFF_MAX_MS = 60_000;

/** How Orrery asked the container to end; null if it did not. */
type RequestedExit = 'kill' | 'stop' | null;

/**
 * Returns the journal events that describe how a container changed from `before` (null if it is new) to `now`.
 * Containers that started before `openedAtMs`, when the project was opened, get the flag `found` on their events.
 */
export function containerEvents(
  node: string,
  before: ProjectContainer | null,
  now: ProjectContainer,
  requested: RequestedExit,
  nowMs: number,
  openedAtMs = 0,
): JournalBody[] {
  const events: JournalBody[] = [];
  const isFirstSeen = before === null;
  const wasUp = before !== null && isUp(before);
  const isReplaced = before !== null && before.id !== now.id;
  // A run lasts from one start to the next exit. It is new if the container is new, replaced or restarted.
  const isNewRun = before === null || isReplaced || before.startedAtMs !== now.startedAtMs;
  const predatesOpening = isFirstSeen && now.startedAtMs > 0 && now.startedAtMs < openedAtMs;
  const found = predatesOpening ? ({ found: true } as const) : {};

  if (isFirstSeen) events.push({ type: 'node-wanted', node, role: 'service', by: 'user', ...found });
  const hasNewFacts = before === null || JSON.stringify(before.facts) !== JSON.stringify(now.facts);
  if (hasNewFacts) events.push({ type: 'service-described', node, service: now.facts });

  const hasEndedRun = wasUp && (isNewRun || !isUp(now));
  if (wasUp && isReplaced)
    events.push({ type: 'node-exited', node, cause: 'removed', exitCode: UNKNOWN_EXIT_CODE, atMs: nowMs });
  else if (hasEndedRun) events.push(exitOf(node, now, isNewRun && isUp(now), requested, nowMs));

  // Also report the start of a short job that started and exited between two polls. Do not report each start of a
  // container in a crash loop; its restart count is reported instead.
  const ranUnobserved = isReplaced || (!wasUp && now.restarts === 0);
  const reportsStart = isNewRun && (isUp(now) || now.state === 'created' || isFirstSeen || ranUnobserved);
  if (reportsStart) {
    const startEvents = startOf(node, now, isFirstSeen, nowMs);
    events.push(...startEvents.map((body) => (body.type in STARTS ? { ...body, ...found } : body)));
  }
  const hasJustFailedToStart = couldNotStart(now) && (before === null || isReplaced || !couldNotStart(before));
  if (hasJustFailedToStart)
    events.push({ type: 'node-exited', node, cause: 'crashed', exitCode: now.exitCode, atMs: nowMs });

  const hasStayedUp = !isNewRun && wasUp && isUp(now);
  if (before !== null && hasStayedUp) events.push(...changeOf(node, before, now, nowMs));
  const ranOutOfMemory = before !== null && !isNewRun && !before.outOfMemory && now.outOfMemory;
  if (ranOutOfMemory && isUp(now))
    events.push({ type: 'node-failed', node, code: 'out-of-memory', reason: CHILD_KILLED });

  // A start event clears the problem shown on the node, so report the restart count again after each start. For a newly
  // discovered container, report it only if the last restart was recent.
  const isRecent = before !== null || nowMs - now.startedAtMs < RESTART_BACKOFF_MAX_MS;
  const isRestartCountDue = isNewRun || now.restarts !== before.restarts;
  if (now.restarts > 0 && isRecent && isRestartCountDue)
    events.push({ type: 'node-failed', node, code: 'restarting', reason: restartsOf(now) });
  return events;
}

const CHILD_KILLED = 'memory ran out, and a process in it was killed';
const STARTS = { 'node-launched': true, 'node-started': true, 'node-ready': true };

/** Describes the restart count. The exit code is included only while the container is down: a start resets it. */
function restartsOf({ restarts, state, exitCode }: ProjectContainer): string {
  const count = `restarted ${restarts} ${restarts === 1 ? 'time' : 'times'} by its restart policy`;
  return state === 'exited' ? `${count}; last exit code ${exitCode}` : count;
}

/** Whether the container failed to start, for example because its command does not exist or its port is in use. */
const couldNotStart = ({ state, exitCode }: ProjectContainer) => state === 'created' && exitCode !== 0;

const isUp = ({ state }: ProjectContainer) => state === 'running' || state === 'paused';

/** Builds the exit event. `isMissed` means that the container has already restarted, so its exit code is lost. */
function exitOf(
  node: string,
  now: ProjectContainer,
  isMissed: boolean,
  requested: RequestedExit,
  nowMs: number,
): JournalBody {
  const exitCode = isMissed ? UNKNOWN_EXIT_CODE : now.exitCode;
  const cause =
    exitCode === 0
      ? cleanExitCause(now, requested)
      : exitCause({ request: requested, exitCode, outOfMemory: now.outOfMemory });
  return { type: 'node-exited', node, cause, exitCode, atMs: now.finishedAtMs || nowMs };
}

/**
 * Classifies an exit with code 0. Returns `stopped` if Orrery requested the exit, and `finished` if the container ended
 * by itself. A container whose policy is to always restart also counts as `stopped`, because only an explicit stop
 * keeps it down.
 */
const cleanExitCause = ({ alwaysRestarts }: ProjectContainer, requested: RequestedExit): 'stopped' | 'finished' =>
  requested === null && !alwaysRestarts ? 'finished' : 'stopped';

/**
 * The events from a container's launch up to its current state. `isFirstSeen` means that it was not observed before.
 */
function startOf(node: string, now: ProjectContainer, isFirstSeen: boolean, nowMs: number): JournalBody[] {
  const events: JournalBody[] = [{ type: 'node-launched', node, role: 'service' }];
  if (now.state === 'created') return events;
  events.push({ type: 'node-started', node, atMs: now.startedAtMs });
  if (now.state === 'exited') return [...events, exitOf(node, now, false, null, nowMs)];
  if (now.healthy !== false)
    events.push({ type: 'node-ready', node, tookMs: isFirstSeen ? 0 : msSinceStart(now, nowMs) });
  if (now.unhealthy !== null) events.push({ type: 'service-unhealthy', node, check: now.unhealthy });
  if (now.state === 'paused') events.push({ type: 'node-paused', node, paused: true, atMs: nowMs });
  return events;
}

/** Returns the pause and health events of a container that has not exited since the last refresh. */
function changeOf(node: string, before: ProjectContainer, now: ProjectContainer, nowMs: number): JournalBody[] {
  const events: JournalBody[] = [];
  if (before.state !== now.state)
    events.push({ type: 'node-paused', node, paused: now.state === 'paused', atMs: nowMs });
  if (before.healthy === false && now.healthy !== false)
    events.push({ type: 'node-ready', node, tookMs: msSinceStart(now, nowMs) });
  if (before.unhealthy === null && now.unhealthy !== null)
    events.push({ type: 'service-unhealthy', node, check: now.unhealthy });
  return events;
}

const msSinceStart = ({ startedAtMs }: ProjectContainer, nowMs: number) => Math.max(0, nowMs - startedAtMs);

/** `source` is the path on the host, `target` the path in the container. Both use forward slashes. */
export type BindMount = { source: string; target: string; isWritable: boolean };

export type ContainerLaunch = {
  command: string[];
  env: Record<string, string>;
  /** The folders that are kept in memory, and so are empty after a restart. */
  tmpfs: string[];
  /** Docker's restart policy, such as `no` or `always`. */
  restart: string;
  /** The names by which other containers reach it. */
  aliases?: string[];
};
