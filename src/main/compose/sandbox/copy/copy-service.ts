/** Puts a disposable copy in a project's place, as the open project, and takes it away again. */
import { randomUUID } from 'node:crypto';
import { OrreryError } from '#protocol/errors.ts';
import type { HandlersOf } from '#contract/contract.ts';
import type { CopyRequest, OpenedCopy } from '#contract/copy-schema.ts';
import { isEdit, isWithin, type MountScan } from '#core/compose/project/update.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import { isStorePort } from '#core/compose/sandbox/copy/refusals.ts';
import { sourceRootsOf } from '#core/compose/sandbox/copy/services.ts';
import { copyTexts } from '#core/compose/sandbox/copy/texts.ts';
import { translator } from '#core/shared/texts.ts';
import type { LeaseHolder } from '../../../shared/faults/pause-lease.ts';
import { lockForRun } from '../../../shared/store/project-lock.ts';
import { insideAddresses, membersOf } from '../../outside/members.ts';
import type { OutsideGuard } from '../../outside/outside-guard.ts';
import { withContainerLogs } from '../../project/failure-logs.ts';
import type { OpenCopy, OpenProject } from '../../project/open-project.ts';
import type { Opening, Projects } from '../../project/projects.ts';
import type { ProjectSession } from '../../project/project-session.ts';
import { copyEngine } from './copy-engine.ts';
import { ProjectCopy, type CopyContext } from './project-copy.ts';
import { untilReady } from './readiness.ts';
import { checkNotCopied, removeAbandonedCopies } from './restore.ts';
import { surveyProject, type Survey } from './survey.ts';

export type CopyServices = { projects: Projects; guard: OutsideGuard; leases: LeaseHolder; home: string };

/** A copy that is opened right after its plan was printed is not measured again. */
const PLAN_FRESH_MS = 1_000;

const english = translator<ResilienceMessage['text']>(copyTexts, 'en');

function refuse(project: string, refusals: readonly ResilienceMessage[]): void {
  const reason = [...new Set(refusals.map(({ text, values }) => english(text, values)))].join('. ');
  if (reason !== '') throw new OrreryError('sandbox-refused', { project, reason });
}

export class CopyService {
  readonly #services: CopyServices;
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
        this.#planned = { request: JSON.stringify(request), survey, stale: AbortSignal.timeout(PLAN_FRESH_MS) };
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
      'copy.close': async () => {
        this.#opening?.cancel.abort();
        await this.#opening?.done;
        await projects.closeCopy();
        return null;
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
    await checkNotCopied(context.target.engine, survey.plan.project);
    return survey;
  }

  async #open(request: CopyRequest, signal: AbortSignal, opening: Opening): Promise<OpenedCopy> {
    const { projects } = this.#services;
    const context = await this.#context();
    const { target } = context;
    const planned = this.#planned;
    this.#planned = null;
    const isPlanned = planned?.request === JSON.stringify(request) && !planned.stale.aborted;
    const survey = isPlanned ? planned.survey : await this.#survey(request, context, signal);
    const { plan, place } = survey;
    refuse(plan.project, plan.refusals);
    // Closing the project applies to the original, so the copy carries the state in which that was found.
    const info = { name: plan.project, folder: place.folder, before: projects.session?.project.before ?? 'running' };
    if ((projects.session?.project.name ?? info.name) !== info.name) throw new OrreryError('project-open');
    // Another Orrery may be testing the original.
    lockForRun({
      project: info,
      engine: { name: target.engine.kind, title: (await target.engine.info()).title },
      run: randomUUID(),
    })();
    const copy = new ProjectCopy(plan.project, context);
    const block = new AsyncDisposableStack();
    const openCopy: OpenCopy = {
      place,
      wasRunning: plan.stops.length > 0,
      original: null,
      sourceRoots: (service) => sourceRootsOf(survey.services.find(({ name }) => name === service)),
      applyEdits: (session, aborted) => this.#applyEdits({ request, copy, context, first: survey }, session, aborted),
      kill: () => copy.kill().then(() => block.disposeAsync()),
      remove: () => copy.remove(),
    };
    try {
      await copy.claim();
      await copy.build(survey, signal);
      signal.throwIfAborted();
      openCopy.original = await projects.suspend();
      await copy.stopOriginal(survey);
      signal.throwIfAborted();
      await copy.fill(survey, signal);
      await copy.create(survey, signal);
      const open = await projects.attachCopy({ ...info, copy: copy.name }, copy.runTarget.place, openCopy);
      await this.#start(open, survey, block, signal);
      return { plan, script: await copy.scripts(survey) };
    } catch (cause) {
      const error = signal.aborted
        ? new OrreryError('compose-cancelled')
        : await withContainerLogs(cause, target.docker, copy.name);
      await projects.closeCopy(openCopy);
      if (openCopy.wasRunning && projects.session === null) opening.closed = { project: info.name, end: 'leave' };
      throw error;
    }
  }

  async #start(open: OpenProject, survey: Survey, block: AsyncDisposableStack, signal: AbortSignal): Promise<void> {
    const { session } = open;
    const called: { node: string; peer: string; port: number; host: string }[] = [];
    await using watching = new AsyncDisposableStack();
    watching.defer(
      session.taps.watchFlows((node, flows) => {
        for (const { direction, peer, peerName = peer, port, open: sockets, responseBytes } of flows)
          if (direction === 'out' && isStorePort(port) && sockets + responseBytes > 0)
            called.push({ node, peer, port, host: `${peerName}:${port}` });
      }),
    );
    await open.start(signal);
    const late = await untilReady(session, survey.listening, signal);
    if (late.length > 0) survey.plan.notes.push(message('resilience.copy.not-ready', { names: late.join(', ') }));
    await session.refresh();
    const inside = insideAddresses(session);
    refuse(
      survey.plan.project,
      called
        .filter(({ peer }) => !inside.includes(peer))
        .map(({ node, host }) => message('resilience.copy.hosted-connection', { service: node, host })),
    );
    block.use(await this.#services.guard.blockCopy());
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
    const changed = await copy.syncFolders(signal);
    await copy.fill(survey, signal);
    await copy.create(first, signal);
    await session.refresh();
    const edits = changed.filter((file) => isEdit(file, []));
    return membersOf(session).flatMap(({ node, container }) => {
      const mounts = survey.services.find(({ name }) => name === container.service)?.mounts ?? [];
      const file = edits.find((one) => mounts.some(({ kind, source }) => kind === 'folder' && isWithin(one, source)));
      return file === undefined || container.state !== 'running'
        ? []
        : { node, file: file.replace(`${survey.place.folder}/`, '') };
    });
  }
}
