/** Counts marked writes through the application, with the requests of `--read`. */
import { isMarked, withMark } from '#core/compose/workload/marked-request.ts';
import { markOf, SERIAL_DIGITS, type Place, type Reading } from '#core/compose/resilience/recording/reading.ts';
import { bodySaysFailure } from '#core/compose/resilience/recording/response-body.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { ProjectRequest } from './project-request.ts';

const CONCURRENCY = 4;
const TIMEOUT_MS = 10_000;
const BODY_BYTES_MAX = 16 * 1_048_576;
/** No write has this serial number. */
const CONTROL = 0;

export type SentWrite = { serial: number; atMs: number };

export class ApplicationRead {
  readonly #request: ProjectRequest;
  readonly #prefix: string;
  readonly #place: Place;
  readonly #counts = new Map<number, number>();

  constructor(request: ProjectRequest, prefix: string) {
    [this.#request, this.#prefix] = [request, prefix];
    this.#place = { store: request.service, name: request.label.replace(/ [^/]*/, ' '), kind: 'request' };
  }

  /** Of the writes that ended before `sinceMs`, only the first and the last are read again, unless one has changed. */
  async read(
    writes: readonly SentWrite[],
    sinceMs: number,
    nodes: readonly NodeSnapshot[],
    signal: AbortSignal,
  ): Promise<Pick<Reading, 'marks' | 'unread'>> {
    const { store, name } = this.#place;
    try {
      const serials = isMarked(this.#request.spec)
        ? await this.#lookUp(writes, sinceMs, nodes, signal)
        : this.#serialsIn((await this.#fetch(null, nodes, signal)).text);
      return { marks: [{ ...this.#place, serials, expires: false }], unread: [] };
    } catch (error) {
      return { marks: [], unread: [{ store, name, cause: error instanceof Error ? error.message : 'it failed' }] };
    }
  }

  async #lookUp(writes: readonly SentWrite[], sinceMs: number, nodes: readonly NodeSnapshot[], signal: AbortSignal) {
    // A search page repeats its query, and a page for one record need not show the mark at all.
    const control = await this.#fetch(CONTROL, nodes, signal);
    const echoes = control.isFound ? this.#serialsIn(control.text).filter((one) => one === CONTROL).length : null;
    const countOf = async (serial: number): Promise<number> => {
      const { isFound, text } = await this.#fetch(serial, nodes, signal);
      const occurrences = this.#serialsIn(text).filter((one) => one === serial).length;
      return isFound ? Math.max(echoes === null ? 1 : 0, occurrences - (echoes ?? 0)) : 0;
    };
    const found = [...this.#counts].flatMap(([serial, count]) => (count > 0 ? serial : [])).toSorted((a, b) => a - b);
    const samples = [...found.slice(0, 1), ...found.slice(-1)];
    const hasLost = (await Promise.all(samples.map(countOf))).includes(0);
    const due = writes.filter(({ atMs }) => hasLost || atMs >= sinceMs).values();
    const counts = new Map<number, number>();
    const work = async (): Promise<void> => {
      for (const { serial } of due) counts.set(serial, await countOf(serial));
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, work));
    for (const [serial, count] of counts) this.#counts.set(serial, count);
    return [...this.#counts].flatMap(([serial, count]) => Array.from({ length: count }, () => serial));
  }

  #serialsIn(text: string): number[] {
    const marks = text.matchAll(new RegExp(`${this.#prefix}(\\d{${SERIAL_DIGITS}})`, 'gi'));
    return [...marks].map(([, serial]) => Number(serial));
  }

  /** Throws unless the response is a whole page, or says that there is none. */
  async #fetch(serial: number | null, nodes: readonly NodeSnapshot[], signal: AbortSignal) {
    const { spec } = this.#request;
    const marked = serial === null ? spec : withMark(spec, markOf(this.#prefix, serial));
    const headers = Object.entries(marked.headers).filter(([name]) => name.toLowerCase() !== 'accept-encoding');
    const chunks: Buffer[] = [];
    let bytes = 0;
    const { pace } = this.#request;
    if (pace && !(await pace.takeTurn(signal))) throw new Error('its quota is used up');
    const sentMs = Date.now();
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]);
    const { outcome, status } = await this.#request
      .send({ ...marked, headers: Object.fromEntries(headers) }, nodes, {
        signal: deadline,
        onStatus: (status, headers = {}) => pace?.adaptPace({ status: status ?? 0, headers, body: null }, sentMs),
        onData(chunk) {
          bytes += chunk.length;
          if (bytes <= BODY_BYTES_MAX) chunks.push(chunk);
        },
      })
      .catch(() => ({ outcome: 'no-response', status: null }));
    if (outcome !== 'complete' || status === null) throw new Error('it got no response');
    if (bytes > BODY_BYTES_MAX) throw new Error('its response is larger than 16 MiB');
    const isMissing = status === 404 && serial !== null;
    if (status >= 300 && !isMissing) throw new Error(`it got the status ${status}`);
    const text = Buffer.concat(chunks).toString('latin1');
    if (serial === null && bodySaysFailure(text)) throw new Error('its body reports a failure');
    return { isFound: !isMissing, text };
  }
}
