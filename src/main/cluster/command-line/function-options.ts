/** The options and messages that `run` and `up --function` share. */
import { fstatSync } from 'node:fs';
import path from 'node:path';
import type { Command } from 'commander';
import { InvalidArgumentError } from 'commander';
import { FUNCTION_MEMORY_MIB, type FunctionRequest, type PoolSize } from '#contract/function-schema.ts';
import { WORKERS_MAX } from '#contract/names.ts';
import { wholeNumber } from '../../shared/command-line/whole-number.ts';

export type FunctionFlags = { image?: string; memory?: number };

export const NOT_ISOLATED = 'warning: without Docker, nothing isolates the function from your files\n';

export const withFunctionOptions = (command: Command): Command =>
  command
    .option('--image <name>', 'the image in which the function runs')
    .option(
      '--memory <MiB>',
      `the memory of each of its workers (default: ${FUNCTION_MEMORY_MIB.default})`,
      wholeNumber(FUNCTION_MEMORY_MIB.min, FUNCTION_MEMORY_MIB.max),
    );

/** Parses `4` or `1..8`. */
export function parsePoolSize(text: string): PoolSize {
  const [min = 0, max = min] = /^\d+(?:\.\.\d+)?$/.test(text) ? text.split('..').map(Number) : [];
  if (min >= 1 && min <= max && max <= WORKERS_MAX) return { min, max };
  throw new InvalidArgumentError(`It must be a number from 1 to ${WORKERS_MAX}, or a range such as 1..8.`);
}

export function functionRequestOf(file: string, { image, memory }: FunctionFlags, workers?: PoolSize): FunctionRequest {
  const redirects = [1, 2].flatMap((descriptor) => {
    const stats = fstatSync(descriptor, { bigint: true });
    return stats.isFile() ? [`${stats.dev}:${stats.ino}`] : [];
  });
  return { path: path.resolve(file), image, memoryMiB: memory, workers, redirects };
}
