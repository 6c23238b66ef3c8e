/** The writes that experiments send, each with the state from which it starts. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Experiment } from '#core/compose/resilience/recording/experiment-events.ts';
import { compareResponse, type HttpResponse } from '#core/compose/resilience/recording/response-classifier.ts';
import type { ProjectRequest } from '../resilience/project-request.ts';
import type { ResilienceOptions } from '../resilience/run-resilience.ts';
import type { LearnedWrite } from './learned-writes.ts';

const RESPONSE_TIMEOUT_MS = 30_000;
/** How often a throttled request is sent again, and how far apart. */
const [THROTTLED_ATTEMPTS, THROTTLED_MS] = [30, 3_000];
/** The original's response, and those of the first two repeats, which have no fault. */
const SUCCESSES_MAX = 3;

type Entry = { state: number; request: ProjectRequest | undefined; successes: HttpResponse[] };

const holds = ({ body, headers }: HttpResponse, text: string): boolean =>
  `${body} ${headers['location']}`.includes(text);

export class Writes {
  readonly learned: readonly LearnedWrite[];
  readonly #options: Pick<ResilienceOptions, 'client' | 'signal' | 'expected'>;
  readonly #entries: Entry[];

  constructor(options: Pick<ResilienceOptions, 'client' | 'signal' | 'expected'>, learned: readonly LearnedWrite[]) {
    [this.#options, this.learned] = [options, learned];
    this.#entries = learned.map(({ state, original }) => ({
      state,
      request: original?.request,
      successes: original ? [original.response] : [],
    }));
  }

  stateOf(write: number): number {
    return this.#entries[write]?.state ?? 0;
  }

  moveTo(write: number, state: number): void {
    Object.assign(this.#entries[write] ?? {}, { state });
  }

  /** Adds a write that succeeds as `parent` does. Returns its number. */
  derive(parent: number, request: ProjectRequest, state: number): number {
    return this.#entries.push({ state, request, successes: this.#entries[parent]?.successes ?? [] }) - 1;
  }

  /** `request` is sent in place of the write's own. */
  async send(write: number, request = this.#entries[write]?.request): Promise<Experiment['responses'][number]> {
    const response = request && (await this.fetch(request));
    if (!response) return { status: null, isAcknowledged: false };
    const { successes = [] } = this.#entries[write] ?? {};
    const [original = response] = successes;
    const hasText = (this.#options.expected ?? []).every((text) => !holds(original, text) || holds(response, text));
    const isAcknowledged = hasText && compareResponse(response, successes) !== 'failed';
    if (isAcknowledged && successes.length < SUCCESSES_MAX) successes.push(response);
    return { status: response.status, isAcknowledged };
  }

  /** Null if no response arrives. */
  async fetch(request: ProjectRequest): Promise<HttpResponse | null> {
    const { client, signal } = this.#options;
    for (let attempt = 1; ; attempt += 1) {
      const { nodes } = await client.call('cluster.picture', undefined);
      const timed = AbortSignal.any([signal, AbortSignal.timeout(RESPONSE_TIMEOUT_MS)]);
      const response = await request.fetch(request.spec, nodes, { signal: timed }).catch(() => null);
      signal.throwIfAborted();
      if (response?.status !== 429 || attempt >= THROTTLED_ATTEMPTS) return response;
      await delay(THROTTLED_MS, undefined, { signal });
    }
  }
}
