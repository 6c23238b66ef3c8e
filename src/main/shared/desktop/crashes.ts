/** Detects crashes, writes a report for each, and shows it at the next start. See crash-reports.ts. */
import os from 'node:os';
import { app, crashReporter, dialog, shell, type BrowserWindow } from 'electron';
import { composeReport, type Crash, type CrashReports } from './crash-reports.ts';
import type { DesktopTranslate } from './desktop-texts.ts';

/**
 * A helper process that exits for one of these reasons gets no crash report. Chromium restarts its helper processes
 * automatically.
 */
const IGNORED_EXIT_REASONS: ReadonlySet<string> = new Set(['clean-exit', 'killed']);
/** A crashed window is reloaded immediately, up to this many times per minute. Further reloads are delayed. */
const RELOADS_MAX = 3;
const RELOADS_WITHIN_MS = 60_000;
/**
 * Matches the names of utility processes that run cluster nodes. Their exits get no crash report, because the process
 * engine reports them.
 */
const NODE_SERVICE = /^orrery /;

/** Installs the crash handlers. Must be called before Electron is ready. `version` is Orrery's version. */
export function watchCrashes(reports: CrashReports, version: string): void {
  // Keep dumps of native crashes in the data folder, like the crash reports, and never upload them.
  crashReporter.start({ uploadToServer: false });
  const write = (crash: Crash, isFatal = false) => {
    const nowMs = Date.now();
    const electron = process.versions['electron'] ?? 'none';
    const environment = { version, platform: `${process.platform} ${process.arch}`, electron, nowMs };
    reports.write(composeReport(crash, environment, os.homedir(), os.userInfo().username), nowMs, isFatal);
  };
  process.on('uncaughtException', (error) => {
    process.stderr.write(`${error.stack ?? error.message}\n`);
    write({ what: 'Orrery', detail: error.stack ?? error.message }, true);
    // Exit without stopping the nodes. The next start adopts or removes any that are still running.
    app.exit(1);
  });
  let reloadTimesMs: number[] = [];
  app.on('render-process-gone', (_, contents, { reason, exitCode }) => {
    // Reload the window after every abnormal exit, or it would stay blank. That includes the reason `killed`, which the
    // OOM killer causes.
    if (reason === 'clean-exit') return;
    write({ what: 'a window', detail: `${reason}, exit code ${exitCode}` });
    const nowMs = Date.now();
    reloadTimesMs = reloadTimesMs.filter((atMs) => atMs > nowMs - RELOADS_WITHIN_MS);
    const waitMs = reloadTimesMs.length < RELOADS_MAX ? 0 : RELOADS_WITHIN_MS;
    reloadTimesMs.push(nowMs);
    setTimeout(() => {
      if (!contents.isDestroyed()) contents.reload();
    }, waitMs);
  });
  app.on('child-process-gone', (_, { type, reason, exitCode, name }) => {
    if (IGNORED_EXIT_REASONS.has(reason) || NODE_SERVICE.test(name ?? '')) return;
    write({ what: `a helper process (${type})`, detail: `${reason}, exit code ${exitCode}` });
  });
}

/** If a crash report has not been seen yet, shows a dialog over `window` that offers to open it. */
export async function showLastCrash(reports: CrashReports, t: DesktopTranslate, window: BrowserWindow): Promise<void> {
  const file = reports.takeUnseen();
  if (file === null) return;
  const { response } = await dialog.showMessageBox(window, {
    type: 'warning',
    message: t('crashTitle'),
    detail: `${t('crashText')}\n\n${file}`,
    buttons: [t('crashShow'), t('crashLater')],
    defaultId: 0,
    cancelId: 1,
  });
  if (response === 0) await shell.openPath(file);
}
