/**
 * What a recording keeps of a sandbox's experiments. A row's values are the user's data, so each is replaced by a
 * number that is equal for equal values.
 */
import { z } from 'zod';
import type { GatedCall } from '#protocol/call-gate.ts';

/** By the action of an outage, its fault. Each takes seconds, so only some writes get it. */
export const OUTAGES = { refuse: 'refused', hang: 'hung', stop: 'stop', restart: 'restarted' } as const;
export type Outage = (typeof OUTAGES)[keyof typeof OUTAGES];

/** The faults that a sandbox tries on writes. */
export const WRITE_FAULTS = ['cut', 'twice', 'kill', 'pair', 'refused', 'hung', 'stop', 'restarted'] as const;
export type WriteFault = (typeof WRITE_FAULTS)[number];

/** How the two requests of a race differ from those of the smoke test. */
export const SETUPS = [
  'last-item',
  'users',
  'records',
  'choice',
  'same-record',
  'swapped',
  'mutual',
  'texts',
  'fields',
  'sibling',
  'sessions',
] as const;
export type Setup = (typeof SETUPS)[number];

const [text, number, flag] = [z.string(), z.number(), z.literal(true).exactOptional()];

const cell = z.object({
  /** Missing in a new row. */
  from: number.exactOptional(),
  to: number,
  /** `to` without the ids that the experiment has created, if it holds any. */
  masked: number.exactOptional(),
  /** JSON without its times and generated ids. `same`: only those have changed. */
  outline: z.union([z.literal('same'), z.object({ to: number, masked: number })]).exactOptional(),
  /** By path, what has changed in a JSON value. */
  parts: z.record(text, z.object({ to: number, masked: number.exactOptional() })).exactOptional(),
  /** In a new row, it equals the status of a response. */
  isStatus: flag,
  /** Equal for two updates that replace the same words and digits, however those are formatted. */
  edit: number.exactOptional(),
  /** How far a number has moved. */
  by: number.exactOptional(),
  /** The column of an existing row had no value. */
  wasNull: flag,
  /** It was true, or a number other than zero. */
  wasSet: flag,
  /** A boolean or a single word, as a state would be. */
  isLabel: flag,
  /** That word has a digit, as a name does that was made unique. */
  isNumbered: flag,
  /** It holds a timestamp, or a number that could be one. */
  isTime: flag,
  isZero: flag,
  /** It has risen by one, or is 1 in a new row, and its row holds no other amount. */
  isNext: flag,
  /** It is null, or an empty text. */
  isEmpty: flag,
});
export type ChangedCell = z.infer<typeof cell>;

const change = z.object({
  store: text,
  table: text,
  op: z.enum(['insert', 'update', 'delete']),
  key: number,
  /** All columns of a new row, and the changed ones of an updated row. */
  cells: z.record(text, cell),
  /** A new row with a secret that the response hands out as a cookie or token. */
  isSession: flag,
});
export type Change = z.infer<typeof change>;

const callName = { from: text, to: text, port: number, name: text };
const call = z.object({
  ...callName,
  command: text.nullable(),
  role: z.custom<GatedCall['role']>((value) => typeof value === 'string'),
  /** Equal for the calls on one connection, or in one MongoDB session's transactions. */
  connection: number,
  /** Which replica made it, if its service has several. */
  replica: number.exactOptional(),
  write: z.enum(['once', 'idempotent']).exactOptional(),
  /** HTTP/1, without TLS. */
  isHttp: flag,
  readsToo: flag,
  /** A transaction is open after it, although no `begin` call may have come. */
  isInTransaction: flag,
  /** The tables that it uses beside that of its command. `*` stands for any, as in a view. */
  joins: z.array(text).exactOptional(),
  hash: text.exactOptional(),
  /** Equal for HTTP calls with the same body, apart from its times and UUIDs. */
  content: text.exactOptional(),
  /** The first word of the key that it writes in Redis. */
  keyword: text.exactOptional(),
  /** The ids in its response that its request did not have. */
  issued: z.array(number).exactOptional(),
  /** A value from its response that the write has stored, such as the id of a charge. */
  receipt: number.exactOptional(),
  /** A message or a mail. Its response, if it has one, is not cut, because the sender could only send it again. */
  isOneWay: flag,
  /** Its response may wait for the next job. */
  isBlocking: flag,
  /** No request was waiting for its caller. */
  isJob: flag,
  isUnserved: flag,
});
export type ExperimentCall = z.infer<typeof call>;

