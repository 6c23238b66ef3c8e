/** Connects the commands to the real process: its standard streams, signals and exit code. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline/promises';
import { printable } from '#protocol/untrusted-text.ts';
import { fileOpener } from '../../shared/platform.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { runCommandLine } from './program.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Runs the command in process.argv and ends the process with its exit code. */
export async function runProcess(
  basePorts: Omit<CommandPorts, 'stdout' | 'stderr' | 'onSignal' | 'openBrowser' | 'confirm'>,
): Promise<never> {
  // Ignore a broken pipe (`orrery ps | head`, a closed terminal), so that the command still finishes its work.
  process.stdout.on('error', ignoreBrokenPipe);
  process.stderr.on('error', ignoreBrokenPipe);
  const args = process.argv.slice(2);
  // If an argument may contain credentials, overwrite the process title. That hides the arguments, which other users of
  // the machine could otherwise list.
  if (args.some((argument) => /:\/\/[^/]*@|authorization|cookie|--password/i.test(argument))) process.title = 'orrery';
  const code = await runCommandLine(args, {
    ...basePorts,
    openBrowser,
    confirm: process.stdin.isTTY && process.stderr.isTTY && !process.env['CI'] ? confirm : null,
    // Sanitise control characters only if stdout is a terminal. Files and pipes get the exact text.
    stdout: (text) => process.stdout.write(process.stdout.isTTY ? printable(text) : text),
    stderr: (text) => process.stderr.write(printable(text)),
    ...(process.stderr.isTTY && { status }),
    onSignal(stop) {
      for (const signal of SIGNALS) process.on(signal, () => stop(signal));
      // Treat Ctrl-Break on Windows like SIGTERM. Other platforms never emit SIGBREAK.
      process.on('SIGBREAK', () => stop('SIGTERM'));
    },
  });
  await Promise.all([flushed(process.stdout), flushed(process.stderr)]);
  process.exit(code);
}

function status(text: string): void {
  // A line that wraps could not be erased.
  process.stderr.write(`\r\u001b[K${printable(text).slice(0, (process.stderr.columns || 80) - 1)}`);
}

/** Asks a yes/no question at the terminal. Any reply other than yes means no, including EOF and Ctrl-C. */
async function confirm(question: string): Promise<boolean> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const ended = Promise.withResolvers<string>();
  terminal.on('close', () => ended.resolve(''));
  const response = await Promise.race([terminal.question(`${question} [y/N] `), ended.promise]);
  terminal.close();
  return /^\s*y(es)?\s*$/i.test(response);
}

/** Opens an HTML file in the default browser. Failures are ignored, because the command also prints the URL. */
function openBrowser(file: string): void {
  spawn(fileOpener(), [file], { stdio: 'ignore', detached: true })
    .on('error', () => {})
    .unref();
}

function ignoreBrokenPipe(error: NodeJS.ErrnoException): void {
  if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
}

function flushed(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => stream.write('', () => resolve()));
}
