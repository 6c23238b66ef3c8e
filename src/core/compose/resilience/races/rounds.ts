/** Indexes the events of `twice`. A *series* tests one write request, in *rounds* of one or two copies. Pure. */
import type { Audit } from '../audit/audit.ts';
import type { AuditedRequest, Destination } from '../audit/destinations.ts';
import type { Ledger, Write } from '../audit/ledger.ts';
import type { Normal } from '../facts/normal.ts';
import type { Usage } from '../facts/usage.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { Call, EventOf, RecordedEvent } from '../recording/events.ts';
import type { Timeline } from '../recording/timeline.ts';
import { isCoalesced } from './coalesced.ts';
import { awaitedBy, delayedFor, targetsOf, type Target } from './targets.ts';

export type RoundKind = EventOf<'round'>['kind'];

export type Round = EventOf<'round'> & {
  writes: Write[];
  /** By destination, the numbers before its writes, and at their last reading before the next round. */
  before: ReadonlyMap<string, number>;
  after: ReadonlyMap<string, number>;
};

const copiesIn = (kind: RoundKind): number => (kind === 'single' ? 1 : 2);

export class Series {
  readonly request: AuditedRequest;
  readonly targets: Target[];
  readonly delayed: Usage[];
  /** Those of them for which the request waits. */
  readonly awaited: Usage[];
  readonly rounds: Round[] = [];
  readonly ledger: Ledger;
  failure: ResilienceMessage | null = null;
  endMs: number | null = null;
  readonly #timeline: Timeline;
  /** Kept at its end, because the timeline forgets. */
  #calls: Call[] | null = null;
  /** By serial number and destination, at its end. A later reading can only add a write that was late. */
  readonly #rows = new Map<string, number>();

