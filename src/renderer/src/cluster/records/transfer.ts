/** Paged record export and batched import, both cancellable between pages. */
import { toOrreryError } from '#protocol/errors.ts';
import type { BulkResult } from '#containers/cluster/protocol/records.ts';
import type { Client } from '#contract/contract.ts';
import { fileEnd, filePage, fileStart, type FileFormat } from '#core/cluster/records/record-file.ts';
import { importBatchesOf, type ImportRow } from '#core/cluster/records/record-import.ts';
import { describeFailure, describeReported } from '../../shared/messages/describe-error.ts';
import type { RecordFilter } from './use-records.ts';

const PAGE_SIZE = 500;

export type ExportProgress = { records: number; bytes: number };

/**
 * Exports page by page. Each page becomes a Blob, which the browser may spill to disk, so only one is held in memory.
 * Resolves to null if `signal` aborts, and rejects if a page fails.
 */
export async function exportRecords(
  client: Client,
  { filter, format }: { filter: RecordFilter; format: FileFormat },
  onProgress: (progress: ExportProgress) => void,
  signal: AbortSignal,
): Promise<Blob | null> {
  const parts: Blob[] = [new Blob([fileStart(format)])];
  let records = 0;
  let bytes = 0;
  let after: string | null = null;
  for (;;) {
    const page: Awaited<ReturnType<typeof readPage>> = await readPage(client, filter, after);
    if (signal.aborted) return null;
    const part = new Blob([filePage(format, page.records, records === 0)]);
    parts.push(part);
    records += page.records.length;
    bytes += part.size;
    onProgress({ records, bytes });
    if (page.next === null) return new Blob([...parts, fileEnd(format)]);
    after = page.next;
  }
}

async function readPage(client: Client, filter: RecordFilter, after: string | null) {
  const { records, next } = await client.call('records.list', { ...filter, after, limit: PAGE_SIZE, values: true });
  return { records: records.map((record) => ({ ...record, valueBase64: record.valueBase64 ?? '' })), next };
}

/**
 * The outcome of importing one row. An `unknown` row may or may not have been written. A `waiting` row was never sent,
 * and a `kept` one has left the stored record as it is.
 */
export type RowOutcome =
  | { status: 'created' | 'replaced'; version: number }
  | { status: 'refused' | 'unknown'; reason: string }
  | { status: 'waiting' | 'kept' };

/** The time after which a stored record must not have been written for this row to replace it; null for any time. */
export type ReplacesUntil = (row: ImportRow) => number | null;

/**
 * Writes the rows in batches and reports the outcomes after each batch. If a batch request fails, its rows are marked
 * `refused` or `unknown` and the import stops.
 */
export async function importRows(
  client: Client,
  { rows, replacesUntil }: { rows: readonly ImportRow[]; replacesUntil: ReplacesUntil },
  onOutcomes: (outcomes: ReadonlyMap<ImportRow, RowOutcome>) => void,
  signal: AbortSignal,
): Promise<void> {
  const outcomes = new Map<ImportRow, RowOutcome>();
  for (const batch of importBatchesOf(rows)) {
    if (signal.aborted) return;
    try {
      const records = batch.flatMap((row) => {
        const untilMs = replacesUntil(row);
        const condition = untilMs !== null && { ifUnmodifiedSince: new Date(untilMs).toISOString() };
        return row.record === null ? [] : { ...row.record, ...condition };
      });
      const results = await client.call('records.import', { records });
      for (const [at, row] of batch.entries()) outcomes.set(row, outcomeOf(results[at]));
    } catch (error) {
      const failure = toOrreryError(error, 'headnode');
      const reason = describeFailure(failure).what;
      for (const row of batch) outcomes.set(row, { status: failure.definite ? 'refused' : 'unknown', reason });
      onOutcomes(new Map(outcomes));
      return;
    }
    onOutcomes(new Map(outcomes));
  }
}

/** Converts a write's result to its row's outcome. `definite` means that a failed write certainly did not happen. */
function outcomeOf(result: BulkResult | undefined): RowOutcome {
  if (result === undefined) return { status: 'unknown', reason: '–' };
  const { status, version, error = '', code, definite } = result;
  if (status < 400) return { status: status === 201 ? 'created' : 'replaced', version: version ?? 0 };
  if (code === 'precondition-failed') return { status: 'kept' };
  return { status: definite === false ? 'unknown' : 'refused', reason: describeReported({ code, error }).what };
}
