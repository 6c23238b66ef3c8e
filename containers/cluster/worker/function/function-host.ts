/** Runs the tasks of a worker's function: single calls, and chunks of a run. */
import path from 'node:path';
import { messageOf } from '../../../shared/protocol/errors.ts';
import {
  CHUNK_BUDGET_MS,
  CHUNK_LENGTH,
  chunkKind,
  INPUT_ATTEMPTS,
  type Chunk,
  type ChunkResult,
  type FunctionLaunch,
  type InputOutcome,
  type LoadReport,
} from '../../../shared/protocol/functions.ts';
import type { RoleContext } from '../../kit/role-main.ts';
import type { TaskOutcome } from '../../protocol/compute-messages.ts';
import { PanelClient, textOf } from './panel-client.ts';
import { failure, Runner } from './runner.ts';
import { Workspace } from './workspace.ts';

/** A cancelled task may run this much longer, because loading the function again can take longer still. */
const CANCEL_GRACE_MS = 1_000;
const LOGGED_INPUT_LENGTH = 100;
const LOGGED_LINE_LENGTH = 4_000;

/** `labels` name the inputs in the log. */
type Calls = { inputs: string[]; labels: string[]; timeoutMs: number | null; signal: AbortSignal };

export class FunctionHost {
  readonly kinds: string[];
  readonly #context: RoleContext;
  readonly #launch: FunctionLaunch;
  readonly #workspace: Workspace;
  #runner: Runner | null = null;
  /** The previous task, which may still be ending although it was cancelled. */
  #previous: Promise<unknown> = Promise.resolve();

  /** Loads the function, and reports that to the panel. Null if it does not load, or the panel no longer wants it. */
  static async open(context: RoleContext, launch: FunctionLaunch): Promise<FunctionHost | null> {
    const { ORRERY_SECRET: secret, ORRERY_DATA: data, ORRERY_NODE: node } = context.config;
    const panel = new PanelClient(launch.relay, secret);
    const report: LoadReport = { node, version: launch.version, error: null };
    let host: FunctionHost | null = null;
    try {
      const workspace = await Workspace.open(launch.scratch ?? path.join(data, 'scratch'), launch, panel);
      host = new FunctionHost(context, launch, workspace);
      await host.#liveRunner();
    } catch (error) {
      report.error = messageOf(error);
      context.logMessage('error', `${launch.file} does not load`, { error: report.error });
    }
    const [body, signal] = [() => JSON.stringify(report), new AbortController().signal];
    const verdict = await panel.request({ method: 'POST', path: '/loaded', body, read: textOf, signal });
    return verdict === 'true' ? host : null;
  }

  private constructor(context: RoleContext, launch: FunctionLaunch, workspace: Workspace) {
    this.#context = context;
    this.#launch = launch;
    this.#workspace = workspace;
    this.kinds = [launch.name, chunkKind(launch.name, launch.version)];
  }

  /** `payload` is JSON text. Never rejects. */
  run(kind: string, payload: string, signal: AbortSignal): Promise<TaskOutcome> {
    const outcome = this.#previous.then(async () => {
      let timer: NodeJS.Timeout | undefined;
      const onAbort = (): void => void (timer = setTimeout(() => this.#runner?.kill(), CANCEL_GRACE_MS));
      signal.addEventListener('abort', onAbort);
      try {
        return await (kind === this.#launch.name
          ? this.#call(payload, signal)
          : this.#chunk(JSON.parse(payload), signal));
      } catch (error) {
        return { ok: false as const, error: messageOf(error), retry: true };
      } finally {
        signal.removeEventListener('abort', onAbort);
        clearTimeout(timer);
      }
    });
    this.#previous = outcome;
    return outcome;
  }

  async #call(input: string, signal: AbortSignal): Promise<TaskOutcome> {
    const [[isOk, value]] = await this.#attempt({ inputs: [input], labels: [input], timeoutMs: null, signal });
    this.#workspace.clearOutputs();
    return isOk ? { ok: true, result: value } : { ok: false, error: String(JSON.parse(value)), retry: false };
  }

