/** Reads Redis and Valkey, with `SCAN` and bounded reads. Keys are grouped by pattern. */
import net from 'node:net';
import tls from 'node:tls';
import { messageOf } from '../../../shared/protocol/errors.ts';
import type { StoreServer } from '../../../shared/protocol/store-client.ts';
import type { ReadRequest, ServerReading } from '../../../shared/protocol/store-reading.ts';
import { ConnectionPool, hostOf, TimedOut } from '../connections.ts';
import { LargePlaces } from './large-places.ts';
import { MarkSearch } from './marks.ts';
import { NamePatterns } from './name-patterns.ts';
import {
  explain,
  FORBIDDEN,
  GREETING_TIMEOUT_MS,
  IDLE_TIMEOUT_MS,
  isExact,
  LOGIN_REJECTED,
  NOT_READY,
  OUT_OF_TIME,
  RESPONSE_TIMEOUT_MS,
  serverError,
  STORE_BUDGET_MS,
  Unreadable,
  type StoreReader,
} from './reader.ts';
import { RedisConnection, ReplyError, type Send } from './redis-connection.ts';
import { PatternTally } from './redis-tally.ts';
import type { StoredKey } from './redis-values.ts';

const MIB = 1024 * 1024;
const DATABASE_KEYS_MAX = 2_000_000;
/** The names of at most this many keys are kept. Beyond it, the pattern with the most keys is skipped. */
const KEYS_MAX = 100_000;
/** A pattern with fewer keys is always read in full. */
const LARGE_PATTERN_KEYS = 10_000;
const VALUE_BYTES_MAX = 256 * MIB;
const SCAN_COUNT = 5_000;
/** Keys are read concurrently, up to this number and this total size. */
const BATCH = { keys: 1_000, bytes: 4 * MIB };
/** Assumed if the user may not run `MEMORY USAGE`. */
const UNKNOWN_VALUE_BYTES = MIB / 4;

const count = (number: number): string => number.toLocaleString('en');
const TOO_MANY_KEYS = new Unreadable('place', `it has the most keys, and at most ${count(KEYS_MAX)} are read`);
const DATABASE_TOO_LARGE = new Unreadable('place', `its database has more than ${count(DATABASE_KEYS_MAX)} keys`);
const VALUE_TOO_LARGE = new Unreadable('place', `a value is larger than ${VALUE_BYTES_MAX / MIB} MiB`);

function translate(error: unknown): Unreadable | null {
  if (!(error instanceof ReplyError)) return null;
  const message = messageOf(error);
  if (/^(NOAUTH|WRONGPASS)|invalid password|no password|without any password|'auth' command/i.test(message))
    return LOGIN_REJECTED;
  if (message.startsWith('NOPERM')) return FORBIDDEN;
  if (message.startsWith('LOADING')) return NOT_READY;
  if (message.startsWith('DENIED')) return new Unreadable('server', 'its protected mode admits no other container');
  return serverError(/^[A-Z]+/.exec(message)?.[0] ?? 'ERR');
}

export async function connect(
  server: StoreServer,
  onClosed: () => void,
  idleTimeoutMs = RESPONSE_TIMEOUT_MS,
): Promise<RedisConnection> {
  const target = { host: hostOf(server), port: server.port, timeout: GREETING_TIMEOUT_MS };
  // Unverified: the address comes from Docker, and no certificate is issued for it.
  const socket = server.tls === true ? tls.connect({ ...target, rejectUnauthorized: false }) : net.connect(target);
  const connection = new RedisConnection(socket.setNoDelay());
  socket.on('close', onClosed).on('timeout', () => connection.close(new TimedOut()));
  await greet(connection.send, server.login).catch((error: unknown) => {
    connection.close();
    throw error;
  });
  socket.setTimeout(idleTimeoutMs);
  return connection;
}

const pool = new ConnectionPool<RedisConnection>(
  {
    open: connect,
    close: (connection) => connection.close(),
    survives: (error) => error instanceof ReplyError,
  },
  IDLE_TIMEOUT_MS,
);

async function greet(send: Send, { user, password }: StoreServer['login']): Promise<void> {
  const words = [user, password].flatMap((word) => (word === undefined ? [] : Buffer.from(word).toString('latin1')));
  if (password !== undefined) await send('AUTH', ...words);
  // Since version 7.2, this keeps the reads from changing which keys are evicted.
  await send('CLIENT', 'NO-TOUCH', 'ON').catch((error: unknown) => {
    if (!['place', 'login'].includes(explain({ translate }, error).reach)) throw error;
  });
}

export async function info(send: Send, section: string): Promise<Record<string, string | undefined>> {
  const text = await send<string>('INFO', section);
  return Object.fromEntries([...text.matchAll(/^(\w+):(.*)$/gm)].map(([, name = '', value]) => [name, value]));
}

