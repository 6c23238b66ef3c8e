/** Builds the audit of one check by hand: `POST /orders` is learned without a fault, and then sent under it. */
import { Audit } from '../audit/audit.ts';
import type { RecordedEvent } from '../recording/events.ts';

/** One copy of the request. `stored` has the tables that hold its mark, once for each copy. */
export type Order = { status: number | null; stored: string[]; startMs?: number };

export type Counts = {
  /** The tables in which each order normally lands, once for each copy. Without any, the request has no mark. */
  tables?: string[];
  /** The counters that each order normally raises by one, such as `rows` or `stock.units`, and their rise under the fault. */
  counters?: Record<string, number>;
  orders: Order[];
  /** When the stores are last read. Missing writes are overdue after a minute. */
  readMs?: number;
  /** Whether the store restarted empty. */
  isWiped?: boolean;
};

const LEARNED = 4;
const placeOf = (name: string) => ({ store: 'db', name, kind: 'table' as const });

function reading(
  atMs: number,
  orders: ReadonlyMap<number, Order>,
  tables: string[],
  totals: Record<string, number>,
): RecordedEvent {
  const names = new Set([...tables, ...[...orders.values()].flatMap(({ stored }) => stored)]);
  const marks = [...names].map((name) => ({
    ...placeOf(name),
    changes: [...orders].flatMap(([serial, { stored }]): [number, number][] => {
      const count = stored.filter((one) => one === name).length;
      return count > 0 || (serial < LEARNED && atMs > 0) ? [[serial, count]] : [];
    }),
  }));
  const numbers = Object.entries(totals).map(([key, offset]) => {
    const [name = '', field = null] = key.split('.');
    return { ...placeOf(name), field, offset };
  });
  return { type: 'counted', atMs, startMs: atMs, stores: ['db'], marks, numbers, unread: [] };
}

const write = (serial: number, startMs: number, status: number | null): RecordedEvent => ({
  type: 'write',
  atMs: startMs + 10,
  serial,
  own: 0,
  startMs,
  status,
  location: null,
});

export function auditOf({ tables = [], counters = {}, orders, readMs = 70_000, isWiped }: Counts): Audit {
  const totals = (offsetOf: (rise: number) => number) =>
    Object.fromEntries(Object.entries(counters).map(([key, rise]) => [key, offsetOf(rise)]));
  const learned = (stored: string[], ...serials: number[]) =>
    serials.map((serial) => [serial, { status: 201, stored }] as const);
  const burst = (atMs: number, first: number): RecordedEvent[] => [
    write(first, atMs, 201),
    write(first + 1, atMs + 20, 201),
    reading(
      atMs + 100,
      new Map(learned(tables, first, first + 1)),
      tables,
      totals(() => first + 2),
    ),
    { type: 'settled', atMs: atMs + 100, trial: null },
  ];
  const sent = orders.map((order, index) => [LEARNED + index, order] as const);
  const final = totals((rise) => LEARNED + rise);
  const request = {
    request: 'POST api:80/orders',
    hasCredentials: false,
    isRedacted: false,
    responses: [],
    error: null,
  };
  const events: RecordedEvent[] = [
    { type: 'workload', atMs: -9_000, requests: [request], warnings: [] },
    { type: 'audit', atMs: -9_000, prefix: 'mark', requests: [{ own: 0, isMarked: tables.length > 0 }], ignored: [] },
    ...burst(-8_000, 0),
    ...burst(-7_000, 2),
    { type: 'learned', atMs: -6_000 },
    ...sent.map(([serial, { status, startMs = 10 * serial }]) => write(serial, startMs, status)),
    ...(isWiped ? [{ type: 'exited', atMs: 1, service: 'db', exitCode: 0, isRequested: true } as const] : []),
    reading(Math.min(readMs, 20_000), new Map([...(isWiped ? learned([], 0, 1, 2, 3) : []), ...sent]), tables, final),
    reading(readMs, new Map(), tables, final),
    { type: 'settled', atMs: readMs, trial: 1 },
  ];
  const audit = new Audit();
  for (const event of events) audit.add(event);
  return audit;
}
