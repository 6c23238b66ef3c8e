/** Migrates log entries and snapshots from data version 1 (docs/data-formats.md) to the current format. */
import { upgradedDetector } from '../../protocol/legacy-detector.ts';
import type { MasterLogEntry, QueueSnapshot } from './log-entry.ts';
import type { Tuning } from './settings.ts';

type Json = Record<string, unknown>;

/**
 * Data version 1 had a separate log entry type for each setting. This maps each type to two names: the entry's field
 * that holds the value, and the setting's key in `Tuning`.
 */
const SETTINGS: Record<string, [field: string, name: keyof Tuning]> = {
  detector: ['phi', 'phi'],
  balancer: ['balancer', 'balancer'],
  lines: ['lines', 'lineMode'],
  autoscaler: ['settings', 'autoscaler'],
  orders: ['orders', 'orders'],
};

export function upgradedEntry(entry: Json): MasterLogEntry {
  // Tenant weights are no longer supported, so turn their entries into no-ops.
  if (entry['e'] === 'weight') return { e: 'tuned', tuning: {} };
  const setting = SETTINGS[String(entry['e'])];
  if (setting === undefined) return entry as MasterLogEntry;
  const [field, name] = setting;
  return { e: 'tuned', tuning: upgradedTuning({ [name]: entry[field] }) };
}

function upgradedTuning({ phi, ...rest }: Partial<Tuning>): Partial<Tuning> {
  return phi === undefined ? rest : { ...rest, phi: upgradedDetector(phi) };
}

/**
 * Converts a snapshot of data version 1, which is one object with a `version` field. Returns a newer snapshot
 * unchanged.
 */
export function upgradedSnapshot(snapshot: Json): QueueSnapshot {
  if (snapshot['version'] !== 1) return snapshot as QueueSnapshot;
  const { epoch, rows, batches, events, lastEvent, lastFruit, webhooks, keys = [] } = snapshot;
  const storedSettings = Object.entries(SETTINGS).filter(([legacyName]) => (snapshot[legacyName] ?? null) !== null);
  const tuning = Object.fromEntries(storedSettings.map(([legacyName, [, name]]) => [name, snapshot[legacyName]]));
  return {
    epoch,
    rows,
    batches,
    events,
    lastEvent,
    lastFruit,
    webhooks,
    tuning: upgradedTuning(tuning),
    // Strip the default tenant's prefix from idempotency keys. Version 1 stored it, but the current format does not.
    keys: (keys as [string, unknown][]).map(([key, row]) => [key.replace(/^default\n/, ''), row]),
  } as QueueSnapshot;
}
