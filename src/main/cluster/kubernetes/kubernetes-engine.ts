/**
 * The Kubernetes adapter: runs each node as a bare pod in one namespace. Kubernetes chooses the machine, but restarts
 * nothing: that is the supervisor's decision, as on every engine.
 */
import type { V1PersistentVolumeClaim, V1Pod } from '@kubernetes/client-node';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import { containerPort, ROLES_WITH_VOLUME, type PortName } from '#protocol/roles.ts';
import type { KubernetesChoice, KubernetesTarget } from '#contract/kubernetes-schema.ts';
import { localCluster } from '#core/cluster/kubernetes/local-cluster.ts';
import { KeyedMutex, Semaphore, settleAll } from '../../shared/engine/concurrency.ts';
import type * as Port from '../../shared/engine/engine.ts';
import { checkNode, checkPort, containerName, LABEL_PREFIX, labelKeys } from '../../shared/engine/engine-names.ts';
import type { BuildWatch, FunctionImage, FunctionRecipe } from '../../shared/engine/function-image.ts';
import type { EngineTime } from '../../shared/engine/engine-time.ts';
import { ApiClient } from './api-client.ts';
import { clusterInfo } from './cluster-info.ts';
import { ClusterObjects, REMOVAL_LIMIT_MS, type Selection } from './cluster-objects.ts';
import { deliverImage } from './image-delivery.ts';
import { claimOf, podOf, secretOf, SERVED_ROLES, serviceOf, type NodeImage } from './node-objects.ts';
import { podStats, sendSignals } from './pod-exec.ts';
import { PodLogs } from './pod-logs.ts';
import { isUp, PAUSED, type Pod } from './pod-state.ts';
import { PodWatch } from './pod-watch.ts';
import { PortForwards } from './port-forwards.ts';
import { variablesOf } from './saved-choice.ts';

/** A first start may pull the image and provision a volume. */
const START_LIMIT_MS = 180_000;
/** A problem must last this long to be reported, because a pod is also unschedulable while its volume is provisioned. */
const PROBLEM_MS = 10_000;
/** How long the kubelet may take to report a change. */
const REPORT_LIMIT_MS = 30_000;
/** Each reader of usage starts a process in its pod, so a large cluster starts them a few at a time. */
const STATS_STARTS_MAX = 4;

export type KubernetesEngineOptions = {
  choice: KubernetesChoice;
  /** Returns the Docker engine that builds the image. The caller closes it. */
  docker(): Promise<Port.ContainerEngine>;
  /** The environment in which to look for the kubeconfig. */
  env?: NodeJS.ProcessEnv | undefined;
};

export class KubernetesEngine implements Port.ContainerEngine {
  readonly kind = 'kubernetes';
  readonly target: KubernetesTarget;
  readonly environment: Record<string, string>;
  readonly time: EngineTime;
  readonly launchLimitMs = START_LIMIT_MS;
  readonly #options: KubernetesEngineOptions;
  readonly #keys = labelKeys(LABEL_PREFIX);
  readonly #api: ApiClient;
  readonly #objects: ClusterObjects;
  readonly #watch: PodWatch;
  readonly #forwards: PortForwards;
  readonly #logs: PodLogs;
  readonly #mutex = new KeyedMutex();
  readonly #statsStarts = new Semaphore(STATS_STARTS_MAX);
  #image: Promise<NodeImage> | null = null;
  /** The names in the cluster of the functions' images, by their names in Docker. */
  readonly #delivered = new Map<string, string>();

