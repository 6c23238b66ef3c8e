/** Runs a student's program as a standalone process, for tests. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

const PYTHON = '/usr/bin/python3';

export type CourseProgram = {
  child: ChildProcess;
  /** All output so far, including stderr. */
  lines: readonly string[];
  /** Resolves with the first past or future line that contains the text. Rejects if the program exits first. */
  waitFor(text: string): Promise<string>;
  /** Resolves when the program has exited. */
  ended: Promise<void>;
  /** Sends SIGKILL to the program and its children; resolves when it has exited. */
  kill(): Promise<void>;
};

/** Starts a program with Debian's Python. */
export function startCourseProgram(file: string, ...args: readonly (string | number)[]): CourseProgram {
  return startProgram([PYTHON, join(import.meta.dirname, file), ...args.map(String)]);
}

/** Starts a program from its command line, in the folder `cwd`. */
export function startProgram([program = '', ...args]: readonly string[], cwd?: string): CourseProgram {
  const child = spawn(program, args, { cwd, stdio: ['ignore', 'pipe', 'pipe'], detached: true });
  const lines: string[] = [];
  const listeners = new Set<(line: string) => void>();
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on('line', (line) => {
      lines.push(line);
      for (const listener of listeners) listener(line);
    });
  }
  const ended = new Promise<void>((resolve) => child.once('close', () => resolve()));
  return {
    child,
    lines,
    ended,
    waitFor: (text) =>
      new Promise((resolve, reject) => {
        const known = lines.find((line) => line.includes(text));
        if (known !== undefined) resolve(known);
        listeners.add((line) => {
          if (line.includes(text)) resolve(line);
        });
        ended.then(
          () => reject(new Error(`${args.join(' ')} ended before it said ${text}:\n${lines.join('\n')}`)),
          reject,
        );
      }),
    async kill() {
      if (child.pid !== undefined && child.exitCode === null && child.signalCode === null) {
        process.kill(-child.pid, 'SIGKILL');
      }
      await ended;
    },
  };
}
