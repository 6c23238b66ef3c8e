/** Makes a disposable copy of a project the open project, and takes it away again. */
import { randomUUID } from 'node:crypto';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { HandlersOf } from '#contract/contract.ts';
import type { CopyRequest, OpenedCopy, ScriptSettings } from '#contract/copy-schema.ts';
import { isEdit, isWithin, type MountScan } from '#core/compose/project/update.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import { sandboxRefusal } from '#core/compose/sandbox/copy/refusals.ts';
import { sourceRootsOf } from '#core/compose/sandbox/copy/services.ts';
import { englishText } from '#core/compose/resilience/texts/texts.ts';
import { settleAll } from '../../../shared/engine/concurrency.ts';
import type { LeaseHolder } from '../../../shared/faults/pause-lease.ts';
import { lockForRun } from '../../../shared/store/project-lock.ts';
import { BlockedCalls } from '../../outside/blocked-calls.ts';
import { membersOf } from '../../outside/members.ts';
import type { OutsideGuard } from '../../outside/outside-guard.ts';
import { withContainerLogs } from '../../project/failure-logs.ts';
import type { OpenCopy, OpenProject } from '../../project/open-project.ts';
import type { Opening } from '../../project/project-start.ts';
import type { Projects } from '../../project/projects.ts';
import type { ProjectSession } from '../../project/project-session.ts';
import { copyEngine } from './copy-engine.ts';
import type { Suspension } from './original/original-project.ts';
import { ProjectCopy, type CopyContext, type FileAccess } from './project-copy.ts';
import { untilReady } from './readiness.ts';
import { checkNotCopied, removeAbandonedCopies } from './restore.ts';
import { roomForCopies } from './room.ts';
import { surveyProject, type Survey } from './survey.ts';

export type CopyServices = { projects: Projects; guard: OutsideGuard; leases: LeaseHolder; home: string };

/** A copy that is opened right after its plan was printed is not measured again. */
const PLAN_FRESH_MS = 1_000;

const keyOf = ({ project, update = false, app }: CopyRequest): string => JSON.stringify([project, update, app]);

function refuse(project: string, refusals: readonly ResilienceMessage[]): void {
  if (refusals.length > 0) throw sandboxRefusal(project, refusals);
}

/** What the tests of the open copy need of it. */
export type CopyAccess = {
  /** What the copy lacks, for the report. */
  notes: ResilienceMessage[];
  blocked: BlockedCalls;
  /** Adds the hosts that the copy could not reach to an error of its start. */
  explain(failure: unknown): unknown;
  /** See `ProjectCopy`. */
  startFileClient(services: readonly string[], mirrors: boolean): Promise<FileAccess | null>;
  /** Leads the `docker` commands of a script to the copy. */
  scripts(): Promise<ScriptSettings>;
  /** See `Gateway`. */
  openGateway(hasCommand: boolean, signal: AbortSignal): Promise<AbortSignal>;
  closeGateway(): Promise<void>;
  /** Whether the original is paused, as opposed to stopped. */
  isFrozen: boolean;
};

const suspensionOf = ({ sources, isFrozen }: Survey): Suspension => ({
  volumes: sources.flatMap(({ kind, source, content }) => (kind === 'volume' && content !== 'missing' ? source : [])),
  isFrozen,
});

/** The original is suspended only while it is read. After a failure, the removal of the copy resumes it. */
async function fillFromOriginal(copy: ProjectCopy, survey: Survey, signal: AbortSignal): Promise<void> {
  await copy.original.saveKeys(survey.keyStores, signal);
  await copy.original.suspend('files', suspensionOf(survey));
  signal.throwIfAborted();
  await copy.fill(survey, signal);
  await settleAll([copy.original.resume(), copy.create(survey, signal)]);
}

/** A service that downloads something at its start fails in a copy, with an error that does not say why. */
function withBlockedHosts(failure: unknown, { networks }: ProjectCopy): unknown {
  const { code, details } = toOrreryError(failure);
  const hosts = [...new Set([...networks.lookups.keys()].map((key) => key.split(' ')[1]))].join(', ');
  if (!['compose-failed', 'project-unwell'].includes(code) || hosts === '') return failure;
  const reason = `${String(details['reason'])}; the copy could not reach ${hosts}, which --allow-outside would allow`;
  return new OrreryError(code, { ...details, reason });
}

