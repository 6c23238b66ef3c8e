/** Runs the `orrery` command of a clone or of an installed package, on a data folder of its own. */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { interruptTree, spawnTree } from '#main/shared/platform.ts';

export type Result = { code: number | null; stdout: string; stderr: string };
export type Running = {
  /** Resolves with the first non-empty line of stdout; rejects if the command exits without one. */
  firstLine(): Promise<string>;
  ended: Promise<Result>;
};

const CLONE_COMMAND = [process.execPath, path.resolve(import.meta.dirname, '../../scripts/orrery.mjs')];

export class OrreryCommand {
  readonly #command: readonly string[];
  readonly #home: string;
  readonly #running = new Map<ChildProcess, Promise<Result>>();

  /** @param app the installed command; undefined for this clone */
  constructor(home: string, app: string | undefined) {
    this.#home = home;
    this.#command = app === undefined ? CLONE_COMMAND : [app];
  }

  start(...args: string[]): Running {
    const [program = '', ...rest] = [...this.#command, ...args];
    const options = { env: { ...process.env, ORRERY_HOME: this.#home } };
    // Only cmd.exe runs batch files. The arguments of this test contain neither quotes nor `%`.
    const child = /\.(cmd|bat)$/i.test(program)
      ? spawnTree([program, ...rest].map((word) => `"${word}"`).join(' '), [], { ...options, shell: true })
      : spawnTree(program, rest, options);
    const output = { stdout: '', stderr: '' };
    const line = Promise.withResolvers<string>();
    // Electron prints an empty line first on Windows.
    createInterface({ input: child.stdout }).on('line', (text) => {
      output.stdout += `${text}\n`;
      if (text !== '') line.resolve(text);
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => (output.stderr += text));
    child.once('error', (error) => (output.stderr += error.message));
    const ended = new Promise<Result>((resolve) => {
      child.once('close', (code) => {
        this.#running.delete(child);
        resolve({ code, ...output });
      });
    });
    this.#running.set(child, ended);
    const endedEarly = async (): Promise<never> => assert.fail(describe(args, await ended));
    return { ended, firstLine: () => Promise.race([line.promise, endedEarly()]) };
  }

  /** Resolves with stdout, trimmed; rejects unless the exit code is 0. */
  async run(...args: string[]): Promise<string> {
    const result = await this.start(...args).ended;
    assert.equal(result.code, 0, describe(args, result));
    return result.stdout.trim();
  }

  /** Terminates the commands that are still running, and resolves with their output. */
  interrupt(): Promise<Result[]> {
    for (const child of this.#running.keys()) interruptTree(child);
    return Promise.all(this.#running.values());
  }
}

export const describe = (args: readonly string[], { code, stdout, stderr }: Result): string =>
  `orrery ${args.join(' ')} exited with ${code}\n${stdout}${stderr}`;
