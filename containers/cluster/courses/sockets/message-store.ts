/**
 * Stores messages from the plain TCP socket protocol (the course's protocol C) as records `messages/<n>`, where n
 * counts from 1. No counter is persisted. The next free number is found by exponential search, and a write succeeds
 * only if its record does not exist yet.
 */
import { lookup } from 'node:dns/promises';
import type { RecordGateway } from '../../gateway/record-gateway.ts';
import { retryId } from '../../gateway/record-requests.ts';
import { OrreryError, toOrreryError } from '../../../shared/protocol/errors.ts';
import { isText } from './utf8.ts';

const PREFIX = 'messages/';
/** Maximum attempts per write. A write with an unknown outcome is retried with the same idempotency key. */
const ATTEMPTS_MAX = 3;

export type StoredMessage = {
  record: string;
  replicas: string[];
  /** `ip:port` of the primary datanode. */
  at: string;
};

export class MessageStore {
  readonly #gateway: Pick<RecordGateway, 'client' | 'table'>;
  /** Number for the next message's record key. Null until the store has been searched for the last message. */
  #next: number | null = null;
  #pendingSearch: Promise<void> | null = null;
  /** Message numbers whose write definitely failed. They are reused so that the sequence has no gaps. */
  #unusedNumbers: number[] = [];

  constructor(gateway: Pick<RecordGateway, 'client' | 'table'>) {
    this.#gateway = gateway;
  }

  /**
   * Stores a message under the next free number, and resolves once it is durable on all replicas. Throws the same
   * errors as any record write.
   */
  async store(bytes: Uint8Array): Promise<StoredMessage> {
    for (;;) {
      const number = await this.#reserveNumber();
      try {
        return await this.#put(number, bytes);
      } catch (cause) {
        const error = toOrreryError(cause);
        if (error.code !== 'precondition-failed') {
          if (error.definite) this.#unusedNumbers.push(number);
          throw error;
        }
        // Another client has already written a record with this number, so search for the next free number.
        await this.#findNextNumber(number);
      }
    }
  }

  async #put(number: number, bytes: Uint8Array): Promise<StoredMessage> {
    const { client, table } = this.#gateway;
    const key = `${PREFIX}${number}`;
    const contentType = isText(bytes) ? 'text/plain; charset=utf-8' : 'application/octet-stream';
    const options = { key, value: bytes, contentType, opId: retryId(), precondition: { match: 'none' } as const };
    for (let attempt = 1; ; attempt++) {
      try {
        const { replicas } = await client.put(options);
        const primary = table.get(table.shardOf(key))?.primary ?? replicas[0] ?? '';
        return { record: key, replicas, at: await addressOf(table.addressOf(primary) ?? primary) };
      } catch (error) {
        if (toOrreryError(error).code !== 'outcome-unknown' || attempt >= ATTEMPTS_MAX) throw error;
      }
    }
  }

  async #reserveNumber(): Promise<number> {
    const free = this.#unusedNumbers.shift();
    if (free !== undefined) return free;
    if (this.#next === null) await this.#findNextNumber(1);
    const number = this.#next ?? 1;
    this.#next = number + 1;
    return number;
  }

  /**
   * Searches from `from` for the first unused message number and stores it in `#next`. Concurrent calls share a search.
   */
  async #findNextNumber(from: number): Promise<void> {
    // Skip the search if another write or search has already advanced `#next`. The caller tries that number first.
    if (this.#next !== null && this.#next > from + 1) return;
    this.#pendingSearch ??= this.#search(from).finally(() => (this.#pendingSearch = null));
    await this.#pendingSearch;
  }

  async #search(from: number): Promise<void> {
    const { client } = this.#gateway;
    const exists = async (number: number): Promise<boolean> => (await client.get(`${PREFIX}${number}`)) !== null;
    let low = from - 1;
    let step = 1;
    while (await exists(low + step)) {
      low += step;
      step *= 2;
    }
    let high = low + step;
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (await exists(middle)) low = middle;
      else high = middle;
    }
    this.#next = Math.max(this.#next ?? 1, high);
  }
}

/** Resolves the host name of an address to an IP address. */
async function addressOf(address: string): Promise<string> {
  const colon = address.lastIndexOf(':');
  const host = address.slice(0, colon);
  try {
    const { address: ip } = await lookup(host, { family: 4 });
    return `${ip}${address.slice(colon)}`;
  } catch {
    return address;
  }
}

/** Formats the response for a client whose message was not, or may not have been, stored. */
export function errorText(cause: unknown): string {
  const error: OrreryError = toOrreryError(cause);
  return `Error: ${error.message} ${error.toBody().todo}`;
}
