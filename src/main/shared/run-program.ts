/** Runs one of the user's command-line tools, such as Compose or minikube. */
import { createInterface } from 'node:readline';
import { plainLines } from '#core/shared/services/tool-output.ts';
import { interruptTree, spawnTree } from './platform.ts';

const OUTPUT_KEPT = 200;

type RunOptions = {
  env: NodeJS.ProcessEnv;
  folder?: string;
  onLine?: ((line: string) => void) | undefined;
  signal?: AbortSignal | undefined;
};

/** Runs a program without a shell. Resolves with its exit code and last output lines; rejects if it cannot start. */
export function runProgram(
  program: string,
  args: readonly string[],
  options: RunOptions,
): Promise<{ code: number; lines: string[] }> {
  const { promise, resolve, reject } = Promise.withResolvers<{ code: number; lines: string[] }>();
  const { signal } = options;
  const child = spawnTree(program, args, { cwd: options.folder, env: options.env });
  // Interrupt the whole process tree, because `docker` before version 25 does not forward signals to its plugins.
  const interrupt = () => interruptTree(child);
  signal?.addEventListener('abort', interrupt);
  const lines: string[] = [];
  const onOutput = (text: string) => {
    for (const line of plainLines(text)) {
      lines.push(line);
      if (lines.length > OUTPUT_KEPT) lines.shift();
      options.onLine?.(line);
    }
  };
  for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', onOutput);
  child.on('error', reject);
  child.on('close', (code) => {
    signal?.removeEventListener('abort', interrupt);
    resolve({ code: code ?? -1, lines });
  });
  return promise;
}
