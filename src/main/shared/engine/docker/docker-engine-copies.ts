/**
 * Creates and removes the objects of a project's copy. They all carry the copy's name in a label, and the engine also
 * holds the record of what to restore, so that any Orrery process can finish for one that was killed.
 */
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { OrreryError } from '#protocol/errors.ts';
import { COMPOSE_LABELS } from '#core/shared/services/container.ts';
import type { Endpoint, Exec } from '#core/shared/services/original.ts';
import { settleAll } from '../concurrency.ts';
import type { TapProcess } from '../tap-host.ts';
import { volumeMount } from './docker-engine-copier.ts';
import { nullIfUnknown } from './docker-errors.ts';
import { LOW_MEMORY_FLAGS, startOrRemove, tapOptions, type DockerTapsOptions } from './docker-engine-taps.ts';

const LABELS = {
  copy: 'dev.orrery.copy',
  original: 'dev.orrery.copy.original',
  /** On the container that runs for as long as the copy's owner does. */
  keeper: 'dev.orrery.copy.keeper',
  /** On the empty volumes that hold the record. */
  folder: 'dev.orrery.copy.folder',
  stopped: 'dev.orrery.copy.stopped',
  frozen: 'dev.orrery.copy.frozen',
  /** On the containers that must be gone before the original is back: the gateway's, and those of a `script`. */
  learning: 'dev.orrery.copy.learning',
} as const;
const RECORD_KEYS = ['frozen', 'stopped', 'folder'] as const;
type RecordKey = (typeof RECORD_KEYS)[number];
/** For calls that take as long as the data is large. */
const DATA_LIMIT_MS = 3_600_000;

/** Why a process keeps a copy: to test on it, or to remove it for one that is gone. */
type Purpose = 'test' | 'restore';
export type CopyRef = { name: string; original: string };
/** A paused container, with the networks from which it may have been disconnected. */
export type Frozen = { id: string; endpoints: Endpoint[] };
/** `folder` has the copy's Compose file. `stopped`: the ids of the containers to start again. */
export type CopyRecord = CopyRef & { folder: string | null; stopped: string[]; frozen: Frozen[] };

export const belongsToCopy = (labels: Record<string, string>): boolean => LABELS.copy in labels;

export const copyLabels = ({ name, original }: CopyRef): Record<string, string> => ({
  [LABELS.copy]: name,
  [LABELS.original]: original,
});

export const learningLabels = (copy: CopyRef, owner: 'gateway' | 'script'): Record<string, string> => ({
  ...copyLabels(copy),
  [LABELS.learning]: owner,
});

type ImageName = { repo: string; tag: string };

/** As a line of a Dockerfile. */
const labelsOfImage = (copy: CopyRef): string =>
  `LABEL ${Object.entries({ ...copyLabels(copy), [COMPOSE_LABELS.project]: copy.name })
    .map((pair) => pair.join('='))
    .join(' ')}`;

export class DockerCopies {
  readonly #helpers: Omit<DockerTapsOptions, 'hasControlGroups'>;

  constructor(helpers: Omit<DockerTapsOptions, 'hasControlGroups'>) {
    this.#helpers = helpers;
  }

  /** Marks the copy as in use, until the result is closed or this process ends. */
  async keep(copy: CopyRef, purpose: Purpose): Promise<TapProcess> {
    const { client, image, labels } = this.#helpers;
    const own = { ...labels, ...copyLabels(copy), [LABELS.keeper]: purpose };
    const options = tapOptions('copy-keeper', await image(), own, { arguments: [], rights: { NetworkMode: 'none' } });
    const Cmd = [...LOW_MEMORY_FLAGS, '-e', 'process.stdin.resume()'];
    return startOrRemove(client, await client.call(client.docker.createContainer({ ...options, Cmd })));
  }

  /** Labels cannot be changed, so each entry of the record is a volume. */
  async record(copy: CopyRef, key: RecordKey, value: string): Promise<void> {
    await this.createVolume(copy, `${copy.name}-${key}`, { [LABELS[key]]: value });
  }

  async forget({ name }: CopyRef, key: RecordKey): Promise<void> {
    const { docker, call } = this.#helpers.client;
    await call(docker.getVolume(`${name}-${key}`).remove(), { node: name }).catch(nullIfUnknown);
  }

  /** Keeps these volumes from being removed, until `removeLearning`. The container that uses them never starts. */
  async holdVolumes(copy: CopyRef, volumes: readonly string[]): Promise<void> {
    const { client, image, labels } = this.#helpers;
    const Mounts = volumes.map((name, index) => volumeMount(name, `/held/${index}`, true));
    const own = { ...labels, ...learningLabels(copy, 'gateway') };
    const options = tapOptions('volume-holder', await image(), own, { arguments: [], rights: { NetworkMode: 'none' } });
    // Removing a container with its anonymous volumes spares those that it mounts by name.
    await client.call(client.docker.createContainer({ ...options, HostConfig: { ...options.HostConfig, Mounts } }));
  }