/** Throws `compose-failed`, to which the application's last error is then added. */
function checkHostApp({ containers }: ProjectSession, { services, listening }: Survey, late: readonly string[]): void {
  for (const { name } of services.filter(({ hostFolder }) => hostFolder !== undefined)) {
    const { node = '', container } = containers.find((member) => member.container.service === name) ?? {};
    const problem =
      container?.state !== 'running'
        ? 'has ended'
        : late.includes(node) && `does not listen on port ${listening.get(name)}`;
    if (problem) throw new OrreryError('compose-failed', { reason: `the command of --app ${problem}` });
  }
}

export class CopyService {
  /** Null unless a copy is open. */
  access: CopyAccess | null = null;
  readonly #services: CopyServices;
  #copy: ProjectCopy | null = null;
  #opening: { cancel: AbortController; done: Promise<unknown> } | null = null;
  #planned: { request: string; survey: Survey; stale: AbortSignal } | null = null;

  constructor(services: CopyServices) {
    this.#services = services;
  }

  get handlers(): HandlersOf<'copy'> {
    const { projects } = this.#services;
    return {
      'copy.plan': async (request, context) => {
        const signal = context?.signal ?? new AbortController().signal;
        const survey = await this.#survey(request, await this.#context(), signal);
        this.#planned = { request: keyOf(request), survey, stale: AbortSignal.timeout(PLAN_FRESH_MS) };
        return survey.plan;
      },
      'copy.open': async (request, context) => {
        const cancel = new AbortController();
        const signal = AbortSignal.any([cancel.signal, ...(context?.signal ? [context.signal] : [])]);
        return projects.opening(request.project, signal, (aborted, opening) => {
          const opened = this.#open(request, aborted, opening);
          this.#opening = { cancel, done: opened.catch(() => undefined) };
          return opened;
        });
      },
      // Each further copy would stop and start the project twice more.
      'copy.room': async () =>
        this.access?.isFrozen ? roomForCopies((await this.#context()).target, projects.required().session) : 1,
      'copy.close': async () => {
        this.#opening?.cancel.abort();
        await this.#opening?.done;
        await projects.closeCopy();
        const copy = this.#copy;
        this.#copy = null;
        return copy?.original.outcome() ?? [];
      },
    };
  }

  async #context(): Promise<CopyContext> {
    const { projects, leases, home } = this.#services;
    const target = copyEngine((await projects.engine()).engine);
    return { target, compose: projects.compose, leases, home, onProgress: (text) => projects.compose.onLine(text) };
  }

  async #survey(request: CopyRequest, context: CopyContext, signal: AbortSignal): Promise<Survey> {
    await removeAbandonedCopies(context.target.engine);
    const survey = await surveyProject(request, { ...context, signal });
    await checkNotCopied(context.target.engine, survey.plan.project, request.beside);
    return survey;
  }