  /** Sends no request. Throws `no-kubeconfig`, `unknown-context`, `context-not-named`. */
  constructor(options: KubernetesEngineOptions) {
    this.#options = options;
    this.#api = new ApiClient(options.choice, options.env);
    this.target = this.#api.target;
    this.environment = variablesOf(this.target);
    this.time = this.#api.time;
    this.#objects = new ClusterObjects(this.#api, this.#keys);
    this.#logs = new PodLogs(this.#api);
    this.#forwards = new PortForwards(this.#api, async (pod) => isUp((await this.#watch.pods()).get(pod)));
    // As on Docker, the port of an exited node refuses connections. Clients then know that nothing was sent.
    this.#watch = new PodWatch(this.#api, this.#keys, (event) => {
      if (event.type === 'exited') this.#forwards.close(event);
    });
  }

  info(): Promise<Port.EngineInfo> {
    return clusterInfo(this.#api);
  }

  async prepare(onProgress: (progress: Port.PrepareProgress) => void): Promise<string> {
    return (await this.#prepare(onProgress)).name;
  }

  #prepare(onProgress: (progress: Port.PrepareProgress) => void): Promise<NodeImage> {
    const image = this.#withDocker(async (docker) => {
      const built = await docker.prepare((progress) => progress.step !== 'ready' && onProgress(progress));
      onProgress({ step: 'copy', done: 0, total: null });
      const name = await this.#deliver(built ?? '', docker);
      onProgress({ step: 'ready', done: 1, total: 1 });
      return { name, architecture: (await docker.info()).architecture };
    });
    this.#image = image;
    // Do not cache a failure: the next launch tries again.
    image.catch(() => {
      if (this.#image === image) this.#image = null;
    });
    return image;
  }

  readonly prepareFunction = (recipe: FunctionRecipe, watch: BuildWatch): Promise<FunctionImage> =>
    this.#withDocker(async (docker) => {
      const built = await docker.prepareFunction?.(recipe, watch);
      if (built === undefined) throw new OrreryError('image-build-failed', { reason: 'it needs Docker' });
      if (built.name === null) return built;
      // Every save of a function prepares its image again.
      const name = this.#delivered.get(built.name) ?? (await this.#deliver(built.name, docker));
      this.#delivered.set(built.name, name);
      return { ...built, name };
    });

  #deliver(image: string, { environment }: Port.ContainerEngine): Promise<string> {
    const { context, closed: signal } = this.#api;
    return deliverImage({ image, context, registry: this.target.registry ?? null, environment, signal });
  }

  image(): Promise<Port.ImageState | null> {
    return this.#withDocker((docker) => docker.image());
  }

  async #withDocker<Result>(use: (docker: Port.ContainerEngine) => Promise<Result>): Promise<Result> {
    const docker = await this.#options.docker().catch((error: unknown) => {
      const reason = `Docker builds it, and is not available: ${toOrreryError(error).details['reason']}`;
      throw new OrreryError('image-build-failed', { reason });
    });
    try {
      return await use(docker);
    } finally {
      await docker.close();
    }
  }

  async createCluster(cluster: Port.ClusterRef): Promise<void> {
    await settleAll(SERVED_ROLES.map((role) => this.#objects.ensure('services', serviceOf(cluster, role, this.#keys))));
  }

  async address(node: Port.NodeRef, port: PortName): Promise<string> {
    if (!SERVED_ROLES.some((role) => role === checkPort(node, port).role))
      throw new OrreryError('bad-request', { reason: `a ${node.role} has no address before it is launched` });
    return Promise.resolve(`${containerName(node)}:${containerPort(node.role, port)}`);
  }

  /** Resolves once the container has started. A pod that cannot start yet stays, and the next launch waits for it. */
  async launch(requested: Port.NodeSpec): Promise<void> {
    const name = containerName(requested);
    const image = await (this.#image ?? this.#prepare(() => undefined));
    // This machine's proxy and its password are not for a remote cluster.
    const isWanted = ([key]: [string, string]) => localCluster(this.#api.context) !== null || !/_proxy$/i.test(key);
    const spec = { ...requested, env: Object.fromEntries(Object.entries(requested.env).filter(isWanted)) };
    const body = podOf(spec, image, this.#keys);
    await this.#mutex.run(name, async () => {
      const existing = (await this.#watch.pods()).get(name);
      if (isUp(existing) && existing?.isDeleting === false) return this.publish(spec);
      const isWaiting = existing?.node.state === 'created' && !existing.isDeleting;
      const isReused = isWaiting && existing.specHash === body.metadata.annotations[this.#keys.spec];
      if (existing !== undefined && !isReused) {
        await this.#logs.keep(existing);
        await this.#deletePods(spec);
      }
      await this.#forwards.open(spec);
      const secret = secretOf(spec, this.#keys);
      const [claim] = await Promise.all([
        ROLES_WITH_VOLUME.includes(spec.role)
          ? this.#objects.ensure<V1PersistentVolumeClaim>('persistentvolumeclaims', claimOf(spec, this.#keys))
          : null,
        secret && this.#objects.ensure('secrets', secret),
      ]);
      const { metadata } = await this.#objects.ensure<V1Pod>('pods', body);
      await this.#untilStarted(name, metadata?.uid, claim);
    });
  }

  async #untilStarted(name: string, uid: string | undefined, claim: V1PersistentVolumeClaim | null): Promise<void> {
    const watch = this.#watch;
    const endMs = performance.now() + START_LIMIT_MS;
    const isPending = (pod: Pod | undefined) => pod?.node.state === 'created';
    await watch.until((pods) => pods.get(name)?.uid === uid, REPORT_LIMIT_MS);
    let hadProblem = false;
    for (;;) {
      await watch.until((pods) => !isPending(pods.get(name)), PROBLEM_MS / 2);
      const pod = (await watch.pods()).get(name);
      if (pod === undefined) throw new OrreryError('pod-not-started', { pod: name, cause: 'it was deleted' });
      const { problem, node } = pod;
      if (!isPending(pod) && (node.startedAtMs !== null || problem === null)) return;
      if (problem !== null && (hadProblem || !isPending(pod))) {
        // Admission gives a claim the default class when it is created.
        const lacksClass = claim !== null && claim.spec?.storageClassName === undefined;
        throw lacksClass && problem.message.includes('unbound') ? new OrreryError('no-storage-class') : problem;
      }
      hadProblem = problem !== null;
      if (performance.now() > endMs)
        throw new OrreryError('pod-not-started', {
          pod: name,
          cause: `it is pending after ${START_LIMIT_MS / 1_000} s`,
        });
    }
  }

  async publish(node: Port.PublishedNode): Promise<void> {
    if (!this.#forwards.has(node)) await this.#forwards.open(node);
  }

  async kill(node: Port.NodeRef): Promise<void> {
    if (!(await this.#end(await this.#find(node), ['SIGKILL'], REPORT_LIMIT_MS)))
      throw new OrreryError('engine-failed', { reason: `${node.node} still runs after SIGKILL` });
  }

  async stop(node: Port.NodeRef, graceMs: number): Promise<void> {
    if (!(await this.#end(await this.#find(node), ['SIGTERM', 'SIGCONT'], graceMs))) await this.kill(node);
  }

  /** Uses signals, because a deleted pod leaves no exit code and no log. Resolves to whether the node ended in time. */
  async #end(pod: Pod, signals: NodeJS.Signals[], limitMs: number): Promise<boolean> {
    if (pod.node.state === 'created') await this.#deletePods(pod.node);
    if (!isUp(pod)) return true;
    const hasEnded = (pods: ReadonlyMap<string, Pod>) =>
      pods.get(pod.name)?.uid !== pod.uid || !isUp(pods.get(pod.name));
    try {
      await this.#signal(pod, signals);
    } catch (error) {
      // The command fails if the node exits before or while it runs.
      if (pod.isLost || !(await this.#watch.until(hasEnded, REPORT_LIMIT_MS))) throw error;
    }
    return this.#watch.until(hasEnded, limitMs);
  }

  /** The annotation comes first and goes last, so that a watchdog always finds a stopped process. */
  async pause(node: Port.NodeRef): Promise<void> {
    const pod = await this.#findUp(node);
    await this.#annotatePaused(pod, true);
    await this.#signal(pod, ['SIGSTOP']).catch(async (error: unknown) => {
      await this.unpause(node).catch(() => undefined);
      throw error;
    });
  }

  async unpause(node: Port.NodeRef): Promise<void> {
    const pod = await this.#findUp(node);
    await this.#signal(pod, ['SIGCONT']);
    await this.#annotatePaused(pod, false);
  }

  async #annotatePaused({ name, uid }: Pod, isPaused: boolean): Promise<void> {
    const body = { metadata: { uid, annotations: { [PAUSED]: isPaused ? 'true' : null } } };
    await this.#api.request('PATCH', `pods/${name}`, { body });
    await this.#watch.until(
      (pods) => pods.get(name)?.node.state !== (isPaused ? 'running' : 'paused'),
      REPORT_LIMIT_MS,
    );
  }

  async #signal(pod: Pod, signals: NodeJS.Signals[]): Promise<void> {
    if (pod.isLost) throw new OrreryError('engine-failed', { reason: `machine ${pod.node.machine} is not responding` });
    await sendSignals(this.#api, pod, signals);
  }

  async remove({ cluster, node }: Port.NodeRef, { keepVolume }: { keepVolume: boolean }): Promise<void> {
    await this.#mutex.run(containerName({ cluster, node }), () => this.#remove({ cluster, node }, keepVolume));
  }

  async removeCluster(cluster: string | undefined, { keepVolumes }: { keepVolumes: boolean }): Promise<void> {
    await this.#remove({ cluster }, keepVolumes);
    await settleAll([this.#objects.delete('services', { cluster }), this.#objects.delete('secrets', { cluster })]);
  }

  async #remove(selection: Selection, keepVolumes: boolean): Promise<void> {
    for (const pod of selected(await this.#watch.pods(), selection)) this.#logs.forget(pod);
    await this.#deletePods(selection);
    this.#forwards.close(selection);
    if (!keepVolumes) await this.#objects.deleteClaims(selection);
  }

  /** Waits until the pods are gone, so that no two processes ever share a volume. */
  async #deletePods(selection: Selection): Promise<void> {
    // Without a grace period, Kubernetes does not wait for the kubelet. That of a lost machine ends the pod when it is back.
    const graceOf = (pod: Pod): 0 | 1 => (pod.isLost || pod.node.state === 'exited' ? 0 : 1);
    const requested = new Map<string, number>((await this.#objects.delete('pods', selection)).map((uid) => [uid, 1]));
    const isDue = (pod: Pod): boolean => graceOf(pod) < (requested.get(pod.uid) ?? Infinity);
    for (;;) {
      const left = selected(await this.#watch.pods(), selection);
      if (left.length === 0) return;
      const due = left.filter(isDue);
      for (const pod of due) requested.set(pod.uid, graceOf(pod));
      await settleAll(due.map((pod) => this.#objects.deleteOne('pods', pod, graceOf(pod))));
      // The limit applies to each step, so that a large cluster may take longer.
      const hasChanged = (now: Pod[]): boolean => now.length < left.length || now.some(isDue);
      if (!(await this.#watch.until((pods) => hasChanged(selected(pods, selection)), REMOVAL_LIMIT_MS)))
        throw new OrreryError('engine-failed', { reason: `pod ${left[0]?.name} is still terminating` });
    }
  }

  async *logs(node: Port.NodeRef, options: Port.LogOptions): AsyncGenerator<Port.LogLine> {
    yield* this.#logs.read(await this.#find(node), options);
  }

  async *stats(node: Port.NodeRef, signal: AbortSignal): AsyncGenerator<Port.NodeStats> {
    const pod = await this.#find(node);
    if (!isUp(pod) || pod.isLost) return;
    const readings = podStats(this.#api, pod, signal);
    try {
      const first = await this.#statsStarts.run(() => readings.next());
      if (first.done !== true) yield first.value;
      yield* readings;
    } finally {
      await readings.return(undefined);
    }
  }

  async list(silentHosts = new Set<string>()): Promise<Port.EngineNode[]> {
    // A quiet watch does not show that the connection or the login is gone.
    await this.#api.request('GET', '/version');
    const pods = [...(await this.#watch.pods()).values()];
    for (const { isLost, node } of pods) if (isLost) silentHosts.add(node.machine ?? '');
    return pods
      .filter(({ isLost }) => !isLost)
      .map(({ node }) => ({ ...node, startedAtMs: node.startedAtMs && this.time.pin(node.startedAtMs) }));
  }

  async *events(signal: AbortSignal, onListening?: () => void): AsyncGenerator<Port.EngineEvent> {
    await this.#watch.pods();
    yield* this.#watch.events.listen(signal, onListening);
  }

  leftovers(cluster?: string): Promise<Port.Leftovers> {
    return this.#objects.count({ cluster });
  }

  /** Kubernetes reports only the capacity of a volume. */
  volumeBytes(): Promise<Map<string, number>> {
    return Promise.resolve(new Map());
  }

  async clean(clusters?: readonly string[]): Promise<Port.Leftovers> {
    const removed: Port.Leftovers = { nodes: 0, networks: 0, volumes: 0 };
    for (const cluster of clusters ?? [undefined]) {
      const found = await this.leftovers(cluster);
      await this.removeCluster(cluster, { keepVolumes: false });
      for (const kind of ['nodes', 'networks', 'volumes'] as const) removed[kind] += found[kind];
    }
    return removed;
  }

  close(): Promise<void> {
    this.#watch.events.end();
    this.#forwards.close();
    this.#api.close();
    return Promise.resolve();
  }

  /** Throws `unknown-node`. */
  async #find(node: Port.NodeRef): Promise<Pod> {
    const pod = (await this.#watch.pods()).get(containerName(checkNode(node)));
    if (pod === undefined) throw new OrreryError('unknown-node', { node: node.node });
    return pod;
  }

  async #findUp(node: Port.NodeRef): Promise<Pod> {
    const pod = await this.#find(node);
    if (!isUp(pod)) throw new OrreryError('engine-failed', { reason: `${node.node} is not running` });
    return pod;
  }
}

const selected = (pods: ReadonlyMap<string, Pod>, { cluster, node }: Selection): Pod[] =>
  [...pods.values()].filter(
    (pod) => pod.node.cluster === (cluster ?? pod.node.cluster) && pod.node.node === (node ?? pod.node.node),
  );
