/** Finds out what a copy of a project would consist of. Changes nothing. */
import { realpathSync, statSync, type Stats } from 'node:fs';
import { messageOf, OrreryError } from '#protocol/errors.ts';
import type { CopyRequest } from '#contract/copy-schema.ts';
import { missingServiceError, readConfig } from '#core/compose/project/images.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import { readModel, withServices, type ComposeModel } from '#core/compose/sandbox/copy/compose-model.ts';
import { isHarmlessDevice, sourcesToCopy, type CopyVolume, type Source } from '#core/compose/sandbox/copy/layout.ts';
import { isRedis, planOf, type CopyPlan, type Processes, type StopReason } from '#core/compose/sandbox/copy/plan.ts';
import { dispensableAmong, hostAccessOf, isStorePort, refusalsOf } from '#core/compose/sandbox/copy/refusals.ts';
import { copiedServices, isUp, type CopiedService, type Original } from '#core/compose/sandbox/copy/services.ts';
import type { DataMount, Exec, OriginalContainer } from '#core/shared/services/original.ts';
import { hostPathOf } from '../../project/changed-mounts.ts';
import type { ComposeRunner, RunTarget } from '../../project/compose-runner.ts';
import type { ProjectLocation } from '../../project/compose-tool.ts';
import { locationOf, resolveProject, stateBefore } from '../../project/find-project.ts';
import type { CopyEngine } from './copy-engine.ts';
import { hostFactsOf } from './host-facts.ts';
import { databaseFoldersIn } from '#core/compose/sandbox/copy/file-roots.ts';
import { hostServicesOf, type HostApp, type HostFacts } from '#core/compose/sandbox/copy/host-app.ts';

export type SurveyContext = { target: CopyEngine; compose: ComposeRunner; signal: AbortSignal };
export type Survey = {
  place: ProjectLocation;
  original: Original;
  services: CopiedService[];
  sources: Omit<CopyVolume, 'name'>[];
  /** The TCP ports on which each running service listens. */
  listening: Map<string, number[]>;
  /** The running containers of Redis or Valkey. */
  keyStores: OriginalContainer[];
  /** By service, the programs that `exec` has started in it, and the folders among its own files that may hold a database. */
  execs: Map<string, readonly Exec[]>;
  databaseFolders: Map<string, string[]>;
  /** Whether the original can be paused, instead of being stopped. */
  isFrozen: boolean;
  /** Null without `--app`. */
  host: HostFacts | null;
  plan: CopyPlan;
};

/**
 * Throws `project-not-found`, `project-name-taken`, `compose-failed` and the like.
 * @param copied the original's containers as they were when the open copy was made
 */
export async function surveyProject(
  { project, update = false, app }: CopyRequest,
  context: SurveyContext,
  copied?: OriginalContainer[],
): Promise<Survey> {
  const { target } = context;
  const projects = await target.docker.projects();
  const resolved = resolveProject(projects, project);
  const place = { ...locationOf(resolved), profiles: project.profiles ?? [] };
  const isNamed = resolved.found !== undefined || 'project' in project;
  const existing = copied ?? (resolved.found ? await target.originals.containers(resolved.name) : []);
  const read = (profiles: readonly string[]): Promise<ComposeModel> =>
    readFiles(
      { ...target, place: { ...place, profiles }, name: isNamed ? resolved.name : undefined },
      existing,
      context,
    );
  const active = await read(place.profiles);
  stateBefore(projects, { found: resolved.found, place, name: active.name });
  const containers = copied ?? (resolved.found ? existing : await target.originals.containers(active.name));
  const running = containers.filter(isUp).map(({ service }) => service);
  const all = running.every((service) => service in active.services) ? active : await read(['*']);
  const model = withServices(all, [...Object.keys(active.services), ...running]);
  const missing = missingServiceError(readConfig([JSON.stringify(model)]), project.asked ?? []);
  if (missing !== null) throw new OrreryError('bad-usage', { reason: missing });
  const [volumes, networks] = await Promise.all([target.originals.volumes(), target.originals.networks()]);
  const original = { model, containers, volumes, networks, isAsRunning: running.length > 0 && !update };
  const survey = {
    place,
    ...(await examine(original, copied ? [] : containers.filter(({ state }) => state === 'running'), context)),
  };
  return app
    ? withHostApp(survey, { folder: place.folder, env: process.env as HostApp['env'], ...app }, target)
    : survey;
}

