/** RPC methods for users' functions and their runs. */
import { z } from 'zod';
import type { ErrorBody } from '#protocol/errors.ts';
import { VALUE_LENGTH_MAX } from '#protocol/functions.ts';
import { kubernetesChoice } from './kubernetes-schema.ts';
import { call, nothing, stream } from './methods.ts';
import { ENGINES, WORKERS_MAX } from './names.ts';

const filePath = z.string().min(1).max(4_096);
const workerCount = z.number().int().min(1).max(WORKERS_MAX);
/** The autoscaler chooses the size, unless `min` equals `max`. */
const poolSize = z.strictObject({ min: workerCount, max: workerCount }).refine(({ min, max }) => min <= max);
export type PoolSize = z.infer<typeof poolSize>;

export const FUNCTION_MEMORY_MIB = { min: 128, default: 2_048, max: 1_048_576 };

const functionRequest = z.strictObject({
  /** The absolute path of the file, optionally followed by `:` and the function's name. */
  path: filePath,
  image: z.string().min(1).max(500).optional(),
  memoryMiB: z.number().int().min(FUNCTION_MEMORY_MIB.min).max(FUNCTION_MEMORY_MIB.max).optional(),
  workers: poolSize.optional(),
  /** Files to which the caller's output is redirected, as `device:inode`. They are no part of the function. */
  redirects: z.array(z.string().max(50)).max(2).default([]),
});
export type FunctionRequest = z.infer<typeof functionRequest>;

/** Which earlier results to keep: those of the same code, the successes of any code, or none. */
const keep = z.enum(['current', 'successes', 'none']).default('current');

const runRequest = functionRequest.extend({
  /** `paths` are as the user gave them, relative to `folder`. */
  inputs: z.union([
    z.strictObject({ paths: z.array(filePath).min(1), folder: filePath.optional() }),
    z.strictObject({ file: filePath }),
  ]),
  /** Where the caller saves the results. Like `files`, the folder for output files, it is no part of the function. */
  out: filePath.optional(),
  files: filePath.optional(),
  timeoutMs: z
    .number()
    .int()
    .min(1)
    .max(2 ** 31 - 1)
    .optional(),
  keep,
  /** For a cluster that the run has to start. */
  engine: z.enum(ENGINES).default('auto'),
  kubernetes: kubernetesChoice.optional(),
});
export type RunRequest = z.infer<typeof runRequest>;

/** `error` is why the latest version does not load. Workers with an earlier version keep serving. */
export type LoadedFunction = {
  name: string;
  path: string;
  phase: 'loading' | 'replacing' | 'ready';
  error: string | null;
  isIsolated: boolean;
};

export type RunPhase = 'reading' | 'preparing' | 'loading' | 'running' | 'done' | 'stopped' | 'failed';

export type RunState = {
  run: string;
  /** The function's. */
  path: string;
  /** Whether a command still follows the run, and writes its results. */
  isAttached: boolean;
  phase: RunPhase;
  /** The latest output of the tool that installs the dependencies. */
  step: string | null;
  /** Numbers of inputs. `failed` includes failures that were kept, and `kept` counts only successes. */
  total: number;
  done: number;
  failed: number;
  kept: number;
  tookMs: number;
  /** Null until a rate is known. */
  leftMs: number | null;
  workers: number;
  /** Numbers of inputs that moved to another worker, by the worker that died. */
  moved: Record<string, number>;
  /** The function's files that have changed, if earlier results were dropped for that. */
  changed: string[];
  /** Rows of a table that were skipped as a title above its header. */
  skippedRows: number;
  hasDiscardedFiles: boolean;
  isIsolated: boolean;
  error: ErrorBody | null;
};

export const hasEnded = ({ phase }: RunState): boolean => phase === 'done' || phase === 'stopped' || phase === 'failed';

/** `input` is JSON. `value` is the result's JSON, or the error's text. Long inputs and results are cut. */
export type RunResult = { position: number; input: string; isOk: boolean; value: string };

export type FunctionsState = { functions: LoadedFunction[]; runs: RunState[] };

const runId = z.strictObject({ run: z.string().min(1).max(50) });
const named = z.strictObject({ name: z.string().min(1).max(50) });

export const functionMethods = {
  /**
   * Keeps a function loaded on the running cluster, and replaces its workers when it is saved. Resolves once it has
   * loaded. Throws `function-refused`, `function-failed`.
   */
  'functions.load': call<LoadedFunction>()(functionRequest),
  'functions.unload': call<null>()(named),
  /** Calls a loaded function. `input` is JSON. */
  'functions.call': call<{ isOk: boolean; value: string; worker: string | null; tookMs: number | null }>()(
    named.extend({ input: z.string().max(VALUE_LENGTH_MAX) }),
  ),
  'functions.follow': stream<FunctionsState>()(nothing),
  /**
   * Stores a part of a file that was dropped on a browser, which does not reveal paths. Resolves with the path of
   * `folder`, which the `first` part empties.
   */
  'functions.upload': call<string>()(
    z.strictObject({ folder: z.string().min(1).max(200), file: filePath, base64: z.string(), first: z.boolean() }),
  ),

  /** Starts a run, and a cluster if none is running. Failures are reported in the run's state. */
  'runs.start': call<{ run: string }>()(runRequest),
  /** Starts a run with the function, inputs and settings of an earlier one. */
  'runs.repeat': call<{ run: string }>()(runId.extend({ keep })),
  /** Streams a run's state. The run stops when this stream is closed. */
  'runs.attach': stream<RunState>()(runId),
  /** Resolves once the run has stopped. Its results so far are kept for the next. */
  'runs.stop': call<null>()(runId),
  /** The next results after a position, as JSON lines in the order of the inputs. Waits for some; null at the end. */
  'runs.lines': call<{ text: string; after: number } | null>()(runId.extend({ after: z.number().int().min(0) })),
  /** The first failures, or the latest results. */
  'runs.results': call<RunResult[]>()(
    runId.extend({ which: z.enum(['failed', 'latest']), limit: z.number().int().min(1).max(200) }),
  ),
} as const;
