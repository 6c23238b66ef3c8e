/** Input schemas and some response types of the methods in contract.ts. */
import { z } from 'zod';
import { BULK_RECORDS_MAX, LIST_LIMIT_MAX } from '#containers/cluster/protocol/record-limits.ts';
import { bulkRecord } from '#containers/cluster/protocol/records.ts';
import { BATCH_TASKS_MAX, TASK_STATUSES, TASK_KINDS, taskFilter, TASKS_LIMIT_MAX } from '#protocol/tasks.ts';
import { COURSE_PORTS } from '#core/cluster/course/course-ports.ts';
import { EXPORT_FORMATS } from '#core/cluster/export/exported-cluster.ts';
import type { FaultEnd, Measure, Measured } from '#core/shared/faults/fault.ts';
import { GROUPINGS, type LatencyQuery } from '#core/shared/latency/latency-history.ts';
import type { TraceQuery } from '#core/shared/latency/trace-query.ts';
import { httpHeaders, loadPlan, requestBody } from '#core/shared/load/plan-schema.ts';
import type { RequestTree } from '#core/compose/requests/request-tree.ts';
import { CLUSTER_NAME, DATANODES_MAX, WORKERS_MAX } from './names.ts';

const taskId = z.string().min(1).max(200);

/** Requests a page of tasks, newest first. `after` is the last task id of the previous page. */
export const taskSearch = z.strictObject({
  ...taskFilter.shape,
  status: z.enum(TASK_STATUSES).optional(),
  after: taskId.nullable(),
  limit: z.number().int().min(1).max(TASKS_LIMIT_MAX),
});
export type TaskSearch = z.infer<typeof taskSearch>;

export const taskIdInput = z.strictObject({ id: taskId });

export const batchQuery = z.strictObject({ limit: z.number().int().min(1).max(1_000) });

/** A batch of tasks of one kind. `id` is an idempotency key. */
export const batchInput = z.strictObject({
  id: taskId,
  name: z.string().max(200).nullable(),
  kind: z.enum(TASK_KINDS),
  payloads: z.array(z.unknown()).min(1).max(BATCH_TASKS_MAX),
});

/** Terminal id, chosen by the window. */
const terminal = z.string().min(1).max(64);
const size = { columns: z.number().int().min(2).max(1_000), rows: z.number().int().min(1).max(1_000) };

/**
 * Opens a terminal in a node. If `what` is `shell`, it starts a new shell. If it is `console`, it attaches to the
 * container's main process.
 */
export const terminalOpen = z.strictObject({
  terminal,
  node: z.string().min(1).max(200),
  what: z.enum(['shell', 'console']),
  ...size,
});
export const terminalWrite = z.strictObject({ terminal, text: z.string().max(65_536) });
export const terminalResize = z.strictObject({ terminal, ...size });

/** A chunk of terminal output. If `hasTty` is false, the window has to echo input and edit lines itself. */
export type TerminalPush = { text: string; hasTty: boolean };

/**
 * Describes the cluster to export. Omitted fields are taken from the running cluster. If none is running, the defaults
 * are 3 workers, 3 datanodes, and the course ports `calculator`, `salad` and `lines`.
 */
export const exportRequest = z.strictObject({
  format: z.enum(EXPORT_FORMATS),
  workers: z.number().int().min(0).max(WORKERS_MAX).optional(),
  datanodes: z.number().int().min(0).max(DATANODES_MAX).optional(),
  coursePorts: z.array(z.enum(COURSE_PORTS)).max(COURSE_PORTS.length).optional(),
  /** An image that the cluster can pull. Without it, Orrery builds its own in Docker. */
  image: z
    .string()
    .regex(/^[a-z0-9][\w.:/@-]*$/i, 'use a name like registry.example.com/team/orrery:1')
    .optional(),
  /** Mirrors weather records to the PostgreSQL at this URL, or with `true` to one in the export. */
  postgres: z
    .union([
      z.literal(true),
      z.string().regex(/^postgres(ql)?:\/\/\S+$/, 'use a URL like postgres://user:password@host/name'),
    ])
    .optional(),
  /** The secret of the export that this one replaces. */
  secret: z.string().min(16).optional(),
});
export type ExportRequest = z.infer<typeof exportRequest>;

const name = z.string().regex(CLUSTER_NAME, 'use 1 to 31 of a–z, 0–9 and -, not starting with -');

/**
 * Describes a Docker host to add. `docker` is a Docker context, or an address as in DOCKER_HOST. `address` is the IP
 * address at which the other hosts reach this one; by default it is derived from `docker`.
 */
export const hostRequest = z.strictObject({
  name,
  docker: z.string().min(1).max(1_000),
  address: z.union([z.ipv4(), z.ipv6()]).optional(),
});
export type HostRequest = z.infer<typeof hostRequest>;

export const hostName = z.strictObject({ name });
/**
 * Names a host to remove. With `isForced`, its nodes and volumes are removed too, and the removal proceeds even if the
 * host does not respond.
 */
export const hostRemoval = z.strictObject({ name, isForced: z.boolean() });

/** A registered Docker host. `trouble` is the reason why it is unreachable, or null while it responds. */
export type HostState = { name: string; docker: string; address: string; trouble: string | null };

/**
 * A host that must stay in the Docker Swarm, because leaving would disconnect running `containers` that do not belong
 * to Orrery.
 */
export type RemainingSwarmHost = { host: string; containers: string[] };