/** The `nth` call of that name, counted from 0. `previous` is the command that leads up to it. */
const point = z.object({ ...callName, nth: number, command: text.nullable(), previous: text.nullable() });
export type Point = z.infer<typeof point>;

const plan = z.object({
  /** The write before which the state was saved. */
  write: number,
  /** The writes that are sent: none to see the background, and in turn unless there is an `action`. */
  sent: z.array(number),
  /**
   * `hold` keeps the first write's call waiting while the second write runs, and `delay` while the workers run. `kill`
   * kills the caller while its call waits. `replicas` keeps a job's call waiting while the other replicas run. Under
   * `lag` replication is delayed, and the call is a read from a replica. `read-during` keeps the call waiting while the
   * smoke test's reads run. `read-around` is its reference, with reads only before and after the write. Under `overlap` both writes
   * execute the call before either commits it. `follow-up` keeps a job's call waiting while a later write changes its record.
   * `stale-edit` keeps that later write's call waiting while the job ends. `write-during` keeps a call to a cache waiting while a
   * second write runs, and has `read-around` of both writes as its reference. Under `error` the database fails the statement.
   * `refuse` refuses the call's connection from then on, until after the response. `hang` keeps the call waiting until its
   * caller gives up, and then delivers it. `stop` sends the caller SIGTERM while its call waits. `restart` restarts the
   * callee after the response, while the workers are down.
   */
  action: z
    .object({
      type: z.enum([
        'cut-before',
        'cut-after',
        'cut-always',
        'error',
        'kill',
        'hold',
        'overlap',
        'follow-up',
        'stale-edit',
        'delay',
        'replicas',
        'lag',
        'read-during',
        'read-around',
        'write-during',
        'refuse',
        'hang',
        'stop',
        'restart',
      ]),
      point,
      /** For `hold`: both writes are sent together, while their calls to the key stores are delayed. */
      isAtOnce: flag,
      /** For `hold`: the first write also waits for the jobs of the second. */
      awaitsJobs: flag,
      /** For a cut or a kill: the second write is sent again for as long as it is refused. */
      isRetried: flag,
      /** For a cut or a hold: the call is a read. With `isInRepeat`, it is one of the second delivery. */
      isRead: flag,
      isInRepeat: flag,
      /** For `cut-before`: the caller gets status 503 in place of a reset. */
      isUnavailable: flag,
      /** For a cut: the smoke test's reads run before and after the write. */
      hasReads: flag,
      /** For `cut-always`: only the first write is cut, to learn what the second then stores. It gets no verdict. */
      isProbe: flag,
      /** For a cut of a call to a cache: the keys that would expire within this time are removed before the last reads. */
      expiresMs: number.exactOptional(),
      /** For `write-during`: the call is the commit, and only its response waits. */
      holdsResponse: flag,
      /** For `stale-edit`: where the job waits until the later write has read its record. */
      job: point.exactOptional(),
      /** For `kill`: the write is sent a second time while its job is held. Both must take effect. */
      isBusy: flag,
      /** For `restart`: the services that are down meanwhile. */
      workers: z.array(text).exactOptional(),
    })
    .exactOptional(),
});
export type ExperimentPlan = z.infer<typeof plan>;
export type Action = NonNullable<ExperimentPlan['action']>;

export const meetsFewWrites = (fault: WriteFault): boolean => Object.values<WriteFault>(OUTAGES).includes(fault);

/** The other faults are chosen among all writes. */
export const concernsOneWrite = (fault: WriteFault): boolean => fault !== 'pair' && !meetsFewWrites(fault);

