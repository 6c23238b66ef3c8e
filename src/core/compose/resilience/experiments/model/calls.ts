/** What a call is, by its name and its command. Pure. */
import type { ExperimentCall, Point } from '../../recording/experiment-events.ts';
import { ANY_TABLE } from '#protocol/call-gate.ts';
import { tableOf } from './places.ts';

export const callKey = ({ from, to, port, name }: Pick<Point, 'from' | 'to' | 'port' | 'name'>): string =>
  `${from} ${to} ${port} ${name}`;

/** The port of a call to a SQLite file, or to files. It crosses no gate, and is known only afterwards. */
export const IN_PROCESS = -1;
export const isInProcess = ({ port }: Pick<Point, 'port'>): boolean => port === IN_PROCESS;

export const isWrite = ({ role }: ExperimentCall): boolean => role === 'write';
export const pointKey = (point: Omit<Point, 'previous'>): string => `${callKey(point)} ${point.nth}`;

const ENDS_TRANSACTION = /^(?:COMMIT|END|EXEC|ROLLBACK|DISCARD|commit|abortTransaction)/;
export const endsTransaction = ({ command }: Pick<ExperimentCall, 'command'>): boolean =>
  ENDS_TRANSACTION.test(command ?? '');
export const createsKey = ({ command }: ExperimentCall): boolean =>
  /^(?:SET|H?SETNX|INCR|H?INCRBY|SADD|EVAL|EVALSHA)$/.test(command ?? '');
export const setsExpiry = ({ command }: ExperimentCall): boolean => /^P?EXPIRE(?:AT)?$/.test(command ?? '');
export const isInsert = ({ command }: ExperimentCall): boolean => /^insert /i.test(command ?? '');
export const isUpdate = ({ command }: ExperimentCall): boolean => /^(?:update|findAndModify) /i.test(command ?? '');
export const isDelete = ({ command }: ExperimentCall): boolean => /^delete /i.test(command ?? '');
/** Whether the call may use the table, also through a join, a subquery or a view. */
export const uses = (call: ExperimentCall, table: string): boolean =>
  tableOf(call) === table || call.joins?.some((name) => name === table || name === ANY_TABLE) === true;

export const opensTransaction = ({ role, isInTransaction }: ExperimentCall): boolean =>
  role === 'begin' || isInTransaction === true;