  constructor(request: AuditedRequest, normal: Normal, timeline: Timeline, ledger: Ledger) {
    [this.request, this.#timeline, this.ledger] = [request, timeline, ledger];
    this.targets = targetsOf(normal, request);
    this.delayed = delayedFor(normal, request.own, this.targets);
    this.awaited = this.delayed.filter(awaitedBy(normal, request.own));
  }

  /** Such as `POST /orders`. */
  get name(): string {
    return this.ledger.nameOf(this.request.own);
  }

  /** The calls on the delayed connections, in order. */
  get calls(): Call[] {
    const range = { startMs: this.rounds[0]?.atMs ?? Infinity, endMs: Infinity };
    return (
      this.#calls ??
      this.delayed.flatMap((usage) => this.#timeline.calls(usage, range)).toSorted((a, b) => a.startMs - b.startMs)
    );
  }

  /** Whether only one copy could be prepared at a time. */
  get isExclusive(): boolean {
    return this.of('different').length === 0 && this.of('single').length > 0;
  }

  of(kind: RoundKind): Round[] {
    return this.rounds.filter((round) => round.kind === kind && round.writes.length === copiesIn(kind));
  }

  acknowledgedIn({ writes }: Round): Write[] {
    return writes.filter((write) => this.request.isAcknowledged(write));
  }

  /** How much of a round the destination holds, in writes; NaN if it was not read after the round. */
  storedIn(round: Round, destination: Destination): number {
    const [{ writes, before, after }, { key, counter, amount }] = [round, destination];
    const stepsKey = this.ledger.stepsKeyOf(key) ?? '';
    if (counter !== null && before.get(stepsKey) !== after.get(stepsKey)) return NaN;
    // Sums of decimal columns are inexact.
    if (counter !== null) return Number((((after.get(key) ?? NaN) - (before.get(key) ?? NaN)) / amount).toFixed(4));
    if (writes.some(({ atMs }) => atMs > (this.ledger.holdings.get(key)?.readMs ?? 0))) return NaN;
    const serials = [...new Set(writes.map(({ serial }) => serial))];
    return serials.reduce((sum, serial) => sum + this.#rowsOf(serial, round, destination), 0) / amount;
  }

  /** The numbers that have been read since this time. */
  numbersSince(sinceMs: number): Map<string, number> {
    return new Map(
      this.targets
        .flatMap(({ destination: { key } }) => [key, this.ledger.stepsKeyOf(key) ?? key])
        .flatMap((key) => {
          const gauge = this.ledger.gauges.get(key);
          return gauge !== undefined && gauge.readMs >= sinceMs ? [[key, gauge.offset] as const] : [];
        }),
    );
  }

  end(atMs: number): void {
    for (const { destination } of this.targets)
      for (const round of this.rounds)
        for (const { serial } of round.writes)
          this.#rows.set(`${serial} ${destination.key}`, this.#rowsOf(serial, round, destination));
    [this.#calls, this.endMs] = [this.calls, atMs];
  }

  #rowsOf(serial: number, { writes }: Round, { key, amount, states }: Destination): number {
    const holdings = this.ledger.holdings.get(key);
    const [peak, kept] = [holdings?.peaks.get(serial), this.#rows.get(`${serial} ${key}`)];
    const late = peak !== undefined && peak.atMs > (this.endMs ?? Infinity) ? peak.count : undefined;
    if (kept !== undefined && late === undefined) return kept;
    const rows = late ?? holdings?.counts.get(serial) ?? 0;
    // A failed write may leave an honest record in a state of its own, such as `declined`.
    const failed = writes.filter((write) => write.serial === serial && !this.request.isAcknowledged(write)).length;
    return rows - Math.min(failed * amount, states?.unfinished(serial).length ?? 0, Math.max(0, rows - amount));
  }
}

export class Rounds {
  series: Series[] = [];
  writeCount = 0;
  readonly #audit: Audit;
  readonly #timeline: Timeline;
  #open: Series | undefined;
  /** When the latest write ended. An earlier reading is out of date. */
  #writtenMs = 0;

  constructor(audit: Audit, timeline: Timeline) {
    [this.#audit, this.#timeline] = [audit, timeline];
  }

  /** Whether `twice` has a check on this connection. */
  appliesTo(usage: Usage): boolean {
    return this.series.some(({ targets }) => targets.some((target) => target.usage === usage));
  }

  /** Whether the event is a write of a round. The audit must not count those, because two of them share a mark. */
  owns(event: RecordedEvent): boolean {
    const round = this.#open?.rounds.at(-1);
    return event.type === 'write' && round?.own === event.own && round.writes.length < copiesIn(round.kind);
  }

  /** Call it after the audit has had the event. */
  add(event: RecordedEvent, normal: Normal | null): void {
    const [open, round] = [this.#open, this.#open?.rounds.at(-1)];
    if (event.type === 'learned' && normal !== null) {
      const [audit, timeline] = [this.#audit, this.#timeline];
      for (const request of audit.requests)
        for (const target of targetsOf(normal, request))
          if (isCoalesced(target, request.own, audit.ledger, timeline)) audit.rejectAsCoalesced(target.destination.key);
      this.series = audit.requests.map((request) => new Series(request, normal, timeline, audit.ledger));
    } else if (event.type === 'round') {
      this.#open = this.series.find(({ request }) => request.own === event.own);
      // A series that a rate limit interrupted begins again.
      if (event.kind === 'in-turn') this.#open?.rounds.splice(0);
      const before = this.#open?.numbersSince(this.#writtenMs) ?? new Map<string, number>();
      this.#open?.rounds.push({ ...event, writes: [], before, after: new Map() });
    } else if (event.type === 'write') {
      this.#writtenMs = event.atMs;
      if (!this.owns(event)) return;
      round?.writes.push(event);
      this.writeCount += 1;
    } else if (open === undefined || round === undefined) return;
    else if (event.type === 'counted') round.after = open.numbersSince(this.#writtenMs);
    else if (event.type === 'trial-failed') open.failure = event.reason;
    else if (event.type === 'exited' && open.delayed.some(({ services }) => services.has(event.service)))
      open.failure = message('resilience.twice.exited', { names: event.service });
    else if (event.type === 'settled') {
      open.end(event.atMs);
      this.#open = undefined;
    }
  }
}
