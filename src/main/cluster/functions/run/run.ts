/** One run of a function over its inputs, from reading them to the last result. */
import { hash, randomUUID } from 'node:crypto';
import { open } from 'node:fs/promises';
import path from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { toOrreryError } from '#protocol/errors.ts';
import { chunkKind } from '#protocol/functions.ts';
import { hasEnded, type RunRequest, type RunResult, type RunState } from '#contract/function-schema.ts';
import { Latest } from '../../../shared/latest.ts';
import { readFunctionFolder, type CodeFile, type RunFiles } from '../code/function-folder.ts';
import type { FunctionSource } from '../code/function-source.ts';
import type { FunctionVersion, VersionInput } from '../code/function-version.ts';
import type { Deployment } from '../deployment.ts';
import type { TunnelHandler } from '../pool/tunnel-server.ts';
import { refusal } from '../refusal.ts';
import { ChunkFeeder } from './chunk-feeder.ts';
import { readInputs, stampOf } from './inputs.ts';
import { OutputFolder } from './output-folder.ts';
import { ResultStore } from '../../../shared/store/result-store.ts';
import { RunBatch } from './run-batch.ts';

/** What a run needs from the cluster. */
export type RunPlace = {
  /** The folder for the stores of results. */
  folder: string;
  onChange(): void;
  prepare(input: VersionInput, onLine: (line: string) => void, signal: AbortSignal): Promise<FunctionVersion>;
  /** Calls `use` once a worker has loaded the version. `pending` is the number of inputs to run. */
  withWorkers(
    needed: VersionInput & { version: FunctionVersion; used: RunFiles; pending: number; signal: AbortSignal },
    use: (deployment: Deployment) => Promise<void>,
  ): Promise<void>;
};

export class Run {
  readonly id = randomUUID();
  readonly states: Latest<RunState>;
  readonly request: RunRequest;
  readonly #source: FunctionSource;
  readonly #place: RunPlace;
  readonly #state: RunState;
  readonly #store: ResultStore;
  readonly #outputs: OutputFolder | null;
  readonly #stopping = new AbortController();
  readonly #startMs = performance.now();
  /** Every input up to the position `complete` has its result, and none after `sent` has run. */
  #reached = { complete: 0, sent: 0 };

