/** The names by which reports refer to tables and collections. */
import { TRACKING_NAMESPACE } from '../../../shared/protocol/store-changes.ts';

/** `schema` is null in systems that have none. */
export type TablePath = { database: string; schema: string | null; table: string };

/** The schema that names leave out; null if the system has no schemas. */
type Defaults = { defaultSchema: string | null };

const quote = (part: string): string => (/[."*]/.test(part) ? `"${part.replaceAll('"', '""')}"` : part);

/** Such as `orders`, `billing.orders` or `shop.public.orders`: the database and schema are left out where they are the default. */
export function nameOf(
  { database, schema, table }: TablePath,
  home: string | null,
  { defaultSchema }: Defaults,
): string {
  const parts = database === home ? [schema === defaultSchema ? null : schema, table] : [database, schema, table];
  return parts.flatMap((part) => (part === null ? [] : quote(part))).join('.');
}

/** Whether a database, schema or table is Orrery's own, on a disposable copy. */
export const isTrackingName = (name: string | null): boolean => name?.startsWith(TRACKING_NAMESPACE) === true;
