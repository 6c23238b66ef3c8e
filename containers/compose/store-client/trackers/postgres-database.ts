/** Tracks one PostgreSQL database. The rows of the saved states stay in the server. */
import { TRACKING_NAMESPACE, type Addition } from '../../../shared/protocol/store-changes.ts';
import { nameOf } from '../readers/table-names.ts';
import { pairRows } from './cells.ts';
import { addTo, lastRows, rowOf, suspendRules, writeRows } from './postgres-rows.ts';
import {
  codeOf,
  CREATE_LOG,
  createTriggers,
  FINGERPRINT,
  KEEP_TRIGGERS,
  inTransaction,
  LOG,
  NOW_MS,
  RELATIONS,
  SAVED,
  SEQUENCES,
  type Query,
  type Relation,
  type Sequence,
} from './postgres-schema.ts';
import { StateTree, type Route } from './state-tree.ts';
import {
  BUSY,
  CHANGED_ROWS_MAX,
  LOG_LOST,
  refusal,
  TOO_MANY_CHANGES,
  WAIT_MS,
  type ListedTable,
  type TableChange,
} from './tracker.ts';

/** The first attempts give up before the application's deadlock timeout of 1 s. The last one outlasts it, which cancels an autovacuum. */
const LOCK_TIMEOUTS_MS = [100, 100, 200, 200, 400, 800, 1_200];
const [LOCK_TIMEOUT, DEADLOCK] = ['55P03', '40P01'];
/** The log is vacuumed after this many deletions, because each poll scans its dead rows. */
const DEAD_ROWS_MAX = 2_000;

/** `tables` has the name of each table by its id and layout. `positions` has the arguments of `setval` by sequence. */
type Saved = { state: number; tables: ReadonlyMap<string, string>; positions: ReadonlyMap<number, string> };

export class PostgresDatabase {
  readonly #name: string;
  readonly #home: string | null;
  readonly #isSuperuser: boolean;
  readonly #states = new StateTree<Saved>({ state: 0, tables: new Map(), positions: new Map() });
  /** By table, how often its triggers were found disabled. Its earlier states are lost each time, as when it is altered. */
  readonly #gaps = new Map<number, number>();
  #relations = new Map<number, Relation>();
  #tables: Saved['tables'] = new Map();
  #sequences: Sequence[] = [];
  #fingerprint: string | null = null;
  #hasLog = false;
  #deadRows = 0;

  constructor(name: string, home: string | null, isSuperuser: boolean) {
    this.#name = name;
    this.#home = home;
    this.#isSuperuser = isSuperuser;
  }

  /** Takes the present rows as given. Without this call, they all count as added. */
  async start(query: Query): Promise<void> {
    const [[extension] = []] = await query<[string]>(
      `SELECT extname FROM pg_extension WHERE extname IN ('citus', 'timescaledb')`,
    );
    if (extension !== undefined) throw refusal(`the extension ${extension} writes rows that no trigger sees`);
    await this.#refresh(query, false);
  }

