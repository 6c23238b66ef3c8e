/** Puts, gets, deletes and lists records through the routing client. */
import { OrreryError } from '../../shared/protocol/errors.ts';
import { compareKeys } from '../protocol/record-limits.ts';
import type { WriteEntry } from '../protocol/record-codec.ts';
import type { StoreResponse, ListRequest, Precondition, PutRequest } from '../protocol/store-messages.ts';
import type { RequestTrace, RoutingClient } from './routing-client.ts';

export type PutOptions = {
  key: string;
  value: Uint8Array;
  contentType: string;
  opId: string;
  precondition?: Precondition;
};
export type PutResult = { version: number; isCreation: boolean; replicas: string[] };
export type GetResult = { entry: WriteEntry; replicas: string[] };
export type ListedRecord = { entry: WriteEntry; size: number; replicas: string[] };
export type RecordPage = { records: ListedRecord[]; next: string | null };

export class RecordClient {
  readonly #routing: RoutingClient;

  constructor(routing: RoutingClient) {
    this.#routing = routing;
  }

  /** Resolves when the write is durable on all returned `replicas`. */
  async put(options: PutOptions, trace: RequestTrace = newTrace()): Promise<PutResult> {
    const { key, value, contentType, opId, precondition } = options;
    const toRequest = (shard: number, epoch: number): PutRequest => {
      const request: PutRequest = { t: 'put', shard, epoch, key, contentType, opId, value };
      if (precondition !== undefined) request.precondition = precondition;
      return request;
    };
    const response = await this.#request(key, toRequest, trace);
    if (response.t !== 'done') throw unexpected(response);
    return response;
  }

  /** Deletes a record. Returns false if it did not exist. */
  async delete(
    { key, ...options }: { key: string; opId: string; precondition?: Precondition },
    trace: RequestTrace = newTrace(),
  ): Promise<boolean> {
    const response = await this.#request(
      key,
      (shard, epoch) => ({ t: 'delete', shard, epoch, key, ...options }),
      trace,
    );
    if (response.t === 'absent') return false;
    if (response.t !== 'done') throw unexpected(response);
    return true;
  }

  /** Returns the record, or null if it does not exist. The result reflects every write acknowledged before the call. */
  async get(key: string, trace: RequestTrace = newTrace()): Promise<GetResult | null> {
    const response = await this.#request(key, (shard, epoch) => ({ t: 'get', shard, epoch, key }), trace);
    if (response.t === 'absent') return null;
    if (response.t !== 'value') throw unexpected(response);
    return response;
  }

  /**
   * Returns a page of records in key order. Each record is as fresh as with `get`, but the page is not one snapshot.
   */
  async list(query: Omit<ListRequest, 't' | 'shards'>, trace: RequestTrace = newTrace()): Promise<RecordPage> {
    const deadlineMs = this.#routing.deadline();
    const pages = await this.#pages(query, deadlineMs, trace);
    // Each node returns its own page, which may be truncated. The merged page must end where the earliest truncated
    // page ends, or it would skip keys.
    const [frontier = null] = pages
      .flatMap(({ entries, more, searchedTo }) => [more ? entries.at(-1)?.key : undefined, searchedTo])
      .filter((key) => key !== undefined)
      .sort(compareKeys);
    const records: ListedRecord[] = [];
    for (const { entries, sizes } of pages) {
      for (const [at, entry] of entries.entries()) {
        if (frontier !== null && compareKeys(entry.key, frontier) > 0) break;
        records.push({ entry, size: sizes[at] ?? 0, replicas: this.#routing.table.get(entry.shard)?.members ?? [] });
      }
    }
    records.sort((a, b) => compareKeys(a.entry.key, b.entry.key));
    if (records.length <= query.limit) return { records, next: frontier };
    records.length = query.limit;
    return { records, next: records.at(-1)?.entry.key ?? null };
  }

  /**
   * Requests the pages of all shards, with one request per primary. Shards that a node could not serve are requested
   * again.
   */
  async #pages(query: Omit<ListRequest, 't' | 'shards'>, deadlineMs: number, trace: RequestTrace) {
    const { table } = this.#routing;
    await this.#routing.waitForViews(deadlineMs);
    let pendingShards = table.all().map(({ shard }) => shard);
    const pages: Extract<StoreResponse, { t: 'page' }>[] = [];
    while (pendingShards.length > 0) {
      const groups = Map.groupBy(pendingShards, (shard) => table.get(shard)?.primary ?? `none of ${shard}`);
      const responses = await Promise.all(
        [...groups.values()].map((shards) => this.#page(shards, query, deadlineMs, trace)),
      );
      pages.push(...responses);
      pendingShards = responses.flatMap(({ missing }) => missing);
      if (pendingShards.length > 0) await this.#routing.backOff(pendingShards[0] ?? 0, deadlineMs);
    }
    return pages;
  }

  async #page(
    shards: number[],
    query: Omit<ListRequest, 't' | 'shards'>,
    deadlineMs: number,
    trace: RequestTrace,
  ): Promise<Extract<StoreResponse, { t: 'page' }>> {
    const { table } = this.#routing;
    const withEpochs = (): [number, number][] => shards.map((shard) => [shard, table.get(shard)?.epoch ?? 0]);
    const response = await this.#routing.request(
      () => shards[0] ?? 0,
      () => ({ t: 'list', shards: withEpochs(), ...query }),
      deadlineMs,
      trace,
    );
    if (response.t !== 'page') throw unexpected(response);
    return response;
  }

  #request(
    key: string,
    toRequest: Parameters<RoutingClient['request']>[1],
    trace: RequestTrace,
  ): Promise<StoreResponse> {
    const { table } = this.#routing;
    return this.#routing.request(() => table.shardOf(key), toRequest, this.#routing.deadline(), trace);
  }
}

export function newTrace(): RequestTrace {
  return { hops: [], attempts: 0, sampled: null };
}

function unexpected(response: StoreResponse): OrreryError {
  return new OrreryError('internal', { reason: `the primary responded with ${response.t}`, node: 'the datanode' });
}