  constructor(source: FunctionSource, request: RunRequest, place: RunPlace) {
    const key = hash('sha256', source.path).slice(0, 16);
    this.#source = source;
    this.request = request;
    this.#store = new ResultStore(path.join(place.folder, `${key}.sqlite`));
    this.#outputs = request.files === undefined ? null : new OutputFolder(request.files, key, this.#store);
    this.#state = initialState(this.id, source.path);
    this.states = new Latest({ ...this.#state });
    this.#place = place;
    void this.#execute(request, place).catch((error: unknown) => this.#end(error));
  }

  get hasEnded(): boolean {
    return hasEnded(this.states.value);
  }

  /** Whether it is in progress, or a command still reads its results. */
  get isBusy(): boolean {
    return !this.hasEnded || this.#state.isAttached;
  }

  /** Streams the state to a command. The run stops when that goes away. */
  async *attach(signal: AbortSignal): AsyncGenerator<RunState> {
    this.#publish({ isAttached: true });
    try {
      yield* this.states.follow(signal);
    } finally {
      this.#publish({ isAttached: false });
      this.#stopping.abort();
    }
  }

  /** Resolves once the run has ended. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    for await (const state of this.states.follow(new AbortController().signal)) if (hasEnded(state)) return;
  }

  async lines(after: number, signal: AbortSignal): Promise<{ text: string; after: number } | null> {
    for await (const state of this.states.follow(signal)) {
      const lines = this.#store.lines(after, this.#reached.complete);
      if (lines.length > 0) return { text: lines.join(''), after: after + lines.length };
      if (hasEnded(state)) break;
    }
    return null;
  }

  results(which: 'failed' | 'latest', limit: number): RunResult[] {
    return this.#store.results(which, limit, Math.max(this.#reached.sent, this.#reached.complete));
  }

  /** Call it only after the end. */
  close(): void {
    this.#store.close();
  }

  #publish(change: Partial<RunState> = {}): void {
    if (!this.hasEnded) this.#state.tookMs = performance.now() - this.#startMs;
    Object.assign(this.#state, change);
    this.states.set({ ...this.#state, moved: { ...this.#state.moved } });
    this.#place.onChange();
  }

  async #end(error: unknown): Promise<void> {
    if (this.hasEnded) return;
    await this.#outputs?.close();
    if (error === null) this.#publish({ phase: 'done', leftMs: null });
    else if (this.#stopping.signal.aborted) this.#publish({ phase: 'stopped', leftMs: null });
    else this.#publish({ phase: 'failed', leftMs: null, error: toOrreryError(error, 'Orrery').toBody() });
  }

  async #execute(request: RunRequest, place: RunPlace): Promise<void> {
    const { signal } = this.#stopping;
    const [source, store, state] = [this.#source, this.#store, this.#state];
    const used = filesUsedBy(request, store.notes.outputs);
    const { files, redirected } = await readFunctionFolder(source, used);
    for await (const inputs of readInputs(request.inputs, (rows) => (state.skippedRows = rows))) {
      store.addInputs(inputs);
      await nextTurn(undefined, { signal });
    }
    if (store.total === 0) throw refusal('There are no inputs');
    await this.#outputs?.open();
    this.#publish({ phase: 'preparing', total: store.total });
    const version = await place.prepare({ source, files, request }, (step) => this.#publish({ step }), signal);
    await this.#keepEarlier(request, files, version);
    store.notes.outputs = [...new Set([...used.outputs, ...redirected])];
    store.saveNotes();
    const pending = state.total - state.kept - state.failed;
    if (pending === 0) {
      this.#reached = { complete: state.total, sent: state.total };
      return this.#end(null);
    }
    this.#publish({ phase: 'loading', step: null, isIsolated: version.image !== null });
    const needed = {
      source,
      files,
      request,
      version,
      used: { ...used, outputs: store.notes.outputs },
      pending,
      signal,
    };
    // The run ends before its workers are released, which the user need not wait for.
    const use = (deployment: Deployment) =>
      this.#feed(request, version, deployment).then(
        () => this.#end(null),
        (error: unknown) => this.#end(error),
      );
    return place.withWorkers(needed, use);
  }

  async #keepEarlier({ keep }: RunRequest, files: readonly CodeFile[], { identity }: FunctionVersion): Promise<void> {
    const [store, outputs] = [this.#store, this.#outputs];
    const steps = [
      store.matchEarlier(keep, identity),
      outputs === null ? [] : store.checkKeptFiles(outputs.keep.bind(outputs)),
    ];
    for (const pages of steps) for (const _ of pages) await nextTurn(undefined, { signal: this.#stopping.signal });
    const { kept, failed, outdated } = store.countEarlier(identity);
    const [before, now] = [store.notes.files, Object.fromEntries(files.map((file) => [file.path, file.hash]))];
    const changed = Object.keys({ ...before, ...now }).filter((name) => before[name] !== now[name]);
    store.notes.files = now;
    Object.assign(this.#state, { kept, failed, changed: keep === 'current' && outdated > 0 ? changed : [] });
  }

  async #feed(
    { inputs, timeoutMs }: RunRequest,
    version: FunctionVersion,
    { session, pool }: Deployment,
  ): Promise<void> {
    const over = new AbortController();
    const signal = AbortSignal.any([this.#stopping.signal, session.pools.signal, over.signal]);
    const folder = 'paths' in inputs ? (inputs.folder ?? '.') : null;
    const feeder = new ChunkFeeder({
      batch: new RunBatch(this.id, () => session.control('master'), signal),
      store: this.#store,
      outputs: this.#outputs,
      kind: chunkKind(pool.name, version.id),
      code: version.identity,
      settings: {
        run: this.id,
        arePaths: folder !== null,
        keepsFiles: this.#outputs !== null,
        timeoutMs: timeoutMs ?? null,
      },
      workers() {
        if (pool.failure !== null && pool.workers.length === 0) throw pool.failure;
        return pool.workers.length;
      },
      state: this.#state,
      onProgress: (complete, sent) => {
        this.#reached = { complete, sent };
        this.#publish({ phase: 'running' });
      },
    });
    session.pools.runs.set(this.id, this.#fileServer(folder));
    try {
      await feeder.run(signal);
    } finally {
      over.abort();
      session.pools.runs.delete(this.id);
    }
  }

  /** Workers can read the input files by their positions, and stage output files. They cannot name any path. */
  #fileServer(folder: string | null): TunnelHandler {
    return async ([subject, position], request) => {
      if (subject === 'outputs' && this.#outputs !== null) return this.#outputs.stage(request);
      const input = this.#store.inputAt(Number(position));
      if (folder === null || input === undefined) throw new Error('the run has no such file');
      const file = await open(path.resolve(folder, String(JSON.parse(input.json))));
      const stats = await file.stat({ bigint: true });
      if (stampOf(stats) === input.stamp) return { file, size: Number(stats.size) };
      await file.close();
      throw new Error('The file has changed since the run started.');
    };
  }
}

function filesUsedBy({ inputs, out, files, redirects }: RunRequest, earlierOutputs: readonly string[]): RunFiles {
  const given =
    'paths' in inputs ? inputs.paths.map((file) => path.resolve(inputs.folder ?? '.', file)) : [inputs.file];
  return { inputs: given, outputs: [...earlierOutputs, out, files].filter((file) => file !== undefined), redirects };
}

function initialState(run: string, functionPath: string): RunState {
  return {
    run,
    path: functionPath,
    isAttached: false,
    phase: 'reading',
    step: null,
    total: 0,
    done: 0,
    failed: 0,
    kept: 0,
    tookMs: 0,
    leftMs: null,
    workers: 0,
    moved: {},
    changed: [],
    skippedRows: 0,
    hasDiscardedFiles: false,
    isIsolated: true,
    error: null,
  };
}
