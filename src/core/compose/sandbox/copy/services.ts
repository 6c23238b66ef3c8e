/** Decides which services a copy runs, and with which image, settings and data. Pure. */
import type {
  DataMount,
  ImageFacts,
  NetworkFacts,
  OriginalContainer,
  VolumeFacts,
} from '../../../shared/services/original.ts';
import type { SourceRoots } from '../../resilience/logs/frames.ts';
import type { ComposeModel, ServiceModel, VolumeEntry } from './compose-model.ts';

/** A project as it was found. */
export type Original = {
  /** Has the services of the active profiles, those that run, and those that they require. */
  model: ComposeModel;
  containers: OriginalContainer[];
  volumes: VolumeFacts[];
  networks: NetworkFacts[];
  /** Whether the copy runs what runs now. Otherwise it runs what `up` would make of the files. */
  isAsRunning: boolean;
};

export type CopiedService = {
  name: string;
  model: ServiceModel;
  /** The image that the Compose file means. */
  image: string;
  replicas: number;
  containers: OriginalContainer[];
  /** The container whose own files and anonymous volumes are copied. Replicas start without. */
  single: OriginalContainer | null;
  mounts: DataMount[];
  /** For a command of `--app`, the folder of the host in which it runs. */
  hostFolder?: string;
};

export const isUp = ({ state }: OriginalContainer): boolean => state === 'running' || state === 'paused';
const isAnonymous = ({ kind, source }: DataMount): boolean => kind === 'volume' && /^[\da-f]{64}$/.test(source);
export const isDataEntry = ({ type }: VolumeEntry): boolean => type === 'bind' || type === 'volume';

export function copiedServices(original: Original): CopiedService[] {
  const { model, isAsRunning } = original;
  return Object.entries(model.services).flatMap(([name, service]) => {
    const containers = original.containers.filter(
      (container) => container.service === name && !container.isOneOff && (!isAsRunning || isUp(container)),
    );
    const replicas = isAsRunning ? containers.length : (service.scale ?? service.deploy?.replicas ?? 1);
    const [first = null] = containers;
    const single = replicas === 1 ? first : null;
    const found = isAsRunning && first ? mountsAsRunning(service, first) : mountsOfFile(service, single, original);
    const mounts = found
      .map((mount) => (single === null && isAnonymous(mount) ? { ...mount, source: '' } : mount))
      .sort((a, b) => (a.target < b.target ? -1 : 1));
    return replicas === 0
      ? []
      : { name, model: service, image: service.image ?? `${model.name}-${name}`, replicas, containers, single, mounts };
  });
}

/** Compose mounts secrets and configs by itself. In WSL, Docker Desktop may report a hash instead of a folder. */
function mountsAsRunning(
  { secrets = [], configs = [], volumes = [] }: ServiceModel,
  { mounts }: OriginalContainer,
): DataMount[] {
  const targets = [
    ...secrets.map(({ source, target = source }) => (target.startsWith('/') ? target : `/run/secrets/${target}`)),
    ...configs.map(({ source, target = `/${source}` }) => target),
  ];
  const sourceOf = ({ source, target }: DataMount): string =>
    (source.includes('/docker-desktop-bind-mounts/') && volumes.find((entry) => entry.target === target)?.source) ||
    source;
  return mounts
    .filter(({ target }) => !targets.includes(target))
    .map((mount) => ({ ...mount, source: sourceOf(mount) }));
}

/** As in Compose, a new container inherits the anonymous volumes of its predecessor. */
function mountsOfFile(service: ServiceModel, previous: OriginalContainer | null, original: Original): DataMount[] {
  const { volumes: entries = [] } = service;
  const inherited = previous?.mounts.filter(isAnonymous) ?? [];
  const targetOf = ({ target }: VolumeEntry): string => target.replace(/(?<=.)\/+$/, '');
  const declared = entries.filter(isDataEntry).map((entry): DataMount => {
    const { type, source = '' } = entry;
    const mount = { target: targetOf(entry), isWritable: entry.read_only !== true, subpath: entry.volume?.subpath };
    if (type === 'bind') return { ...mount, kind: 'folder', source };
    if (source === '')
      return {
        ...mount,
        kind: 'volume',
        source: inherited.find((candidate) => candidate.target === mount.target)?.source ?? '',
      };
    const { name = source, driver_opts: options = {} } = original.model.volumes?.[source] ?? {};
    // Until Compose creates such a volume, its data can only be reached as a folder.
    const folder = /\bbind\b/.test(options['o'] ?? '') ? options['device'] : undefined;
    return folder === undefined || original.volumes.some((volume) => volume.name === name)
      ? { ...mount, kind: 'volume', source: name }
      : { ...mount, kind: 'folder', source: folder };
  });
  return [...declared, ...inherited.filter(({ target }) => !entries.some((entry) => targetOf(entry) === target))];
}

/** The image of a copied service. `base` is set if the image is a container's snapshot, which keeps its settings too. */
export type CopyImage = { name: string; base: ImageFacts | null };

/** The settings in which the copy may differ from the Compose file. Each is left as it is unless it must change. */
export function launchOf(
  { model, containers: [first] }: CopiedService,
  { base }: CopyImage,
  isAsRunning: boolean,
): Pick<ServiceModel, 'environment' | 'command' | 'entrypoint'> {
  const { environment = {}, command = null, entrypoint = null } = model;
  if (first === undefined || (!isAsRunning && base === null)) return { environment, command, entrypoint };
  const isOwn = ([name, value]: [string, string]): boolean => name in environment || base?.env[name] !== value;
  const variables = Object.entries(first.env).filter(isOwn);
  const imageCommand = entrypoint === null ? base?.command : [];
  const choose = (inFile: string[] | null, running: string[], ofImage: string[] | undefined): string[] | null => {
    if (inFile === null && JSON.stringify(running) === JSON.stringify(ofImage)) return null;
    return isAsRunning ? running : (inFile ?? ofImage ?? null);
  };
  // Null unsets a variable.
  const reset = variables.map(([name]) => [name, base?.env[name] ?? null] as const);
  const unset = Object.keys(environment).map((name) => [name, null] as const);
  return {
    environment: isAsRunning
      ? Object.fromEntries([...unset, ...variables])
      : { ...Object.fromEntries(reset), ...environment },
    command: choose(command, first.command, imageCommand),
    entrypoint: choose(entrypoint, first.entrypoint, base?.entrypoint),
  };
}

/** The names and fixed addresses by which other containers reach a service. */
export function namesOf({ name, model, containers }: CopiedService): string[] {
  const endpoints = Object.values(model.networks ?? {});
  return [
    name,
    model.container_name ?? [],
    model.hostname ?? [],
    ...containers.map((container) => container.name),
    ...(model.links ?? []).map((link) => link.split(':').at(-1) ?? []),
    ...endpoints.flatMap((endpoint) => [...(endpoint?.aliases ?? []), endpoint?.ipv4_address ?? []]),
  ].flat();
}

/** Where the host has a service's source files. */
export const sourceRootsOf = (service: CopiedService | undefined): SourceRoots => ({
  mounts: service?.hostFolder
    ? [{ source: service.hostFolder, target: service.hostFolder, isWritable: true }]
    : (service?.mounts ?? []).flatMap(({ kind, source, target, isWritable }) =>
        kind === 'folder' ? { source, target, isWritable } : [],
      ),
  context: service?.model.build?.context ?? null,
});
