/** Writes the Compose model of a copy. Pure. */
import { PORTS_LABEL, RESTART_LABEL } from '../../../shared/services/container.ts';
import type { DataMount } from '../../../shared/services/original.ts';
import { publishedAddress } from '../../../shared/services/published-address.ts';
import { mapValues, type ComposeModel, type ServiceModel, type VolumeEntry } from './compose-model.ts';
import { copyMounts, type CopyMount, type CopyVolume } from './layout.ts';
import { networksOf, withMovedAddresses, type CopyNetwork } from './networks.ts';
import type { CopyPort } from './ports.ts';
import { isDataEntry, launchOf, type CopiedService, type CopyImage, type Original } from './services.ts';

export type CopyParts = {
  name: string;
  /** Put on everything that belongs to the copy. */
  labels: Record<string, string>;
  services: readonly CopiedService[];
  images: ReadonlyMap<string, CopyImage>;
  volumes: readonly CopyVolume[];
  networks: readonly CopyNetwork[];
  /** `host` is the port at which the relay is reached. */
  ports: readonly (CopyPort & { host: number })[];
  /** The relay's address in each network, by its key; empty if the copy may call the outside. */
  nameServers: ReadonlyMap<string, string>;
  /** The volumes' folders on the engine's machine, for an engine that cannot mount a part of a volume. */
  mountPoints: ReadonlyMap<string, string> | null;
  /** By service, its further volumes: for the host's files, and for a database among its own files. */
  added?: ReadonlyMap<string, readonly DataMount[]>;
  /** Whether the engine can check a container's health more often while it starts. */
  hasStartInterval?: boolean;
};

const LEFT_OUT = ['container_name', 'profiles', 'develop', 'ports', 'networks', 'network_mode'];

export function copyFile(original: Original, parts: CopyParts): ComposeModel {
  const services = Object.fromEntries(
    parts.services.map((service) => [service.name, serviceOf(service, original, parts)]),
  );
  const volumes = Object.values(services)
    .flatMap((service) => service.volumes ?? [])
    .flatMap(({ type, source }) => (type === 'volume' && source ? [[source, { name: source, external: true }]] : []));
  return {
    ...original.model,
    name: parts.name,
    services,
    networks: Object.fromEntries(parts.networks.map(({ key, name }) => [key, { name, external: true }])),
    volumes: Object.fromEntries(volumes),
  };
}

/** In Docker's notation, such as `on-failure:3`. */
function restartPolicyOf({ restart = 'no', deploy }: ServiceModel): string {
  const { condition = 'any', max_attempts: attempts } = deploy?.restart_policy ?? {};
  if (deploy?.restart_policy === undefined) return restart;
  return { none: 'no', any: 'always' }[condition] ?? [condition, attempts ?? []].flat().join(':');
}

const portsLabel = ({ name }: CopiedService, { ports }: CopyParts): string =>
  JSON.stringify(
    ports
      .filter(({ service }) => service === name)
      .map(({ replica, target: container, host, address, original }) => ({
        replica,
        container,
        protocol: 'tcp',
        host,
        ...publishedAddress([address === '::' ? '' : address]),
        ...(original !== null && { original }),
      })),
  );

/** The service's place in the copy's networks. Those have no IPv6, and none of the settings of another driver. */
function networkSettingsOf({ model, containers }: CopiedService, { nameServers }: CopyParts): Partial<ServiceModel> {
  const aliases = [model.container_name ?? [], ...containers.map(({ name }) => name)].flat();
  const networks = mapValues(networksOf(model), (endpoint) => ({
    ...(endpoint?.ipv4_address && { ipv4_address: endpoint.ipv4_address }),
    aliases: [...new Set([...(endpoint?.aliases ?? []), ...aliases])],
  }));
  const [first] = Object.keys(networks);
  if (first === undefined) return { network_mode: model.network_mode ?? 'none' };
  const nameServer = nameServers.get(first);
  // With the host's search domains, the name of a service that is down would look like one outside the project.
  return { networks, ...(nameServer && { dns: [nameServer], dns_search: ['.'] }) };
}