async function withHostApp(survey: Survey, given: HostApp, target: CopyEngine): Promise<Survey> {
  const { plan, services, original, listening } = survey;
  if (process.platform !== 'linux' || !(await target.originals.sharesFiles()))
    return { ...survey, plan: { ...plan, refusals: [...plan.refusals, message('resilience.copy.unconfined')] } };
  const app = { ...given, folder: realpathSync(given.folder) };
  const host = hostFactsOf(app, await target.image());
  const added = hostServicesOf(app, host, services, original.isAsRunning);
  const awaited = added.slice(0, 1).map(({ name }): [string, number[]] => [name, [app.port]]);
  return { ...survey, host, services: [...services, ...added], listening: new Map([...listening, ...awaited]) };
}

/** A variable that the files require may have been set only for `up`. A container that was given it still knows it. */
async function readFiles(
  target: RunTarget,
  containers: readonly OriginalContainer[],
  context: SurveyContext,
  variables: Record<string, string> = {},
): Promise<ComposeModel> {
  try {
    return readModel(await context.compose.configLines(target, variables, context.signal));
  } catch (error) {
    const name = /required variable (\w+) is missing/.exec(messageOf(error))?.[1] ?? '';
    const value = containers.map(({ env }) => env[name]).find(Boolean);
    if (value === undefined || name in variables) throw error;
    return readFiles(target, containers, context, { ...variables, [name]: value });
  }
}

/** `leftOut` has a note for each service that reaches the host, and that no other needs. */
function servicesToCopy(original: Original): { services: CopiedService[]; leftOut: ResilienceMessage[] } {
  const all = copiedServices(original).map((service) => ({ ...service, mounts: service.mounts.map(resolveFolder) }));
  const accessOf = (service: CopiedService): ResilienceMessage[] => [
    ...hostAccessOf(service),
    ...specialFiles(service),
  ];
  const dispensable = dispensableAmong(
    all,
    all.filter((service) => accessOf(service).length > 0),
  );
  const services = all.filter((service) => !dispensable.includes(service));
  const leftOut = dispensable.map((service) => {
    const { setting, source } = accessOf(service)[0]?.values ?? {};
    return message('resilience.copy.left-out', { service: service.name, what: String(setting ?? source) });
  });
  return { services, leftOut };
}

async function examine(
  original: Original,
  running: readonly OriginalContainer[],
  { target, signal }: SurveyContext,
): Promise<Omit<Survey, 'place'>> {
  const { services, leftOut } = servicesToCopy(original);
  const refusals = [...refusalsOf(original, services), ...services.flatMap(specialFiles)];
  const exists = ({ kind, source }: Source): boolean =>
    kind === 'volume'
      ? original.volumes.some(({ name }) => name === source)
      : statOf(source) !== undefined ||
        original.containers.filter(isUp).some(({ mounts }) => mounts.some((mount) => mount.source === source));
  // A refused project may mount the whole host, which would take long to measure.
  const copied =
    refusals.length > 0
      ? []
      : sourcesToCopy(
          services.flatMap(({ mounts }) => mounts),
          exists,
        );
  const present = copied.filter(exists);
  const foldersOf = async ({ name, single }: CopiedService) =>
    [name, single === null ? [] : databaseFoldersIn(await target.originals.ownFiles(single.id))] as const;
  const [stopReason, folders, measured, layers, sockets, processes] = await Promise.all([
    stopReasonOf(original, target),
    Promise.all(services.map(foldersOf)),
    target.copier({ kind: 'measure' }, { sources: present, signal }),
    Promise.all(services.map(async ({ single }) => (single === null ? 0 : target.originals.layerBytes(single.id)))),
    Promise.all(running.filter(hasOwnNetwork).map((container) => socketsOf(container, original, { target, signal }))),
    Promise.all(running.map(async (container) => [container.id, await processesIn(container, target)] as const)).then(
      (all) => new Map(all),
    ),
  ]);
  const sources = copied.map((source) => {
    const kind = measured.sources[present.indexOf(source)]?.kind;
    return { ...source, content: kind === undefined || kind === 'special' ? ('missing' as const) : kind };
  });
  const plan = planOf(original, services, {
    bytes: [...layers, ...measured.sources.map(({ bytes }) => bytes)].reduce((sum, bytes) => sum + bytes, 0),
    freeBytes: measured.freeBytes,
    stopReason,
    processes,
    leftOut,
    refusals: [
      ...refusals,
      ...sockets.flatMap((socket) => (services.some(({ name }) => name === socket.service) ? socket.refusals : [])),
    ],
  });
  // A port may be that of a program from `exec`, which starts only once the copy is ready.
  const awaited = sockets.filter(({ id }) => processes.get(id)?.execs.length === 0);
  const listening = new Map(awaited.map((socket) => [socket.service, socket.listening]));
  const keyStores = running.filter(({ id }) => processes.get(id)?.commandLines.some(isRedis));
  const execs = new Map(
    services.map(({ name, containers: [first] }) => [name, processes.get(first?.id ?? '')?.execs ?? []]),
  );
  return {
    original,
    services,
    sources,
    listening,
    keyStores,
    execs,
    databaseFolders: new Map(folders),
    isFrozen: stopReason === null,
    host: null,
    plan,
  };
}

