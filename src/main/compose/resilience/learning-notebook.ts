/** The requests of one capture, by label. It holds their headers and bodies, so it must stay in memory. */
import { createHash } from 'node:crypto';
import type { TapUnreadable } from '#protocol/tap.ts';
import {
  isAuthenticated,
  kindOf,
  headerOf,
  type Captured,
  type LearnedKind,
  type LeftOut,
  type Noted,
  isReadRequest,
} from '#core/compose/workload/learned-requests.ts';
import { documentOf } from '#core/compose/workload/graphql-operation.ts';
import type { ObservedRequest } from '#core/compose/project/requests.ts';
import { callsDuring, withoutBackground } from '#core/compose/resilience/planning/propose-requests.ts';
import { accessLogOf, beginsByDeleting, callsOutside, storingCalls } from '#core/compose/workload/request-effects.ts';
import { PersistedQueries } from '#core/compose/workload/persisted-queries.ts';
import {
  actionOf,
  identityOf,
  labelWrites,
  plainLabelOf,
  type AddressedWrite,
} from '#core/compose/workload/write-action.ts';
import { matchesWrite } from '#core/compose/workload/write-pattern.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import { addressedOf, addressOf } from '#core/compose/workload/addressed-request.ts';

/** Each read is tried, which takes about a second. */
const REQUESTS_MAX: Record<LearnedKind, number> = { read: 60, write: 40 };
/** Bounds the memory. Beyond it, the oldest read that has a later capture is dropped. */
const HISTORY_MAX = 200;
/** A call to the outside that is not awaited begins within this time after the response. One of a job may take longer. */
const [UNAWAITED_US, JOB_US] = [250_000, 5_000_000];

