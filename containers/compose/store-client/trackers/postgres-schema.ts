/**
 * The change log in a PostgreSQL database, and the catalog of its tables. Triggers log each removed row with the count -1
 * and each added row with +1. Sums need no order, so the log draws from no sequence that `lastval` could see, and no unique
 * index on which two transactions could conflict.
 */
import { hash } from 'node:crypto';
import pg from 'pg';
import { TRACKING_NAMESPACE } from '../../../shared/protocol/store-changes.ts';

export const [LOG, SAVED] = [`${TRACKING_NAMESPACE}.log`, `${TRACKING_NAMESPACE}.saved`];
/** Holds the time until which a statement that has written a row does not end. Every snapshot sees a sequence's present value. */
export const PAUSE = `${TRACKING_NAMESPACE}.pause`;
/** Holds the time until which such a statement fails, as the victim of a deadlock does. */
export const FAILURE = `${TRACKING_NAMESPACE}.failure`;
export const NOW_MS = '(extract(epoch FROM clock_timestamp()) * 1000)::int8';

/** With these, the text of a row is the same in every session, and can be read back without loss. */
export const TEXT_SETTINGS = [
  `DateStyle = 'ISO, YMD'`,
  'IntervalStyle = postgres',
  `TimeZone = 'UTC'`,
  'extra_float_digits = 3',
  'bytea_output = hex',
  `lc_monetary = 'C'`,
].map((setting) => `SET ${setting}`);

/** The replica identity allows deletes if all tables are published. */
export const CREATE_LOG = `
  CREATE SCHEMA ${TRACKING_NAMESPACE};
  CREATE TABLE ${LOG} (relation oid, image text COLLATE "C", count int, place tid);
  CREATE TABLE ${SAVED} (state int, relation oid, image text COLLATE "C", count int);
  CREATE INDEX ON ${SAVED} (state);
  CREATE SEQUENCE ${PAUSE};
  CREATE SEQUENCE ${FAILURE};
  ALTER TABLE ${LOG} REPLICA IDENTITY FULL;
  ALTER TABLE ${SAVED} REPLICA IDENTITY FULL;
  CREATE FUNCTION ${TRACKING_NAMESPACE}.record() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
  SET search_path = pg_catalog ${TEXT_SETTINGS.join(' ')} AS $$ BEGIN
    IF current_setting('${TRACKING_NAMESPACE}.restoring', true) = 'on' THEN RETURN NULL; END IF;
    IF (SELECT last_value FROM ${FAILURE}) > ${NOW_MS} THEN RAISE deadlock_detected USING MESSAGE = 'deadlock detected'; END IF;
    WHILE (SELECT last_value FROM ${PAUSE}) > ${NOW_MS} LOOP PERFORM pg_sleep(0.005); END LOOP;
    IF TG_OP = 'TRUNCATE' THEN
      EXECUTE format('INSERT INTO ${LOG} SELECT %s, (t.*)::text, -1 FROM ONLY %s t', TG_RELID, TG_RELID::regclass);
    END IF;
    IF TG_OP IN ('UPDATE', 'DELETE') THEN INSERT INTO ${LOG} VALUES (TG_RELID, OLD::text, -1); END IF;
    IF TG_OP IN ('UPDATE', 'INSERT') THEN INSERT INTO ${LOG} VALUES (TG_RELID, NEW::text, 1, NEW.ctid); END IF;
    RETURN NULL;
  END $$`;

/** Test suites disable all triggers to load fixtures. Only a superuser may create an event trigger. */
export const KEEP_TRIGGERS = `
  CREATE FUNCTION ${TRACKING_NAMESPACE}.keep() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER
  SET search_path = pg_catalog AS $$ DECLARE disabled record; BEGIN
    FOR disabled IN SELECT tgrelid::regclass AS relation, tgname FROM pg_trigger
        WHERE tgfoid = '${TRACKING_NAMESPACE}.record'::regproc AND tgenabled <> 'A' LIMIT 1 LOOP
      -- That statement fires this trigger again, for the next one.
      EXECUTE format('ALTER TABLE %s ENABLE ALWAYS TRIGGER %I', disabled.relation, disabled.tgname);
    END LOOP;
  END $$;
  CREATE EVENT TRIGGER ${TRACKING_NAMESPACE} ON ddl_command_end WHEN TAG IN ('ALTER TABLE') EXECUTE PROCEDURE ${TRACKING_NAMESPACE}.keep()`;

