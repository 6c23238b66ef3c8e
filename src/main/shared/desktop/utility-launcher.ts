/**
 * Launches the process engine's nodes as Electron utility processes. Electron cannot run as plain Node here, because
 * its RunAsNode fuse is off. The nodes exit with the application, even on a crash, and the next start cleans up after
 * them.
 */
import { createWriteStream } from 'node:fs';
import { app, utilityProcess } from 'electron';
import { OrreryError } from '#protocol/errors.ts';
import { inheritedEnvironment, type ProcessLauncher } from '../engine/process-launcher.ts';

const APPEND = { flags: 'a', mode: 0o600 };

export const utilityProcesses: ProcessLauncher = async ({ bundle, env, folder, logs }) => {
  if (process.platform === 'linux' && !process.env['DISPLAY'] && !process.env['WAYLAND_DISPLAY'])
    throw new OrreryError('engine-unavailable', { reason: 'without a display this package needs Docker' });
  await app.whenReady();
  const child = utilityProcess.fork(bundle, [], {
    cwd: folder,
    env: { ...inheritedEnvironment(), ...env },
    // Pipe the output to the log files here, because a utility process, unlike a child process, cannot inherit file
    // descriptors.
    stdio: ['ignore', 'pipe', 'pipe'],
    serviceName: `orrery ${env['ORRERY_NODE'] ?? 'node'}`,
  });
  const exited = new Promise<number>((resolve) => child.once('exit', resolve));
  const started = new Promise<void>((resolve) => child.once('spawn', resolve));
  const failed = exited.then((code) => {
    throw new OrreryError('engine-failed', { reason: `a process exited with ${code} during startup` });
  });
  writeLog(child.stdout, logs.stdout);
  writeLog(child.stderr, logs.stderr);
  await Promise.race([started, failed]);
  // Other launchers keep a new process waiting until `go` is called, so that a panel crash cannot orphan it before its
  // pid is recorded. Here `go` does nothing, because a utility process always exits with the application.
  return { pid: child.pid ?? 0, exited, go: () => undefined };
};

/** Appends a node's output to a log file. After a write error, discards the output so that the node never blocks. */
function writeLog(output: NodeJS.ReadableStream | null, file: string): void {
  const log = createWriteStream(file, APPEND);
  log.on('error', () => output?.unpipe(log).resume());
  output?.pipe(log);
}
