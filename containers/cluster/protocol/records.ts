/** Schemas of the record API, served by the headnode and proxied by the master. Limits are in record-limits.ts. */
import { z } from 'zod';
import { BULK_RECORDS_MAX, LIST_LIMIT_DEFAULT, LIST_LIMIT_MAX } from './record-limits.ts';

/** Response of PUT /records/<key> (201 created, 200 replaced). `replicas` are the nodes that have it on disk. */
export const recordPutResponse = z.object({ key: z.string(), version: z.number(), replicas: z.array(z.string()) });
export type RecordPutResponse = z.infer<typeof recordPutResponse>;

export const recordSummary = z.object({
  key: z.string(),
  version: z.number(),
  size: z.number(),
  contentType: z.string(),
  updatedAt: z.string(),
  replicas: z.array(z.string()),
});
export type RecordSummary = z.infer<typeof recordSummary>;

export const recordListQuery = z.strictObject({
  prefix: z.string().default(''),
  /** Only keys that contain this substring. */
  contains: z.string().default(''),
  /**
   * Only records whose key or text value contains this, ignoring case and accents. A page of a search may be short or
   * empty before the end.
   */
  search: z.string().default(''),
  /** Only keys after this one, in UTF-8 byte order. */
  after: z.string().default(''),
  limit: z.coerce.number().int().min(1).max(LIST_LIMIT_MAX).default(LIST_LIMIT_DEFAULT),
  /**
   * Whether to include the values. `true` includes text and JSON values as they are and others as base64. `base64`
   * includes all values as base64.
   */
  values: z.enum(['true', 'false', 'base64']).default('false'),
});

export const recordListResponse = z.object({
  records: z.array(recordSummary.extend({ value: z.unknown().optional(), valueBase64: z.string().optional() })),
  /** Pass as `after` for the next page; null at the end. */
  next: z.string().nullable(),
});
export type RecordListResponse = z.infer<typeof recordListResponse>;

/**
 * Schema for the extra fields that lists and exports contain. Bulk writes accept and ignore them, so an export can be
 * posted back unchanged.
 */
const ignored = z.unknown().optional();

/** One record of a bulk write: `value` as text or JSON, or any bytes as `valueBase64`. */
export const bulkRecord = z.strictObject({
  key: z.string(),
  value: z.unknown().optional(),
  valueBase64: z.base64().optional(),
  contentType: z.string().optional(),
  /** A stored record that was written after this time is kept, and its result is 412. */
  ifUnmodifiedSince: z.iso.datetime({ offset: true }).optional(),
  version: ignored,
  size: ignored,
  updatedAt: ignored,
  replicas: ignored,
});
export const bulkBody = z.strictObject({ records: z.array(bulkRecord).min(1).max(BULK_RECORDS_MAX), next: ignored });
export type BulkRecord = z.infer<typeof bulkRecord>;

/** Response to a bulk write: one result per record, in request order. */
export const bulkResponse = z.object({
  results: z.array(
    z.object({
      key: z.string(),
      status: z.number(),
      version: z.number().optional(),
      replicas: z.array(z.string()).optional(),
      error: z.string().optional(),
      code: z.string().optional(),
      definite: z.boolean().optional(),
    }),
  ),
});
export type BulkResponse = z.infer<typeof bulkResponse>;
export type BulkResult = z.infer<typeof bulkResponse>['results'][number];
