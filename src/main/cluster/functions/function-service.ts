/** Loads users' functions onto the cluster, and starts their runs. */
import { once } from 'node:events';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { OrreryError } from '#protocol/errors.ts';
import { clusterOptions, type HandlersOf } from '#contract/contract.ts';
import type {
  FunctionRequest,
  FunctionsState,
  LoadedFunction,
  PoolSize,
  RunRequest,
} from '#contract/function-schema.ts';
import { KeyedMutex } from '../../shared/engine/concurrency.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { Latest } from '../../shared/latest.ts';
import type { Clusters } from '../supervisor/clusters.ts';
import type { ClusterSession } from '../supervisor/session.ts';
import { callFunction } from './call-function.ts';
import { readFunctionFolder, type RunFiles } from './code/function-folder.ts';
import { locateFunction, type FunctionSource } from './code/function-source.ts';
import { prepareVersion, type FunctionVersion, type VersionInput } from './code/function-version.ts';
import { Deployment, type Code } from './deployment.ts';
import { storeDropped } from './dropped-files.ts';
import { refusal } from './refusal.ts';
import { Run, type RunPlace } from './run/run.ts';

/** Runs that have ended stay readable, and hold their store open, until there are more than this. */
const RUNS_KEPT = 10;

export type FunctionServiceOptions = { clusters: Clusters; home: string; isProjectOpen(): boolean };

export class FunctionService {
  readonly #options: FunctionServiceOptions;
  readonly #states = new Latest<FunctionsState>({ functions: [], runs: [] });
  /** Both by the function's path. A function has one run at a time. */
  readonly #deployments = new Map<string, Deployment>();
  readonly #runs = new Map<string, Run>();
  readonly #mutex = new KeyedMutex();
  readonly #closing = new AbortController();
  /** The cluster that a run has started, and that stops when the last function leaves it. */
  #ownCluster: ClusterSession | null = null;

  constructor(options: FunctionServiceOptions) {
    this.#options = options;
  }