  async changes(query: Query): Promise<TableChange[]> {
    await this.#refresh(query);
    if (!this.#hasLog) return [];
    const rows = await query<[number, string, number]>(
      `SELECT relation, image, sum(count)::int FROM ${LOG} GROUP BY 1, 2 HAVING sum(count) <> 0 ORDER BY 1, 2 LIMIT ${CHANGED_ROWS_MAX + 1}`,
    );
    if (rows.length > CHANGED_ROWS_MAX) throw TOO_MANY_CHANGES;
    return pairRows(
      rows.flatMap(([oid, image, count]) => {
        const relation = this.#relations.get(oid);
        if (relation === undefined) return [];
        const { key } = relation;
        const serials = relation.serials.filter((name) => String(key) !== name);
        return { table: this.#nameOf(relation), key, serials, row: rowOf(relation, image), count };
      }),
    );
  }

  async save(query: Query, state: number): Promise<void> {
    await this.#refresh(query);
    const positions = await inTransaction(query, async () => {
      if (this.#hasLog)
        await this.#emptyLog(
          query,
          `, kept AS (INSERT INTO ${SAVED} SELECT ${state}, relation, image, sum(count) FROM taken GROUP BY 2, 3 HAVING sum(count) <> 0)`,
        );
      // Read last, so that no saved row is ahead of its sequence.
      return this.#positions(query);
    });
    this.#states.add(state, { state, tables: this.#tables, positions });
    await this.#vacuum(query);
  }

  /** Returns the tables of that state that have been dropped or altered. */
  async restore(query: Query, state: number): Promise<string[]> {
    await this.#refresh(query);
    const route = this.#states.routeTo(state);
    const locked = new Set<Relation>();
    const attempt = (timeoutMs: number): Promise<boolean> =>
      inTransaction(query, () => this.#rewind(query, route, locked, timeoutMs)).then(
        () => true,
        (error: unknown) => ([LOCK_TIMEOUT, DEADLOCK].includes(codeOf(error)) ? false : Promise.reject(error)),
      );
    const endsAtMs = Date.now() + WAIT_MS;
    for (
      let index = 0;
      this.#hasLog && !(await attempt(LOCK_TIMEOUTS_MS[index % LOCK_TIMEOUTS_MS.length] ?? 0));
      index += 1
    )
      if (Date.now() > endsAtMs) throw BUSY;
    route.arrive();
    await this.#vacuum(query);
    return this.tablesAt(state).flatMap(([id, name]) => (this.#tables.has(id) ? [] : name));
  }

  async rows(query: Query, table: string): Promise<TableChange[]> {
    const [relation] = this.#keyed(table);
    if (relation === undefined) return [];
    return (await lastRows(query, relation)).map((after) => ({ table, key: relation.key, before: null, after }));
  }

  async add(query: Query, addition: Addition): Promise<void> {
    for (const relation of this.#keyed(addition.table)) await addTo(query, relation, addition);
  }

  /** The table, or its partitions, if it has a key. */
  #keyed(table: string): Relation[] {
    return [...this.#relations.values()].filter((one) => this.#nameOf(one) === table && one.key.length > 0);
  }

  /** Leaves out the sequences that could run out, or that hand out ranges. */
  async skipIds(query: Query, count: number): Promise<void> {
    const oids = this.#sequences.map(({ oid }) => oid).join();
    await query(`SELECT setval(seqrelid, coalesce(pg_sequence_last_value(seqrelid), seqstart) + ${count}) FROM pg_sequence
      WHERE seqrelid = ANY('{${oids}}') AND seqincrement = 1 AND seqmax >= 2147483647`);
  }

  async setDeadline(query: Query, sequence: string, ms: number): Promise<void> {
    if (this.#hasLog) await query(`SELECT setval('${sequence}', ${NOW_MS} + ${ms})`);
  }

  tables(): ListedTable[] {
    return [...this.#relations.values()].map((relation) => {
      const parents = Object.entries(relation.references).flatMap(([column, oid]) => {
        const parent = this.#relations.get(oid);
        return parent ? [[column, this.#nameOf(parent)] as const] : [];
      });
      return { table: this.#nameOf(relation), references: Object.fromEntries(parents) };
    });
  }

  tablesAt(state: number): [id: string, name: string][] {
    return [...this.#states.routeTo(state).target.tables];
  }

  /** `locked` collects the tables to lock before the log, where a blocked writer would keep the locks on its rows. */
  async #rewind(query: Query, { undo, redo, target }: Route<Saved>, locked: Set<Relation>, timeoutMs: number) {
    const saved = (states: Saved[], sign: string) =>
      `SELECT relation, image, ${sign}count, NULL FROM ${SAVED} WHERE state = ANY ('{${states.map(({ state }) => state).join()}}')`;
    const net = `SELECT relation, image, sum(count)::int AS count, array_agg(place) AS places
      FROM (SELECT * FROM ${LOG} UNION ALL ${saved(undo, '+')} UNION ALL ${saved(redo, '-')}) entries GROUP BY 1, 2`;
    const lock = (names: string[]) => (names.length === 0 ? '' : `LOCK TABLE ${names.join(', ')} IN EXCLUSIVE MODE;`);
    const namesOf = (relations: Iterable<Relation>) => [...relations].map(({ from }) => `ONLY ${from}`);
    // The lock on the log waits for every transaction that has written, and holds back all others.
    const counts = await query<[number, number, number]>(`
      SET LOCAL lock_timeout = ${timeoutMs}; SET LOCAL ${TRACKING_NAMESPACE}.restoring = 'on'; ${lock([...namesOf(locked), LOG])}
      SELECT relation, sum(greatest(count, 0))::int, sum(greatest(-count, 0))::int FROM (${net}) net WHERE count <> 0 GROUP BY 1`);
    const work = counts.flatMap(([oid, surplus, missing]) => {
      const relation = this.#relations.get(oid);
      return relation ? { relation, surplus, missing } : [];
    });
    const positions = await this.#positions(query);
    const desired = ({ oid, start }: Sequence) => target.positions.get(oid) ?? `${start}, false`;
    const moved = this.#sequences.filter((sequence) => positions.get(sequence.oid) !== desired(sequence));
    const written = work.map(({ relation }) => relation);
    // A waiting insert may have drawn a number already.
    for (const relation of [...written, ...moved.flatMap(({ owner }) => this.#relations.get(owner ?? 0) ?? [])])
      locked.add(relation);
    await query(lock(namesOf(locked)));
    const resumeRules = await suspendRules(query, written, this.#isSuperuser);
    for (const table of work) await writeRows(query, net, table);
    await this.#emptyLog(query);
    await query(
      resumeRules + moved.map((sequence) => `SELECT setval(${sequence.oid}, ${desired(sequence)});`).join(''),
    );
  }

  async #emptyLog(query: Query, keep = ''): Promise<void> {
    const [[count] = []] = await query(
      `WITH taken AS (DELETE FROM ${LOG} RETURNING *) ${keep} SELECT count(*) FROM taken`,
    );
    this.#deadRows += Number(count);
  }

  async #vacuum(query: Query): Promise<void> {
    if (this.#deadRows < DEAD_ROWS_MAX) return;
    this.#deadRows = 0;
    // The save or restore has succeeded, and stays valid without this.
    await query(`VACUUM ${LOG}`).catch(() => undefined);
  }

  async #positions(query: Query): Promise<Map<number, string>> {
    const reads = this.#sequences.map(
      ({ oid, from }) => `(${oid}::oid, (SELECT last_value || ', ' || is_called FROM ${from}))`,
    );
    if (reads.length === 0) return new Map();
    return new Map(await query<[number, string]>(`VALUES ${reads.join(', ')}`, { isFrequent: true }));
  }

  #nameOf({ root: [schema, table] }: Relation): string {
    return nameOf({ database: this.#name, schema, table }, this.#home, { defaultSchema: 'public' });
  }

  /** Reads the catalog if it has changed, and adds triggers to new tables. */
  async #refresh(query: Query, areRowsNew = true): Promise<void> {
    const [[fingerprint, hasLog] = ['', false]] = await query<[string, boolean]>(
      `${FINGERPRINT}, EXISTS (SELECT FROM pg_namespace WHERE nspname = '${TRACKING_NAMESPACE}')`,
      { isFrequent: true },
    );
    if (this.#hasLog && !hasLog) throw LOG_LOST;
    if (fingerprint === this.#fingerprint) return;
    const isReplacing = hasLog && !this.#hasLog;
    if (isReplacing) await query(`DROP SCHEMA ${TRACKING_NAMESPACE} CASCADE`);
    const relations = (await query<[Relation]>(RELATIONS)).flat();
    this.#sequences = (await query<[Sequence]>(SEQUENCES)).flat();
    if (!this.#hasLog && relations.length + this.#sequences.length > 0) {
      await query(this.#isSuperuser ? `${CREATE_LOG}; ${KEEP_TRIGGERS}` : CREATE_LOG);
      this.#hasLog = true;
    }
    // A session would keep the numbers in its cache across a restore.
    for (const { from, isCached } of this.#sequences) if (isCached) await query(`ALTER SEQUENCE ${from} CACHE 1`);
    for (const relation of relations) {
      const { oid, from, layout, hasTriggers } = relation;
      const known = this.#relations.get(oid);
      const logRows = `INSERT INTO ${LOG} SELECT ${oid}, (t.*)::text, 1, t.ctid FROM ONLY ${from} t`;
      // The statements of one query are one transaction, so no row is written between the two.
      if (!hasTriggers) await query(createTriggers(relation) + (areRowsNew && known === undefined ? logRows : ''));
      if (known !== undefined && !hasTriggers) this.#gaps.set(oid, (this.#gaps.get(oid) ?? 0) + 1);
      if (known !== undefined && (known.layout !== layout || !hasTriggers))
        await query([LOG, SAVED].map((log) => `DELETE FROM ${log} WHERE relation = ${oid};`).join(''));
      this.#relations.set(oid, relation);
    }
    this.#relations = new Map(relations.map((relation) => [relation.oid, relation]));
    this.#tables = new Map(
      relations.map((relation) => [
        `${relation.oid} ${relation.layout} ${this.#gaps.get(relation.oid)}`,
        this.#nameOf(relation),
      ]),
    );
    this.#fingerprint = fingerprint;
  }
}