export const nameOf = (pattern: string, database: number): string =>
  database === 0 ? pattern : `${pattern} (db ${database})`;

function parseName(name: string): { pattern: string; database: number } {
  const [, pattern = name, database = 0] = /^(.*) \(db (\d+)\)$/.exec(name) ?? [];
  return { pattern, database: Number(database) };
}

/** Kept between reads, so that a key or a hash's field keeps its pattern. */
const knownPatterns = new Map<string, NamePatterns>();
const largePatterns = new LargePlaces<ReadonlySet<string>>();

/** One reading of one numbered database. */
class DatabaseReading {
  readonly #send: Send;
  readonly #search: MarkSearch;
  readonly #id: string;
  readonly #isInterim: boolean;
  readonly #endsAtMs: number;

  constructor(send: Send, { store, prefix, scope }: ReadRequest, database: number, endsAtMs: number) {
    this.#send = send;
    this.#search = new MarkSearch(prefix);
    this.#id = `${store} ${prefix} ${database}`;
    this.#isInterim = scope !== 'all' && scope.isInterim === true;
    this.#endsAtMs = endsAtMs;
  }

  /** The keys of each pattern, or of the wanted ones. Null stands for too many. */
  async keys(wanted: readonly string[] | 'all'): Promise<Map<string, Set<string> | null>> {
    // A pattern without a wildcard is the name of a key.
    const found = new Map<string, Set<string> | null>(
      wanted === 'all' ? [] : wanted.map((pattern) => [pattern, new Set(pattern.includes('*') ? [] : [pattern])]),
    );
    const globs = wanted === 'all' ? ['*'] : wanted.filter((pattern) => pattern.includes('*'));
    if (globs.length === 0) return found;
    if ((await this.#send<number>('DBSIZE')) > DATABASE_KEYS_MAX) throw DATABASE_TOO_LARGE;
    const sizeOf = (pattern: string) => found.get(pattern)?.size ?? 0;
    for await (const names of this.#scan(globs.length === 1 ? (globs[0] ?? '*') : '*')) {
      for (const [index, pattern] of this.#patterns('keys').of(names).entries()) {
        if (wanted === 'all' && !found.has(pattern)) found.set(pattern, new Set());
        found.get(pattern)?.add(names[index] ?? '');
      }
      const patterns = [...found.keys()];
      if (patterns.reduce((sum, pattern) => sum + sizeOf(pattern), 0) > KEYS_MAX)
        found.set(
          patterns.reduce((a, b) => (sizeOf(a) >= sizeOf(b) ? a : b)),
          null,
        );
    }
    return found;
  }

  async tally(pattern: string, keys: ReadonlySet<string>, needsNumbers: boolean): Promise<PatternTally> {
    const id = `${this.#id} ${pattern}`;
    const tally = await largePatterns.search(id, this.#isInterim && !needsNumbers, (old) =>
      this.#read(pattern, old === undefined ? keys : [...keys].filter((key) => !old.has(key)), needsNumbers),
    );
    if (keys.size >= LARGE_PATTERN_KEYS) largePatterns.add(id, keys, tally.serials);
    return tally;
  }

  async #read(pattern: string, keys: Iterable<string>, needsNumbers: boolean): Promise<PatternTally> {
    const tally = new PatternTally(pattern, this.#search, needsNumbers ? this.#patterns(`fields of ${pattern}`) : null);
    const names = [...keys];
    for (let start = 0; start < names.length; start += BATCH.keys) {
      const described = await this.#describe(names.slice(start, start + BATCH.keys));
      let [reading, bytes]: [Promise<void>[], number] = [[], 0];
      // A key that has gone since the scan has no type.
      const present = described.filter(({ type }) => type !== 'none');
      if (present.some((value) => value.bytes > VALUE_BYTES_MAX)) throw VALUE_TOO_LARGE;
      for (const value of present) {
        reading.push(tally.addKey(this.#sendInTime, value));
        bytes += value.bytes;
        if (bytes < BATCH.bytes) continue;
        await Promise.all(reading);
        [reading, bytes] = [[], 0];
      }
      await Promise.all(reading);
    }
    return tally;
  }

  readonly #sendInTime: Send = (...words) =>
    Date.now() > this.#endsAtMs ? Promise.reject(OUT_OF_TIME) : this.#send(...words);

  async *#scan(glob: string): AsyncGenerator<string[]> {
    let cursor = '0';
    do {
      const [next, keys] = await this.#sendInTime<[string, string[]]>(
        'SCAN',
        cursor,
        'MATCH',
        glob,
        'COUNT',
        SCAN_COUNT,
      );
      yield keys;
      cursor = next;
    } while (cursor !== '0');
  }

  async #describe(keys: readonly string[]): Promise<StoredKey[]> {
    const [types, sizes] = await Promise.all([
      Promise.all(keys.map((key) => this.#sendInTime<string>('TYPE', key))),
      Promise.all(
        keys.map((key) => this.#send<number | null>('MEMORY', 'USAGE', key).catch(() => UNKNOWN_VALUE_BYTES)),
      ),
    ]);
    return keys.map((key, index) => ({ key, type: types[index] ?? 'none', bytes: sizes[index] ?? 0 }));
  }

  #patterns(subject: string): NamePatterns {
    const id = `${this.#id} ${subject}`;
    const patterns = knownPatterns.get(id) ?? new NamePatterns(this.#search.prefix);
    knownPatterns.set(id, patterns);
    return patterns;
  }
}

/** The patterns to read in each database. */
async function wantedIn(send: Send, { scope }: ReadRequest): Promise<[number, string[] | 'all'][]> {
  if (scope === 'all') return Object.keys(await info(send, 'keyspace')).map((name) => [Number(name.slice(2)), 'all']);
  const places = [...new Set([...scope.marks, ...scope.numbers.map(({ name }) => name)])].map(parseName);
  return [...Map.groupBy(places, ({ database }) => database)].map(([database, group]) => [
    database,
    group.map(({ pattern }) => pattern),
  ]);
}

function record(result: ServerReading, { scope }: ReadRequest, name: string, tally: PatternTally): void {
  const { serials, found, numbers } = tally;
  if (scope === 'all' ? serials.length > 0 : scope.marks.includes(name)) result.marks.push({ name, ...found });
  const fields =
    scope === 'all'
      ? [...numbers].flatMap(([field, value]) => (isExact(value) ? [field] : []))
      : scope.numbers.flatMap((number) => (number.name === name ? [number.field] : []));
  result.numbers.push(...fields.map((field) => ({ name, field, value: numbers.get(field) ?? 0 })));
}

async function read(send: Send, request: ReadRequest): Promise<ServerReading> {
  const result: ServerReading = { marks: [], numbers: [], unread: [] };
  const endsAtMs = Date.now() + STORE_BUDGET_MS;
  for (const [database, wanted] of await wantedIn(send, request)) {
    const skip = (patterns: readonly string[], error: unknown): void => {
      const problem = explain({ translate }, error);
      if (problem.reach !== 'place') throw problem;
      result.unread.push(...patterns.map((pattern) => ({ name: nameOf(pattern, database), cause: problem.message })));
    };
    const needsNumbers = (pattern: string): boolean =>
      request.scope === 'all' || request.scope.numbers.some(({ name }) => name === nameOf(pattern, database));
    const reading = new DatabaseReading(send, request, database, endsAtMs);
    const found = await send('SELECT', database)
      // A connection begins in database 0, and a user who may not select another one stays there.
      .catch((error: unknown) => (database === 0 && translate(error) === FORBIDDEN ? null : Promise.reject(error)))
      .then(() => reading.keys(wanted))
      .catch((error: unknown) => skip(wanted === 'all' ? ['*'] : wanted, error));
    for (const [pattern, keys] of [...(found ?? [])].toSorted(([, a], [, b]) => (a?.size ?? 0) - (b?.size ?? 0)))
      await (keys === null ? Promise.reject(TOO_MANY_KEYS) : reading.tally(pattern, keys, needsNumbers(pattern))).then(
        (tally) => record(result, request, nameOf(pattern, database), tally),
        (error: unknown) => skip([pattern], error),
      );
  }
  return result;
}

const using = <Result>(server: StoreServer, timeoutMs: number, work: (send: Send) => Promise<Result>) =>
  pool.use(server, timeoutMs, ({ send }) => work(send));

export const reader: StoreReader = {
  async role(server) {
    const fields = await using(server, GREETING_TIMEOUT_MS, (send) => info(send, 'default')).catch((error: unknown) => {
      throw translate(error) === FORBIDDEN ? new Unreadable('login', 'the user may not run INFO') : error;
    });
    const mode = fields['server_mode'] ?? fields['redis_mode'];
    if (mode === 'sentinel') return { status: 'no-data' };
    if (mode === 'cluster') throw new Unreadable('server', 'cluster mode is not supported');
    if (fields['loading'] === '1') throw NOT_READY;
    return { status: fields['role'] === 'master' ? 'primary' : 'replica', cluster: fields['master_replid'] ?? null };
  },
  read: (request) => using(request.server, STORE_BUDGET_MS + RESPONSE_TIMEOUT_MS, (send) => read(send, request)),
  translate,
  closeIdle: () => pool.closeIdle(),
};
