/** Writes the Compose model of a copy. Pure. */
import {
  mapValues,
  type ComposeModel,
  type NetworkModel,
  type ServiceModel,
  type VolumeEntry,
} from './compose-model.ts';
import { copyMounts, type CopyMount, type CopyVolume } from './layout.ts';
import { isDataEntry, launchOf, portsOf, type CopiedService, type CopyImage, type Original } from './services.ts';

export type CopyParts = {
  name: string;
  /** Put on everything that belongs to the copy. */
  labels: Record<string, string>;
  services: readonly CopiedService[];
  images: ReadonlyMap<string, CopyImage>;
  volumes: readonly CopyVolume[];
  /** The volumes' folders on the engine's machine, for an engine that cannot mount a part of a volume. */
  mountPoints: ReadonlyMap<string, string> | null;
  /** Whether the engine can check a container's health more often while it starts. */
  hasStartInterval?: boolean;
};

export function copyFile(original: Original, parts: CopyParts): ComposeModel {
  const services = Object.fromEntries(parts.services.map((one) => [one.name, serviceOf(one, original, parts)]));
  const volumes = Object.values(services)
    .flatMap((service) => service.volumes ?? [])
    .flatMap(({ type, source }) => (type === 'volume' && source ? [[source, { name: source, external: true }]] : []));
  return {
    ...original.model,
    name: parts.name,
    services,
    networks: mapValues(original.model.networks ?? {}, (network) => networkOf(network, original, parts)),
    volumes: Object.fromEntries(volumes),
  };
}

/**
 * The copy gets networks of its own, in which the original's names mean nothing. It joins the original's only where a
 * second one cannot exist, or where other containers expect it.
 */
function networkOf(
  { name = '', ...network }: NetworkModel,
  { networks }: Original,
  { labels }: CopyParts,
): NetworkModel {
  const isUnique =
    network.ipam?.config?.some(({ subnet }) => subnet) || network.driver_opts?.['com.docker.network.bridge.name'];
  const isJoined = network.external || (isUnique && networks.includes(name));
  return isJoined ? { name, external: true } : { ...network, labels: { ...network.labels, ...labels } };
}

function serviceOf(service: CopiedService, { isAsRunning }: Original, parts: CopyParts): ServiceModel {
  const { build, container_name: containerName, profiles: _, develop: __, logging, ...model } = service.model;
  const { single, replicas, containers } = service;
  const image = parts.images.get(service.name) ?? { name: service.image, base: null };
  const isCopied = (name: string): boolean => parts.services.some((one) => one.name === name.split(':')[0]);
  const aliases = [...new Set([containerName ?? [], ...containers.map(({ name }) => name)].flat())];
  const healthcheck = healthcheckOf(service, isAsRunning, parts);
  const hasOwnHostname = !model.network_mode?.includes(':') && model.uts === undefined;
  return {
    ...model,
    ...launchOf(service, image, isAsRunning),
    image: image.name,
    ...((build || image.name !== model.image) && { pull_policy: 'never' }),
    labels: { ...model.labels, ...parts.labels },
    scale: replicas,
    ...(model.deploy && { deploy: { ...model.deploy, replicas } }),
    // RabbitMQ and others find their data by the host name.
    ...(single && hasOwnHostname && { hostname: model.hostname ?? single.hostname }),
    ...(healthcheck && { healthcheck }),
    ports: portsOf(service, isAsRunning),
    volumes: [
      ...copyMounts(service.mounts, parts.volumes).map((mount) => entryOf(mount, service.model, parts)),
      ...(model.volumes ?? []).filter((entry) => !isDataEntry(entry)),
    ],
    volumes_from: model.volumes_from?.filter(isCopied) ?? [],
    links: model.links?.filter(isCopied) ?? [],
    depends_on: Object.fromEntries(Object.entries(model.depends_on ?? {}).filter(([name]) => isCopied(name))),
    ...(model.networks && {
      networks: mapValues(model.networks, (one) => ({
        ...one,
        aliases: [...new Set([...(one?.aliases ?? []), ...aliases])],
      })),
    }),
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
  const declared = volumes.find((one) => one.target === target);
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