/** Docker gives a container that it connects again a new MAC address, and forgets the configured one for good. */
async function stopReasonOf({ model, containers }: Original, { canFreeze }: CopyEngine): Promise<StopReason | null> {
  if (!containers.some(isUp)) return null;
  const hasMac = Object.values(model.services).some(({ mac_address, networks = {} }) =>
    [mac_address, ...Object.values(networks).map((network) => network?.mac_address)].some(Boolean),
  );
  return hasMac ? 'mac' : (await canFreeze()) ? null : 'runtime';
}

const processesIn = async (container: OriginalContainer, { docker, originals }: CopyEngine): Promise<Processes> => ({
  commandLines: await docker.processes.commandLines(container.id, container.id).catch(() => []),
  execs: await originals.execs(container),
});

const hasOwnNetwork = ({ addresses }: OriginalContainer): boolean => addresses.length > 0;

/** Variables do not show a database that is named in a configuration file, but its connections do. */
async function socketsOf(
  { id, service }: OriginalContainer,
  { containers }: Original,
  { target, signal }: Omit<SurveyContext, 'compose'>,
): Promise<{ id: string; service: string; listening: number[]; refusals: ResilienceMessage[] }> {
  // The container may be crashing.
  const { listening, called } = await target
    .copier({ kind: 'sockets' }, { beside: id, signal })
    .catch(() => ({ listening: [], called: [] }));
  const inside = containers.flatMap(({ addresses }) => addresses);
  const refusals = called
    .filter(({ peer, port }) => isStorePort(port) && !inside.includes(peer))
    .map(({ peer, port }) => message('resilience.copy.hosted-connection', { service, host: `${peer}:${port}` }));
  return { id, service, listening, refusals };
}

/** Undefined if the path does not exist; null if that is unknown, as within a folder of a container's user. */
function statOf(file: string): Stats | null | undefined {
  try {
    return statSync(file, { throwIfNoEntry: false });
  } catch {
    return null;
  }
}

/** Two paths to one folder must get one copy. */
function resolveFolder(mount: DataMount): DataMount {
  if (mount.kind !== 'folder') return mount;
  const source = hostPathOf(mount.source);
  return statOf(source) ? { ...mount, source: hostPathOf(realpathSync(source)) } : mount;
}

function specialFiles({ name: service, mounts }: CopiedService): ResilienceMessage[] {
  return mounts.flatMap(({ kind, source }) => {
    const stats = kind === 'folder' && !isHarmlessDevice(source) ? statOf(source) : null;
    return stats && !stats.isFile() && !stats.isDirectory()
      ? message('resilience.copy.host-mount', { service, source })
      : [];
  });
}
