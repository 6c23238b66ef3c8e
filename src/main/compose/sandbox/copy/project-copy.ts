/** One copy of a project: its images, volumes, networks and Compose file. */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { CopyTimes } from '#protocol/copier.ts';
import type { ScriptSettings } from '#contract/copy-schema.ts';
import { imagesToBuild, readConfig } from '#core/compose/project/images.ts';
import { modelText, needsVariables, type ComposeModel } from '#core/compose/sandbox/copy/compose-model.ts';
import { buildFile, copyFile } from '#core/compose/sandbox/copy/copy-file.ts';
import { isSameSource, type CopyVolume } from '#core/compose/sandbox/copy/layout.ts';
import type { CopiedService, CopyImage } from '#core/compose/sandbox/copy/services.ts';
import { urlHostOf } from '#core/shared/input/request-targets.ts';
import { settleAll } from '../../../shared/engine/concurrency.ts';
import { copyLabels, learningLabels, type CopyRecord } from '../../../shared/engine/docker/docker-engine-copies.ts';
import type { TapProcess } from '../../../shared/engine/tap-host.ts';
import type { LeaseHolder } from '../../../shared/faults/pause-lease.ts';
import type { ComposeRunner, RunTarget } from '../../project/compose-runner.ts';
import { serviceArguments } from '../../project/compose-tool.ts';
import type { CopyEngine } from './copy-engine.ts';
import { CopyNetworks } from './gateway/copy-networks.ts';
import { Gateway, pidFileOf } from './gateway/gateway.ts';
import { prepareScripts } from './gateway/script-environment.ts';
import { OriginalProject } from './original/original-project.ts';
import { applyRestartPolicies } from './restart-policy.ts';
import { checkNotCopied, restoreOriginal } from './restore.ts';
import type { Survey } from './survey.ts';
import { addedVolumesOf, createOverlays } from './added-volumes.ts';
import { keepExecs } from './execs.ts';
import { fileRootsOf, searchedRootsOf, type SharedRoot } from '#core/compose/sandbox/copy/file-roots.ts';
import { hostMountOf, uppersOf } from '#core/compose/sandbox/copy/host-app.ts';

export type CopyContext = {
  target: CopyEngine;
  compose: ComposeRunner;
  leases: LeaseHolder;
  home: string;
  onProgress(this: void, text: string): void;
};

export type FileAccess = { roots: SharedRoot[]; process: TapProcess };

/** The lease ends with the process, not with time. */
const LEASE_MS = 365 * 24 * 3_600_000;
/** An earlier Compose refuses a health check with `start_interval`. */
const START_INTERVAL_COMPOSE = '2.20.2';

/** Valid in the name of a project, a volume and an image. */
const plain = (name: string): string =>
  name
    .toLowerCase()
    .split(/[^a-z\d]+/)
    .filter(Boolean)
    .join('-');

export class ProjectCopy {
  readonly name: string;
  /** Where Compose finds the copy. */
  readonly runTarget: RunTarget;
  readonly original: OriginalProject;
  readonly networks: CopyNetworks;
  readonly gateway: Gateway;
  readonly #context: CopyContext;
  readonly #ending = new AbortController();
  readonly #record: CopyRecord & { folder: string };
  readonly #volumes: CopyVolume[] = [];
  readonly #mountPoints = new Map<string, string>();
  /** The ids of the original containers whose own files were saved. */
  readonly #snapshots = new Set<string>();
  /** The images that were built for the copy, by service. */
  #built = new Map<string, string>();
  #keeper: TapProcess | null = null;
  #lastCopy: CopyTimes | null = null;
  #removal: Promise<void> | null = null;
  /** A volume cannot be removed before its copier. */
  readonly #copierRemovals: Promise<void>[] = [];

