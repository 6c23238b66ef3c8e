/** For tests: an in-memory fake of the part of the record API that the mirror uses. */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { RecordListResponse } from '#containers/cluster/protocol/records.ts';

type StoredRecord = { version: number; value: string; updatedAtMs: number };

export class FakeRecords {
  readonly #records = new Map<string, StoredRecord>();
  readonly #server = createServer((request, response) => {
    setTimeout(() => this.#respond(request, response), this.stallMs);
    this.stallMs = 0;
  });
  #port = 0;
  /** Responds with 503, like a headnode that is still starting. */
  away = false;
  /** Delays the next response, like a headnode that waits for a datanode. */
  stallMs = 0;

  async start(): Promise<this> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
    const address = this.#server.address();
    this.#port = typeof address === 'object' && address !== null ? address.port : 0;
    return this;
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  get endpoints(): { master: string; headnode: string } {
    const url = `http://127.0.0.1:${this.#port}`;
    return { master: url, headnode: url };
  }

  /** Stores a new version and returns its number. */
  put(key: string, value: unknown, updatedAtMs = Date.now()): number {
    const version = (this.#records.get(key)?.version ?? 0) + 1;
    this.#records.set(key, { version, updatedAtMs, value: JSON.stringify(value) });
    return version;
  }

  #respond(request: IncomingMessage, response: ServerResponse): void {
    const url = new URL(request.url ?? '/', this.endpoints.headnode);
    if (this.away) {
      const body = { error: 'headnode is still starting.', code: 'starting', definite: true, todo: '' };
      response.writeHead(503).end(JSON.stringify(body));
      return;
    }
    if (url.pathname === '/records') {
      response.writeHead(200).end(JSON.stringify(this.#list(url.searchParams)));
      return;
    }
    const stored = this.#records.get(decodeURIComponent(url.pathname.slice('/records/'.length)));
    if (stored === undefined) {
      const body = { error: 'no such record', code: 'not-found', definite: true, todo: '' };
      response.writeHead(404).end(JSON.stringify(body));
    } else response.writeHead(200, { ETag: `"${stored.version}"` }).end(stored.value);
  }

  #list(query: URLSearchParams): RecordListResponse {
    const limit = Number(query.get('limit') ?? 100);
    const keys = [...this.#records.keys()]
      .filter((key) => key.startsWith(query.get('prefix') ?? '') && key > (query.get('after') ?? ''))
      .sort();
    const records = keys.slice(0, limit).flatMap((key) => {
      const stored = this.#records.get(key);
      if (stored === undefined) return [];
      const { version, value, updatedAtMs } = stored;
      const summary = { key, version, size: value.length, contentType: 'application/json', replicas: [] };
      const updatedAt = new Date(updatedAtMs).toISOString();
      const shown = query.get('values') === 'true' ? { value: JSON.parse(value) as unknown } : {};
      return [{ ...summary, updatedAt, ...shown }];
    });
    return { records, next: keys.length > limit ? (records.at(-1)?.key ?? null) : null };
  }
}