  readonly handlers: HandlersOf<'functions' | 'runs'> = {
    'functions.load': async (request) => this.#serve(locateFunction(request.path), request),
    'functions.unload': async ({ name }) => {
      const deployment = [...this.#deployments.values()].find(({ pool }) => pool.name === name);
      deployment?.stopServing();
      if (deployment !== undefined) await this.#release(deployment);
      return null;
    },
    'functions.call': async (call) => callFunction(this.#options.clusters.session.endpoints.master, call),
    'functions.follow': (_, signal) => this.#states.follow(signal),
    'functions.upload': (part) => storeDropped(path.join(this.#options.home, 'functions', 'dropped'), part),
    'runs.start': async (request) => this.#start(request),
    'runs.repeat': async ({ run, keep }) => this.#start({ ...this.#run(run).request, keep }),
    'runs.attach': ({ run }, signal) => this.#run(run).attach(signal),
    'runs.stop': async ({ run }) =>
      this.#run(run)
        .stop()
        .then(() => null),
    'runs.lines': async ({ run, after }, context) =>
      this.#run(run).lines(after, context?.signal ?? this.#closing.signal),
    'runs.results': async ({ run, which, limit }) => this.#run(run).results(which, limit),
  };

  async close(): Promise<void> {
    this.#closing.abort();
    for (const deployment of this.#deployments.values()) deployment.stopServing();
    const runs = [...this.#runs.values()];
    this.#runs.clear();
    await Promise.all(runs.map((run) => run.stop().then(() => run.close())));
  }

  #run(id: string): Run {
    const run = [...this.#runs.values()].find((candidate) => candidate.id === id);
    if (run === undefined) throw new OrreryError('not-found', { what: 'The run' });
    return run;
  }

  #publish(): void {
    const served = [...this.#deployments.values()].filter(({ isServed }) => isServed);
    const state = {
      functions: served.map(({ view }) => view),
      runs: [...this.#runs.values()].map(({ states }) => states.value),
    };
    if (!isDeepStrictEqual(state, this.#states.value)) this.#states.set(state);
  }

  /** A failure of a function that is not served yet leaves nothing behind. */
  async #serve(source: FunctionSource, request: FunctionRequest): Promise<LoadedFunction> {
    await this.#options.clusters.settled();
    const { session } = this.#options.clusters;
    const earlier = this.#deployments.get(source.path);
    const used: RunFiles = earlier?.code.used ?? { inputs: [], outputs: [], redirects: request.redirects };
    const code = earlier?.pool.hasRun === true ? earlier.code : await this.#read(source, request, used, session.engine);
    const deployment = this.#deploy(session, code);
    const wasServed = deployment.isServed;
    deployment.serve(request, () => void this.#reload(deployment).catch(() => undefined));
    this.#publish();
    try {
      if (!deployment.pool.hasRun) await deployment.load(code);
      return deployment.view;
    } catch (error) {
      if (!wasServed) deployment.stopServing();
      await this.#release(deployment);
      throw error;
    } finally {
      this.#publish();
    }
  }

  /** A run keeps its version, so a save takes effect after it. Never rejects. */
  async #reload(deployment: Deployment, workers?: PoolSize): Promise<void> {
    const { source, used } = deployment.code;
    const isWanted = (): boolean => deployment.isServed && !deployment.pool.hasRun;
    try {
      // Saves are read in order. They load without the lock, so that a later one can replace one that hangs.
      const code = await this.#mutex.run(source.path, async () => {
        const request = isWanted() ? deployment.servedAs : null;
        return request && this.#read(source, { ...request, workers }, used, deployment.session.engine);
      });
      if (code !== null && isWanted()) await deployment.load(code);
    } catch (error) {
      deployment.report(error);
    }
    this.#publish();
  }

  async #read(
    source: FunctionSource,
    request: FunctionRequest,
    used: RunFiles,
    engine: ContainerEngine,
  ): Promise<Code> {
    const { files } = await readFunctionFolder(source, used);
    const input = { source, files, request };
    return { ...input, used, version: await this.#prepare(input, engine, () => undefined, this.#closing.signal) };
  }

  #prepare(
    input: VersionInput,
    engine: ContainerEngine,
    onLine: (line: string) => void,
    signal: AbortSignal,
  ): Promise<FunctionVersion> {
    const cache = path.join(this.#options.home, 'cache', 'dependencies');
    return prepareVersion(input, engine, { file: input.source.file, cache, onLine, signal });
  }

  #deploy(session: ClusterSession, code: Code): Deployment {
    session.pools.signal.throwIfAborted();
    const existing = this.#deployments.get(code.source.path);
    if (existing !== undefined) return existing;
    const deployment = new Deployment(session, code);
    this.#deployments.set(code.source.path, deployment);
    session.pools.signal.addEventListener('abort', () => this.#forget(deployment));
    session.pools.onChange = () => this.#publish();
    return deployment;
  }

  #forget(deployment: Deployment): void {
    const { path: key } = deployment.code.source;
    if (this.#deployments.get(key) === deployment) this.#deployments.delete(key);
    this.#publish();
  }

  /** Removes a function that is neither served nor running. */
  async #release(deployment: Deployment): Promise<void> {
    if (deployment.isServed || deployment.pool.hasRun) return this.#publish();
    const { session } = deployment;
    this.#forget(deployment);
    const hasStopped = await this.#mutex.run('', async () => {
      if (session !== this.#ownCluster || this.#deployments.size > 0 || session.pools.signal.aborted) return false;
      await this.#options.clusters.stop(undefined).catch(() => undefined);
      return true;
    });
    if (!hasStopped) await deployment.remove();
  }

  #start(given: RunRequest): { run: string } {
    const source = locateFunction(given.path);
    // A run shares the workers of a function that is served.
    const served = this.#deployments.get(source.path)?.servedAs;
    const request: RunRequest = {
      ...given,
      image: given.image ?? served?.image,
      memoryMiB: given.memoryMiB ?? served?.memoryMiB,
      redirects: [...given.redirects, ...(served?.redirects ?? [])],
    };
    if (this.#options.isProjectOpen()) throw new OrreryError('project-open');
    if (this.#runs.get(source.path)?.isBusy === true) throw refusal(`${source.file} is already running`);
    for (const [key, run] of this.#runs) {
      if (run.isBusy || (key !== source.path && this.#runs.size < RUNS_KEPT)) continue;
      run.close();
      this.#runs.delete(key);
    }
    const run = new Run(source, request, this.#placeFor(request));
    this.#runs.set(source.path, run);
    this.#publish();
    return { run: run.id };
  }

  #placeFor({ engine, kubernetes }: RunRequest): RunPlace {
    const { clusters, home } = this.#options;
    const options = clusterOptions.parse({ engine, kubernetes, workers: 0, datanodes: 0, disposable: 'always' });
    const running = async (): Promise<ClusterSession | null> => {
      const session = await clusters.settled();
      const kind = session?.engine.kind;
      if (kind !== undefined && engine !== 'auto' && engine !== kind)
        throw refusal(`A cluster is already running on ${kind}`);
      return session;
    };
    const deploy = (code: Code): Promise<Deployment> =>
      this.#mutex.run('', async () => {
        if ((await running()) === null) {
          await clusters.start({ ...options, isMasterOnly: true }, 'user');
          this.#ownCluster = clusters.session;
        }
        const deployment = this.#deploy(clusters.session, code);
        deployment.pool.hasRun = true;
        return deployment;
      });
    return {
      folder: path.join(home, 'functions'),
      onChange: () => this.#publish(),
      prepare: async (input, onLine, signal) =>
        unlessAborted(
          this.#prepare(input, (await running())?.engine ?? (await clusters.engineFor(options)), onLine, signal),
          signal,
        ),
      withWorkers: async ({ pending, signal, ...code }, use) => {
        const deployment = await deploy(code);
        const sizeBefore = code.request.workers && deployment.size;
        try {
          await unlessAborted(deployment.load(code, pending), signal);
          await use(deployment);
        } finally {
          deployment.pool.hasRun = false;
          // The run has ended, and a cluster that stops meanwhile takes the workers with it.
          this.#afterRun(deployment, sizeBefore).catch(() => undefined);
        }
      },
    };
  }

  /** `sizeBefore` is set if the run has resized the pool. */
  async #afterRun(deployment: Deployment, sizeBefore?: PoolSize): Promise<void> {
    if (this.#closing.signal.aborted) return;
    if (deployment.isServed)
      await Promise.allSettled([deployment.session.pools.announce(), this.#reload(deployment, sizeBefore)]);
    else await this.#release(deployment);
  }
}

/** Stops waiting for work that cannot be cancelled, such as a pull. */
function unlessAborted<Result>(work: Promise<Result>, signal: AbortSignal): Promise<Result> {
  const aborted = signal.aborted ? Promise.resolve() : once(signal, 'abort');
  return Promise.race([work, aborted.then(() => Promise.reject(signal.reason))]);
}
