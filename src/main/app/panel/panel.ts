/**
 * Assembles the panel (store, journal, engines, clusters) and its RPC handlers. Used by both the desktop app and
 * headless mode.
 */
import { setTimeout as delay } from 'node:timers/promises';
import manifest from '../../../../package.json' with { type: 'json' };
import { OrreryError } from '#protocol/errors.ts';
import type { Handlers, HostInfo, InputOf } from '#contract/contract.ts';
import type { MachineCheck } from '#core/shared/doctor/findings.ts';
import type { KubernetesChoice } from '#contract/kubernetes-schema.ts';
import type { ExportRequest } from '#contract/inputs.ts';
import type { ExportedFile } from '#core/cluster/export/exported-cluster.ts';
import { PLAN_TIMINGS, type PlanTimings } from '#core/cluster/reconcile/plan.ts';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { createClusterFiles, engineOf } from '../../cluster/supervisor/cluster-files.ts';
import { clusterSystem } from '../../cluster/supervisor/cluster-system.ts';
import { Clusters } from '../../cluster/supervisor/clusters.ts';
import { readCourseLog } from '../../cluster/supervisor/course-log.ts';
import { openDemoTraffic } from '../../cluster/supervisor/demo-traffic.ts';
import { startChecks, runPreflight } from '../doctor.ts';
import { createEngineWait } from '../../cluster/supervisor/engine-wait.ts';
import { homeIn, openHome, type Home } from '../../shared/home.ts';
import { nodeSettings } from '../../cluster/supervisor/node-settings.ts';
import { systemClock } from '../../shared/panel-clock.ts';
import { createPortPool, portRange } from '../../cluster/supervisor/port-pool.ts';
import { SampleHub } from '../../shared/system/samples.ts';
import { TourRecords } from '../../cluster/supervisor/tour-records.ts';
import type { ContainerEngine, Leftovers } from '../../shared/engine/engine.ts';
import { searchDocker, type FindEngineOptions } from '../find-engine.ts';
import { engineCache, engineFinder, findOptions, withEngines, type EngineFinder } from './panel-engines.ts';
import { kubernetesHandlers } from '../../cluster/kubernetes/kubernetes-handlers.ts';
import { completeChoice } from '../../cluster/kubernetes/saved-choice.ts';
import { projectSystem } from '../../compose/project/project-system.ts';
import { Projects } from '../../compose/project/projects.ts';
import { scenarioProjects } from '../../compose/project/scenario-projects.ts';
import { createLatencyService } from '../../shared/system/latency-service.ts';
import { FaultService } from '../../shared/faults/fault-service.ts';
import { createLeaseHolder } from '../../shared/faults/pause-lease.ts';
import { exportCluster } from '../../cluster/export/export-cluster.ts';
import { FunctionService } from '../../cluster/functions/function-service.ts';
import { openLoads } from './panel-loads.ts';
import type { OpenSystem } from '../../shared/system/open-system.ts';
import { panelHandlers, type PanelServices } from './panel-handlers.ts';
import { ScenarioService } from '../../shared/scenario/scenario-service.ts';
import { Journal } from '../../shared/store/journal.ts';
import { takePanelLock } from '../../shared/store/panel-lock.ts';
import { openStore } from '../../shared/store/store.ts';
import { openPanelWeather } from '../../cluster/weather/panel-weather.ts';

/** How long shutdown waits for faults to heal. */
const HEAL_WAIT_MS = 5_000;

export type PanelOptions = PanelServices['desktop'] & {
  /** The data folder (homeFolder()). */
  home: string;
  host: HostInfo['host'];
  /** How the process engine starts nodes. By default, they are child processes of Node. */
  launcher?: FindEngineOptions['launcher'];
  /** Command that starts the fault watchdog; Node by default. */
  watchdog?: readonly string[];
  /** Tests use this and the following options to inject their own engine, timings and ports. */
  findEngine?: EngineFinder;
  timings?: PlanTimings;
  /** Port range for the nodes, such as `41200-41299`. Defaults to ORRERY_PORTS. */
  ports?: string;
  /** Checks whether a port is free. The default tries to bind it. */
  isPortFree?: (port: number) => Promise<boolean>;
  /** Opens the database. By default, it runs in a worker thread. */
  openStore?: typeof openStore;
};

