/** Finds and runs the installed Compose (`docker compose` or legacy `docker-compose`), and locates project files. */
import { existsSync, readdirSync, readFileSync, statSync, type Dirent } from 'node:fs';
import path from 'node:path';
import { OrreryError } from '#protocol/errors.ts';
import type { DiscoveredProject } from '#contract/contract.ts';
import { readConfig, type ComposeConfig } from '#core/compose/project/images.ts';
import { runProgram } from '../../shared/run-program.ts';
import { toolFolders, withFolders } from '../../shared/tool-folders.ts';
import { composeError } from './compose-error.ts';

/** The default file names, in Compose's order of preference. */
export const COMPOSE_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
/** Compose files of any name, such as `docker-compose-dev.yaml`, except override files. */
const COMPOSE_FILE = /^(?!.*override).*compose.*\.ya?ml$/i;
/** Maximum number of candidate files and folders that a `project-unclear` error lists. */
const LISTED_CANDIDATES_MAX = 12;
/** Timeout for the version check; Compose starts slowly on a busy machine. */
const VERSION_TIMEOUT_MS = 60_000;

/** A project's folder and Compose files. `files` is empty if Compose finds the files itself, without `-f`. */
export type ProjectLocation = {
  folder: string;
  files: readonly string[];
  envFiles?: readonly string[];
  /** Profiles to activate. If absent, Compose uses COMPOSE_PROFILES. */
  profiles?: readonly string[];
};

/** A location without a Compose file, for commands that select a project by its name alone. */
export const NO_LOCATION: ProjectLocation = { folder: path.parse(process.cwd()).root, files: [] };

export type ComposeTool = {
  /** Such as `2.40.3`. */
  version: string;
  /**
   * Runs a Compose command such as `up -d` on the project, and passes each output line to `onLine`.
   * Throws `compose-cancelled`, and the errors of `composeError`.
   */
  run(location: ProjectLocation, args: readonly string[], options?: ComposeRunOptions): Promise<void>;
  /** The resolved configuration; null if the files are invalid (`up` reports why) or Compose is too old. */
  config(location: ProjectLocation, options?: ComposeRunOptions): Promise<ComposeConfig | null>;
};

export type ComposeRunOptions = {
  onLine?: ((line: string) => void) | undefined;
  signal?: AbortSignal | undefined;
  /** The project name, passed as `-p`. By default Compose derives it from the folder name. */
  project?: string;
  /** Environment variables to set in addition to the user's. */
  env?: Record<string, string>;
};

/**
 * Resolves a user's path to a project folder and its Compose files. For a folder, tries COMPOSE_FILE in `env` first,
 * then a default file name such as `compose.yaml`. If neither exists, the folder must contain exactly one candidate: a
 * Compose file with another name, or a subfolder with a project. Throws `project-not-found`, `project-unclear`.
 */
export function locateProject(input: string, env: NodeJS.ProcessEnv = process.env): ProjectLocation {
  const full = path.resolve(input);
  const stats = statSync(full, { throwIfNoEntry: false });
  if (stats === undefined) throw new OrreryError('project-not-found', { path: full, reason: 'it does not exist' });
  return stats.isFile() ? locationOfFile(full) : locationInFolder(full, env);
}

function locationOfFile(file: string): ProjectLocation {
  const folder = path.dirname(file);
  const defaults = defaultFiles(folder);
  // Omit `-f` if Compose would find the file by itself, so that it also applies the override file.
  const isFoundByCompose = defaults.length === 1 && defaults[0] === file;
  return { folder, files: isFoundByCompose ? [] : [file] };
}

