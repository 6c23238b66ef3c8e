/** Pure functions that convert Docker's list and inspect results into Compose projects and their containers. */
import type Docker from 'dockerode';
import type { DiscoveredProject } from '#contract/contract.ts';
import { COMPOSE_LABELS, PORTS_LABEL, RESTART_LABEL, type ProjectContainer } from '#core/shared/services/container.ts';
import { healthPathsIn } from '#core/shared/services/health-paths.ts';
import type { Dependency, Lifecycle, ServicePort } from '#core/shared/services/project.ts';
import { publishedAddress } from '#core/shared/services/published-address.ts';
import { errorLine, plainLines } from '#core/shared/services/tool-output.ts';
import type { EngineTime } from '../engine-time.ts';
import { belongsToCopy } from './docker-engine-copies.ts';

/** Groups containers into their Compose projects, sorted by project name. */
export function readProjects(
  containers: readonly { Labels: Record<string, string>; State: string }[],
): DiscoveredProject[] {
  return [...Map.groupBy(containers, ({ Labels }) => Labels[COMPOSE_LABELS.project] ?? '')]
    .map(([name, members]): DiscoveredProject => {
      // Merge a label's values from all of the project's containers, because its services may have been started
      // separately, from different files.
      const labelValues = (label: string) => [
        ...new Set(members.flatMap(({ Labels }) => Labels[label]?.split(',').filter(Boolean) ?? [])),
      ];
      return {
        name,
        folder: members.map(({ Labels }) => Labels[COMPOSE_LABELS.folder]).find(Boolean) ?? null,
        files: labelValues(COMPOSE_LABELS.files),
        envFiles: labelValues(COMPOSE_LABELS.envFiles),
        running: members.filter(({ State }) => State === 'running' || State === 'paused').length,
        containers: members.length,
        ...(members.some(({ Labels }) => belongsToCopy(Labels)) && { isCopy: true }),
      };
    })
    .sort((a, b) => a.name.localeCompare(b.name));
}

