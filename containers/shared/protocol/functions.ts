/**
 * Users' functions, as the panel, the master and the workers see them. Inputs and results are passed on as JSON text,
 * so that no number loses digits.
 *
 * A function has two task kinds. Its name is the kind of a single call, which any client may submit. `name@version` is
 * the kind of a run's chunks, which only the panel submits, and only workers with that version of the code take.
 */

/** Maximum length of one input, result or traceback, in characters of JSON. */
export const VALUE_LENGTH_MAX = 1_000_000;
/** A chunk takes no further input, and returns no further result, once it has this many characters. */
export const CHUNK_LENGTH = 200_000;
/** A worker starts no further input of a chunk after this long, so that slow inputs spread over the pool. */
export const CHUNK_BUDGET_MS = 1_000;
/** Attempts at an input that crashes the function's process or times out. */
export const INPUT_ATTEMPTS = 3;

/** The tenant of the batches that hold the runs' chunks. */
export const RUN_TENANT = 'orrery:run';

export const chunkKind = (name: string, version: string): string => `${name}@${version}`;
export const isChunkKind = (kind: string): boolean => kind.includes('@');
export const functionNameOf = (kind: string): string => kind.replace(/@.*/, '');

export type FunctionLanguage = 'javascript' | 'python' | 'executable';

/** The value of a worker's ORRERY_FUNCTION. */
export type FunctionLaunch = {
  name: string;
  version: string;
  /** SHA-256 of the code's archive. It arrives through the engine, so a worker runs no code but the panel's. */
  digest: string;
  /** `host:port` of the master's HTTP port, which relays tunnels to the panel. */
  relay: string;
  language: FunctionLanguage;
  /** The file's name in its folder, and the function's name in the file; empty for the default. */
  file: string;
  entry: string;
  /** Whether the worker also takes the built-in kinds, because the cluster has no others. */
  servesBuiltIns: boolean;
} & FunctionRuntime;

/** Paths as the worker sees them. */
export type FunctionRuntime = {
  /** Commands that start the language's interpreter. The first that exists is used. */
  interpreters: string[][];
  /** The installed `node_modules`. */
  packages: string | null;
  /** A writable folder; null for the node's data folder. */
  scratch: string | null;
};

/** Names within the code's archive. */
export const ARCHIVE = { folder: 'function', python: 'runner.py', node: 'runner.mjs' } as const;

/** The payload of a chunk. With `arePaths`, each input names a file that the worker fetches by its position. */
export type Chunk = {
  run: string;
  positions: number[];
  inputs: string[];
  arePaths: boolean;
  keepsFiles: boolean;
  timeoutMs: number | null;
};

/** An output file's name, and the id under which the panel has staged it. */
export type StagedFile = [name: string, id: string];

/** `value` is the JSON of the result, or of the error's text. */
export type InputOutcome = [isOk: boolean, value: string, files?: StagedFile[]];

/** The result of a chunk: the outcomes of its first inputs. The panel submits the others again. */
export type ChunkResult = { outcomes: InputOutcome[]; tookMs: number; hasDiscardedFiles: boolean };

/** A worker's report on loading its function. `error` is null on success. */
export type LoadReport = { node: string; version: string; error: string | null };

/** Targets of `CONNECT` at the master, which joins a connection of a worker to one of the panel. */
export const TUNNEL_SIDES = { panel: 'panel:0', worker: 'worker:0' } as const;