function locationInFolder(folder: string, env: NodeJS.ProcessEnv): ProjectLocation {
  if (isComposeFolder(folder, env)) return { folder, files: filesOfVariable(folder, env) ?? [] };
  const candidates = projectCandidatesIn(folder);
  const [only, ...others] = candidates;
  if (only === undefined)
    throw new OrreryError('project-not-found', { path: folder, reason: `it has no ${COMPOSE_FILES.join(' or ')}` });
  if (others.length === 0) return locateProject(path.join(folder, only), env);
  const named =
    candidates.slice(0, LISTED_CANDIDATES_MAX).join(', ') + (candidates.length > LISTED_CANDIDATES_MAX ? ', …' : '');
  throw new OrreryError('project-unclear', { path: folder, places: named });
}

/** Whether Compose finds a project's files in this folder without `-f`. */
export const isComposeFolder = (folder: string, env: NodeJS.ProcessEnv): boolean =>
  filesOfVariable(folder, env) !== null || defaultFiles(folder).length > 0 || hasComposeFileInDotEnv(folder);

const defaultFiles = (folder: string): string[] =>
  COMPOSE_FILES.map((name) => path.join(folder, name)).filter((file) => existsSync(file));

/** Whether Compose would use a file with a default name, such as `compose.yaml`, in this folder. */
export const hasDefaultFile = (folder: string): boolean =>
  defaultFiles(folder).length > 0 && !hasComposeFileInDotEnv(folder);

/**
 * Returns the files listed in COMPOSE_FILE. Returns null if any of them is missing, or if the first is not in `folder`.
 * The first file determines the project folder.
 */
function filesOfVariable(folder: string, env: NodeJS.ProcessEnv): string[] | null {
  const separator = env['COMPOSE_PATH_SEPARATOR'] || path.delimiter;
  const names = (env['COMPOSE_FILE'] ?? '').split(separator).filter(Boolean);
  const files = names.map((name) => path.resolve(folder, name));
  const [first] = files;
  return first !== undefined && path.dirname(first) === folder && files.every((file) => existsSync(file))
    ? files
    : null;
}

/** Whether the folder's `.env` file sets COMPOSE_FILE, which Compose then applies by itself. */
function hasComposeFileInDotEnv(folder: string): boolean {
  const settings = path.join(folder, '.env');
  return existsSync(settings) && /^\s*(export\s+)?COMPOSE_FILE=/m.test(readFileSync(settings, 'utf8'));
}

/**
 * Returns the entries of `folder` that could be a project: Compose files of any name, and subfolders that contain a
 * default file such as `compose.yaml`.
 */
function projectCandidatesIn(folder: string): string[] {
  const entries = readdirSync(folder, { withFileTypes: true });
  const isCandidate = (entry: Dirent) =>
    entry.isDirectory() ? defaultFiles(path.join(folder, entry.name)).length > 0 : COMPOSE_FILE.test(entry.name);
  return entries
    .filter(isCandidate)
    .map(({ name }) => name)
    .sort();
}

/**
 * The folder and files that a project was started from, according to its labels. Null if the labels are missing or the
 * files no longer exist.
 */
export function locationFromLabels(
  found: Pick<DiscoveredProject, 'folder' | 'files' | 'envFiles'>,
): ProjectLocation | null {
  const { folder } = found;
  if (folder === null || !existsSync(folder)) return null;
  const inFolder = (file: string) => path.resolve(folder, file);
  const files = found.files.map(inFolder);
  const envFiles = found.envFiles.map(inFolder);
  return [...files, ...envFiles].every((file) => existsSync(file)) ? { folder, files, envFiles } : null;
}

/**
 * Finds the installed Compose, preferring the `docker compose` plugin. Throws `compose-absent`, `compose-slow`.
 * @param env the user's environment variables
 * @param folders folders to search if Compose is not in PATH
 */
export async function findComposeTool(
  env: NodeJS.ProcessEnv = process.env,
  limitMs = VERSION_TIMEOUT_MS,
  folders: readonly string[] = toolFolders(),
): Promise<ComposeTool> {
  const userEnv = usersEnvironment(env);
  // Always run Compose with Docker's installation folders on PATH, because it needs the credential helpers in them.
  const extendedEnv = withFolders(userEnv, folders);
  const [command, version] =
    (await installedTool(userEnv, limitMs)) ?? (await installedTool(extendedEnv, limitMs)) ?? [];
  if (command === undefined || version === undefined) throw new OrreryError('compose-absent');
  return createTool(command, version, extendedEnv);
}

