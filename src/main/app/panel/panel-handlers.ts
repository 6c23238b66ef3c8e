/** Implements the contract's methods with the panel's services. */
import { OrreryError } from '#protocol/errors.ts';
import type {
  CallContext,
  Client,
  Handlers,
  HandlersOf,
  HostInfo,
  Preflight,
  UpdateState,
} from '#contract/contract.ts';
import { shownSettings } from '#core/shared/load/redact-plan.ts';
import type { ExportRequest } from '#contract/inputs.ts';
import type { ExportedFile } from '#core/cluster/export/exported-cluster.ts';
import type { MachineCheck } from '#core/shared/doctor/findings.ts';
import type { Clusters } from '../../cluster/supervisor/clusters.ts';
import type { DemoTraffic } from '../../cluster/supervisor/demo-traffic.ts';
import { holdDown, spawnNodes, type NodeRequestContext } from '../../cluster/supervisor/node-requests.ts';
import type { TourRecords } from '../../cluster/supervisor/tour-records.ts';
import { describePrograms, workersAmong } from '../../compose/project/container-programs.ts';
import { copyExample } from '../../compose/project/example-env.ts';
import { exampleFolder, exampleNames } from '../../compose/project/examples.ts';
import type { Projects } from '../../compose/project/projects.ts';
import type { RequestReport } from '#core/compose/requests/request-buffer.ts';
import { readCourseLog } from '../../cluster/supervisor/course-log.ts';
import { EventQueue } from '../../shared/engine/event-queue.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { checkSetting } from '../../cluster/supervisor/node-settings.ts';
import type { PanelClock } from '../../shared/panel-clock.ts';
import type { LatencyService } from '../../shared/system/latency-service.ts';
import { faultHandlers } from '../../shared/faults/fault-service.ts';
import type { FaultService } from '../../shared/faults/fault-service.ts';
import type { FunctionService } from '../../cluster/functions/function-service.ts';
import { hostHandlers } from '../../cluster/hosts/host-handlers.ts';
import { clientPart } from '../../cluster/nodes/client-trace.ts';
import { loadHandlers } from '../../shared/load/load-handlers.ts';
import { WindowRequests } from './window-requests.ts';
import type { LoadRunner } from '../../shared/load/load-runner.ts';
import type { SampleHub } from '../../shared/system/samples.ts';
import type { RecordRequest } from '../../cluster/nodes/user-request.ts';
import type { OpenSystem } from '../../shared/system/open-system.ts';
import { recordHandlers } from '../../cluster/nodes/record-handlers.ts';
import { taskHandlers } from '../../cluster/nodes/task-handlers.ts';
import { terminalHandlers } from '../../shared/system/terminals.ts';
import { followUsage } from '../../shared/system/usage.ts';
import { requestHandlers } from '../../compose/requests/request-handlers.ts';
import { FailoverService } from '../../compose/failover/failover-service.ts';
import type { LeaseHolder } from '../../shared/faults/pause-lease.ts';
import { OutsideGuard } from '../../compose/outside/outside-guard.ts';
import { runResilience } from '../../compose/resilience/run-resilience.ts';
import { LearningService } from '../../compose/resilience/learning-service.ts';
import { secretsOf } from '../../compose/resilience/project-secrets.ts';
import { SandboxService } from '../../compose/sandbox/sandbox-service.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { ResilienceService } from '../../compose/resilience/resilience-service.ts';
import { CopyService } from '../../compose/sandbox/copy/copy-service.ts';
import { storeHandlers } from '../../compose/store-client/store-handlers.ts';
import type { ScenarioService } from '../../shared/scenario/scenario-service.ts';
import type { SweepService } from '../../shared/sweep/sweep-service.ts';
import type { Journal } from '../../shared/store/journal.ts';
import type { Store } from '../../shared/store/store.ts';
import type { PanelWeather } from '../../cluster/weather/panel-weather.ts';
import { weatherHandlers } from '../../cluster/weather/panel-weather.ts';