  /** Whether a script has a container of its own, from `docker run`. */
  async hasScriptContainers({ name }: CopyRef): Promise<boolean> {
    return (await this.#containers(`${LABELS.copy}=${name}`, `${LABELS.learning}=script`)).length > 0;
  }

  /** Frees the project's ports, and ends the containers that could use them. */
  async removeLearning({ name }: CopyRef): Promise<void> {
    const containers = await this.#containers(`${LABELS.copy}=${name}`, LABELS.learning);
    await settleAll(containers.map(({ Id }) => this.#remove(Id)));
  }

  /** The copies of which anything exists. */
  async list(): Promise<(CopyRecord & { keptFor: string | null })[]> {
    const { volumes, images, networks } = await this.#objects(LABELS.copy);
    // Listed last, because a keeper starts before anything else of its copy is created.
    const containers = await this.#containers(LABELS.copy);
    const keepers = containers.filter(({ Labels }) => LABELS.keeper in Labels);
    const keptFor = (name: string): string | null =>
      keepers.find(
        ({ Labels, State, Created }) =>
          Labels[LABELS.copy] === name && (State === 'running' || (State === 'created' && isRecent(Created))),
      )?.Labels[LABELS.keeper] ?? null;
    const isRecent = (seconds: number): boolean =>
      Date.now() - this.#helpers.client.time.toPanel(seconds * 1_000) < 60_000;
    const all = [...volumes, ...images, ...networks, ...containers].map(({ Labels }) => Labels ?? {});
    return [...Map.groupBy(all, (labels) => labels[LABELS.copy] ?? '')].map(([name, group]) => {
      const labels = Object.assign({}, ...group) as Record<string, string>;
      return {
        name,
        original: labels[LABELS.original] ?? '',
        folder: labels[LABELS.folder] ?? null,
        stopped: labels[LABELS.stopped]?.split(',').filter(Boolean) ?? [],
        frozen: JSON.parse(labels[LABELS.frozen] ?? '[]') as Frozen[],
        keptFor: keptFor(name),
      };
    });
  }

  /** Returns the volume's folder on the engine's machine. */
  async createVolume(copy: CopyRef, Name: string, labels: Record<string, string> = {}): Promise<string> {
    const { docker, call } = this.#helpers.client;
    await call(docker.createVolume({ Name, Labels: { ...copyLabels(copy), ...labels } }));
    return (await call(docker.getVolume(Name).inspect())).Mountpoint;
  }

  /** A volume that shows a file system of the engine's machine, and keeps every change in the volume `<Name>-upper`. */
  async createOverlay(copy: CopyRef, Name: string, folder: string): Promise<void> {
    const { docker, call } = this.#helpers.client;
    const [upper, work] = await Promise.all(
      ['upper', 'work'].map((part) => this.createVolume(copy, `${Name}-${part}`)),
    );
    const DriverOpts = {
      type: 'overlay',
      device: 'overlay',
      o: `lowerdir=${folder},upperdir=${upper},workdir=${work}`,
    };
    await call(docker.createVolume({ Name, Labels: copyLabels(copy), DriverOpts }));
  }

  /** Starts a program in a running container, and leaves it running. */
  async exec(id: string, { command: Cmd, user: User }: Exec): Promise<void> {
    const { docker, call } = this.#helpers.client;
    const exec = await call(docker.getContainer(id).exec({ Cmd, User }), { node: id });
    (await call(exec.start({ Detach: true }), { node: id })).resume();
  }

  /** Saves a stopped or paused container's own files as an image, which only reads them. */
  async snapshot(copy: CopyRef, id: string, image: ImageName): Promise<void> {
    const { docker, call } = this.#helpers.client;
    const commit = docker.getContainer(id).commit({ ...image, changes: labelsOfImage(copy), pause: false });
    await call(commit, { limitMs: DATA_LIMIT_MS });
  }

  /** As `snapshot`, for a container whose image is gone. It takes longer, because it copies every file. */
  async export(copy: CopyRef, id: string, image: ImageName): Promise<void> {
    const { docker, call } = this.#helpers.client;
    const [original, files] = [docker.getContainer(id), { repo: `${image.repo}/files`, tag: image.tag }];
    const importing = async (): Promise<void> => {
      const progress = await docker.importImage(await original.export(), { ...files, changes: labelsOfImage(copy) });
      const error = /"error":"(.*)"/.exec(await text(progress))?.[1];
      if (error !== undefined) throw new OrreryError('engine-failed', { reason: error });
    };
    await call(importing(), { limitMs: DATA_LIMIT_MS });
    // An import has no settings, and a commit keeps those of its container.
    const { Config } = await call(original.inspect());
    const settings = { ...Config, Image: `${files.repo}:${files.tag}`, Labels: copyLabels(copy) };
    const carrier = await call(docker.createContainer({ ...settings, HostConfig: { NetworkMode: 'none' } }));
    await this.snapshot(copy, carrier.id, image).finally(() => this.#remove(carrier.id));
  }

  /** Includes what a script's `compose run` has left. */
  async removeContainers({ name }: CopyRef): Promise<void> {
    const lists = await Promise.all(
      [LABELS.copy, COMPOSE_LABELS.project].map((key) => this.#containers(`${key}=${name}`)),
    );
    const ids = new Set(lists.flat().flatMap(({ Id, Labels }) => (LABELS.keeper in Labels ? [] : Id)));
    await settleAll([...ids].map((id) => this.#remove(id)));
  }

  async #remove(id: string): Promise<void> {
    const { docker, call } = this.#helpers.client;
    const container = docker.getContainer(id);
    // The removal is refused while the engine is removing the container by itself.
    const removal = container.remove({ force: true, v: true }).catch((error: unknown) => {
      if (!/already in progress/.test(String(error))) throw error;
      return container.wait({ condition: 'removed' }) as Promise<unknown>;
    });
    await call(removal, { node: id, limitMs: DATA_LIMIT_MS }).catch(nullIfUnknown);
  }

  /** Removes the volumes, images and networks, but not the record. */
  async removeData({ name }: CopyRef): Promise<void> {
    const { docker, call } = this.#helpers.client;
    const { volumes, images, networks } = await this.#objects(`${LABELS.copy}=${name}`);
    const remove = (removal: Promise<unknown>): Promise<unknown> =>
      call(removal, { node: name, limitMs: DATA_LIMIT_MS }).catch(nullIfUnknown);
    await settleAll([
      ...volumes.filter(({ Labels }) => !isRecord(Labels)).map(({ Name }) => remove(docker.getVolume(Name).remove())),
      ...images.map(({ Id }) => remove(docker.getImage(Id).remove({ force: true }))),
      ...networks.map(({ Id }) => remove(docker.getNetwork(Id).remove())),
    ]);
  }

  /** Also removes a keeper that never started, or whose owner is known to be gone. */
  async removeRecord(copy: CopyRef): Promise<void> {
    const { docker, call } = this.#helpers.client;
    for (const key of RECORD_KEYS) await this.forget(copy, key);
    for (const { Id, State } of await this.#containers(`${LABELS.copy}=${copy.name}`))
      if (State === 'created') await call(docker.getContainer(Id).remove(), { node: Id }).catch(nullIfUnknown);
  }

  /**
   * The last line of defence, between the creation of the copy's containers and their start: whatever Compose made of
   * the file, they can write only to the copy's own volumes, and are only in its networks. Throws `sandbox-failed`.
   * @param foreign the volumes that existed before the copy
   */
  async checkIsolation({ name }: CopyRef, foreign: ReadonlySet<string>): Promise<void> {
    const { volumes, networks } = await this.#objects(`${LABELS.copy}=${name}`);
    const isOwnMount = ({ Type, Name = '', Source }: Docker.ContainerInfo['Mounts'][number]): boolean =>
      Type === 'volume' ? !foreign.has(Name) : volumes.some((one) => Source.startsWith(`${one.Mountpoint}/`));
    const isOwnNetwork = (network: string): boolean =>
      network === 'none' || networks.some(({ Name }) => Name === network);
    for (const { Labels, Mounts, NetworkSettings } of await this.#containers(`${COMPOSE_LABELS.project}=${name}`)) {
      const mount = Mounts.find((one) => one.RW && one.Type !== 'tmpfs' && !isOwnMount(one));
      const network = Object.keys(NetworkSettings.Networks ?? {}).find((one) => !isOwnNetwork(one));
      const reach = mount ? `write to ${mount.Name || mount.Source}` : network && `join ${network}`;
      const reason = `its ${Labels[COMPOSE_LABELS.service]} could ${reach}, so it was not started`;
      if (reach !== undefined) throw new OrreryError('sandbox-failed', { reason });
    }
  }

  #containers(...label: string[]) {
    const { docker, call } = this.#helpers.client;
    return call(docker.listContainers({ all: true, filters: { label } }));
  }

  async #objects(label: string) {
    const { docker, call } = this.#helpers.client;
    const filters = { label: [label] };
    const [{ Volumes }, images, networks] = await Promise.all([
      call(docker.listVolumes({ filters })),
      call(docker.listImages({ filters })),
      call(docker.listNetworks({ filters })),
    ]);
    return { volumes: Volumes ?? [], images, networks };
  }
}

const isRecord = (labels: Record<string, string>): boolean => RECORD_KEYS.some((key) => LABELS[key] in labels);
