/** Calls a program once for each input. Its argument is the input, and its output the result. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { access, readFile } from 'node:fs/promises';
import { clippedError } from '../../shared/protocol/compute-limits.ts';
import { VALUE_LENGTH_MAX } from '../../shared/protocol/functions.ts';
import type { Call } from './module.ts';

export async function loadExecutable(file: string): Promise<Call> {
  const interpreter = /^#!\s*([^ \t\n]+)/.exec((await readFile(file)).toString('latin1', 0, 256))?.[1];
  await access(interpreter ?? file).catch(() => {
    throw new Error(`${file} needs ${JSON.stringify(interpreter)}, which does not exist here. --image names an image.`);
  });
  return async (input) => {
    const argument: string = input.startsWith('"') ? JSON.parse(input) : input;
    const child = spawn(`./${file}`, [argument], { stdio: ['ignore', 'pipe', 'pipe'], windowsHide: true });
    let [output, log] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      if (output.length <= VALUE_LENGTH_MAX) output += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      log = clippedError(log + text);
      process.stderr.write(text);
    });
    const [code, signal] = (await once(child, 'close')) as [number | null, NodeJS.Signals | null];
    // A crash of the program is a crash of the function, which the worker tries again.
    if (signal !== null) process.kill(process.pid, signal === 'SIGSEGV' ? signal : 'SIGKILL');
    if (code === 0) return JSON.stringify(output.replace(/\r?\n$/, ''));
    return Promise.reject(`${file} exited with ${code ?? signal}${log === '' ? '' : `: ${log}`}`);
  };
}
