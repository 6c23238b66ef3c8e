/** The child process that holds a user's function (see protocol/runner-messages.ts). */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import type { Writable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { LineSplitter } from '../../../shared/line-splitter.ts';
import { clippedError } from '../../../shared/protocol/compute-limits.ts';
import {
  ARCHIVE,
  CHUNK_BUDGET_MS,
  CHUNK_LENGTH,
  VALUE_LENGTH_MAX,
  type FunctionLaunch,
  type InputOutcome,
} from '../../../shared/protocol/functions.ts';
import { INPUT_SEPARATOR, REPLIES_FD, REPLY, REQUESTS_FD } from '../../protocol/runner-messages.ts';
import type { Workspace } from './workspace.ts';

/** After the runner has exited, a process that it has detached may keep its pipes open. */
const CLOSE_WAIT_MS = 500;
/** How much of the last output explains a crash. */
const OUTPUT_KEPT = 4_000;
const ERROR_KEPT = VALUE_LENGTH_MAX / 10;
/** A worker has one core, and these libraries would start a thread for each core of the machine. */
const ONE_THREAD = { OMP_NUM_THREADS: '1', OPENBLAS_NUM_THREADS: '1', MKL_NUM_THREADS: '1' };
const TOO_LONG = `The result is longer than ${VALUE_LENGTH_MAX} characters of JSON. Write it into the folder $ORRERY_OUTPUT, and add --files.`;

export const failure = (error: string): InputOutcome => [false, JSON.stringify(clippedError(error, ERROR_KEPT))];

/** The outcomes of the first inputs. `crash` says how the process ended during the next one. */
type Replies = { outcomes: InputOutcome[]; crash: string | null };

/** `index` is the position in the request of the input that printed the text. */
export type OnPrinted = (text: string, index: number) => void;

type Request = Replies & { onPrinted: OnPrinted; timer: NodeJS.Timeout | null; finish(): void };

export class Runner {
  isAlive = true;
  readonly #child: ChildProcess;
  readonly #workspace: Workspace;
  #request: Request | null = null;
  #onPrinted: OnPrinted;
  #lastOutput = '';

  /** Resolves when the function has loaded. Rejects with the function's own error as the message. */
  static async start(launch: FunctionLaunch, workspace: Workspace, onPrinted: OnPrinted): Promise<Runner> {
    const runner = new Runner(await spawnRunner(launch, workspace), workspace, onPrinted);
    const { outcomes, crash } = await runner.#awaitReplies(onPrinted, null);
    const [error] = outcomes;
    if (error === undefined && crash === null) return runner;
    throw new Error(error === undefined ? `The function's process ${crash}` : String(JSON.parse(error[1])));
  }

  private constructor(child: ChildProcess, workspace: Workspace, onPrinted: OnPrinted) {
    this.#child = child;
    this.#workspace = workspace;
    this.#onPrinted = onPrinted;
    child.stdio[REQUESTS_FD]?.on('error', () => undefined);
    const lines = new LineSplitter(Infinity);
    child.stdio[REPLIES_FD]?.on('data', (bytes: Buffer) => lines.push(bytes).forEach((line) => this.#receive(line)));
    for (const output of [child.stdout, child.stderr])
      output?.setEncoding('utf8').on('data', (text: string) => {
        this.#lastOutput = (this.#lastOutput + text).slice(-OUTPUT_KEPT);
        this.#print(text);
      });
    const lifeline = endWithWorker(child);
    child.once('exit', (code, signal) => {
      this.kill();
      lifeline.kill('SIGKILL');
      const finish = (): void => this.#finish(this.#describeExit(code, signal));
      Promise.race([once(child, 'close'), delay(CLOSE_WAIT_MS)]).then(finish, finish);
    });
  }

  /** Calls the function with some of `inputs`. `timeoutMs` applies to each. */
  call(inputs: readonly string[], timeoutMs: number | null, onPrinted: OnPrinted): Promise<Replies> {
    this.#lastOutput = '';
    (this.#child.stdio[REQUESTS_FD] as Writable).write(`${inputs.join(INPUT_SEPARATOR)}\n`);
    return this.#awaitReplies(onPrinted, timeoutMs);
  }

  /** Also ends the processes that the function has started. */
  kill(): void {
    this.isAlive = false;
    try {
      process.kill(-Number(this.#child.pid), 'SIGKILL');
    } catch {
      // The group has ended, or this is Windows, which has no groups.
      this.#child.kill('SIGKILL');
    }
  }

  #awaitReplies(onPrinted: OnPrinted, timeoutMs: number | null): Promise<Replies> {
    return new Promise((resolve) => {
      const onTimeout = (): void => {
        this.kill();
        this.#finish(`timed out after ${Number(timeoutMs) / 1_000} s`);
      };
      const timer = timeoutMs === null ? null : setTimeout(onTimeout, timeoutMs);
      const request: Request = { outcomes: [], crash: null, onPrinted, timer, finish: () => resolve(request) };
      this.#request = request;
    });
  }

  #finish(crash: string | null): void {
    const request = this.#request;
    if (request === null) return;
    this.#request = null;
    clearTimeout(request.timer ?? undefined);
    request.crash = crash;
    request.finish();
  }

  #receive(line: string): void {
    const [tag, value] = [line[0], line.slice(1)];
    if (tag === REPLY.printed) return this.#print(String(JSON.parse(value)));
    if (tag === REPLY.end) return this.#finish(null);
    this.#request?.timer?.refresh();
    if (tag === REPLY.error) this.#request?.outcomes.push(failure(this.#inUserPaths(String(JSON.parse(value)))));
    else this.#request?.outcomes.push(value.length > VALUE_LENGTH_MAX ? failure(TOO_LONG) : [true, value]);
  }

  #print(text: string): void {
    (this.#request?.onPrinted ?? this.#onPrinted)(text, this.#request?.outcomes.length ?? 0);
  }

  #describeExit(code: number | null, signal: NodeJS.Signals | null): string {
    const cause =
      signal === 'SIGKILL' ? 'was killed, perhaps for lack of memory' : `ended with ${signal ?? `exit code ${code}`}`;
    const output = this.#lastOutput.replace(/^(?:\s+at .*(?:\bnode:|\/runner\.mjs:).*|Node\.js v.*)\n/gm, '');
    return `${cause}\n${this.#inUserPaths(output)}`.trimEnd();
  }

  #inUserPaths(text: string): string {
    const { folder } = this.#workspace;
    return text.replaceAll(`${pathToFileURL(folder).href}/`, '').replaceAll(folder + path.sep, '');
  }
}

async function spawnRunner(launch: FunctionLaunch, { root, folder, output }: Workspace): Promise<ChildProcess> {
  const { language, file, entry, interpreters } = launch;
  const script = path.join(root, language === 'python' ? ARCHIVE.python : ARCHIVE.node);
  const limits = [CHUNK_BUDGET_MS, CHUNK_LENGTH, VALUE_LENGTH_MAX].map(String);
  // The worker's own variables include the cluster's secret.
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('ORRERY_'));
  const env = { ...ONE_THREAD, ...Object.fromEntries(inherited), ORRERY_OUTPUT: output };
  for (const [program = '', ...flags] of interpreters) {
    const child = spawn(program, [...flags, script, language, file, entry, ...limits], {
      cwd: folder,
      env,
      stdio: ['ignore', 'pipe', 'pipe', 'pipe', 'pipe'],
      // On Windows, a child that is not detached ends with its parent.
      detached: process.platform !== 'win32',
      windowsHide: true,
    });
    if (await once(child, 'spawn').then(Boolean, () => false)) return child;
  }
  throw new Error(`${file} needs ${interpreters[0]?.[0]}, which cannot be started here.`);
}

/**
 * Starts a shell that kills the runner's group when the worker dies, even by SIGKILL. It may fail to start in a
 * container, where it is not needed.
 */
const endWithWorker = ({ pid }: ChildProcess): ChildProcess =>
  spawn('/bin/sh', ['-c', `read _; kill -9 -${pid}`], { stdio: ['pipe', 'ignore', 'ignore'], detached: true }).on(
    'error',
    () => undefined,
  );
