/**
 * Parses the desktop app's arguments: a CLI command, an `orrery://` link or a recording file. Also builds the command
 * that starts the fault watchdog.
 */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ShowRequest } from '#contract/contract.ts';

const HELP: ReadonlySet<string> = new Set(['-h', '--help', '-V', '--version']);
/**
 * Matches the arguments that may precede a command: Chromium's switches, and `--`. The `orrery` scripts pass `--` first
 * for two reasons. Without it, Chromium interprets options such as `--type` itself, and Electron on Windows exits if an
 * argument follows a URL.
 */
const CHROMIUM_SWITCH = /^--($|no-sandbox|disable-|enable-|ozone-)/;

/**
 * Returns the CLI command and its arguments, or null if a window should open. A command is a plain lowercase word, so
 * it cannot be confused with an option, a link or a recording file.
 */
export function readCommand(args: readonly string[]): string[] | null {
  const commandArgs = args.slice(args.findIndex((argument) => !CHROMIUM_SWITCH.test(argument)));
  const [first = ''] = commandArgs;
  if (first === 'desktop') return null;
  return HELP.has(first) || /^[a-z][a-z-]*$/.test(first) ? commandArgs : null;
}

/** The scheme of our links: `orrery://page/records`, `orrery://node/worker-1`, `orrery://project/home/ada/shop`. */
export const LINK_SCHEME = 'orrery';
export const RECORDING_EXTENSION = '.orrery';

/**
 * The page, node or project that a link points to. The window checks that the target exists. A project link only opens
 * a dialog that shows the folder, and the user must confirm it.
 */
type LinkTarget = Exclude<ShowRequest, { show: 'recording' }>;

/** What to open at launch: the first `orrery://` link (`link`) and the first recording file among the arguments. */
type LaunchTargets = { link: LinkTarget | null; recording: string | null };

const NAME = /^[a-z][a-z0-9-]{0,63}$/;

/**
 * Parses an `orrery://` link; returns null unless it is exactly one of the known forms. Any web page can create such a
 * link, so links only navigate: they never change, start or fetch anything.
 */
export function readLink(text: string): LinkTarget | null {
  const [, folder] = /^orrery:\/\/project(\/[^/?#][^?#]*)$/.exec(text) ?? [];
  if (folder !== undefined) return readProject(folder);
  const [, kind, name = ''] = /^orrery:\/\/(page|node)\/([^/?#]+)\/?$/.exec(text) ?? [];
  if (kind === undefined || !NAME.test(name)) return null;
  return kind === 'page' ? { show: 'page', page: name } : { show: 'node', node: name };
}

/**
 * Decodes the folder of a project link like the path of a `file://` URL. Returns null if it contains control or format
 * characters, which could disguise the folder's name.
 */
function readProject(folder: string): LinkTarget | null {
  try {
    const path = fileURLToPath(`file://${folder}`);
    return /\p{C}/u.test(path) ? null : { show: 'project', path };
  } catch {
    return null;
  }
}

/** Finds the link and the recording in launch arguments. `folder` is the launched instance's working directory. */
export function readLaunchTargets(args: readonly string[], folder: string): LaunchTargets {
  const links = args.map(readLink).filter((link) => link !== null);
  const files = args
    .filter((argument) => !argument.startsWith('-'))
    .map(plainPath)
    .filter((file) => file.endsWith(RECORDING_EXTENSION));
  const [file] = files;
  return { link: links[0] ?? null, recording: file === undefined ? null : path.resolve(folder, file) };
}

/**
 * Converts an argument to a file path, or to '' if it is not one. File managers pass percent-encoded `file://` URLs.
 * Other URLs are never files, even if they end in a file name (`orrery://../x.orrery`).
 */
function plainPath(argument: string): string {
  // A scheme has at least two characters: a single letter before the colon is a Windows drive.
  const isUrl = /^[a-z][\w+.-]+:/i.test(argument);
  if (!isUrl) return argument;
  const isFileUrl = /^file:/i.test(argument);
  if (!isFileUrl) return '';
  try {
    return fileURLToPath(argument);
  } catch {
    return '';
  }
}

/**
 * Matches the Chromium switches that are passed on to the watchdog process, because it may fail to start without them.
 */
const INHERITED_SWITCH =
  /^--(no-sandbox|disable-setuid-sandbox|disable-gpu|disable-dev-shm-usage|ozone-platform(-hint)?)(=|$)/;

type DesktopProgram = {
  executable: string;
  args: readonly string[];
  /** The application's folder in an unpackaged build; null in a packaged one. */
  folder: string | null;
  /**
   * Path of the AppImage file, if any. Used instead of `executable`, which is on a temporary mount that disappears when
   * the panel exits.
   */
  appImage: string | undefined;
};

/**
 * Builds the command that starts the watchdog, a process that resumes paused nodes if the panel dies. The Electron
 * executable cannot run as plain Node, so the command launches the application again. `entry` is the argument that
 * selects watchdog mode.
 */
export function watchdogCommand({ executable, args, folder, appImage }: DesktopProgram, entry: string): string[] {
  const switches = args.filter((argument) => INHERITED_SWITCH.test(argument));
  return [appImage ?? executable, ...switches, ...(folder === null ? [] : [folder]), entry];
}
