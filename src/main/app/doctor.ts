/** The checks of `orrery doctor`, each with a finding and, on failure, a remedy. */
import { accessSync, constants, existsSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { availableParallelism, freemem, totalmem } from 'node:os';
import path from 'node:path';
import { toOrreryError } from '#protocol/errors.ts';
import type { Preflight } from '#contract/contract.ts';
import type { MachineCheck } from '#core/shared/doctor/findings.ts';
import { verbatim, findingMessage, type CheckId } from '#core/shared/doctor/findings.ts';
import type { ContainerEngine, EngineInfo } from '../shared/engine/engine.ts';
import { suggestSize } from '#core/shared/doctor/preflight.ts';
import { checkFaultSupport } from '../compose/tap/fault-support.ts';
import type { ClusterFiles } from '../cluster/supervisor/cluster-files.ts';
import { canBind, type PortRange } from '../cluster/supervisor/port-pool.ts';
import { passed, finding, unknown, type CheckOutcome } from '../shared/finding.ts';
import { tryNode, type TrialOptions } from '../cluster/supervisor/trial-node.ts';

const NODE_MAJOR = 24;
const GIBIBYTE = 1024 ** 3;
const DISK_BYTES_MIN = 2 * GIBIBYTE;
const MEMORY_BYTES_MIN = 1 * GIBIBYTE;
/** Timeout per check. It is longer than the one minute that engine discovery may wait for Docker to start. */
const CHECK_TIMEOUT_MS = 90_000;

export type DoctorOptions = {
  home: string;
  files: ClusterFiles;
  ports: PortRange;
  /** Ports that the panel itself has published. */
  ownPorts: readonly number[];
  /** Id of the cluster that this panel is running, if any. */
  ownCluster: string | null;
  /** Returns the engine that `--engine auto` would select. */
  engine(): Promise<ContainerEngine>;
  trial?: TrialOptions;
  /** Lists the Docker endpoints that were tried. */
  attempts(): Promise<Attempt[]>;
};
/** A Docker endpoint that was probed: its address, why it was a candidate (`because`), and the result as text. */
type Attempt = { url: string; because: string; outcome: string };

/** Starts all checks and returns them in display order. The promises never reject. */
export function startChecks(options: DoctorOptions): Promise<MachineCheck>[] {
  const engine = options.engine().catch(() => null);
  const info = engine.then(async (found) => (await found?.info().catch(() => null)) ?? null);
  const withEngine = (id: CheckId, check: (found: ContainerEngine) => Promise<CheckOutcome>) =>
    runCheck(id, async () => {
      const found = await engine;
      return found === null ? unknown(findingMessage('finding.no-engine')) : check(found);
    });
  const checks = [
    runCheck('node', nodeVersion),
    runCheck('home', () => homeWritable(options.home)),
    runCheck('disk', () => diskSpace(options.home)),
    runCheck('memory', async () => memory(await info)),
    runCheck('cores', async () => cores(await info)),
    runCheck('docker', () => docker(options)),
    runCheck('engine', async () => engineFor(await info)),
    withEngine('clock', clock),
    runCheck('cpu-limits', async () => cpuLimits(await info)),
    withEngine('image', image),
    runCheck('ports', () => ports(options)),
    withEngine('leftovers', (found) => leftovers(found, options)),
  ];
  // The `trial` check launches a test node. Run it after the checks above, or the leftovers check would count that
  // node.
  const trialCheck = Promise.all(checks).then(() => withEngine('trial', (found) => trial(found, options)));
  const faultSupportCheck = Promise.all(checks).then(() => withEngine('network-faults', checkFaultSupport));
  return [...checks, faultSupportCheck, trialCheck];
}

/** Reports the engine, image, CPUs and memory available for a first cluster, and suggests a size. Never rejects. */
export async function runPreflight(find: () => Promise<ContainerEngine>): Promise<Preflight> {
  const engine = await find().catch(() => null);
  const info = (await engine?.info().catch(() => null)) ?? null;
  const machine = { cpus: info?.cpus ?? availableParallelism(), memoryBytes: info?.memoryBytes ?? totalmem() };
  const image = (await engine?.image().catch(() => null)) ?? null;
  return { ...machine, engine: info?.title ?? null, image, offer: suggestSize(machine) };
}

async function runCheck(id: CheckId, check: () => CheckOutcome | Promise<CheckOutcome>): Promise<MachineCheck> {
  const timeout = Promise.withResolvers<CheckOutcome>();
  const timedOut = unknown(findingMessage('finding.timeout', { seconds: CHECK_TIMEOUT_MS / 1_000 }));
  const timer = setTimeout(() => timeout.resolve(timedOut), CHECK_TIMEOUT_MS);
  try {
    return { id, ...(await Promise.race([check(), timeout.promise])) };
  } catch (error) {
    return { id, ...unknown(verbatim(toOrreryError(error).message)) };
  } finally {
    clearTimeout(timer);
  }
}

function nodeVersion(): CheckOutcome {
  const ok = Number(process.versions.node.split('.')[0]) >= NODE_MAJOR;
  return finding(
    ok,
    verbatim(`Node ${process.versions.node}`),
    findingMessage('finding.node.fix', { major: NODE_MAJOR }),
  );
}

function homeWritable(home: string): CheckOutcome {
  try {
    accessSync(home, constants.R_OK | constants.W_OK | constants.X_OK);
    return passed(verbatim(home));
  } catch {
    return finding(
      false,
      findingMessage('finding.home.read-only', { folder: home }),
      findingMessage('finding.home.fix'),
    );
  }
}

async function diskSpace(home: string): Promise<CheckOutcome> {
  const { bavail, bsize } = await statfs(nearestFolder(home));
  const free = bavail * bsize;
  const fix = findingMessage('finding.disk.fix', { least: gibibytes(DISK_BYTES_MIN) });
  return finding(free >= DISK_BYTES_MIN, findingMessage('finding.free', { free: gibibytes(free) }), fix);
}

/** The folder, or its nearest existing ancestor. */
const nearestFolder = (folder: string): string =>
  existsSync(folder) || path.dirname(folder) === folder ? folder : nearestFolder(path.dirname(folder));

function memory(info: EngineInfo | null): CheckOutcome {
  // Without engine info, report unknown instead of the host's memory size: the engine may run in a much smaller virtual
  // machine.
  if (info === null) return unknown(findingMessage('finding.no-engine'));
  const total = info.memoryBytes ?? totalmem();
  const found = findingMessage('finding.memory', { total: gibibytes(total), free: gibibytes(freemem()) });
  return finding(total >= MEMORY_BYTES_MIN, found, findingMessage('finding.memory.fix'));
}

function cores(info: EngineInfo | null): CheckOutcome {
  if (info === null) return unknown(findingMessage('finding.no-engine'));
  const count = info.cpus ?? availableParallelism();
  const { workers, datanodes } = suggestSize({ cpus: count, memoryBytes: info.memoryBytes ?? totalmem() });
  return finding(count >= 2, verbatim(String(count)), findingMessage('finding.cores.fix', { workers, datanodes }));
}

/** Prefix of an `Attempt`'s `outcome` when the Docker endpoint responded. */
const RESPONDS_PREFIX = 'answers: ';

async function docker(options: DoctorOptions): Promise<CheckOutcome> {
  const attempts = await options.attempts();
  const responding = attempts.find(({ outcome }) => outcome.startsWith(RESPONDS_PREFIX));
  const describe = ({ url, because, outcome }: Attempt) => `${url} (${because}): ${outcome}`;
  if (responding) {
    const engine = responding.outcome.slice(RESPONDS_PREFIX.length);
    // If the endpoint of the user's Docker context is not the one that responded, mention that in the finding.
    const contextAttempt = attempts.find(({ because }) => because.startsWith('docker context'));
    if (contextAttempt === undefined || contextAttempt === responding) return passed(verbatim(engine));
    return passed(findingMessage('finding.docker.instead', { engine, others: describe(contextAttempt) }));
  }
  const found = attempts.map(describe).join('; ');
  // Suggest fixing permissions only if every endpoint denied access. If only some did, the user may have a rootless
  // Docker that is simply not running.
  const isRefused = attempts.length > 0 && attempts.every(({ outcome }) => /EACCES|permission denied/i.test(outcome));
  const fix = findingMessage(isRefused ? 'finding.docker.fix-rights' : 'finding.docker.fix');
  return finding(false, found === '' ? findingMessage('finding.docker.none') : verbatim(found), fix);
}

/** Reports which engine the nodes would run on. The check fails if there is no engine. */
function engineFor(info: EngineInfo | null): CheckOutcome {
  return info === null
    ? finding(false, findingMessage('finding.no-engine'), findingMessage('finding.docker.fix'))
    : passed(verbatim(info.title));
}

/** Checks the engine's clock for skew. A virtual machine's clock may lag for a while after the host has slept. */
async function clock(engine: ContainerEngine): Promise<CheckOutcome> {
  await engine.info();
  if (engine.time?.measuredAtMs === null) return unknown(findingMessage('finding.clock.unread'));
  if (engine.time?.isSkewed !== true) return passed(findingMessage('finding.clock.same'));
  const { behindMs } = engine.time;
  const seconds = Math.round(Math.abs(behindMs) / 1_000);
  const found = findingMessage(behindMs > 0 ? 'finding.clock.behind' : 'finding.clock.ahead', { seconds });
  return finding(false, found, findingMessage('finding.clock.fix'));
}

export function cpuLimits(info: EngineInfo | null): CheckOutcome {
  if (info === null) return unknown(findingMessage('finding.no-engine'));
  if (info.kind === 'process') return passed(findingMessage('finding.cpu-limits.process'));
  if (info.lacksControlGroups) return passed(findingMessage('finding.control-groups'));
  return passed(findingMessage(info.cpuQuota ? 'finding.cpu-limits.enforced' : 'finding.cpu-limits.missing'));
}

/** Launches a test node on the highest free port of the range. */
async function trial(engine: ContainerEngine, { ports: { from, to }, files, trial: options }: DoctorOptions) {
  for (let port = to; port >= from; port--) if (await canBind(port)) return tryNode(engine, port, files, options);
  return unknown(findingMessage('finding.trial.no-port'));
}

/** Reports whether the node image is present, and its size or the size to build or pull. Always passes. */
async function image(engine: ContainerEngine): Promise<CheckOutcome> {
  const state = await engine.image();
  // Null means that this engine does not use images.
  if (state === null) return passed(findingMessage('finding.image.needless'));
  const { present, bytes } = state;
  if (bytes === null) return passed(findingMessage(present ? 'finding.image.present' : 'finding.image.pulled'));
  // If the node image is missing, `bytes` is the size of the base image that must be created first. It is 0 if the base
  // image already exists.
  if (bytes === 0 && !present) return passed(findingMessage('finding.image.made'));
  const size = `${Math.ceil(bytes / 1_048_576)} MiB`;
  return passed(findingMessage(present ? 'finding.image.present-size' : 'finding.image.made-size', { size }));
}

async function ports({ ports: { from, to }, ownPorts }: DoctorOptions): Promise<CheckOutcome> {
  const all = Array.from({ length: to - from + 1 }, (_, index) => from + index);
  const free = await Promise.all(all.map((port) => canBind(port)));
  const count = free.filter(Boolean).length;
  const found = findingMessage('finding.ports', { free: count, all: all.length, from, to });
  // A cluster needs two ports, for the master and the headnode. A running cluster already has them.
  return finding(count >= 2 || ownPorts.length > 0, found, findingMessage('finding.ports.fix'));
}

/**
 * Checks for containers, networks and volumes left behind by earlier clusters of this data folder. Resources of other
 * panels do not fail the check, because they may be in use.
 */
async function leftovers(engine: ContainerEngine, { ownCluster, files }: DoctorOptions): Promise<CheckOutcome> {
  // To count other panels' resources, count all of Orrery's resources and then subtract those of this data folder.
  const ofOtherPanels = await engine.leftovers();
  const leftBehind = { nodes: 0, networks: 0, volumes: 0 };
  const clusterIds = new Set(files.all().map(({ cluster }) => cluster));
  if (ownCluster !== null) clusterIds.add(ownCluster);
  for (const cluster of clusterIds) {
    const found = await engine.leftovers(cluster);
    for (const kind of ['nodes', 'networks', 'volumes'] as const) {
      ofOtherPanels[kind] -= found[kind];
      if (cluster !== ownCluster) leftBehind[kind] += found[kind];
    }
  }
  const { nodes, networks, volumes } = leftBehind;
  // Volumes alone do not fail the check, because a named cluster keeps its volumes when it stops.
  if (nodes + networks > 0)
    return finding(false, findingMessage('finding.leftovers', leftBehind), findingMessage('finding.leftovers.fix'));
  if (ofOtherPanels.nodes + ofOtherPanels.networks + ofOtherPanels.volumes > 0) {
    const others = { nodes: ofOtherPanels.nodes, networks: ofOtherPanels.networks, volumes: ofOtherPanels.volumes };
    return passed(findingMessage('finding.leftovers.others', others));
  }
  return passed(
    volumes > 0 ? findingMessage('finding.leftovers', leftBehind) : findingMessage('finding.leftovers.none'),
  );
}

const gibibytes = (bytes: number) => `${(bytes / GIBIBYTE).toFixed(1)} GiB`;
