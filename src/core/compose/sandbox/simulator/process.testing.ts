/** What the code of a simulated service can do: the clients of its database, of Redis and of a provider. */
import type { Cell, Row } from '#protocol/store-changes.ts';
import { DATABASE, Transaction } from './database.testing.ts';
import { ConnectionReset, type Call, type Caller } from './network.testing.ts';
import { REDIS } from './redis.testing.ts';
import type { World } from './world.testing.ts';

export const PROVIDER = 'payments';

export type Sql = {
  select(table: string): Promise<Row[]>;
  /** Returns the first of the new ids. */
  insert(table: string, ...rows: Row[]): Promise<number>;
  /** `change` returns false to leave the row as it is. */
  update(table: string, id: number, change: (row: Row) => Row | false): Promise<boolean>;
  delete(table: string, id: number): Promise<boolean>;
};

const WRITES: Record<string, Call['write']> = { INSERT: 'once', INCRBY: 'once', LPUSH: 'once' };
const writeOf = (command: string) => ({ write: WRITES[command.split(' ', 1).join()] ?? 'idempotent' });

export class Process implements Caller {
  readonly service: string;
  readonly onExit = new Set<() => void>();
  isAlive = true;
  /** Each statement commits by itself. */
  readonly sql = this.#sqlIn(null);
  readonly #world: World;

  constructor(world: World, service: string) {
    [this.#world, this.service] = [world, service];
  }

  now = (): number => this.#world.clock.now();
  uuid = (): string => this.#world.uuid();

  async sleep(ms: number): Promise<void> {
    await this.#world.clock.sleep(ms);
    if (!this.isAlive) await new Promise(() => undefined);
  }

  /** Nothing awaits `work`. If it fails, the service exits. */
  spawn(work: Promise<unknown>): void {
    work.catch(() => this.exit());
  }

  exit(): void {
    this.isAlive = false;
    for (const listener of this.onExit) listener();
  }

  /** `onCommit` is called just before the COMMIT is sent. */
  async transaction<Result>(work: (sql: Sql) => Promise<Result>, onCommit?: () => void): Promise<Result> {
    const session = { transaction: new Transaction(this.#world.database), port: this.#world.nextPort() };
    const control = (command: string, serve: () => void) =>
      this.#statement(session.port, { command, role: command === 'BEGIN' ? 'begin' : 'write' }, serve);
    const close = (): void => session.transaction.rollBack();
    this.onExit.add(close);
    try {
      await control('BEGIN', () => undefined);
      const result = await work(this.#sqlIn(session));
      onCommit?.();
      await control('COMMIT', () => session.transaction.commit());
      return result;
    } catch (error) {
      if (!(error instanceof ConnectionReset)) await control('ROLLBACK', close).catch(() => undefined);
      throw error;
    } finally {
      this.onExit.delete(close);
      close();
    }
  }

  #statement<Result>(callerPort: number, call: Pick<Call, 'command' | 'role'>, serve: () => Result | Promise<Result>) {
    return this.#world.network.call(this, { to: DATABASE, protocol: 'postgres', callerPort, ...call }, serve);
  }

  #sqlIn(session: { transaction: Transaction; port: number } | null): Sql {
    const run = <Result>(command: string, work: (transaction: Transaction) => Result | Promise<Result>) => {
      const role = command.startsWith('SELECT')
        ? ({ role: 'read' } as const)
        : { role: 'write' as const, ...writeOf(command) };
      return this.#statement(session?.port ?? this.#world.nextPort(), { command, ...role }, async () => {
        if (session) return work(session.transaction);
        const single = new Transaction(this.#world.database);
        try {
          const result = await work(single);
          single.commit();
          return result;
        } finally {
          single.rollBack();
        }
      });
    };
    return {
      select: (table) => run(`SELECT ${table}`, (transaction) => transaction.select(table)),
      insert: (table, ...rows) => run(`INSERT ${table}`, (transaction) => transaction.insert(table, rows)),
      update: (table, id, change) => run(`UPDATE ${table}`, (transaction) => transaction.update(table, id, change)),
      delete: (table, id) => run(`DELETE ${table}`, (transaction) => transaction.update(table, id, () => null)),
    };
  }

  /** `serve` runs in the server, at once. `command` and `key` are what the gate sees. */
  redis<Result>(command: string, key: string, serve: (redis: World['redis']) => Result | Promise<Result>) {
    const keyword = key.split(':', 1).join();
    const call: Call = {
      to: REDIS,
      protocol: 'redis',
      callerPort: 1,
      command,
      name: `${command} ${keyword}`,
      keyword,
      role: command === 'GET' ? 'read' : 'write',
      ...(!['GET', 'EVAL', 'BRPOP'].includes(command) && writeOf(command)),
      ...(command === 'BRPOP' && { response: 'blocking', callerPort: 2 }),
    };
    return this.#world.network.call(this, call, () => serve(this.#world.redis));
  }

  pop(key: string): Promise<Cell> {
    return this.redis('BRPOP', key, (redis) => redis.pop(key, () => this.isAlive));
  }

  /** The provider ignores a `key` that it knows. */
  charge(cents: number, key?: string): Promise<void> {
    const content = String(cents);
    const call: Call = {
      to: PROVIDER,
      protocol: 'http',
      callerPort: this.#world.nextPort(),
      command: 'POST /charges',
      role: 'write',
      write: key === undefined ? 'once' : 'idempotent',
      ended: { hash: key ?? content, content },
    };
    return this.#world.network.call(this, call, () => void this.#world.charges.set(key ?? this.uuid(), cents));
  }
}
