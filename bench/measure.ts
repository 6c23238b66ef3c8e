/** Statistics and output helpers shared by all benchmarks. */
import { cpus, loadavg } from 'node:os';

export type Figures = Record<string, number>;
/** `say` logs a human-readable line. `files`: additional inputs, for benchmarks that read files. */
export type Options = { quick: boolean; files?: readonly string[]; flags?: CorpusFlags; say(line: string): void };
/** The options of `public-bugs`. `runs` also takes `orrery`. */
type CorpusFlags = Partial<
  Record<'replay' | 'save' | 'table', boolean> & Record<'parallel' | 'recordings' | 'orrery', string>
>;

/** The median; for an even count, the mean of the two middle values. Throws on an empty list. */
export function median(values: readonly number[]): number {
  if (values.length === 0) throw new Error('no values to take a median of');
  const sorted = [...values].sort((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  const upper = sorted[middle] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? Number.NaN) + upper) / 2;
}

/** Interleaves two measurements, so that machine drift affects both. Returns the values of each. */
export async function interleaved(
  rounds: number,
  a: (round: number) => Promise<number>,
  b: (round: number) => Promise<number>,
): Promise<{ a: number[]; b: number[] }> {
  const values = { a: [] as number[], b: [] as number[] };
  for (let round = 0; round < rounds; round++) {
    // Alternate the order, so that neither always gets warm caches.
    if (round % 2 === 0) values.a.push(await a(round));
    values.b.push(await b(round));
    if (round % 2 === 1) values.a.push(await a(round));
  }
  return values;
}

/** Formats the median, range and count: `12.3 (11.9 … 14.0, n=5)`. */
export function describe(values: readonly number[], digits = 1): string {
  return `${median(values).toFixed(digits)} (${Math.min(...values).toFixed(digits)} … ${Math.max(...values).toFixed(digits)}, n=${values.length})`;
}

/** Prints the machine and its load, on which figures depend. */
export function logMachine(say: Options['say']): void {
  const processors = cpus();
  say(`machine: ${processors.length} × ${processors[0]?.model}, load ${loadavg()[0]?.toFixed(1)}`);
}
