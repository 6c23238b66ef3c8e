/** Installs the `orrery` command as a shell script on macOS and for AppImages, where no installer provides it. */
import { execFile } from 'node:child_process';
import { chmodSync, lstatSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';

/** Identifies a script that Orrery wrote. Only a file with this line may be overwritten. */
const MARKER = '# Starts the command line of the Orrery application.';
/**
 * Matches application paths that will disappear: on a mounted disk image, or in macOS's temporary copy of a quarantined
 * app.
 */
const TRANSIENT = /^\/Volumes\/Orrery[^/]*\/[^/]+\.app\/|\/AppTranslocation\//;

export type Installation = {
  platform: NodeJS.Platform;
  isPackaged: boolean;
  executable: string;
  /** Path of the AppImage file, if any. In an AppImage, `executable` is on a mount that disappears on exit. */
  appImage: string | undefined;
  userFolder: string;
};
/**
 * `file` is the script to install, and `program` is the executable that the script starts. `mayElevate` is true if the
 * system can prompt for an administrator's password.
 */
export type CommandTarget = { file: string; program: string; mayElevate: boolean };
/**
 * `taken`: another program's file is in the way. `transient`: the application runs from a path that will disappear.
 * `cancelled`: the user dismissed the password dialog.
 */
export type InstallOutcome = 'installed' | 'taken' | 'transient' | 'cancelled';

/** Returns where to install the command, or null if an installer or npm already provides it. */
export function commandTarget({
  platform,
  isPackaged,
  executable,
  appImage,
  userFolder,
}: Installation): CommandTarget | null {
  if (!isPackaged) return null;
  if (platform === 'darwin') return { file: '/usr/local/bin/orrery', program: executable, mayElevate: true };
  if (platform !== 'linux' || appImage === undefined) return null;
  return { file: path.join(userFolder, '.local/bin/orrery'), program: appImage, mayElevate: false };
}

const quote = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** Returns the script's text. It passes `--` first, so that Chromium does not interpret options such as `--type`. */
const scriptFor = (program: string): string => `#!/bin/sh\n${MARKER}\nexec ${quote(program)} -- "$@"\n`;

/** Returns a shell command that writes the script, for when administrator rights are needed. */
export function installCommandLine({ file, program }: CommandTarget): string {
  const target = quote(file);
  return `mkdir -p ${quote(path.dirname(file))} && printf %s ${quote(scriptFor(program))} > ${target} && chmod 755 ${target}`;
}

/** Writes the script, unless another program's file (such as npm's link) is there. Rejects if the write fails. */
export async function installCommand(target: CommandTarget): Promise<InstallOutcome> {
  const { file, program, mayElevate } = target;
  if (TRANSIENT.test(program)) return 'transient';
  const existing = lstatSync(file, { throwIfNoEntry: false });
  if (existing !== undefined && !(existing.isFile() && readFileSync(file, 'utf8').includes(MARKER))) return 'taken';
  try {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, scriptFor(program));
    chmodSync(file, 0o755);
    return 'installed';
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (!mayElevate || (code !== 'EACCES' && code !== 'EPERM')) throw error;
    return runAsAdministrator(installCommandLine(target));
  }
}

/** Runs a shell command as an administrator through AppleScript, which shows the macOS password dialog. */
async function runAsAdministrator(command: string): Promise<InstallOutcome> {
  const script = ['on run argv', 'do shell script (item 1 of argv) with administrator privileges', 'end run'];
  try {
    await promisify(execFile)('/usr/bin/osascript', [...script.flatMap((line) => ['-e', line]), command]);
    return 'installed';
  } catch (error) {
    // AppleScript's error number for "User canceled".
    if (String(error).includes('(-128)')) return 'cancelled';
    throw error;
  }
}