  async #chunk(chunk: Chunk, signal: AbortSignal): Promise<TaskOutcome> {
    const { inputs, arePaths, keepsFiles, timeoutMs } = chunk;
    const startMs = performance.now();
    const outcomes: InputOutcome[] = [];
    if (arePaths || keepsFiles) {
      for (let length = 0; outcomes.length < inputs.length && length < CHUNK_LENGTH;) {
        const outcome = await this.#withFiles(chunk, outcomes.length, signal);
        outcomes.push(outcome);
        length += JSON.stringify(outcome).length;
        if (performance.now() - startMs > CHUNK_BUDGET_MS) break;
      }
    } else outcomes.push(...(await this.#attempt({ inputs, labels: inputs, timeoutMs, signal })));
    const hasDiscardedFiles = this.#workspace.clearOutputs() && !keepsFiles;
    const result: ChunkResult = { outcomes, tookMs: performance.now() - startMs, hasDiscardedFiles };
    return { ok: true, result: JSON.stringify(result) };
  }

  /** Runs one input of a chunk, with the transfers of its files. A transfer that cannot succeed fails only that input. */
  async #withFiles(chunk: Chunk, index: number, signal: AbortSignal): Promise<InputOutcome> {
    const { run, inputs, positions, timeoutMs, arePaths, keepsFiles } = chunk;
    const [label = '', position = 0] = [inputs[index], positions[index]];
    const workspace = this.#workspace;
    const call = async (input: string): Promise<InputOutcome> => {
      if (keepsFiles) workspace.clearOutputs();
      const [outcome] = await this.#attempt({ inputs: [input], labels: [label], timeoutMs, signal });
      const [isOk, value] = outcome;
      return isOk && keepsFiles ? [true, value, await workspace.stageOutputs(run, signal)] : outcome;
    };
    try {
      if (!arePaths) return await call(label);
      const input = { run, position, given: String(JSON.parse(label)) };
      return await workspace.withInput(input, signal, (file) => call(JSON.stringify(file)));
    } catch (error) {
      signal.throwIfAborted();
      return failure(messageOf(error));
    }
  }

  /**
   * Returns the outcomes of at least the first input. A crash counts only against the first input of a request: a later
   * one is left for the next request.
   */
  async #attempt({ inputs, labels, timeoutMs, signal }: Calls): Promise<[InputOutcome, ...InputOutcome[]]> {
    const onPrinted = (text: string, index: number): void => this.#log(text, labels[index] ?? labels.at(-1));
    for (let attempt = 1; ; attempt++) {
      signal.throwIfAborted();
      // A function that has loaded before and now does not is no fault of this input. A new worker starts clean.
      const runner = await this.#liveRunner().catch(this.#context.fatal);
      const { outcomes, crash } = await runner.call(inputs, timeoutMs, onPrinted);
      const [first, ...others] = outcomes;
      if (crash !== null) onPrinted(`the function ${crash}`, outcomes.length);
      if (first !== undefined) return [first, ...others];
      this.#workspace.clearOutputs();
      if (attempt === INPUT_ATTEMPTS) return [failure(`In ${attempt} attempts, the function ${crash}`)];
    }
  }

  async #liveRunner(): Promise<Runner> {
    if (this.#runner?.isAlive !== true)
      this.#runner = await Runner.start(this.#launch, this.#workspace, (text) => this.#log(text, undefined));
    return this.#runner;
  }

  #log(text: string, input: string | undefined): void {
    const shown = input?.startsWith('"') === true ? String(JSON.parse(input)) : input;
    const fields = shown === undefined ? {} : { input: shown.slice(0, LOGGED_INPUT_LENGTH) };
    for (const line of text.split('\n'))
      if (line.trim() !== '') this.#context.logMessage('info', line.slice(0, LOGGED_LINE_LENGTH), fields);
  }
}