export type Panel = {
  handlers: Handlers;
  /**
   * Shuts down in this order: heal faults, close load runs, remove the cluster, flush the journal. The argument decides
   * what happens to the cluster's data:
   * - `exit`, or an undefined `keepAs`: the user was not asked, so any data is kept
   * (cluster/supervisor/data-retention.ts).
   * - `remove`: the volumes are deleted unless the cluster has a name.
   * - `{ keepAs }`: the volumes are kept under that name, or deleted if it is null.
   * - `leave`: everything keeps running for the next panel, including faults and a Compose project.
   *
   * Except with `leave`, an open project returns to its state before it was opened, unless `project` overrides that.
   * Rejects if the cluster could not be removed; the panel is closed regardless.
   */
  close(
    cluster?:
      | 'exit'
      | 'remove'
      | 'leave'
      | { keepAs: string | null | undefined; project?: InputOf<'projects.close'>['then'] },
  ): Promise<void>;
};

/**
 * Opens the panel on a data folder. Takes over or cleans up whatever a crashed panel left there. Throws `panel-running`
 * if another panel holds the folder, and `journal-failed` if the journal cannot be opened.
 */
export async function createPanel(options: PanelOptions): Promise<Panel> {
  const home = openHome(options.home);
  const cleanups: (() => unknown)[] = [takePanelLock(home.lock, process.pid)];
  const runCleanups = async () => {
    for (const close of cleanups.splice(0).reverse()) await close();
  };
  try {
    const { handlers, clusters, projects, quiesce } = await openServices(options, home, (close) =>
      cleanups.push(close),
    );
    return {
      handlers,
      async close(mode = 'remove') {
        try {
          if (mode === 'leave') return;
          await quiesce();
          const userChoice = typeof mode === 'string' ? undefined : mode;
          await projects.end(userChoice?.project ?? 'as-before');
          const keepAs = mode === 'remove' ? (clusters.file?.name ?? null) : userChoice?.keepAs;
          const leftovers = await clusters.end(keepAs);
          if (leftovers !== null) throw notRemoved(leftovers, clusters.silentHosts);
        } finally {
          clusters.abandon();
          await runCleanups();
        }
      },
    };
  } catch (error) {
    await runCleanups();
    throw error;
  }
}

