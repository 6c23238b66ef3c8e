/**
 * Earlier releases counted marked writes under traffic, and had the traffic faults `twice` and `kill`. This turns such a
 * recording into one of today's: its counts become notes, which carry no verdict. Pure.
 */
import { z } from 'zod';
import { destinationFilter } from '../destination-filter.ts';
import { edgeText } from '../edge.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { RecordedEvent } from '../recording/events.ts';
import { isSuccess, type Write } from '../recording/responses.ts';

const [text, number] = [z.string(), z.number()];
const event = <Type extends string, Fields extends z.ZodRawShape>(type: Type, fields: Fields) =>
  z.object({ type: z.literal(type), atMs: number, ...fields });
const place = { store: text, name: text };

export const legacyEvent = z.discriminatedUnion('type', [
  event('audit', { requests: z.array(z.object({ own: number })), ignored: z.array(text) }),
  /** One reading of the stores. Each change is a write's serial number, and how often the place now holds it. */
  event('counted', {
    startMs: number,
    marks: z.array(
      z.object({ ...place, expires: z.boolean().optional(), changes: z.array(z.tuple([number, number])) }),
    ),
    numbers: z.array(z.object({ ...place, field: text.nullable(), offset: number })),
    isSearch: z.boolean().optional(),
  }),
  /** The writes since the last such event belong to this trial, or to none. */
  event('settled', { trial: number.nullable() }),
  /** The writes so far met no fault. */
  event('learned', {}),
  /** The next writes are a pair of `twice`. */
  event('round', { kind: text }),
]);
type LegacyEvent = z.infer<typeof legacyEvent>;
type OldEvent = RecordedEvent | LegacyEvent;

const isLegacy = (one: OldEvent): one is LegacyEvent =>
  legacyEvent.options.some(({ shape }) => shape.type.value === one.type);

/** `copies` is how often it held each write at the last reading, which began at `readMs`. */
type Holdings = { key: string; copies: Map<number, number>; readMs: number };
/** A place that kept most writes of request `own` before the first fault, each `normal` times. */
type Destination = { own: number; holdings: Holdings; normal: number };
/** `moved` has the change of each number that was followed. */
type Period = { check: string; writes: Write[]; moved: string[] };

const ROUNDS: Record<string, string> = { 'in-turn': 'twice in turn', same: 'twice at once', different: 'two at once' };

class Counts {
  readonly periods: Period[] = [];
  destinations: Destination[] = [];
  names: string[] = [];
  readonly #places = new Map<string, Holdings>();
  readonly #checks = new Map<number | null, string>();
  #isIgnored = destinationFilter([]);
  #writes: Write[] = [];
  #round: string | null = null;
  #hasLearned = false;
  readonly #offsets = new Map<string, number>();
  #settledOffsets = new Map<string, number>();
  readonly #followed = new Set<string>();

  add(one: OldEvent): void {
    if (one.type === 'audit') this.#isIgnored = destinationFilter(one.ignored);
    else if (one.type === 'workload') this.names = one.requests.map(({ request }) => request.replace(/ [^/]*/, ' '));
    else if (one.type === 'trial')
      this.#checks.set(one.trial, `${one.fault} on ${one.subjects.map(edgeText).join(', ')}`);
    else if (one.type === 'write') this.#writes.push(one);
    else if (one.type === 'counted') this.#count(one);
    else if (one.type === 'learned') this.#learn();
    else if (one.type === 'round' || one.type === 'settled') {
      this.#settle(this.#round ?? this.#checks.get(one.type === 'settled' ? one.trial : null) ?? 'no fault');
      this.#round = one.type === 'round' ? (ROUNDS[one.kind] ?? 'no fault') : null;
    }
  }

