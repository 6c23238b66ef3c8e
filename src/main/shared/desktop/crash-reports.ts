/** Crash reports: local files in the data folder, for the user to read. They are never uploaded. */
import { mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

export type Crash = {
  /** The process that crashed: the panel itself, a window or a helper process. */
  what: string;
  /** A stack trace, or a reason and an exit code. */
  detail: string;
};

export type CrashEnvironment = { version: string; platform: string; electron: string; nowMs: number };

/** Number of reports to keep. Older ones are deleted. */
const REPORTS_MAX = 10;
/** File name suffix of a report that is marked as seen. Unseen reports end in a plain `.txt`. */
const SEEN_SUFFIX = '.shown.txt';

/** Formats a report. Redacts the home folder and user name, since it may be pasted into a public issue. */
export function composeReport(
  { what, detail }: Crash,
  environment: CrashEnvironment,
  home: string,
  user: string,
): string {
  const redacted = [home, user]
    .filter((name) => name.length > 1)
    .reduce((text, name) => text.replaceAll(name, '~'), detail);
  return [
    `Orrery ${environment.version}, Electron ${environment.electron}, ${environment.platform}`,
    `${new Date(environment.nowMs).toISOString()}: ${what} ended unexpectedly`,
    '',
    redacted,
    '',
    'This file stays on this machine. Nothing was sent.',
    '',
  ].join('\n');
}

export class CrashReports {
  readonly folder: string;

  constructor(home: string) {
    this.folder = path.join(home, 'crashes');
  }

  /**
   * Writes a report synchronously, because the process may exit right after. Never throws. Set `isFatal` if the crash
   * ends Orrery itself. Only those reports are shown at the next start; others are written as already seen.
   */
  write(report: string, nowMs: number, isFatal: boolean): void {
    try {
      mkdirSync(this.folder, { recursive: true, mode: 0o700 });
      const name = new Date(nowMs).toISOString().replaceAll(/[:.]/g, '-');
      writeFileSync(path.join(this.folder, `${name}${isFatal ? '.txt' : SEEN_SUFFIX}`), report, { mode: 0o600 });
    } catch {
      // A failure to write a crash report cannot be reported anywhere.
    }
  }

  /** Returns the path of the newest unseen report, or null, and marks all reports as seen. */
  takeUnseen(): string | null {
    const files = this.#files();
    const unseen = files.filter((name) => !name.endsWith(SEEN_SUFFIX));
    for (const name of unseen) {
      const file = path.join(this.folder, name);
      renameSync(file, file.replace(/\.txt$/, SEEN_SUFFIX));
    }
    for (const name of this.#files().slice(0, -REPORTS_MAX)) rmSync(path.join(this.folder, name), { force: true });
    const newest = unseen.at(-1);
    return newest === undefined ? null : path.join(this.folder, newest.replace(/\.txt$/, SEEN_SUFFIX));
  }

  #files(): string[] {
    try {
      return readdirSync(this.folder)
        .filter((name) => name.endsWith('.txt'))
        .sort();
    } catch {
      return [];
    }
  }
}
