/**
 * The SQL of a script: a trigger that fails or holds a statement, and a query that measures the damage. It runs in a real
 * database, so the trigger acts only while the script's session holds a lock, and only on a statement that comes alone. Pure.
 */
import { callKey, endsTransaction, isWrite } from '../resilience/experiments/model/calls.ts';
import { tableOf } from '../resilience/experiments/model/places.ts';
import type { Action, ChangedCell, ExperimentCall } from '../resilience/recording/experiment-events.ts';
import { isIdField } from '../workload/body-fields.ts';
import { variable } from './shell.ts';

/** The `nth` such statement, counted from 1, or the commit that follows it. */
export type Trigger = { command: string; nth: number; isAtCommit: boolean };
/** Without a `column`, the number of rows. */
export type Measure = { table: string; column?: string | undefined; cell?: ChangedCell | null | undefined };

/** Variables of the script: a name that is new in each run, the seconds within which its request gets anywhere, and an epoch time. */
const [SCHEMA, PATIENCE, EXPIRY] = [variable('schema'), variable('patience'), variable('expiry')];
const CHANGES_ROWS = /^(?:INSERT|UPDATE|DELETE) /;
/** More than a client retries. */
const FAILURES_MAX = 20;

/** What the trigger has done. It is `disturbed` once another client's statement has come beside the script's. */
export const STATE = { armed: 1, holding: 2, done: 3, disturbed: 4 } as const;

const identifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;
const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;
const relation = (table: string): string => table.split('.').map(identifier).join('.');

/** `calls` are those of a run without the fault. Undefined unless the point is a statement that changes rows, or its commit. */
export function triggerAt({ point }: Action, calls: readonly ExperimentCall[]): Trigger | undefined {
  const call = calls.filter((one) => callKey(one) === callKey(point))[point.nth];
  if (call === undefined) return undefined;
  const statements = calls
    .slice(0, calls.indexOf(call) + 1)
    .filter((one) => one.to === call.to && isWrite(one) && CHANGES_ROWS.test(one.command ?? ''));
  const isAtCommit = endsTransaction(call);
  const last = statements.findLast((one) => (isAtCommit ? one.connection === call.connection : one === call));
  if (!last?.command) return undefined;
  return {
    command: last.command,
    nth: statements.filter(({ command }) => command === last.command).length,
    isAtCommit,
  };
}

const LOCK = `hashtext('${SCHEMA}')`;
export const NOW = 'SELECT extract(epoch FROM clock_timestamp())';
export const READ_STATE = `SELECT last_value FROM ${SCHEMA}.state`;
export const DISARM = `SELECT pg_advisory_unlock(${LOCK})`;
export const IS_ANY_WAITING = 'SELECT count(*) > 0 FROM pg_locks WHERE NOT granted';
export const REMOVAL = `DROP SCHEMA IF EXISTS ${SCHEMA} CASCADE`;
/** Other clients queue behind a statement that waits for a table's lock. */
export const SETTINGS = "SET lock_timeout = '3s'; SET client_min_messages = error";

/** Sequences hold the state, because a failed transaction does not roll them back. */
const enter = (state: keyof typeof STATE): string => `PERFORM setval('${SCHEMA}.state', ${STATE[state]})`;

const HOLD = `${enter('holding')};
  WHILE ${SCHEMA}.is_armed() LOOP PERFORM pg_sleep(0.02); END LOOP;
  IF (${NOW}) < ${EXPIRY} THEN ${enter('done')}; END IF;
  RETURN NULL;`;
const FAIL = `${enter('done')};
  RAISE 'injected failure';`;

/** One statement, so that it has all of its effects or none. */
export function injection({ command, nth, isAtCommit }: Trigger, { type }: Action): string {
  const [operation, table] = [command.split(' ')[0], relation(tableOf({ command }))];
  const when = isAtCommit
    ? `CONSTRAINT TRIGGER ${SCHEMA} AFTER ${operation} ON ${table} INITIALLY DEFERRED FOR EACH ROW`
    : `TRIGGER ${SCHEMA} BEFORE ${operation} ON ${table} FOR EACH STATEMENT`;
  return `DO $inject$ BEGIN
CREATE SCHEMA ${SCHEMA};
CREATE SEQUENCE ${SCHEMA}.turn;
CREATE SEQUENCE ${SCHEMA}.state START ${STATE.armed};
CREATE FUNCTION ${SCHEMA}.is_armed() RETURNS boolean LANGUAGE sql AS $$
  SELECT (${READ_STATE}) <> ${STATE.disturbed} AND (${NOW}) < ${EXPIRY}
    AND NOT pg_try_advisory_xact_lock_shared(${LOCK})
$$;
CREATE FUNCTION ${SCHEMA}.fault() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
DECLARE own_turn bigint;
BEGIN
  IF NOT ${SCHEMA}.is_armed() THEN RETURN NULL; END IF;
  own_turn := nextval('${SCHEMA}.turn');
  IF own_turn NOT BETWEEN ${nth} AND ${type === 'cut-always' ? nth + FAILURES_MAX : nth} THEN RETURN NULL; END IF;
  -- If this statement is another client's, the script's request gets here meanwhile, or waits for its locks.
  PERFORM pg_sleep(${PATIENCE});
  IF (SELECT last_value FROM ${SCHEMA}.turn) > own_turn
    OR EXISTS (SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid)))
  THEN ${enter('disturbed')}; END IF;
  IF NOT ${SCHEMA}.is_armed() THEN RETURN NULL; END IF;
  ${type === 'hold' ? HOLD : FAIL}
END $$;
CREATE ${when} EXECUTE FUNCTION ${SCHEMA}.fault();
PERFORM pg_advisory_lock(${LOCK});
END $inject$`;
}

/** Each row has a name and a number. A time or an id differs in every run, so only its presence counts. */
function queryOf({ table, column, cell }: Measure): string {
  const from = `FROM ${relation(table)}`;
  if (column === undefined) return `SELECT ${literal(`rows of ${table}`)}, count(*) ${from}`;
  const [name, value] = [`${table}.${column}`, identifier(column)];
  if (isIdField(column) || cell?.isTime || (cell?.masked !== undefined && cell.by === undefined))
    return `SELECT ${literal(`rows with ${name}`)}, count(nullif(${value}::text, '0')) ${from}`;
  if (cell?.by !== undefined) return `SELECT ${literal(name)}, sum(${value}) ${from}`;
  return `SELECT concat(${literal(`rows with ${name} = `)}, to_json(${value})), count(*) ${from} GROUP BY 1`;
}

export const measurement = (measures: readonly Measure[]): string =>
  [...new Set(measures.map(queryOf))].join('\nUNION ALL ');