const timeMs = z.number().int().min(0);
const span = { fromMs: timeMs, toMs: timeMs };

export const journalSpan = z.strictObject({ ...span, limit: z.number().int().min(1).max(1_000) });

export const latencyQuery = z.strictObject({
  ...span,
  quantiles: z.array(z.number().gt(0).max(1)).max(10),
  by: z.enum(GROUPINGS),
  group: z.string().max(100).nullable(),
}) satisfies z.ZodType<LatencyQuery>;

export const traceQuery = z.strictObject({
  ...span,
  by: z.enum(GROUPINGS),
  group: z.string().max(100).nullable(),
  failedOnly: z.boolean(),
  limit: z.number().int().min(1).max(500),
}) satisfies z.ZodType<TraceQuery>;

export const traceId = z.strictObject({ trace: z.string().regex(/^[0-9a-f]{32}$/) });

const key = z.string().min(1).max(2_048);
const version = z.number().int().min(0);

/**
 * `ifVersion` makes the write conditional. A number must match the record's current version. `absent` requires that the
 * record does not exist.
 */
export const recordWrite = z.strictObject({
  key,
  value: z.string().max(1_048_576),
  encoding: z.enum(['text', 'base64']).default('text'),
  contentType: z.string().max(1_000).default('text/plain; charset=utf-8'),
  ifVersion: version.or(z.literal('absent')).nullable().default(null),
});

export const recordDelete = z.strictObject({ key, ifVersion: version.nullable().default(null) });

/** Requests a page of records in key order. With `values`, each record includes its content as `valueBase64`. */
export const recordQuery = z.strictObject({
  prefix: z.string().max(512),
  /** Only keys that contain this substring. */
  contains: z.string().max(512).default(''),
  /** Only records whose key or text value contains this, ignoring case and accents. */
  search: z.string().max(512).default(''),
  after: z.string().nullable(),
  limit: z.number().int().min(1).max(LIST_LIMIT_MAX),
  values: z.boolean().default(false),
});

export const recordKeys = z.strictObject({ keys: z.array(key).min(1).max(100) });
export const recordBulk = z.strictObject({ records: z.array(bulkRecord).min(1).max(BULK_RECORDS_MAX) });

export type RecordContent = {
  key: string;
  version: number;
  contentType: string;
  /** Time of the last write, with the one-second resolution of HTTP dates. */
  updatedAt: string;
  replicas: string[];
  valueBase64: string;
};

/** Method tokens as defined by RFC 9110. */
const METHOD = /^[\w!#$%&'*+.^`|~-]+$/;

export type TraceRequestInput = z.infer<typeof traceRequestInput>;
export const traceRequestInput = z.strictObject({
  /** A service with its port and path (`web:8000/orders`), or a URL. */
  address: z.string().trim().min(1).max(4_096),
  method: z.string().trim().toUpperCase().regex(METHOD, 'is not an HTTP method').max(20),
  headers: httpHeaders,
  ...requestBody,
});

/**
 * How a response ended. `status` is the HTTP status code, if a status line arrived. `unfinished` means that the
 * connection was still open at the timeout.
 */
export type ResponseEnd = { outcome: 'complete' | 'truncated' | 'no-response' | 'unfinished'; status: number | null };

/**
 * The result of sending one traced request. `status` is null unless a complete response arrived. `trace` is the trace
 * ID under which the request is stored.
 */
export type TracedRequest = { status: number | null; response: ResponseEnd; trace: string; request: RequestTree };

export const loadStart = z.strictObject({
  plan: loadPlan,
  name: z.string().min(1).max(200).nullable(),
  /**
   * Guards against sending load to another machine by accident. If the target is not on this machine, this field must
   * repeat its host name.
   */
  allowRemote: z.string().max(300).nullable(),
});

export const loadRunId = z.strictObject({ run: z.string().min(1).max(100) });
export const loadAnnotation = z.strictObject({
  run: z.string().min(1).max(100),
  name: z.string().min(1).max(200),
  note: z.string().max(10_000),
});

/** `fault` is the ID of the fault to heal, or `all`. */
export const faultHeal = z.strictObject({ fault: z.string().min(1).max(100) });

/** The result of injecting a fault, returned once its effect has been measured. */
export type FaultInjected = { fault: string; endsAtMs: number | null; measured: Measured[] };
/**
 * The result of healing.
 * - `clean`: whether `checks` show that no fault has any effect left. Null if that could not be verified (`unknown`
 * gives the reason), or if it was not checked because other faults are still active (`othersOn` counts them).
 * - `down`: nodes that exited and stay down until they are respawned. Healing does not restart them.
 */
export type FaultsHealed = {
  healed: { fault: string; reason: FaultEnd }[];
  clean: boolean | null;
  unknown: string | null;
  othersOn: number;
  checks: Measure[];
  down: string[];
};

const names = z.array(z.string().min(1).max(200)).max(100).optional();
/**
 * Identifies a project by its folder, its file or its Compose name. `profiles` lists the Compose profiles to enable.
 * `asked` lists the containers that the caller will send requests to. The project is started only if it has all of
 * them. `project` takes the place of COMPOSE_PROJECT_NAME.
 */
export const openProjectInput = z.union([
  z.strictObject({ path: z.string().min(1).max(4_096), project: z.string().optional(), profiles: names, asked: names }),
  z.strictObject({ name: z.string().min(1).max(200), profiles: names, asked: names }),
]);