/** The span of heartbeat history that the window draws. */
const PAST_BEATS_MS = 120_000;

export type PanelServices = {
  clusters: Clusters;
  projects: Projects;
  system(): OpenSystem;
  journal: Journal;
  store: Store;
  samples: SampleHub;
  clock: PanelClock;
  host: HostInfo;
  /** Capabilities that only the Electron host provides. */
  desktop: {
    /** Lets the main process ask the windows to show something, such as an opened link. */
    windowRequests?: WindowRequests;
    /** Lets the user choose a Compose project; null when none is chosen. */
    chooseProject?: () => Promise<string | null>;
    /** Whether the download of a blob URL was saved. Absent in a browser, which saves without a dialog. */
    isSaved?: (address: string) => Promise<boolean>;
    /** Absent if the application cannot update itself. */
    updates?: { check(): Promise<UpdateState>; install(): Promise<null> };
  };
  doctor(): AsyncIterable<MachineCheck>;
  kubernetes: HandlersOf<'kubernetes'>;
  preflight(): Promise<Preflight>;
  exportFiles(request: ExportRequest): Promise<ExportedFile[]>;
  weather: PanelWeather;
  loads: LoadRunner;
  sweeps: SweepService;
  demo: DemoTraffic;
  tourRecords: TourRecords;
  latency: LatencyService;
  faults: FaultService;
  leases: LeaseHolder;
  docker(): Promise<ContainerEngine>;
  scenarios: ScenarioService;
  functions: FunctionService;
};

export function panelHandlers(services: PanelServices): Handlers {
  const { clusters, journal, store, samples, host, weather, scenarios } = services;
  const recordRequest = requestRecorder(services);
  const { windowRequests = new WindowRequests(), chooseProject, isSaved, updates } = services.desktop;
  const handlers: Handlers = {
    'host.info': () => Promise.resolve(host),
    'host.doctor': () => services.doctor(),
    'host.preflight': () => services.preflight(),
    'host.choose-folder': async () => chooseProject?.() ?? null,
    'host.is-saved': async ({ address }) => isSaved?.(address) ?? true,
    'host.asks': (_, signal) => windowRequests.follow(signal),
    'updates.check': async () => updates?.check() ?? { possible: false, available: null },
    'updates.install': async () => updates?.install() ?? null,
    async 'cluster.start'(options, context) {
      if (services.projects.session !== null) throw new OrreryError('project-open');
      return clusters.start(options, actorOf(context));
    },
    'cluster.stop': async ({ keepAs }) => ({ left: await clusters.stop(keepAs) }),
    'course.log': () => readCourseLog(journal),
    'cluster.export': (request) => services.exportFiles(request),
    'cluster.allow-origin': async ({ origin, isAllowed }) => clusters.session.allowOrigin(origin, isAllowed),
    async 'cluster.course-ports'({ coursePorts }) {
      await clusters.session.setCoursePorts(coursePorts);
      return null;
    },
    'cluster.kept': async () => clusters.kept.list(),
    'cluster.kept-sizes': () => clusters.kept.sizes(),
    'cluster.delete-kept': ({ name }) => clusters.kept.delete(name),
    'cluster.picture': () => Promise.resolve(journal.snapshot()),
    'cluster.progress': (_, signal) => clusters.progress.follow(signal),
    ...services.kubernetes,
    ...projectHandlers(services),
    ...requestHandlers(services),
    ...nodeHandlers(services),
    ...terminalHandlers((node) => services.system().container(node)),
    ...taskHandlers(
      (which) => clusters.session.liveControl(which),
      recordRequest,
      () => clusters.session.pools.current,
    ),
    ...services.functions.handlers,
    ...recordHandlers(() => clusters.session.liveControl('headnode'), recordRequest),
    ...weatherHandlers(weather.mirror, () => clusters.session.endpoints, recordRequest),
    'journal.follow': ({ afterSeq }, signal) => journal.follow(afterSeq, signal),
    'journal.page': ({ beforeSeq, limit }) => journal.page(beforeSeq, limit),
    'journal.between': (span) => journal.between(span),
    'latency.history': (query) => services.latency.history(query),
    'traces.list': (query) => services.latency.traces(query),
    'traces.read': ({ trace }) => services.latency.trace(trace),
    async 'heartbeats.past'() {
      // An earlier cluster had nodes of the same names.
      const { startingSinceMs } = services.journal.snapshot();
      return samples.heartbeats.since(Math.max(startingSinceMs ?? 0, services.clock.nowMs() - PAST_BEATS_MS));
    },
    'samples.follow': (subscription, signal) => samples.follow(signal, subscription),
    'demo.follow': (_, signal) => services.demo.follow(signal),
    'demo.set': ({ isOn }) => services.demo.set(isOn),
    'demo.records': ({ count }, signal) =>
      services.tourRecords.hold(clusters.session.control('master').base, count, signal),
    ...loadHandlers(services.loads, services.sweeps, store),
    ...services.sweeps.handlers,
    ...faultHandlers(services.faults),
    ...storeHandlers(services.projects),
    ...scenarios.handlers,
    ...testHandlers(services, () => localClient(handlers, 'user')),
    ...hostHandlers(services.docker),
    ...settingHandlers(services),
  };
  return handlers;
}