/** Creates the panel's services. Each registers its cleanup with `onEnd`; the cleanups run in reverse order. */
async function openServices(options: PanelOptions, home: Home, onEnd: (close: () => unknown) => void) {
  const [timings, clock] = [options.timings ?? PLAN_TIMINGS, systemClock];
  const ports = createPortPool(portRange(options.ports ?? process.env['ORRERY_PORTS']), options.isPortFree);
  onEnd(() => ports.close());
  const engines = engineCache(options.findEngine ?? engineFinder(options));
  onEnd(() => engines.close());
  const { store, journal, latency, samples } = await openHistory(options, home, onEnd);
  const files = createClusterFiles(home.clusters);
  const settings = async () => nodeSettings(await store.request('settings', 'read').catch(() => ({})));
  // Wait for an unresponsive engine only after the panel has opened. Before that, the panel cannot show the user why it
  // is waiting.
  let isOpen = false;
  const engineFor: EngineFinder = (choice) =>
    isOpen ? waitFor((onWaiting) => engines.get(choice, onWaiting)) : engines.get(choice);
  const tourRecords = new TourRecords();
  const beforeLeaving = () => tourRecords.removeAll();
  const clusters = new Clusters({ engineFor, journal, files, clock, ports, samples, settings, timings, beforeLeaving });
  const waitFor = createEngineWait(clusters.progress);
  // Read the last event that the previous panel recorded. Do it before `adopt`, which records new events.
  const [last] = await journal.page(null, 1);
  const previousPanel = { snapshot: journal.snapshot(), atMs: last?.atMs ?? 0 };
  await clusters.adopt();
  const docker = () => engineFor('docker');
  const shared = { clusters, journal, samples, clock };
  const projects = new Projects({
    ...shared,
    docker,
    detachCluster: async () => {
      // Heal the cluster's faults first. Once the panel detaches from the cluster, they can be neither seen nor healed.
      if (faults.list().length > 0) await faults.heal('all').catch(() => undefined);
      return clusters.detach();
    },
    onProgress: (progress) => clusters.progress.set(progress),
  });
  onEnd(() => projects.session?.close());
  const weather = await openPanelWeather({ clusters, store });
  onEnd(() => weather.mirror.close());
  const doctor = createDoctor((cancellation) => examineWith(options, home, engineFor, clusters, cancellation));
  onEnd(() => doctor.close());
  const connect = () => localClient(handlers, 'scenario');
  const loadTests = await openLoads({ ...shared, projects, store }, connect);
  onEnd(() => loadTests.loads.close().then(() => store.request('loads', 'purge')));
  const demo = await openDemoTraffic({ ...shared, store });
  onEnd(() => demo.close());
  const system = openSystems(options, home, engineFor, { ...shared, projects });
  const { faults } = system;
  onEnd(() => faults.close());
  const scenarios = new ScenarioService(connect, scenarioProjects);
  const functions = new FunctionService({
    clusters,
    home: home.folder,
    isProjectOpen: () => projects.session !== null,
  });
  onEnd(() => functions.close());
  await projects.takeOver(previousPanel);
  isOpen = true;
  const services = { ...shared, ...system, ...loadTests, projects, store, docker, weather, latency, scenarios };
  const handlers: Handlers = panelHandlers({
    ...services,
    exportFiles: (request) => exportCluster(request, { docker, running: clusters.file, settings }),
    host: { host: options.host, version: manifest.version, platform: process.platform, dataFolder: home.folder },
    desktop: options,
    functions,
    demo,
    tourRecords,
    doctor: doctor.examine,
    kubernetes: kubernetesHandlers(home.folder, () => Array.fromAsync(runKubernetesDoctor(home.folder, {}))),
    preflight: () => runPreflight(() => engineFor('auto')),
  });
  return { clusters, projects, handlers, quiesce: () => stopActivity({ ...services, functions }) };
}

/** Opens the database, and the services that record into it. */
async function openHistory(options: PanelOptions, home: Home, onEnd: (close: () => unknown) => void) {
  const store = await (options.openStore ?? openStore)({ file: home.journal, nowMs: Date.now() });
  onEnd(() => store.close());
  const journal = new Journal(store, Date.now);
  onEnd(() => journal.close());
  const latency = createLatencyService(store);
  onEnd(() => latency.close());
  const samples = new SampleHub((push) => latency.take(push));
  return { store, journal, latency, samples };
}

/** Stops all activity before shutdown. */
async function stopActivity(
  services: Pick<PanelServices, 'sweeps' | 'scenarios' | 'functions' | 'faults' | 'loads'>,
): Promise<void> {
  const { sweeps, scenarios, functions, faults, loads } = services;
  await sweeps.close();
  await scenarios.close();
  await functions.close();
  // Ignore failures: a fault that cannot be healed ends with the cluster, or at the latest when its lease expires.
  if (faults.list().length > 0) await Promise.race([faults.heal('all'), delay(HEAL_WAIT_MS)]).catch(() => undefined);
  await loads.close();
}

/** Creates the fault services, and `system`, which returns the open project or else the built-in cluster. */
function openSystems(
  options: PanelOptions,
  home: Home,
  engineFor: EngineFinder,
  { projects, ...shared }: Pick<PanelServices, 'clusters' | 'journal' | 'samples' | 'clock' | 'projects'>,
) {
  const environmentOf = async (kind: ContainerEngine['kind']) => {
    const { file } = shared.clusters;
    return (await engineFor(file?.engine === kind ? engineOf(file) : kind)).environment ?? {};
  };
  const leases = createLeaseHolder(home.folder, options.watchdog, environmentOf);
  const services = { ...shared, home: home.folder, leases };
  const system = (): OpenSystem =>
    projects.session === null ? clusterSystem(shared.clusters, services) : projectSystem(projects.session, services);
  return { system, leases, faults: new FaultService({ ...services, system }) };
}

