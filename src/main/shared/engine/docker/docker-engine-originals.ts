/** Reads what a copy has to know of a project's containers, images, volumes and networks. Changes nothing. */
import { hostname } from 'node:os';
import type Docker from 'dockerode';
import { COMPOSE_LABELS } from '#core/shared/services/container.ts';
import type {
  DataMount,
  Endpoint,
  Exec,
  ImageFacts,
  Launch,
  NetworkFacts,
  OriginalContainer,
  VolumeFacts,
} from '#core/shared/services/original.ts';
import type { DockerClient } from './docker-engine-client.ts';
import { addressesIn, readContainer } from './docker-engine-project-container.ts';
import { isHelper } from './docker-engine-projects.ts';
import { nullIfUnknown } from './docker-errors.ts';

/** The engine walks a container's files to find their size. */
const SIZE_LIMIT_MS = 600_000;
/** The first version of Docker's API that can mount a part of a volume. Podman's ignores the option. */
const SUBPATH_API = '1.45';
const DELETED = 2;
const DEFAULT_HEALTH_INTERVAL_NS = 30e9;

export type EngineTraits = { hasSubpaths: boolean; isDesktop: boolean; isPodman: boolean };

export class DockerOriginals {
  readonly #client: DockerClient;

  constructor(client: DockerClient) {
    this.#client = client;
  }