function settingHandlers({ store, weather }: PanelServices): HandlersOf<'settings'> {
  return {
    'settings.read': async () => shownSettings(await store.request('settings', 'read')),
    async 'settings.write'({ name, value }) {
      checkSetting(name, value);
      weather.checkSetting(name, value);
      await store.request('settings', 'write', { name, value });
      await weather.applySetting(name, value);
      return null;
    },
  };
}

/** The tests of the open project, which end before it closes. */
function testHandlers(
  services: PanelServices,
  connect: () => Client,
): HandlersOf<'resilience' | 'learning' | 'sandbox' | 'outside' | 'failover' | 'copy'> {
  const { projects, host, leases } = services;
  const guard = new OutsideGuard(() => projects.required().session, { leases, home: host.dataFolder });
  const runUnderTraffic: typeof runResilience = (run) => runResilience({ ...run, guard });
  const resilience = new ResilienceService(
    connect,
    host.dataFolder,
    ({ sandbox: choice, ...run }): Promise<ResilienceReport> =>
      choice ? sandbox.run({ ...run, sandbox: choice }) : runUnderTraffic(run),
  );
  const tapOf = (node: string) => projects.session?.taps.tapOf(node) ?? null;
  const learning: LearningService = new LearningService(
    connect,
    tapOf,
    () => secretsOf(projects.required().session),
    () => resilience.isRunning && !sandbox.isChoosing,
    guard,
  );
  const copy = new CopyService({ projects, guard, leases, home: host.dataFolder });
  learning.copy = () => copy.access;
  const sandbox = new SandboxService({
    copy: () => copy.access,
    session: () => projects.required().session,
    connect,
    learning,
    runUnderTraffic,
  });
  resilience.learned = () => learning.workload();
  const failover = new FailoverService(services, connect);
  projects.beforeClosing(async () => {
    await Promise.all([resilience.close(), failover.close()]).finally(() => learning.forget());
    await sandbox.close();
  });
  return {
    ...resilience.handlers,
    ...learning.handlers,
    ...sandbox.handlers,
    ...guard.handlers,
    ...copy.handlers,
    ...failover.handlers,
  };
}