const TRIGGERS = {
  [`${TRACKING_NAMESPACE}_rows`]: ['AFTER INSERT OR UPDATE OR DELETE', 'ROW'],
  [`${TRACKING_NAMESPACE}_truncate`]: ['BEFORE TRUNCATE', 'STATEMENT'],
};

/** `ALWAYS` also covers a session that has turned triggers off to load data. */
export const createTriggers = ({ from }: Relation): string =>
  Object.entries(TRIGGERS)
    .map(
      ([name, [events, level]]) => `
        DROP TRIGGER IF EXISTS ${name} ON ${from};
        CREATE TRIGGER ${name} ${events} ON ${from} FOR EACH ${level} EXECUTE PROCEDURE ${TRACKING_NAMESPACE}.record();
        ALTER TABLE ${from} ENABLE ALWAYS TRIGGER ${name};`,
    )
    .join('');

/** Lower object ids are the system's. Tables that were created in single-user mode lie below the usual 16,384. */
const FIRST_USER_OID = 12_000;

/** Changes with any table, column, sequence or trigger. */
export const FINGERPRINT = `SELECT concat_ws(' ', ${[
  `pg_class WHERE oid >= ${FIRST_USER_OID} AND relpersistence <> 't'`,
  `pg_attribute WHERE attrelid >= ${FIRST_USER_OID} AND attnum > 0`,
  'pg_trigger',
]
  .map((rows) => `(SELECT sum(xmin::text::int8) FROM ${rows})`)
  .join(', ')})`;

/** Volatile is the default, so the body has to show a sign too. One in standard SQL has no text. */
export const WRITING_FUNCTIONS = `SELECT DISTINCT proname::text FROM pg_proc p JOIN pg_language l ON l.oid = prolang
  WHERE p.oid >= ${FIRST_USER_OID} AND provolatile = 'v' AND prorettype NOT IN ('trigger'::regtype, 'event_trigger'::regtype)
    AND lanname NOT IN ('c', 'internal') AND prosrc ~* '^$|[[:<:]](insert|update|delete|merge|truncate|perform|call|execute)[[:>:]]'`;

export type Column = { name: string; output: string; isGenerated: boolean };

/** A table that holds rows itself, which a partitioned one does not. */
export type Relation = {
  oid: number;
  /** Its quoted name. */
  from: string;
  /** The schema and name of the table through which the audit reads it. */
  root: [string, string];
  /** Changes with the layout of its rows' text. */
  layout: string;
  columns: Column[];
  key: string[];
  /** The columns that a sequence fills. */
  serials: string[];
  /** By column, the object id of the table to which it refers. */
  references: Record<string, number>;
  hasTriggers: boolean;
  /** The application's enabled triggers, each with its `tgenabled`. */
  triggers: [name: string, mode: 'O' | 'A' | 'R'][];
};

export type Sequence = { oid: number; from: string; start: string; isCached: boolean; owner: number | null };

const IS_APPLICATIONS = `c.relpersistence <> 't' AND n.nspname !~ '^pg_'
  AND n.nspname NOT IN ('information_schema', '${TRACKING_NAMESPACE}')
  AND (pg_has_role(c.relowner, 'USAGE')
    OR NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e'))`;

const LIVE_COLUMNS = 'a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped';

const ROOT = `
  WITH RECURSIVE ancestors (id, depth) AS (SELECT c.oid, 0 UNION ALL
    SELECT inhparent, depth + 1 FROM ancestors JOIN pg_inherits ON inhrelid = id AND inhseqno = 1
    WHERE NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = id AND attnum > 0 AND attinhcount = 0 AND NOT attisdropped))
  SELECT json_build_array(nspname, relname) FROM ancestors JOIN pg_class r ON r.oid = id
    JOIN pg_namespace s ON s.oid = r.relnamespace ORDER BY depth DESC LIMIT 1`;

/** The primary key, or else a unique index that could be one. */
const KEY = `
  SELECT (SELECT json_agg(attname ORDER BY place) FROM unnest(i.indkey) WITH ORDINALITY k (number, place)
    JOIN pg_attribute ON attrelid = c.oid AND attnum = number WHERE place <= array_length(i.indclass, 1))
  FROM pg_index i WHERE indrelid = c.oid AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
    AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (i.indkey) AND NOT attnotnull)
  ORDER BY indisprimary DESC, indexrelid LIMIT 1`;