/** Converts an inspect result to a ProjectContainer. `time` converts the engine's timestamps to panel time. */
export function readContainer(inspected: Docker.ContainerInspectInfo, time: EngineTime): ProjectContainer {
  const { State: state, Config: config, NetworkSettings: network } = inspected;
  const labels = config.Labels;
  const addresses = Object.values(network.Networks ?? {})
    .flatMap((entry) => [entry.IPAddress, entry.GlobalIPv6Address])
    .filter(Boolean);
  const healthPaths = healthPathsIn(config.Healthcheck?.Test ?? [], labels[COMPOSE_LABELS.service] ?? '');
  return {
    id: inspected.Id,
    containerName: inspected.Name.replace(/^\//, ''),
    service: labels[COMPOSE_LABELS.service] ?? inspected.Name.replace(/^\//, ''),
    number: Number(labels[COMPOSE_LABELS.number] ?? 1),
    oneOff: isOneOff(labels),
    state: stateOf(state.Status),
    startedAtMs: timeOf(state.StartedAt, time),
    finishedAtMs: timeOf(state.FinishedAt, time),
    exitCode: state.ExitCode,
    outOfMemory: state.OOMKilled,
    restarts: inspected.RestartCount,
    alwaysRestarts: lifecycleOf(inspected).restart === 'always',
    healthy: hasNoCheck(state.Health?.Status) ? null : state.Health?.Status === 'healthy',
    unhealthy: state.Health?.Status === 'unhealthy' ? whyUnhealthy(state.Health.Log) : null,
    addresses: addresses.map(expandIpv6),
    networkOf: /^container:(.+)/.exec(inspected.HostConfig.NetworkMode ?? '')?.[1] ?? null,
    pidOf: /^container:(.+)/.exec(inspected.HostConfig.PidMode ?? '')?.[1],
    ipcOf: /^container:(.+)/.exec(inspected.HostConfig.IpcMode ?? '')?.[1],
    facts: {
      service: labels[COMPOSE_LABELS.service] ?? '',
      image: config.Image,
      hostNetwork: inspected.HostConfig.NetworkMode === 'host',
      ports: [...portsOf(network.Ports ?? {}), ...(state.Running ? relayedPorts(labels) : [])],
      ...(healthPaths.length > 0 && { healthPaths }),
      addresses,
      interactive: config.OpenStdin === true,
      dependsOn: dependenciesIn(labels[COMPOSE_LABELS.dependsOn] ?? ''),
      lifecycle: lifecycleOf(inspected),
    },
  };
}

function lifecycleOf({ Config, HostConfig: host, State }: Docker.ContainerInspectInfo): Lifecycle {
  // Podman reports the signal as a number.
  const { StopSignal, StopTimeout } = Config as { StopSignal?: string | number; StopTimeout?: number };
  const [policy = ''] = (Config.Labels[RESTART_LABEL] ?? host.RestartPolicy?.Name ?? '').split(':');
  const cores = (host.NanoCpus ?? 0) / 1e9 || Math.max(0, host.CpuQuota ?? 0) / (host.CpuPeriod || 100_000);
  return {
    restart: /^(always|unless-stopped)$/.test(policy) ? 'always' : policy === 'on-failure' ? policy : 'no',
    stopSignal: String(StopSignal || 'SIGTERM'),
    graceMs: (StopTimeout ?? 10) * 1_000,
    hasHealthCheck: !hasNoCheck(State.Health?.Status),
    cpuLimit: cores || null,
    ...(host.Init && { hasInit: true }),
  };
}

/**
 * Whether a container is a one-off rather than a replica of its service. Only replicas have a number label. One-offs,
 * such as a `pre_start` hook or a `docker run` of an image that Compose built, have a service label but no number.
 */
const isOneOff = (labels: Record<string, string>): boolean =>
  labels[COMPOSE_LABELS.oneOff]?.toLowerCase() === 'true' ||
  (COMPOSE_LABELS.service in labels && !(COMPOSE_LABELS.number in labels));

/**
 * Whether a health status means that the container has no health check. Podman up to version 4 reports an empty string
 * in that case.
 */
const hasNoCheck = (health: string | undefined) => [undefined, '', 'none'].includes(health);

/** Parses Compose's `depends_on` label: a comma-separated list of entries that begin with `service:condition`. */
function dependenciesIn(label: string): Dependency[] {
  const until = { service_healthy: 'healthy', service_completed_successfully: 'finished' } as const;
  return label
    .split(',')
    .filter(Boolean)
    .map((entry) => {
      const [service = '', condition = ''] = entry.split(':');
      return { service, until: Object.entries(until).find(([name]) => name === condition)?.[1] ?? 'started' };
    });
}

function stateOf(status: string): ProjectContainer['state'] {
  if (status === 'running' || status === 'paused' || status === 'created') return status;
  // Every other status counts as exited. That includes `restarting`, in which Docker is waiting to restart an exited
  // container.
  return 'exited';
}

function whyUnhealthy(checks: readonly { ExitCode: number; Output: string }[]): string {
  const last = checks.at(-1);
  return errorLine(plainLines(last?.Output ?? '')) ?? `exit code ${last?.ExitCode ?? -1}`;
}

/**
 * Returns a container's IP addresses in all its networks, in the notation used by taps (the packet capture sidecars).
 */
export const addressesIn = (networks: Record<string, Docker.NetworkInfo> | undefined): string[] =>
  Object.values(networks ?? {}).flatMap((entry) =>
    [entry.IPAddress, entry.GlobalIPv6Address].filter(Boolean).map(expandIpv6),
  );

/**
 * Expands Docker's compressed IPv6 notation to all eight groups, to match the addresses that taps (the packet capture
 * sidecars) report.
 */
function expandIpv6(address: string): string {
  if (!address.includes(':')) return address;
  const [head = [], tail = []] = address.split('::').map((part) => part.split(':').filter(Boolean));
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => '0');
  return [...head, ...zeros, ...tail].map((group) => Number.parseInt(group, 16).toString(16)).join(':');
}

/** Converts an engine timestamp to panel time. Returns 0 for "never", which Docker reports as the year 1. */
const timeOf = (text: string, time: EngineTime): number => {
  const engineMs = Date.parse(text);
  return engineMs > 0 ? time.pin(engineMs) : 0;
};

function relayedPorts(labels: Record<string, string>): ServicePort[] {
  const all = JSON.parse(labels[PORTS_LABEL] ?? '[]') as (ServicePort & { replica: number })[];
  const own = isOneOff(labels) ? 0 : Number(labels[COMPOSE_LABELS.number]);
  return all.flatMap(({ replica, ...port }) => (replica === own ? port : []));
}

/** Returns a container's published ports. Ports that the image only exposes are omitted, as they may be unused. */
function portsOf(ports: Docker.ContainerInspectInfo['NetworkSettings']['Ports']): ServicePort[] {
  return Object.entries(ports)
    .flatMap(([name, bound]): ServicePort[] => {
      const [, port, protocol] = /^(\d+)\/(tcp|udp)$/.exec(name) ?? [];
      if (port === undefined) return [];
      // Docker lists a host port once per host address, so remove the duplicates. One container port may still have
      // several different host ports.
      const hosts = new Set(bound?.map(({ HostPort }) => Number(HostPort)).filter((host) => host > 0));
      return [...hosts].map((host) => ({
        container: Number(port),
        protocol: protocol === 'udp' ? 'udp' : 'tcp',
        host,
        ...publishedAddress(bound.flatMap(({ HostIp, HostPort }) => (Number(HostPort) === host ? HostIp : []))),
      }));
    })
    .sort((a, b) => a.container - b.container);
}