function projectHandlers({ projects, host }: PanelServices): HandlersOf<'projects'> {
  const neverAborted = new AbortController().signal;
  async function* captures(signal: AbortSignal): AsyncGenerator<RequestReport> {
    const queue = new EventQueue<RequestReport>();
    const { stop } = projects.required().session.taps.watchRequests((report) => queue.push(report));
    try {
      yield* queue.read(signal);
    } finally {
      stop();
    }
  }
  return {
    'projects.list': () => projects.list(),
    'projects.examples': async () => exampleNames(),
    'projects.example-folder': async ({ name }) => exampleFolder(name, host.dataFolder),
    // If the user opens the project, ignore the call's abort signal, because it also fires when the window reloads. The
    // user cancels with the Cancel button instead.
    'projects.open': (request, context) =>
      projects.open(request, context === undefined || context.actor === 'user' ? neverAborted : context.signal),
    'projects.copy-example': async ({ file }) => copyExample(file),
    'projects.close': ({ then }) => projects.close(then),
    'projects.connections': () => Promise.resolve(projects.session?.taps.connections ?? []),
    'projects.check-health': () => projects.required().session.checkHealth(),
    'projects.sources': ({ node }) => projects.required().sourceRoots(node),
    'projects.programs': ({ node }) => {
      const { session } = projects.required();
      return describePrograms(session.docker.processes, node, session.container(node).id);
    },
    async 'projects.workers'({ node }) {
      const { session } = projects.required();
      return workersAmong(await session.docker.processes.list(node, session.container(node).id));
    },
    async *'projects.requests'(_, signal) {
      for await (const { requests } of captures(signal)) yield requests;
    },
    'projects.captures': (_, signal) => captures(signal),
    async 'projects.up'() {
      await projects.required().up();
      return null;
    },
    async 'projects.scale'({ service, count }) {
      await projects.required().scale(service, count);
      return null;
    },
  };
}

function nodeHandlers({
  clusters,
  journal,
  system,
}: PanelServices): HandlersOf<'nodes'> & Pick<Handlers, 'cluster.pause'> {
  // Call this only inside async handlers. `clusters.session` can throw `no-cluster`, and callers expect a rejected
  // promise.
  const requestContext = (context: CallContext | undefined): NodeRequestContext => ({
    session: clusters.session,
    journal,
    actor: actorOf(context),
  });
  return {
    'cluster.pause': ({ paused }, context) => system().pause(paused, actorOf(context)),
    'nodes.spawn': async (desired, context) => ({ nodes: spawnNodes(requestContext(context), desired) }),
    'nodes.kill': ({ nodes }, context) => system().kill(nodes, actorOf(context)),
    'nodes.remove': ({ nodes }, context) => system().remove(nodes, actorOf(context)),
    'nodes.respawn': ({ nodes }, context) => system().respawn(nodes, actorOf(context)),
    'nodes.hold-down': async ({ node, held }, context) => holdDown(requestContext(context), node, held),
    async *'nodes.logs'({ node, tailLines, follow }, signal) {
      yield* system().logs(node, { tailLines, follow, signal });
    },
    'nodes.usage': (_, signal) => followUsage(() => system().running(), signal),
  };
}

/** When a user request completes, records it in the journal and adds the client span to its trace. */
const requestRecorder =
  ({ journal, clock, latency }: Pick<PanelServices, 'journal' | 'clock' | 'latency'>): RecordRequest =>
  async (sent) => {
    const request = await sent;
    latency.note(clientPart(request, clock.nowMs()));
    const { id, kind, subject, outcome, answer, worker, replicas, tookMs, curl, code } = request;
    const entry = {
      id,
      kind,
      subject,
      outcome,
      answer: clipped(answer),
      worker,
      replicas,
      tookMs,
      curl: clipped(curl),
    };
    journal.record({ type: 'request-sent', request: code === undefined ? entry : { ...entry, code } });
    return request;
  };

const actorOf = (context: CallContext | undefined) => context?.actor ?? 'user';

/** Maximum length of a response or curl command in the journal, which should not store whole records. */
const TEXT_LENGTH_MAX = 4_000;
const clipped = (text: string) => (text.length <= TEXT_LENGTH_MAX ? text : `${text.slice(0, TEXT_LENGTH_MAX)}…`);