/** `pg_get_expr` would wait for the application's lock on the table. */
const IS_SERIAL = `
  attidentity <> '' OR EXISTS (SELECT FROM pg_attrdef d JOIN pg_depend ON classid = 'pg_attrdef'::regclass AND objid = d.oid
    JOIN pg_sequence ON refclassid = 'pg_class'::regclass AND seqrelid = refobjid WHERE adrelid = attrelid AND adnum = attnum)`;

/** `attgenerated` exists since version 12. */
export const RELATIONS = `
  SELECT json_build_object('oid', c.oid::int8, 'from', format('%I.%I', n.nspname, c.relname), 'root', (${ROOT}),
    'layout', (SELECT string_agg(attnum || ':' || atttypid, ' ' ORDER BY attnum) FROM pg_attribute a WHERE ${LIVE_COLUMNS}),
    'columns', (SELECT json_agg(json_build_object('name', attname, 'output', typoutput::text,
        'isGenerated', coalesce(to_jsonb(a) ->> 'attgenerated', '') <> '') ORDER BY attnum)
      FROM pg_attribute a JOIN pg_type t ON t.oid = atttypid WHERE ${LIVE_COLUMNS}),
    'key', coalesce((${KEY}), '[]'),
    'serials', (SELECT coalesce(json_agg(attname), '[]') FROM pg_attribute a WHERE ${LIVE_COLUMNS} AND (${IS_SERIAL})),
    'references', (SELECT coalesce(json_object_agg(attname, confrelid::int8), '{}') FROM pg_constraint
      JOIN pg_attribute ON attrelid = conrelid AND conkey = ARRAY[attnum] WHERE conrelid = c.oid AND contype = 'f'),
    'hasTriggers', (SELECT count(*) = 2 FROM pg_trigger WHERE tgrelid = c.oid AND tgname ~ '^${TRACKING_NAMESPACE}' AND tgenabled = 'A'),
    'triggers', (SELECT coalesce(json_agg(json_build_array(tgname, tgenabled)), '[]') FROM pg_trigger
      WHERE tgrelid = c.oid AND NOT tgisinternal AND tgname !~ '^${TRACKING_NAMESPACE}' AND tgenabled <> 'D'))
  FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE c.relkind = 'r' AND ${IS_APPLICATIONS} AND EXISTS (SELECT FROM pg_attribute a WHERE ${LIVE_COLUMNS}) ORDER BY c.oid`;

/** A larger increment reserves a range of ids, which the application keeps across a restore. Rewinding would reserve it twice. */
export const SEQUENCES = `
  SELECT json_build_object('oid', c.oid::int8, 'from', format('%I.%I', n.nspname, c.relname), 'start', seqstart::text,
    'isCached', seqcache > 1, 'owner', (SELECT refobjid::int8 FROM pg_depend
      WHERE classid = 'pg_class'::regclass AND objid = c.oid AND refclassid = classid AND deptype IN ('a', 'i') LIMIT 1))
  FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE seqincrement <= 1 AND ${IS_APPLICATIONS}`;

/** `isFrequent`: a single statement whose plan the connection keeps. */
export type Query = <Row extends unknown[]>(text: string, options?: { isFrequent: boolean }) => Promise<Row[]>;

/** Returns the rows of the last statement. */
export const queryOn =
  (client: pg.Client): Query =>
  async <Row extends unknown[]>(text: string, { isFrequent = false } = {}) => {
    const prepared = isFrequent && { name: hash('sha1', text) };
    return [await client.query<Row>({ text, rowMode: 'array', ...prepared })].flat().at(-1)?.rows ?? [];
  };

export async function inTransaction<Result>(query: Query, work: () => Promise<Result>): Promise<Result> {
  await query('BEGIN');
  try {
    const result = await work();
    await query('COMMIT');
    return result;
  } catch (error) {
    await query('ROLLBACK').catch(() => undefined);
    throw error;
  }
}

export const codeOf = (error: unknown): string => (error instanceof pg.DatabaseError ? (error.code ?? '') : '');
