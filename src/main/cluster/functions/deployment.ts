/** A function on the running cluster. It stays while it is served or has a run. */
import { availableParallelism } from 'node:os';
import type { AutoscalerSnapshot } from '#protocol/autoscaler.ts';
import { toOrreryError } from '#protocol/errors.ts';
import type { FunctionRequest, LoadedFunction, PoolSize } from '#contract/function-schema.ts';
import { postJson } from '../../shared/system/node-http.ts';
import type { ClusterSession } from '../supervisor/session.ts';
import type { RunFiles } from './code/function-folder.ts';
import type { FunctionVersion, VersionInput } from './code/function-version.ts';
import { watchSaves } from './code/save-watcher.ts';
import type { Pool } from './pool/pool.ts';

/** The default size of a pool is the number of cores, up to this. */
const WORKERS_DEFAULT_MAX = 16;

/** `used` are the files that were left out of the function. */
export type Code = VersionInput & { version: FunctionVersion; used: RunFiles };

export class Deployment {
  readonly session: ClusterSession;
  readonly pool: Pool;
  /** The latest code, which may not have loaded. */
  code: Code;
  /** Why the latest save does not load. */
  error: string | null = null;
  #hasLoaded = false;
  /** Set while the function is served. */
  #saves: { request: FunctionRequest; onSaved(): void; stop(): void } | null = null;
  /** What the autoscaler did before it was given this pool. */
  #autoscalerBefore: AutoscalerSnapshot['settings'] | null = null;

  constructor(session: ClusterSession, code: Code) {
    this.session = session;
    this.code = code;
    this.pool = session.pools.add(code.version);
    session.pools.signal.addEventListener('abort', () => this.stopServing());
  }

  get isServed(): boolean {
    return this.#saves !== null;
  }

  /** The settings with which it is served; null if it is not. */
  get servedAs(): FunctionRequest | null {
    return this.#saves?.request ?? null;
  }

  get size(): PoolSize {
    const settings = this.session.isScaled(this.pool.name) ? this.session.autoscaler?.settings : undefined;
    const count = Math.max(1, this.pool.workers.filter((node) => !this.pool.isExtra(node)).length);
    return { min: settings?.minimum ?? count, max: settings?.maximum ?? count };
  }

  get view(): LoadedFunction {
    const { name, isReplacing, failure, version } = this.pool;
    const phase = this.#hasLoaded ? (isReplacing ? 'replacing' : 'ready') : 'loading';
    const error = this.error ?? (failure && String(failure.details['reason']));
    return { name, path: this.code.source.path, phase, error, isIsolated: version.image !== null };
  }

  /**
   * Resolves once a worker has loaded `code`, and the master takes its tasks. Without a size in the request, a new pool
   * gets a worker for each core, but at most `useful` workers. Rejects with `function-failed`.
   */
  async load(code: Code, useful = Infinity): Promise<void> {
    this.code = code;
    if (this.#saves !== null) this.serve(this.#saves.request, this.#saves.onSaved);
    const { workers: size } = code.request;
    if (size !== undefined) this.pool.resize(size.min);
    else if (this.pool.workers.length === 0) this.pool.resize(await this.#defaultSize(useful));
    try {
      await Promise.all([this.pool.update(code.version), this.session.pools.announce()]);
    } catch (error) {
      this.report(error);
      throw error;
    }
    if (this.code === code) this.error = null;
    this.#hasLoaded = true;
    if (size !== undefined) await this.#scale(size);
  }

  report(error: unknown): void {
    const { details, message } = toOrreryError(error);
    this.error = String(details['reason'] ?? message);
  }

  serve(request: FunctionRequest, onSaved: () => void): void {
    this.stopServing();
    if (this.session.pools.signal.aborted) return;
    this.#saves = { request, onSaved, stop: watchSaves(this.code.source, this.code.files, onSaved) };
  }

  stopServing(): void {
    this.#saves?.stop();
    this.#saves = null;
  }

  async remove(): Promise<void> {
    this.stopServing();
    await this.#scale({ min: 1, max: 1 }).catch(() => undefined);
    await this.session.pools.remove(this.pool);
  }

  async #defaultSize(useful: number): Promise<number> {
    const cores = useful === 1 ? 1 : (await this.session.engine.info()).cpus || availableParallelism();
    return Math.min(cores, useful, WORKERS_DEFAULT_MAX);
  }

  /** Gives the pool to the autoscaler for a range, and takes it back for a fixed size. */
  async #scale({ min, max }: PoolSize): Promise<void> {
    const set = (change: object) =>
      postJson<AutoscalerSnapshot>(this.session.control('master'), '/control/autoscaler', change);
    if (min < max) {
      this.#autoscalerBefore ??= (await set({})).settings;
      this.session.autoscaler = await set({ enabled: true, function: this.pool.name, minimum: min, maximum: max });
    } else if (this.session.isScaled(this.pool.name)) {
      const before = this.#autoscalerBefore;
      const wasElsewhere = before !== null && before.function === undefined;
      this.#autoscalerBefore = null;
      this.session.autoscaler = await set(wasElsewhere ? { ...before, function: null } : { enabled: false });
    }
  }
}