export class Notebook {
  /** The last capture of each read and write: it has the newest session. */
  readonly requests = new Map<string, Noted>();
  /** The captures in order, among which the steps of a write are found. */
  readonly history: Noted[] = [];
  readonly #calls = new WeakMap<Noted, ObservedRequest[]>();
  readonly #persisted = new PersistedQueries();
  readonly #addressed = new WeakMap<Noted, AddressedWrite>();
  /** By label, the calls with which a read has stored something. Empty if it has only called the outside. */
  readonly #stored = new Map<string, string>();
  readonly #spans: { startUs: number; endUs: number; isRead: boolean }[] = [];
  /** When calls left the project. */
  #outsideUs: number[] = [];
  #accessLog: ObservedRequest['command'][] = [];
  /** By identity. Only a new one can change the labels of others. */
  #labels = new Map<string, string>();
  /** The labels of the writes beyond the limit. */
  #unlisted: string[] = [];
  readonly #leftOut: Record<LeftOut, number> = {
    static: 0,
    stream: 0,
    login: 0,
    logout: 0,
    unsuccessful: 0,
    excess: 0,
  };
  readonly #unreadable = new Map<string, ResilienceMessage>();
  readonly #authenticated = new Map<string, Captured>();

  get sawLogout(): boolean {
    return this.#leftOut.logout > 0;
  }

  get notes(): ResilienceMessage[] {
    const { logout, ...counts } = this.#leftOut;
    const leftOut = message('resilience.learn.left-out', {
      ...counts,
      login: counts.login + logout,
      excess: counts.excess + this.#unlisted.length,
    });
    return [
      ...this.#unreadable.values(),
      ...(Object.values(this.#leftOut).some(Boolean) || this.#unlisted.length > 0 ? [leftOut] : []),
    ];
  }

  /** The last successful request with credentials on the same port. */
  lastAuthenticated({ node, port }: Captured): Captured | undefined {
    return this.#authenticated.get(`${node}:${port}`);
  }

  add(sent: Captured): void {
    const captured = this.#persisted.complete(sent);
    const kind = kindOf(captured);
    if (kind === 'static' || kind === 'stream' || kind === 'excess') return void (this.#leftOut[kind] += 1);
    const address = addressOf({ kind, captured });
    if (address === null) return void (this.#leftOut.excess += 1);
    const addressed = addressedOf(address, captured);
    const label = plainLabelOf(addressed);
    const noted: Noted = { label, kind: kind === 'read' && this.#stored.has(label) ? 'write' : kind, captured };
    this.#addressed.set(noted, addressed);
    this.#remember(noted);
    if (kind !== 'read' && kind !== 'write') return void (this.#leftOut[kind] += 1);
    if (isAuthenticated(captured)) this.#authenticated.set(`${captured.node}:${captured.port}`, captured);
    if (kind === 'write') return this.#addWrite(noted);
    const isFull = [...this.requests.values()].filter((one) => one.kind === kind).length >= REQUESTS_MAX[kind];
    if (isFull && !this.requests.has(label)) this.#leftOut.excess += 1;
    else this.requests.set(label, noted);
  }

  #addWrite(noted: Noted): void {
    const label = this.#labels.get(identityOf(this.#writeOf(noted)));
    if (label === undefined) return this.#relabel();
    noted.label = label;
    if (!this.#unlisted.includes(label)) this.requests.set(label, noted);
  }

  /** Every capture of a write, except the reads that store. */
  get #writes(): Noted[] {
    return [...new Set([...this.requests.values(), ...this.history])]
      .filter(({ kind, captured }) => kind === 'write' && !isReadRequest(captured))
      .toSorted((a, b) => a.captured.startUs - b.captured.startUs);
  }

  #writeOf(noted: Noted): AddressedWrite {
    return { ...(this.#addressed.get(noted) as AddressedWrite), deletes: beginsByDeleting(this.callsOf(noted)) };
  }

  /** A write's label depends on the other writes at its address. Those that `earlier` has keep their label from there. */
  #relabel(earlier?: Notebook): void {
    const [listed, writes] = [[...this.requests.values()], this.#writes];
    const known = earlier === undefined ? [] : earlier.#writes.map((one) => earlier.#writeOf(one));
    const labels = labelWrites([...known, ...writes.map((one) => this.#writeOf(one))]);
    const before = labelWrites(known);
    const kept = new Map(known.map((one, index) => [identityOf(one), before[index]]));
    for (const [index, one] of writes.entries())
      one.label = kept.get(identityOf(this.#writeOf(one))) ?? labels[known.length + index] ?? '';
    this.#labels = new Map(writes.map((one) => [identityOf(this.#writeOf(one)), one.label]));
    const all = [...new Set(writes.map(({ label }) => label))];
    this.#unlisted = all.slice(REQUESTS_MAX.write);
    this.requests.clear();
    for (const one of [...listed, ...writes])
      if (!this.#unlisted.includes(one.label)) this.requests.set(one.label, one);
  }

  /** Gives the writes of a later capture the labels that they had in the first. */
  labelLike(earlier: Notebook): void {
    this.#relabel(earlier);
  }

  #remember(noted: Noted): void {
    const { startUs, endUs } = noted.captured;
    this.#spans.push({ startUs, endUs, isRead: isReadRequest(noted.captured) });
    this.history.splice(this.history.findLastIndex(({ captured }) => captured.startUs <= startUs) + 1, 0, noted);
    if (this.history.length <= HISTORY_MAX) return;
    const spare = this.history.findIndex((one) => one.kind === 'read' && this.requests.get(one.label) !== one);
    this.history.splice(Math.max(0, spare), 1);
  }

  /** Finds the calls of the captures that have ended since this time. */
  attribute(observed: readonly ObservedRequest[], sinceUs = 0): void {
    const recent = this.history.filter(({ captured }) => captured.endUs >= sinceUs);
    const firstUs = recent[0]?.captured.startUs ?? Infinity;
    const calls = observed.filter(({ seenBy, askedUs }) => seenBy === 'caller' && askedUs >= firstUs);
    for (const noted of recent) {
      const { node, startUs, endUs } = noted.captured;
      const during = calls.filter(({ askedUs }) => askedUs >= startUs && askedUs <= endUs);
      if (during.length > this.callsOf(noted).length)
        this.#calls.set(noted, callsDuring({ to: node, askedUs: startUs, endedUs: endUs, answeredUs: null }, during));
    }
  }

  /** Ends the capture. A read has stored something unless a job or a simultaneous write accounts for the call. */
  findStoringReads(observed: readonly ObservedRequest[]): void {
    const spansAt = (atUs: number) => this.#spans.filter(({ startUs, endUs }) => startUs <= atUs && atUs <= endUs);
    const own = new Set(withoutBackground(observed, (atUs) => spansAt(atUs).length > 0));
    const isOfRead = (call: ObservedRequest): boolean =>
      (own.has(call) || callsOutside(call)) && spansAt(call.askedUs).every(({ isRead }) => isRead);
    // A service of the project may send a webhook while the smoke test polls for its result.
    const callbacks = observed.filter(({ protocol, write, from, to }) => protocol === 'http' && write && from !== to);
    const isOfCallback = (node: string, { from, askedUs }: ObservedRequest): boolean =>
      from === node &&
      callbacks.some((one) => one.to === node && one.askedUs <= askedUs && askedUs <= (one.endedUs ?? 0));
    this.#attributeOutside(observed.filter((call) => call.seenBy === 'caller' && callsOutside(call)));
    const reads = Map.groupBy(
      this.history.filter(({ kind }) => kind === 'read'),
      ({ label }) => label,
    );
    this.#accessLog = accessLogOf([...reads.values()].map((same) => same.flatMap((noted) => this.callsOf(noted))));
    for (const noted of this.history) {
      this.#calls.set(
        noted,
        this.callsOf(noted).filter((call) => call.write === undefined || own.has(call) || callsOutside(call)),
      );
      this.checkRead(
        noted,
        this.callsOf(noted).filter((call) => isOfRead(call) && !isOfCallback(noted.captured.node, call)),
      );
    }
    this.#relabel();
  }

  /** Gives a request the calls to the outside that its service made right after the response, before any other request. */
  #attributeOutside(outside: readonly ObservedRequest[]): void {
    const attributed = new Set(this.history.flatMap((noted) => this.callsOf(noted)));
    for (const call of outside.filter((one) => !attributed.has(one))) {
      const last = this.history.findLast(({ captured }) => captured.startUs <= call.askedUs);
      if (last?.captured.node === call.from && call.askedUs < last.captured.endUs + UNAWAITED_US)
        this.#calls.set(last, [...this.callsOf(last), call]);
    }
    // An unawaited call can also fall into the time of a later request.
    this.#outsideUs = outside.map(({ askedUs }) => askedUs);
  }

  /** How long after this read the next call to the outside came that it may have caused; null if there was none. */
  outsideLagMs({ captured: { startUs, endUs } }: Noted): number | null {
    const atUs = Math.min(...this.#outsideUs.filter((one) => one > startUs));
    return atUs < endUs + JOB_US ? Math.max(0, atUs - endUs) / 1_000 : null;
  }

  /** Turns a read into a write if these calls of it store something. Returns whether it did. */
  checkRead(noted: Noted, calls: readonly ObservedRequest[]): boolean {
    const { label, kind, captured } = noted;
    const stored = storingCalls(calls).filter(({ command }) => !this.#accessLog.includes(command));
    const inside = stored.filter((call) => !callsOutside(call));
    const names = [...new Set(inside.map(({ command, to, port }) => command || `${to}:${port}`))];
    if (stored.length === 0 || !isReadRequest(captured) || captured.status >= 400 || kind === 'logout') return false;
    this.#calls.set(noted, [...new Set([...this.callsOf(noted), ...calls])]);
    this.#stored.set(label, names.slice(0, 3).join(', '));
    for (const one of [noted, ...this.history])
      if (one.label === label && isReadRequest(one.captured)) one.kind = 'write';
    if (kind === 'unsuccessful' && !this.requests.has(label)) this.requests.set(label, noted);
    return true;
  }

  callsOf(noted: Noted): ObservedRequest[] {
    return this.#calls.get(noted) ?? [];
  }

  storedBy(label: string): string {
    return this.#stored.get(label) ?? '';
  }

  addUnreadable(node: string, { port, problem }: TapUnreadable): void {
    if (problem === 'incomplete') this.#leftOut.excess += 1;
    else this.#unreadable.set(`${node}:${port}`, message(`resilience.learn.${problem}`, { port: `${node}:${port}` }));
  }
}

/** A pattern may name the path as it was sent or as it is shown, and an action by its name or, in GraphQL, its hash. */
export function isNamed(pattern: string, { label, captured }: Noted): boolean {
  const [, method = '', host = '', shown = '', suffix = ''] = /^(\S+) ([^/]*)(\S*)(?: #(\S+))?$/.exec(label) ?? [];
  const type = headerOf(captured, 'content-type');
  // Arguments may be written into the operation.
  const document = documentOf(type, captured.body).replaceAll(/\([^)]*\)/g, '');
  const hash = document && createHash('sha256').update(document).digest('hex').slice(0, 6);
  const names = [suffix, hash, ...actionOf(captured).names].filter(Boolean);
  const hosts = [host, headerOf(captured, 'host')];
  return [shown, captured.target].some((target) => matchesWrite(pattern, { method, hosts, target, names }));
}