  #count({ startMs, marks, numbers, isSearch }: Extract<LegacyEvent, { type: 'counted' }>): void {
    for (const { changes, expires, ...where } of marks) {
      const key = `${where.store}: ${where.name}`;
      if (expires || this.#isIgnored(key, where)) continue;
      const holdings = this.#places.get(key) ?? { key, copies: new Map<number, number>(), readMs: 0 };
      this.#places.set(key, Object.assign(holdings, { readMs: startMs }));
      for (const [serial, count] of changes) holdings.copies.set(serial, count);
    }
    for (const { store, name, field, offset } of numbers) {
      const key = `${store}: ${name}${field === null ? '' : `.${field}`}`;
      this.#offsets.set(key, offset);
      // A name in parentheses is no column, but a helper of the count.
      if (this.#hasLearned && !isSearch && !field?.startsWith('(')) this.#followed.add(key);
    }
  }

  #learn(): void {
    this.#hasLearned = true;
    const acknowledged = this.periods.flatMap(({ writes }) => writes).filter(isSuccess);
    this.destinations = [...Map.groupBy(acknowledged, ({ own }) => own)].flatMap(([own, writes]) =>
      [...this.#places.values()].flatMap((holdings) => {
        const counts = writes.map(({ serial }) => holdings.copies.get(serial) ?? 0).toSorted((a, b) => a - b);
        const normal = counts[Math.floor(counts.length / 2)] ?? 0;
        return normal > 0 ? { own, holdings, normal } : [];
      }),
    );
  }

  #settle(check: string): void {
    const moved = [...this.#followed].flatMap((key) => {
      const change = Number(((this.#offsets.get(key) ?? 0) - (this.#settledOffsets.get(key) ?? 0)).toFixed(6));
      return `${key} (${change > 0 ? '+' : ''}${change})`;
    });
    this.periods.push({ check, writes: this.#writes, moved: this.#round === null ? moved : [] });
    [this.#writes, this.#settledOffsets] = [[], new Map(this.#offsets)];
  }
}

function describeDestination({ periods, destinations, names }: Counts, destination: Destination): ResilienceMessage[] {
  const { own, holdings, normal } = destination;
  const values = { request: names[own] ?? '', place: holdings.key };
  const copiesOf = ({ serial }: Write, { copies } = holdings): number => copies.get(serial) ?? 0;
  // Both copies of a pair may have one serial number, and either may be the acknowledged one.
  const readIn = (some: readonly Period[]): Write[] => {
    const read = some.flatMap(({ writes }) => writes).filter((one) => one.own === own && one.atMs <= holdings.readMs);
    return [...Map.groupBy(read, ({ serial }) => serial).values()].flatMap(
      (same) => same.find(isSuccess) ?? same.slice(0, 1),
    );
  };
  const isElsewhere = (write: Write): boolean => destinations.some((one) => copiesOf(write, one.holdings) > 0);
  const differences = [...Map.groupBy(periods, ({ check }) => check)].flatMap(([check, group]) => {
    const all = readIn(group);
    const [acknowledged, failed] = [all.filter(isSuccess), all.filter((write) => !isSuccess(write))];
    const kinds = [
      ['missing', acknowledged, (write: Write) => copiesOf(write) < normal],
      ['repeated', all, (write: Write) => copiesOf(write) > normal],
      ['partial', failed, (write: Write) => copiesOf(write) === 0 && isElsewhere(write)],
    ] as const;
    return kinds.flatMap(([kind, writes, differs]) => {
      const count = writes.filter(differs).length;
      return count === 0
        ? []
        : message(`resilience.counted.${kind}`, { ...values, check, count, total: writes.length });
    });
  });
  const total = readIn(periods).filter(isSuccess).length;
  return differences.length > 0 ? differences : [message('resilience.counted.found', { ...values, total })];
}

const describeNumbers = ({ check, writes, moved }: Period): ResilienceMessage[] => {
  const acknowledged = writes.filter(isSuccess).length;
  const values = { check, acknowledged, failed: writes.length - acknowledged, numbers: moved.join(', ') };
  return moved.length === 0 || writes.length === 0 ? [] : [message('resilience.counted.moved', values)];
};

/** Whether a note is one of the counts of a migrated recording. */
export const isStoredCount = (note: ResilienceMessage): boolean =>
  /^resilience\.counted\.(?:missing|repeated|partial|found|moved)$/.test(note.text);

/** A recording of this release stays as it is. */
export function migrateRecording(events: readonly OldEvent[]): RecordedEvent[] {
  const counts = new Counts();
  for (const one of events) counts.add(one);
  const results = [
    ...counts.destinations.flatMap((destination) => describeDestination(counts, destination)),
    ...counts.periods.flatMap(describeNumbers),
  ];
  const atMs = events.at(-1)?.atMs ?? 0;
  const notes = results.length === 0 ? [] : [message('resilience.counted.scope'), ...results];
  const migrated = events.flatMap((one): RecordedEvent | [] => {
    if (one.type === 'audit') return { type: 'writers', atMs: one.atMs, requests: one.requests.map(({ own }) => own) };
    return isLegacy(one) ? [] : one;
  });
  return [...migrated, ...notes.map((note): RecordedEvent => ({ type: 'note', atMs, note }))];
}