/**
 * Runs the checks of `orrery doctor`; concurrent callers share one run. `close` cancels the run and waits until the
 * temporary node that it started is removed, so call `close` before closing the engine.
 */
function createDoctor(run: (cancellation: AbortSignal) => Promise<MachineCheck>[]) {
  const cancellation = new AbortController();
  let currentRun: { checks: Promise<MachineCheck>[]; done: Promise<unknown> } | null = null;
  const start = () => {
    const checks = run(cancellation.signal);
    return { checks, done: Promise.all(checks).finally(() => (currentRun = null)) };
  };
  async function* examine(): AsyncGenerator<MachineCheck> {
    currentRun ??= start();
    yield* currentRun.checks;
  }
  const close = async () => {
    cancellation.abort();
    await currentRun?.done;
  };
  return { examine, close };
}

/** Runs the checks of `orrery doctor` without a running panel. */
export async function* runDoctor(home: string): AsyncGenerator<MachineCheck> {
  const engines = engineCache(engineFinder({ home }));
  try {
    // Create the data folder, as a normal start would. Ignore a failure, because the `home` check reports it.
    openHome(home);
  } catch {}
  try {
    yield* examineWith({ home, host: 'web' }, homeIn(home), engines.get, null);
  } finally {
    await engines.close();
  }
}

/** Runs the checks of `orrery doctor --engine kubernetes`. Needs no running panel. */
export async function* runKubernetesDoctor(home: string, choice: KubernetesChoice): AsyncGenerator<MachineCheck> {
  const { checkKubernetes } = await import('../../cluster/kubernetes/kubernetes-checks.ts');
  const engines = engineCache(engineFinder({ home }));
  const files = createClusterFiles(openHome(home).clusters);
  try {
    yield* checkKubernetes({ choice: completeChoice(choice, home), engineFor: engines.get, files });
  } finally {
    await engines.close();
  }
}

/** Exports a new cluster without a running panel. Rejects with `engine-unavailable` if Docker is not available. */
export const exportNewCluster = (home: string, request: ExportRequest): Promise<ExportedFile[]> =>
  withEngines(home, (engineFor) =>
    exportCluster(request, {
      docker: () => engineFor('docker'),
      running: null,
      settings: async () => nodeSettings({}),
    }),
  );

/**
 * Reads the log of what students' programs sent to the most recent cluster in this data folder. Needs no running panel.
 * Rejects with `journal-failed`.
 */
export async function* readOldCourseLog(folder: string): AsyncGenerator<string> {
  const store = await openStore({ file: openHome(folder).journal, nowMs: Date.now() });
  try {
    yield* readCourseLog(new Journal(store, Date.now));
  } finally {
    await store.close();
  }
}

function notRemoved({ nodes, networks, volumes }: Leftovers, silentHosts: readonly string[]): OrreryError {
  if (silentHosts.length > 0) {
    const reason = 'what the cluster has there is removed by the first start after it is back';
    return new OrreryError('host-unavailable', { host: silentHosts.join(', '), reason });
  }
  const reason = `${nodes} nodes, ${networks} networks and ${volumes} volumes could not be removed; the next start tries again`;
  return new OrreryError('engine-failed', { reason });
}

/** Starts the checks of `orrery doctor`. `clusters` is null if no panel is running. */
function examineWith(
  options: PanelOptions,
  home: Home,
  engineFor: EngineFinder,
  clusters: Clusters | null,
  cancellation?: AbortSignal,
) {
  const own = clusters?.file ?? null;
  return startChecks({
    home: home.folder,
    files: createClusterFiles(home.clusters),
    ports: portRange(options.ports ?? process.env['ORRERY_PORTS']),
    ownPorts: own === null ? [] : Object.values(own.ports),
    ownCluster: own?.cluster ?? null,
    engine: () => engineFor('auto'),
    trial: { ending: cancellation },
    attempts: async () => {
      const { engine, attempts } = await searchDocker(findOptions(options));
      await engine?.close();
      return attempts;
    },
  });
}
