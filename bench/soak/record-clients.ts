/** HTTP clients of the record API that record a history of requests and responses. */
import { randomUUID } from 'node:crypto';
import type { RegisterInput, RegisterOperation } from '#algorithms/register-history.ts';

const REQUEST_LIMIT_MS = 15_000;
const PAUSE_MS = 20;

type Known = { value: string | null; version: string };
/** `refused`: the operation definitely did not happen. `open`: the outcome is unknown. */
type RequestOutcome = { kind: 'refused' | 'open' } | { kind: 'answer'; status: number; version: string; text: string };

export class RecordClients {
  readonly #url: string;
  readonly #keys: readonly string[];
  readonly history: RegisterOperation[] = [];
  readonly #random: () => number;
  readonly counts = { ok: 0, refused: 0, unknown: 0 };

  constructor(options: { url: string; keys: readonly string[]; random: () => number }) {
    this.#url = options.url;
    this.#keys = options.keys;
    this.#random = options.random;
  }

  /** Runs `clients` concurrent clients until `isOver` returns true. */
  async work(clients: number, isOver: () => boolean): Promise<void> {
    const one = async (): Promise<void> => {
      const known = new Map<string, Known>();
      while (!isOver()) {
        await this.#operate(this.#keys[Math.floor(this.#random() * this.#keys.length)] ?? '', known);
        await new Promise((resolve) => setTimeout(resolve, PAUSE_MS * 2 * this.#random()));
      }
    };
    await Promise.all(Array.from({ length: clients }, one));
  }

  /** Reads every key to expose lost writes. Throws if one cannot be read. */
  async readAll(): Promise<void> {
    for (const key of this.#keys) {
      for (let attempt = 1; !(await this.#get(key, new Map())); attempt++) {
        if (attempt === 20) throw new Error(`${key} cannot be read`);
      }
    }
  }

  async #operate(key: string, known: Map<string, Known>): Promise<void> {
    const draw = this.#random();
    const expected = known.get(key);
    if (draw < 0.45) await this.#get(key, known);
    else if (draw < 0.55) await this.#delete(key, known);
    else await this.#put(key, known, draw < 0.75 ? expected : undefined);
  }

  async #get(key: string, known: Map<string, Known>): Promise<boolean> {
    const callMs = performance.now();
    const told = await this.#ask(key, { method: 'GET' });
    if (told.kind !== 'answer' || (told.status !== 200 && told.status !== 404)) return false;
    const value = told.status === 200 ? told.text : null;
    known.set(key, { value, version: told.version });
    this.#note(key, callMs, { kind: 'get', outcome: 'ok', value });
    return true;
  }

  /** Writes a unique value. The write is a compare-and-set if `expected` is given. */
  async #put(key: string, known: Map<string, Known>, expected: Known | undefined): Promise<void> {
    const value = randomUUID();
    const headers: Record<string, string> = { 'Idempotency-Key': value };
    if (expected?.value === null) headers['If-None-Match'] = '*';
    else if (expected !== undefined) headers['If-Match'] = expected.version;
    const callMs = performance.now();
    known.delete(key);
    const told = await this.#ask(key, { method: 'PUT', body: value, headers });
    const isDone = told.kind === 'answer' && told.status < 300;
    if (isDone) known.set(key, { value, version: told.version });
    const outcome = isDone ? 'ok' : told.kind === 'open' ? 'info' : null;
    if (expected === undefined && outcome !== null) this.#note(key, callMs, { kind: 'put', value, outcome });
    if (expected === undefined) return;
    const isOther = told.kind === 'answer' && told.status === 412;
    const input = { kind: 'compare-and-set', expected: expected.value, value } as const;
    if (outcome !== null || isOther) this.#note(key, callMs, { ...input, outcome: outcome ?? 'failed' });
  }

  async #delete(key: string, known: Map<string, Known>): Promise<void> {
    const callMs = performance.now();
    known.delete(key);
    const told = await this.#ask(key, { method: 'DELETE', headers: { 'Idempotency-Key': randomUUID() } });
    if (told.kind === 'open') this.#note(key, callMs, { kind: 'delete', outcome: 'info', existed: null });
    else if (told.kind === 'answer' && (told.status === 204 || told.status === 404))
      this.#note(key, callMs, { kind: 'delete', outcome: 'ok', existed: told.status === 204 });
  }

  #note(key: string, callMs: number, input: RegisterInput): void {
    const returnMs = input.outcome === 'info' ? Number.POSITIVE_INFINITY : performance.now();
    this.history.push({ key, callMs, returnMs, input });
  }

  async #ask(key: string, init: RequestInit): Promise<RequestOutcome> {
    const told = await this.#send(key, init);
    if (told.kind === 'open') this.counts.unknown += 1;
    else if (told.kind === 'refused') this.counts.refused += 1;
    else this.counts.ok += 1;
    return told;
  }

  async #send(key: string, init: RequestInit): Promise<RequestOutcome> {
    try {
      const signal = AbortSignal.timeout(REQUEST_LIMIT_MS);
      const response = await fetch(`${this.#url}/records/${key}`, { ...init, signal });
      const text = await response.text();
      if (response.status < 500)
        return { kind: 'answer', status: response.status, version: response.headers.get('etag') ?? '', text };
      return { kind: (JSON.parse(text) as { definite: boolean }).definite ? 'refused' : 'open' };
    } catch (error) {
      // A refused connection proves that nothing was sent. After any other error the request may have arrived.
      const code = error instanceof Error ? (error.cause as { code?: string } | undefined)?.code : undefined;
      return { kind: code === 'ECONNREFUSED' ? 'refused' : 'open' };
    }
  }
}