export const outageOf = ({ action }: Pick<ExperimentPlan, 'action'>): Outage | undefined =>
  action && (OUTAGES as Partial<Record<Action['type'], Outage>>)[action.type];

const experiment = plan.extend({
  startMs: number,
  endMs: number,
  /** For each sent write. It `isAcknowledged` if it looks like the normal response, and `isUnusual` if only roughly. */
  responses: z.array(z.object({ status: number.nullable(), isAcknowledged: z.boolean(), isUnusual: flag })),
  /** Whether every write was sent, and the action took place. For `hold`, the second write must have made a call meanwhile. */
  isInForce: z.boolean(),
  /** The second write did not end while the first was held. */
  isBlocked: flag,
  /** Under `hang`, the caller was still waiting when its call was delivered. */
  isStillWaiting: flag,
  /** A service has exited by itself, and has been started again. */
  hasCrashed: flag,
  /** After an `error`, its transaction has stayed open and broken the next request. */
  isLeftOpen: flag,
  calls: z.array(call),
  /** For a hold, the writes and the reads of the changed tables, as they were served. `side` is missing where either request may have made it. */
  order: z.array(z.object({ to: text, command: text, side: z.literal([1, 2]).exactOptional() })).exactOptional(),
  changes: z.array(change),
  /** The changes of keys that expire, but outlive the longest wait. */
  expiring: z.array(change).exactOptional(),
  /** The new entries of key stores that held a future time, with that time counted from the last response. */
  scheduled: z.array(z.object({ place: text, dueMs: number })).exactOptional(),
  /** After a long wait, the stores that nothing has called during most of it. */
  silent: z.array(text).exactOptional(),
  /** The changes just before the held job, or the held follow-up, was released. */
  interim: z.array(change).exactOptional(),
  /** The outcome before the stopped workers were started, if they were. */
  beforeWorkers: z.object({ calls: z.array(call), changes: z.array(change) }).exactOptional(),
  /** For an experiment with reads, how their last responses differ from those before the write. */
  shown: z.array(change).exactOptional(),
  /** How long after the last response the stores last changed, and how long they were watched. */
  lateMs: number,
  waitedMs: number,
});
export type Experiment = z.infer<typeof experiment>;

export const experimentFields = experiment.shape;

export const shard = z.object({ index: z.int().min(1), count: z.int().min(1) });

export const part = shard.extend({ index: z.int().min(0) });

export const sandboxFields = {
  /** The writes of the other shards are only learned, and raced with those of this one. */
  shard: shard.exactOptional(),
  /** The same among the copies of one run. */
  part: part.exactOptional(),
  faults: z.array(z.enum(WRITE_FAULTS)),
  /** The services whose changes are read, and those of them that hold keys instead of tables. */
  stores: z.array(text),
  keyStores: z.array(text),
  /** The patterns of the tables to leave out. */
  ignored: z.array(text),
  /** The tables to which reads add rows. */
  logs: z.array(text).exactOptional(),
  /** The columns in which the smoke test has replaced one value with another. */
  rewritten: z.array(text).exactOptional(),
  /** The columns in which only a few writes, and no read, have replaced a secret or set a future date. */
  renewed: z.array(text).exactOptional(),
  /** The columns whose number a request of the smoke test has lowered. */
  lowered: z.array(text).exactOptional(),
  /** The columns whose number several kinds of write have raised, or a read. */
  counting: z.array(text).exactOptional(),
  /** The write calls that are made without any request. Only those that were found later have a `command`. */
  background: z.array(z.object({ ...callName, command: text.nullable().exactOptional() })),
  writes: z.array(
    z.object({
      request: text,
      /** The tables to which it added rows when it was learned, and the counts that it raised in a key store. */
      appended: z.array(text),
      /** It has a signature, a delivery id or an idempotency key, so that sending it again must change nothing. */
      hasIdentity: flag,
      /** It redeems a token, so that a second success is wrong even if it changes nothing more. */
      isSingleUse: flag,
      /** The smoke test's reads that may show its change, such as `api: GET /posts/*`. */
      reads: z.array(text).exactOptional(),
    }),
  ),
};