  /** The containers of a Compose project, by name. */
  async containers(project: string): Promise<OriginalContainer[]> {
    const { docker, call } = this.#client;
    const filters = { label: [`${COMPOSE_LABELS.project}=${project}`] };
    const listed = await call(docker.listContainers({ all: true, filters }));
    const inspected = await Promise.all(
      listed.map(({ Id }) => call(docker.getContainer(Id).inspect(), { node: Id }).catch(nullIfUnknown)),
    );
    return inspected
      .flatMap((one) => (one === null ? [] : readOriginal(one, this.#client)))
      .sort((a, b) => a.name.localeCompare(b.name));
  }

  async volumes(): Promise<VolumeFacts[]> {
    const { docker, call } = this.#client;
    const [{ Volumes }, running] = await Promise.all([call(docker.listVolumes()), call(docker.listContainers())]);
    return (Volumes ?? []).map(({ Name: name, Options }) => ({
      name,
      isInMemory: Options?.['type'] === 'tmpfs',
      users: running
        .filter(({ Mounts }) => Mounts?.some(({ Name, RW }) => Name === name && RW))
        .map(({ Id: id, Names: [user = id] }) => ({ id, name: user.replace(/^\//, '') })),
    }));
  }

  async networks(): Promise<NetworkFacts[]> {
    const { docker, call } = this.#client;
    return (await call(docker.listNetworks())).map(({ Name: name, IPAM }) => ({
      name,
      subnets: IPAM?.Config?.flatMap(({ Subnet }) => Subnet ?? []) ?? [],
    }));
  }

  /** By address, the name of each running container; null for one of Orrery's helpers. */
  async addressOwners(): Promise<Map<string, string | null>> {
    const { docker, call } = this.#client;
    const owners = (await call(docker.listContainers())).flatMap(({ Names: [name = ''], Labels, NetworkSettings }) =>
      addressesIn(NetworkSettings.Networks).map((one) => [one, isHelper(Labels) ? null : name.slice(1)] as const),
    );
    return new Map(owners);
  }

  /** The programs that run in a container through `exec`, other than its health check. */
  async execs({ execs, healthTest }: OriginalContainer): Promise<Exec[]> {
    const { docker, call } = this.#client;
    // One that has just ended is unknown.
    const inspected = await Promise.all(execs.map((id) => call(docker.getExec(id).inspect()).catch(() => null)));
    return inspected.flatMap((exec) => {
      if (!exec?.Running) return [];
      // Docker leaves an empty user out.
      const {
        entrypoint,
        arguments: words,
        user = '',
      } = exec.ProcessConfig as Omit<typeof exec.ProcessConfig, 'user'> & { user?: string };
      return (words.at(-1) ?? entrypoint) === healthTest.at(-1) ? [] : { command: [entrypoint, ...words], user };
    });
  }

  /** Null if the engine lacks the image. */
  async image(name: string): Promise<ImageFacts | null> {
    const { docker, call } = this.#client;
    const image = await call(docker.getImage(name).inspect(), { node: name }).catch(nullIfUnknown);
    return image && { ...launchOf(image.Config), id: image.Id, layers: String(image.RootFS.Layers) };
  }

  /** Null if the engine has dropped the container's image, as the containerd store does when it is rebuilt. */
  async imageOf({ imageId, imageName, manifest }: OriginalContainer): Promise<ImageFacts | null> {
    const { docker, call } = this.#client;
    const image = await this.image(imageId);
    if (image !== null || manifest === undefined) return image;
    const listing = docker.listImages({ manifests: true, filters: { reference: [imageName] } } as object);
    const [same] = ((await call(listing)) as { Id: string; Manifests?: { ID: string }[] }[]).filter(({ Manifests }) =>
      Manifests?.some(({ ID }) => ID === manifest),
    );
    return same === undefined ? null : this.image(same.Id);
  }

  /** The size of what a container has written outside its mounts. */
  async layerBytes(id: string): Promise<number> {
    const { docker, call } = this.#client;
    const listing = docker.listContainers({ all: true, size: true, filters: { id: [id] } });
    const [container] = await call<object[]>(listing, { limitMs: SIZE_LIMIT_MS });
    return (container as { SizeRw?: number } | undefined)?.SizeRw ?? 0;
  }

  /** The files that a container has added or changed outside its mounts. */
  async ownFiles(id: string): Promise<string[]> {
    const { docker, call } = this.#client;
    const changes = await call<{ Path: string; Kind: number }[] | Buffer>(docker.getContainer(id).changes(), {
      limitMs: SIZE_LIMIT_MS,
    });
    // Without any change Docker responds with `null`, which dockerode leaves unparsed.
    return (Array.isArray(changes) ? changes : []).flatMap(({ Path, Kind }) => (Kind === DELETED ? [] : Path));
  }

  /** Whether the engine can mount any file system of this machine as an overlay. */
  async sharesFiles(): Promise<boolean> {
    const { docker, call } = this.#client;
    const { Name, SecurityOptions } = await call<{ Name: string; SecurityOptions?: string[] }>(docker.info());
    return Name === hostname() && !/rootless|userns/.test(String(SecurityOptions)) && (await this.traits()).hasSubpaths;
  }

  async traits(): Promise<EngineTraits> {
    const { docker, call } = this.#client;
    const { ApiVersion, Platform, Components } = await call(docker.version());
    const isPodman = /podman/i.test(JSON.stringify(Components));
    return {
      isPodman,
      hasSubpaths: !isPodman && ApiVersion.localeCompare(SUBPATH_API, 'en', { numeric: true }) >= 0,
      isDesktop: /Docker Desktop/.test(Platform?.Name ?? ''),
    };
  }
}

type LaunchConfig = { Env?: string[] | null; Cmd?: string[] | null; Entrypoint?: string | string[] | null | undefined };

function launchOf({ Env, Cmd, Entrypoint }: LaunchConfig): Launch {
  const pairs = (Env ?? []).flatMap((line) => {
    const at = line.indexOf('=');
    return at < 0 ? [] : [[line.slice(0, at), line.slice(at + 1)] as const];
  });
  // Podman 4 reports the entry point as one string.
  const entrypoint = typeof Entrypoint === 'string' ? Entrypoint.split(' ').filter(Boolean) : (Entrypoint ?? []);
  return { env: Object.fromEntries(pairs), command: Cmd ?? [], entrypoint };
}

type Binding = { HostIp?: string; HostPort?: string };

function readOriginal(inspected: Docker.ContainerInspectInfo, { time }: DockerClient): OriginalContainer {
  const { Config: config, HostConfig: host, Mounts: mounts } = inspected;
  const { id, containerName, service, oneOff, state, facts, addresses, ...shared } = readContainer(inspected, time);
  const requested = (host.PortBindings ?? {}) as Record<string, Binding[] | null>;
  const isFor = (port: number) => (binding: Binding) =>
    !/^[1-9]\d*$/.test(binding.HostPort ?? '') || binding.HostPort === String(port);
  return {
    ...launchOf(config),
    id,
    name: containerName,
    service,
    isOneOff: oneOff,
    state: inspected.State.Restarting ? 'running' : state,
    isRemovedAtStop: host.AutoRemove === true,
    graceMs: facts.lifecycle?.graceMs ?? 0,
    imageName: config.Image,
    imageId: inspected.Image,
    manifest: (inspected as { ImageManifestDescriptor?: { digest: string } }).ImageManifestDescriptor?.digest,
    hostname: config.Hostname,
    healthTest: config.Healthcheck?.Test ?? [],
    healthGraceMs:
      (config.Healthcheck?.StartPeriod || config.Healthcheck?.Interval || DEFAULT_HEALTH_INTERVAL_NS) / 1e6,
    mounts: mounts.flatMap((mount) => dataMountOf(mount, host)),
    tmpfs: [
      ...Object.keys(host.Tmpfs ?? {}),
      ...mounts.flatMap((one) => (one.Type === 'tmpfs' ? one.Destination : [])),
    ],
    ports: facts.ports.map(({ container, protocol, host: port }) => ({
      target: container,
      protocol,
      published: String(port),
      address: requested[`${container}/${protocol}`]?.find(isFor(port))?.HostIp ?? '',
      isRandom: !requested[`${container}/${protocol}`]?.some(({ HostPort }) => HostPort === String(port)),
    })),
    addresses,
    endpoints: Object.entries(inspected.NetworkSettings.Networks ?? {}).flatMap(endpointOf),
    startedAt: inspected.State.StartedAt,
    execs: inspected.ExecIDs ?? [],
    dependsOn: facts.dependsOn ?? [],
    joins: [shared.networkOf, shared.pidOf, shared.ipcOf].flatMap((owner) => owner ?? []),
  };
}

/** What the user or Compose has set, as opposed to what the engine assigns. */
const ENDPOINT_SETTINGS = ['IPAMConfig', 'Links', 'DriverOpts', 'GwPriority'];

function endpointOf([network, endpoint]: [string, Docker.NetworkInfo]): Endpoint[] {
  const chosen = Object.fromEntries(Object.entries(endpoint).filter(([key]) => ENDPOINT_SETTINGS.includes(key)));
  const settings = { ...chosen, Aliases: (endpoint.Aliases as string[] | null) ?? [] };
  return /^(?:host|none)$/.test(network) ? [] : [{ network, address: endpoint.IPAddress, settings }];
}

/** Whatever is neither a volume nor in memory counts as a folder of the host, so that it is never taken as harmless. */
function dataMountOf(mount: Docker.ContainerInspectInfo['Mounts'][number], host: Docker.HostConfig): DataMount[] {
  const { Type: type, Name: name = '', Source: source, Destination: target, RW: isWritable } = mount;
  if (/^(tmpfs|image)$/.test(type)) return [];
  const subpath = host.Mounts?.find(({ Target }) => Target === target)?.VolumeOptions?.Subpath || undefined;
  return [
    {
      target,
      isWritable,
      ...(type === 'volume' ? { kind: 'volume', source: name, subpath } : { kind: 'folder', source }),
    },
  ];
}
