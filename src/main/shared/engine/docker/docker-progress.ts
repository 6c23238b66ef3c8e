/** Parses the newline-delimited JSON progress of build, import and pull. */
import { LineSplitter, parseJsonLine } from '#containers/shared/line-splitter.ts';

export type ProgressLine = {
  stream?: string;
  status?: string;
  id?: string;
  progressDetail?: { current?: number; total?: number };
  /** The error message, duplicated in `errorDetail`. Engines since API 1.48 send only `errorDetail`. */
  error?: string;
  errorDetail?: { message?: string };
};

/**
 * Calls `onLine` for each line until the response ends.
 * @throws Error with the engine's message if a line reports a failure
 */
export async function followProgress(
  response: AsyncIterable<unknown>,
  onLine: (line: ProgressLine) => void,
): Promise<void> {
  const splitter = new LineSplitter();
  const handleLine = (text: string) => {
    const line: ProgressLine | null = parseJsonLine(text);
    const failure = line?.errorDetail?.message ?? line?.error;
    if (failure !== undefined) throw new Error(failure);
    if (line !== null) onLine(line);
  };
  for await (const chunk of response)
    splitter.push(chunk instanceof Uint8Array ? chunk : Buffer.from(String(chunk))).forEach(handleLine);
  splitter.end().forEach(handleLine);
}

/** Sums the progress of all layers of a pull. */
export class PullBytes {
  #layers = new Map<string, { current: number; total: number }>();

  /** Applies one progress line, and returns the downloaded and total bytes of all layers seen so far. */
  add(line: ProgressLine): { done: number; total: number | null } {
    const { id, progressDetail: detail } = line;
    if (id !== undefined && line.status === 'Downloading' && detail?.total !== undefined)
      this.#layers.set(id, { current: detail.current ?? 0, total: detail.total });
    const layer = this.#layers.get(id ?? '');
    if (layer && line.status === 'Download complete') layer.current = layer.total;
    const layers = [...this.#layers.values()];
    const done = layers.reduce((sum, { current }) => sum + current, 0);
    const total = layers.reduce((sum, entry) => sum + entry.total, 0);
    return { done, total: total === 0 ? null : total };
  }
}