  constructor(original: string, context: CopyContext, allowsOutside: boolean) {
    const { target, onProgress } = context;
    this.name = `${plain(original)}-copy-${randomBytes(3).toString('hex')}`;
    const folder = path.join(context.home, 'copies', this.name);
    this.#context = context;
    this.#record = { name: this.name, original, folder, stopped: [], frozen: [] };
    this.original = new OriginalProject(target, this.#record, onProgress);
    this.networks = new CopyNetworks(target, this.#record, allowsOutside);
    this.gateway = new Gateway({ target, record: this.#record, original: this.original, networks: this.networks });
    this.runTarget = {
      ...context.target,
      name: this.name,
      place: { folder, files: [path.join(folder, 'compose.json')] },
    };
  }

  /** Makes sure that the original comes back whatever happens to this process. Throws `run-in-progress`. */
  async claim(beside: readonly string[] = []): Promise<void> {
    const { target, leases, home } = this.#context;
    const { name, original, folder } = this.#record;
    await settleAll([
      leases.hold(name, { engine: 'docker', home, nodes: [], copy: { panelPid: process.pid, name } }),
      target.copies.keep(this.#record, 'test').then((keeper) => (this.#keeper = keeper)),
    ]);
    leases.setEnd(name, Date.now() + LEASE_MS);
    await checkNotCopied(target.engine, original, [name, ...beside]);
    await target.copies.record(this.#record, 'folder', folder);
    // The Compose file has the project's secrets.
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    applyRestartPolicies(target.docker, name, this.#ending.signal).catch(() => undefined);
  }

  /** Builds what `up` would build, under names of the copy. */
  async build({ original, services, place: found }: Survey, signal: AbortSignal): Promise<void> {
    const { target, compose } = this.#context;
    if (needsVariables(original.model)) this.#copyVariables(found);
    const outdated = imagesToBuild(
      readConfig([JSON.stringify(original.model)]).services,
      await target.docker.builtImages(),
    );
    this.#built = new Map();
    for (const { name, model, image } of original.isAsRunning ? [] : services)
      if (model.build && (outdated.includes(name) || (await target.originals.image(image)) === null))
        this.#built.set(name, `${this.name}/built/${plain(name)}`);
    if (this.#built.size === 0) return;
    const file = this.#write('build.json', buildFile(original, this.#parts, this.#built));
    const place = { ...this.runTarget.place, files: [file] };
    await compose.run({ ...this.runTarget, place }, ['build', ...serviceArguments([...this.#built.keys()])], signal);
  }

  /** Copies the data that has no copy yet, and writes the Compose file. The networks must exist. */
  async fill(survey: Survey, signal: AbortSignal): Promise<void> {
    const { target, compose, onProgress } = this.#context;
    const { original, services } = survey;
    onProgress(`copying the data of ${original.model.name}`);
    const { hasSubpaths } = await target.originals.traits();
    const images = new Map<string, CopyImage>();
    await settleAll([
      this.#copyVolumes(survey, signal),
      createOverlays(survey, { target, copy: this.#record, signal }),
      ...services.map(async (service) => images.set(service.name, await this.#imageOf(service, survey))),
    ]);
    const mountPoints = hasSubpaths ? null : this.#mountPoints;
    // Every engine that has subpaths has this too.
    const hasStartInterval = hasSubpaths && (await compose.isAtLeast(START_INTERVAL_COMPOSE));
    const { list: networks, nameServers, ports } = this.networks;
    const parts = { ...this.#parts, services, images, volumes: this.#volumes, networks, nameServers, ports };
    const added = await addedVolumesOf(survey, images, { target, copy: this.#record, signal });
    this.#write('compose.json', copyFile(original, { ...parts, added, mountPoints, hasStartInterval }));
  }

  /**
   * Creates the containers, but starts none. Throws `sandbox-failed` if one of them could write to a volume that
   * the first survey found or to the host, or is in a network of the user's.
   */
  async create({ original }: Survey, signal: AbortSignal): Promise<void> {
    const { target, compose } = this.#context;
    await compose.run(this.runTarget, ['up', '--no-start', '--remove-orphans'], signal);
    await target.copies.checkIsolation(this.#record, new Set(original.volumes.map(({ name }) => name)));
  }

  /** Applies the edits in the copied folders of the host. Returns the paths that changed. */
  async syncFolders(signal: AbortSignal): Promise<string[]> {
    const sources = this.#volumes.filter(({ kind, content }) => kind === 'folder' && content !== 'missing');
    if (sources.length === 0 || this.#lastCopy === null) return [];
    const job = { kind: 'sync', shared: await this.#shared(sources), last: this.#lastCopy } as const;
    const { times, changed } = await this.#context.target.copier(job, { sources, ...this.#parts, signal });
    this.#lastCopy = times;
    return sources.flatMap(({ source }, index) => changed[index]?.map((file) => source + file) ?? []);
  }

  startExecs(survey: Survey): Promise<void> {
    return keepExecs(this.#context.target, this.name, survey, this.#ending.signal);
  }

  /** For what these services can write; null if that is nothing. With `mirrors`, the copies of the host's folders follow them. */
  async startFileClient(
    { services, host }: Survey,
    names: readonly string[],
    mirrors: boolean,
  ): Promise<FileAccess | null> {
    const { target } = this.#context;
    // A script's one-off container may mount a folder of the user's.
    const containers = (await target.originals.containers(this.name)).filter(({ isOneOff }) => !isOneOff);
    const all = services
      .filter(({ name }) => names.includes(name))
      .flatMap(({ name: service, hostFolder }) => {
        const serviceMounts = containers.flatMap((container) =>
          container.service === service ? container.mounts : [],
        );
        return (host && hostFolder ? [{ ...hostMountOf(this.name, host, hostFolder), hostFolder }] : serviceMounts).map(
          (mount) => ({
            ...mount,
            service,
          }),
        );
      });
    const commands = services.filter(({ hostFolder }) => hostFolder !== undefined);
    const app = { hostFolder: commands[0]?.hostFolder ?? '', services: commands.map(({ name }) => name) };
    const parts = [
      fileRootsOf(all, mirrors ? this.#volumes : []),
      searchedRootsOf(host ? uppersOf(this.name, host) : [], app),
    ];
    const [roots, mounts] = [parts.flatMap((part) => part.roots), parts.flatMap((part) => part.mounts)];
    return roots.length === 0 ? null : { roots, process: await target.fileClient(mounts, this.#parts.labels) };
  }

  async scripts({ original }: Survey): Promise<ScriptSettings> {
    const copies = await this.#context.target.originals.containers(this.name);
    const pairs = copies.flatMap(({ name, service }) => {
      const number = /\d+$/.exec(name)?.[0] ?? '1';
      const declared = original.model.services[service]?.container_name;
      const usual = ['-', '_'].map((separator) => [original.model.name, service, number].join(separator));
      return (declared === undefined ? usual : [declared]).map((from) => [from, name] as const);
    });
    const [file = ''] = this.runTarget.place.files;
    const networks = this.networks.list.map(
      ({ key, name }) => [original.model.networks?.[key]?.name ?? name, name] as const,
    );
    const ports = this.networks.ports.map(({ original: usual, address, host, ...port }) => ({
      ...port,
      published: `${urlHostOf(address || (usual === null ? '127.0.0.1' : '0.0.0.0'))}:${usual ?? host}`,
    }));
    const { folder } = this.#record;
    const script = prepareScripts(path.join(folder, 'bin'), {
      original: original.model.name,
      copy: this.name,
      file,
      containers: new Map(pairs),
      networks: new Map(networks),
      ports,
      labels: learningLabels(this.#record, 'script'),
    });
    return { ...script, pidFile: pidFileOf(folder) };
  }

  /** Gives the original its ports back, and ends the copy's programs at once. Their data is of no use. Never rejects. */
  async kill(): Promise<void> {
    // `remove` tries again, and `original.outcome` has the damage.
    await this.gateway.close().catch(() => undefined);
    this.#ending.abort();
    await this.#context.target.copies.removeContainers(this.#record).catch(() => undefined);
  }

  /** Deletes the copy. What is left after a failure is removed at Orrery's next start. */
  remove(): Promise<void> {
    const { target, leases, onProgress } = this.#context;
    const remove = async (): Promise<void> => {
      onProgress('deleting the copy');
      this.#ending.abort();
      try {
        await Promise.all(this.#copierRemovals);
        await restoreOriginal(target, this.#record);
        leases.release(this.name);
      } finally {
        await this.#keeper?.close();
      }
    };
    return (this.#removal ??= remove());
  }

  get #parts(): { name: string; labels: Record<string, string> } {
    return { name: this.name, labels: copyLabels(this.#record) };
  }

  #write(name: string, model: ComposeModel): string {
    const file = path.join(this.#record.folder, name);
    writeFileSync(file, modelText(model), { mode: 0o600 });
    return file;
  }

  /** Compose's own settings are commented out, because they would name the original. */
  #copyVariables({ folder, envFiles = [] }: Survey['place']): void {
    const text = (envFiles.length > 0 ? envFiles : ['.env'])
      .map((file) => path.resolve(folder, file))
      .flatMap((file) => (existsSync(file) ? readFileSync(file, 'utf8').trimStart() : []))
      .join('\n')
      .replaceAll(/^(?=[ \t]*(?:export[ \t]+)?COMPOSE_)/gm, '#');
    writeFileSync(path.join(this.#record.folder, '.env'), text, { mode: 0o600 });
  }

  async #copyVolumes({ sources }: Survey, signal: AbortSignal): Promise<void> {
    const { target } = this.#context;
    const added = sources
      .filter((source) => !this.#volumes.some((volume) => isSameSource(volume, source)))
      .map((source, index) => ({ ...source, name: `${this.name}-${this.#volumes.length + index + 1}` }));
    for (const { name } of added) this.#mountPoints.set(name, await target.copies.createVolume(this.#record, name));
    const filled = added.filter(({ content }) => content !== 'missing');
    if (filled.length > 0) {
      const job = { kind: 'copy', shared: await this.#shared(filled) } as const;
      const onRemoval = (removal: Promise<void>): void =>
        void this.#copierRemovals.push(removal.catch(() => undefined));
      const { times } = await target.copier(job, { sources: filled, ...this.#parts, signal, onRemoval });
      this.#lastCopy ??= times;
    }
    this.#volumes.push(...added);
  }

  async #shared(volumes: readonly CopyVolume[]): Promise<number[]> {
    const { isDesktop } = await this.#context.target.originals.traits();
    return volumes.flatMap(({ kind }, index) => (isDesktop && kind === 'folder' ? index : []));
  }

  /** A container keeps its own files unless its image has changed. */
  async #imageOf(
    { name, model, image: inFile, single, containers: [first] }: CopiedService,
    { original }: Survey,
  ): Promise<CopyImage> {
    const { originals, copies } = this.#context.target;
    // A service may use the image that another one builds.
    const builder = [name, ...this.#built.keys()].find(
      (candidate) =>
        this.#built.has(candidate) &&
        (candidate === name || (model.image && original.model.services[candidate]?.image === model.image)),
    );
    const wanted = original.isAsRunning && first ? first.imageName : (this.#built.get(builder ?? '') ?? inFile);
    const [current, base] = await Promise.all([originals.image(wanted), first ? originals.imageOf(first) : null]);
    const isSame = current !== null && current.layers === base?.layers;
    // Without its image, only a container's own files have the code that it runs.
    const isOrphaned = original.isAsRunning && first !== undefined && base === null;
    const source = isOrphaned ? first : (isSame || original.isAsRunning) && single?.state !== 'created' ? single : null;
    if (source === null) return { name: original.isAsRunning && !isSame && base ? base.id : wanted, base: null };
    // The snapshot keeps the image's name, by which people recognize a service.
    const [, repository = '', tag = 'latest'] = /([^/:@]+)(?::([\w.-]+))?(?:@.*)?$/.exec(source.imageName) ?? [];
    const image = { repo: `${this.name}/${source.id.slice(0, 12)}/${plain(repository)}`, tag };
    if (!this.#snapshots.has(source.id))
      await copies[isOrphaned ? 'export' : 'snapshot'](this.#record, source.id, image);
    this.#snapshots.add(source.id);
    return { name: `${image.repo}:${tag}`, base: original.isAsRunning ? base : current };
  }
}