function serviceOf(service: CopiedService, { isAsRunning }: Original, parts: CopyParts): ServiceModel {
  const { build, logging, ...rest } = service.model;
  const model: ServiceModel = Object.fromEntries(Object.entries(rest).filter(([key]) => !LEFT_OUT.includes(key)));
  const { single, replicas } = service;
  const image = parts.images.get(service.name) ?? { name: service.image, base: null };
  const isCopied = (name: string): boolean => parts.services.some((copied) => copied.name === name.split(':')[0]);
  const healthcheck = healthcheckOf(service, isAsRunning, parts);
  const hasOwnHostname = !service.model.network_mode?.includes(':') && model.uts === undefined;
  const { dns, ...network } = networkSettingsOf(service, parts);
  const settings = {
    ...model,
    ...launchOf(service, image, isAsRunning),
    ...(healthcheck && { healthcheck }),
    ...network,
  };
  return {
    ...withMovedAddresses(settings, parts.networks),
    ...(dns && { dns }),
    image: image.name,
    ...((build || image.name !== model.image) && { pull_policy: 'never' }),
    // Docker would also apply its policy after a reboot, when no Orrery is running.
    restart: 'no',
    labels: {
      ...model.labels,
      ...parts.labels,
      // A Traefik of the user's finds containers by their labels, and would send the original's requests here.
      'traefik.enable': 'false',
      [RESTART_LABEL]: restartPolicyOf(model),
      [PORTS_LABEL]: portsLabel(service, parts),
    },
    scale: replicas,
    ...(model.deploy && { deploy: { ...model.deploy, replicas, restart_policy: undefined } }),
    // RabbitMQ and others find their data by the host name.
    ...(single && hasOwnHostname && { hostname: model.hostname ?? single.hostname }),
    volumes: [
      ...copyMounts(service.mounts, parts.volumes).map((mount) => entryOf(mount, service.model, parts)),
      ...(parts.added?.get(service.name) ?? []).map((mount) =>
        entryOf({ ...mount, isOwn: true, isFromImage: service.hostFolder === undefined }, service.model, parts),
      ),
      ...(model.volumes ?? []).filter((entry) => !isDataEntry(entry)),
    ],
    volumes_from: model.volumes_from?.filter(isCopied) ?? [],
    links: model.links?.filter(isCopied) ?? [],
    depends_on: Object.fromEntries(Object.entries(model.depends_on ?? {}).filter(([name]) => isCopied(name))),
    // Other drivers send the log to a system outside the project.
    ...(logging && /^(json-file|local|none|)$/.test(logging.driver ?? '') && { logging }),
  };
}

/**
 * The copy is checked each second while it starts, since it would otherwise wait a whole interval for each dependency. A first
 * start keeps its pace: a database that is setting itself up may pass its check, and then restart.
 */
function healthcheckOf(
  { model: { healthcheck }, containers: [first] }: CopiedService,
  isAsRunning: boolean,
  { hasStartInterval }: CopyParts,
): ServiceModel['healthcheck'] {
  if (!first?.healthTest.length || first.healthTest[0] === 'NONE' || healthcheck?.disable) return healthcheck;
  const isHurried = hasStartInterval && first.state !== 'created';
  const merged = {
    ...(isHurried && { start_period: `${Math.ceil(first.healthGraceMs)}ms`, start_interval: '1s' }),
    ...healthcheck,
    ...(isAsRunning && healthcheck?.test && { test: first.healthTest }),
  };
  return isHurried || healthcheck ? merged : undefined;
}

function entryOf(mount: CopyMount, { volumes = [] }: ServiceModel, { mountPoints }: CopyParts): VolumeEntry {
  const { kind, source, target, subpath } = mount;
  const entry = { target, read_only: !mount.isWritable };
  const declared = volumes.find((volume) => volume.target === target);
  const selinux = declared?.bind?.selinux;
  if (kind === 'folder') return { ...entry, type: 'bind', source, ...(selinux && { bind: declared?.bind ?? {} }) };
  const mountPoint = subpath && mountPoints?.get(source);
  if (mountPoint) return { ...entry, type: 'bind', source: `${mountPoint}/${subpath}` };
  const nocopy = !mount.isFromImage || declared?.volume?.nocopy === true;
  return {
    ...entry,
    type: 'volume',
    ...(source && { source }),
    volume: { ...(nocopy && { nocopy }), ...(subpath && { subpath }) },
  };
}

/** The model that builds `tags`, by service, and leaves the original's images as they are. */
export function buildFile(
  { model }: Original,
  { name, labels }: Pick<CopyParts, 'name' | 'labels'>,
  tags: ReadonlyMap<string, string>,
): ComposeModel {
  const services = mapValues(model.services, (original, key): ServiceModel => {
    const { profiles: _, ...service } = original;
    const [image, { tags: __, cache_to: ___, ...build }] = [tags.get(key), service.build ?? {}];
    return image === undefined
      ? service
      : { ...service, image, build: { ...build, labels: { ...build.labels, ...labels } } };
  });
  return { ...model, name, services };
}