  async #open(request: CopyRequest, signal: AbortSignal, opening: Opening): Promise<OpenedCopy> {
    const { projects } = this.#services;
    const context = await this.#context();
    const { target } = context;
    const planned = this.#planned;
    this.#planned = null;
    const isPlanned = planned?.request === keyOf(request) && !planned.stale.aborted;
    const survey = isPlanned ? planned.survey : await this.#survey(request, context, signal);
    const { plan, place } = survey;
    refuse(plan.project, plan.refusals);
    if (plan.losses.length > 0 && !request.acceptsLoss)
      throw new OrreryError('stop-not-accepted', {
        project: plan.project,
        losses: plan.losses.map(englishText).join('. '),
      });
    // Closing the project applies to the original, so the copy carries the state in which that was found.
    const info = { name: plan.project, folder: place.folder, before: projects.session?.project.before ?? 'running' };
    if ((projects.session?.project.name ?? info.name) !== info.name) throw new OrreryError('project-open');
    // Another Orrery may be testing the original.
    lockForRun({
      project: info,
      engine: { name: target.engine.kind, title: (await target.engine.info()).title },
      run: randomUUID(),
    })();
    const copy = new ProjectCopy(plan.project, context, request.allowsOutside === true);
    const block = new AsyncDisposableStack();
    const openCopy: OpenCopy = {
      place,
      wasRunning: plan.stops.length > 0,
      original: null,
      sourceRoots: (service) => sourceRootsOf(survey.services.find(({ name }) => name === service)),
      applyEdits: (session, aborted) => this.#applyEdits({ request, copy, context, first: survey }, session, aborted),
      kill: async () => {
        this.access = null;
        await copy.kill();
        await block.disposeAsync();
      },
      remove: () => copy.remove(),
    };
    try {
      await copy.claim(request.beside);
      await copy.build(survey, signal);
      await copy.networks.create(survey);
      signal.throwIfAborted();
      openCopy.original = await projects.suspend();
      await fillFromOriginal(copy, survey, signal);
      const open = await projects.attachCopy({ ...info, copy: copy.name }, copy.runTarget.place, openCopy);
      await this.#start(open, { copy, survey, block }, signal);
      this.#copy = copy;
      return { name: copy.name, plan, script: await copy.scripts(survey) };
    } catch (cause) {
      const error = signal.aborted
        ? new OrreryError('compose-cancelled')
        : withBlockedHosts(await withContainerLogs(cause, target.docker, copy.name), copy);
      await projects.closeCopy(openCopy);
      if (openCopy.wasRunning && projects.session === null) opening.closed = { project: info.name, end: 'leave' };
      throw error;
    }
  }

  async #start(
    open: OpenProject,
    { copy, survey, block }: { copy: ProjectCopy; survey: Survey; block: AsyncDisposableStack },
    signal: AbortSignal,
  ): Promise<void> {
    const { session } = open;
    const { notes } = survey.plan;
    const { nameServers, lookups } = copy.networks;
    const blocked = block.use(new BlockedCalls(session, nameServers.size > 0 ? lookups : null));
    await open.start(signal);
    if (nameServers.size > 0) block.use(await this.#services.guard.blockCopy(nameServers));
    const late = await untilReady(session, survey.listening, signal);
    if (late.length > 0) notes.push(message('resilience.copy.not-ready', { names: late.join(', ') }));
    await session.refresh();
    checkHostApp(session, survey, late);
    await copy.startExecs(survey);
    const endProgress = (): void => this.#services.projects.endProgress();
    this.access = {
      notes: notes.filter(({ text }) => /\.(?:lacks|left-out|not-ready)$/.test(text)),
      startFileClient: (services, mirrors) => copy.startFileClient(survey, services, mirrors),
      blocked,
      scripts: () => copy.scripts(survey),
      explain: (failure) => withBlockedHosts(failure, copy),
      openGateway: (hasCommand, aborted) =>
        copy.gateway.open(hasCommand, suspensionOf(survey), aborted).finally(endProgress),
      closeGateway: () => copy.gateway.close().finally(endProgress),
      isFrozen: survey.isFrozen,
    };
  }

  /** Brings the user's current files into the copy, whose data stays. Returns the nodes that have to restart. */
  async #applyEdits(
    { request, copy, context, first }: { request: CopyRequest; copy: ProjectCopy; context: CopyContext; first: Survey },
    session: ProjectSession,
    signal: AbortSignal,
  ): Promise<MountScan['restarted']> {
    const survey = await surveyProject({ ...request, update: true }, { ...context, signal }, first.original.containers);
    // The data is on the disk already.
    refuse(
      survey.plan.project,
      survey.plan.refusals.filter(({ text }) => text !== 'resilience.copy.disk'),
    );
    await copy.build(survey, signal);
    await copy.networks.create(survey);
    const changed = await copy.syncFolders(signal);
    await copy.fill(survey, signal);
    await copy.create(first, signal);
    await session.refresh();
    const edits = changed.filter((file) => isEdit(file, []));
    return membersOf(session).flatMap(({ node, container }) => {
      const { mounts = [], hostFolder } = survey.services.find(({ name }) => name === container.service) ?? {};
      // It reads the host's files themselves, so nothing says whether they have changed.
      if (hostFolder !== undefined) return { node, file: hostFolder };
      const file = edits.find((edit) => mounts.some(({ kind, source }) => kind === 'folder' && isWithin(edit, source)));
      return file === undefined || container.state !== 'running'
        ? []
        : { node, file: file.replace(`${survey.place.folder}/`, '') };
    });
  }
}
