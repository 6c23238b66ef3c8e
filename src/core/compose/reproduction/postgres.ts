/** The SQL of a script: a trigger that fails or holds a statement, and a query that measures the damage. Pure. */
import { callKey, endsTransaction, isWrite } from '../resilience/experiments/model/calls.ts';
import { tableOf } from '../resilience/experiments/model/places.ts';
import type { Action, ChangedCell, ExperimentCall } from '../resilience/recording/experiment-events.ts';
import { isIdField } from '../workload/body-fields.ts';

/** The `nth` such statement, counted from 1, or the commit that follows it. */
export type Trigger = { command: string; nth: number; isAtCommit: boolean };
/** Without a `column`, the number of rows. */
export type Measure = { table: string; column?: string | undefined; cell?: ChangedCell | null | undefined };

const SCHEMA = 'reproduction';
const CHANGES_ROWS = /^(?:INSERT|UPDATE|DELETE) /;
export const HOLD_S = 2;
/** More than a client retries. A trigger that a killed script has left must not fail statements for good. */
const FAILURES_MAX = 20;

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

export function injection({ command, nth, isAtCommit }: Trigger, { type }: Action): string {
  const [operation, table] = [command.split(' ')[0], relation(tableOf({ command }))];
  const effect = type === 'hold' ? `PERFORM pg_sleep(${HOLD_S})` : `RAISE 'injected failure'`;
  const turns = type === 'cut-always' ? `BETWEEN ${nth} AND ${nth + FAILURES_MAX}` : `= ${nth}`;
  const when = isAtCommit
    ? `CONSTRAINT TRIGGER reproduction AFTER ${operation} ON ${table} INITIALLY DEFERRED FOR EACH ROW`
    : `TRIGGER reproduction BEFORE ${operation} ON ${table} FOR EACH STATEMENT`;
  return `CREATE SCHEMA ${SCHEMA};
CREATE SEQUENCE ${SCHEMA}.turn;
CREATE FUNCTION ${SCHEMA}.fault() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN
  IF nextval('${SCHEMA}.turn') ${turns} THEN ${effect}; END IF;
  RETURN NULL;
END $$;
CREATE ${when} EXECUTE FUNCTION ${SCHEMA}.fault();`;
}

export const isReached = ({ nth }: Trigger): string => `SELECT is_called AND last_value >= ${nth} FROM ${SCHEMA}.turn`;

export const REMOVAL = `SET client_min_messages = error; DROP SCHEMA IF EXISTS ${SCHEMA} CASCADE`;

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