/** Returns the command and version of the Compose to use; null if there is none. Throws `compose-slow`. */
async function installedTool(env: NodeJS.ProcessEnv, limitMs: number): Promise<[string[], string] | null> {
  const versionOf = async (program: string, ...first: string[]): Promise<string | null> => {
    const signal = AbortSignal.timeout(limitMs);
    const pending = runProgram(program, [...first, 'version', '--short'], { env, signal });
    const version = await pending.catch(() => null);
    if (version?.code === 0) return version.lines.at(-1) ?? '';
    if (!signal.aborted) return null;
    throw new OrreryError('compose-slow', { command: [program, ...first].join(' '), seconds: limitMs / 1_000 });
  };
  const pluginVersion = await versionOf('docker', 'compose');
  const standalone = versionOf('docker-compose');
  // A timeout of `docker-compose` is an error only if there is no plugin to use instead.
  const standaloneVersion = await (pluginVersion === null ? standalone : standalone.catch(() => null));
  // If `docker compose` and `docker-compose` have the same version, prefer `docker-compose`. It starts twice as fast,
  // because it bypasses the Docker CLI.
  if (pluginVersion !== null && pluginVersion !== standaloneVersion) return [['docker', 'compose'], pluginVersion];
  return standaloneVersion === null ? null : [['docker-compose'], standaloneVersion];
}

function createTool(command: readonly string[], version: string, env: NodeJS.ProcessEnv): ComposeTool {
  const [program = '', ...first] = command;
  async function run(
    { folder, files, envFiles = [], profiles = [] }: ProjectLocation,
    args: readonly string[],
    options: ComposeRunOptions = {},
  ): Promise<void> {
    const { project, onLine, signal } = options;
    const throwIfCancelled = () => {
      if (signal?.aborted === true) throw new OrreryError('compose-cancelled');
    };
    throwIfCancelled();
    const projectArgs = [
      ...envFiles.flatMap((file) => ['--env-file', file]),
      ...files.flatMap((file) => ['-f', file]),
      ...profiles.flatMap((profile) => ['--profile', profile]),
      ...(project === undefined ? [] : ['-p', project]),
    ];
    const { code, lines } = await runProgram(program, [...first, ...projectArgs, ...args], {
      env: { ...env, ...options.env },
      folder,
      onLine,
      signal,
    });
    throwIfCancelled();
    if (code !== 0)
      throw composeError(lines, { version, folder, files: files.length > 0 ? files : defaultFiles(folder) });
  }
  return {
    version,
    run,
    async config(location, options) {
      const lines: string[] = [];
      try {
        await run(location, ['config', '--format', 'json'], { ...options, onLine: (line) => lines.push(line) });
        return readConfig(lines);
      } catch {
        return null;
      }
    },
  };
}

/** Service names as arguments, protected from being parsed as options. */
export const serviceArguments = (names: readonly string[]): string[] =>
  // Compose 1 does not support `--`, so add it only if a name starts with a dash.
  names.some((name) => name.startsWith('-')) ? ['--', ...names] : [...names];

/** Variables withheld from Compose: those of Orrery, Electron and npm, and COMPOSE_FILE (see `locateProject`). */
const WITHHELD_VARIABLES = /^(ORRERY_|ELECTRON_|npm_|INIT_CWD$|COMPOSE_INTERACTIVE_|COMPOSE_FILE$)/;

/** Returns the user's environment variables, except `WITHHELD_VARIABLES`. Compose files may refer to them. */
function usersEnvironment(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !WITHHELD_VARIABLES.test(name)));
}
