/**
 * Counts the requests that each container gets during a load test, without health checks. A health check is told from
 * the load by its command, or else by the rhythm that it had before the test. Pure.
 */
import type { TapFlow, TapReport } from '#protocol/tap.ts';
import { OUTSIDE, type AddressBook } from '../../shared/services/traffic.ts';

/** `command` is empty for the requests that the tap has not named. */
type Route = { from: string; to: string; command: string };
type Arrival = { atMs: number; requests: number };

export type ServedCount = { requests: number; isEstimate: boolean };

/** A rhythm is read from this many of the latest reports with a request. */
const ARRIVALS_KEPT = 8;
const ARRIVALS_MIN = 3;
const FORGOTTEN_AFTER_MS = 180_000;
/** The gaps between a health check's requests differ by a report's interval, and by the time that it takes. */
const JITTER = { ratio: 0.5, ms: 500 };

const keyOf = ({ from, to, command }: Route): string => JSON.stringify([from, to, command]);
const sumOf = (counts: readonly { requests: number }[]): number =>
  counts.reduce((sum, { requests }) => sum + requests, 0);

function commandsOf({ requests, pushed, commands }: TapFlow): { name: string; requests: number }[] {
  return [...commands, { name: '', requests: requests - pushed - sumOf(commands) }].filter(
    (entry) => entry.requests > 0,
  );
}

/** Requests per ms, if the arrivals are regular and have not stopped by `nowMs`. */
function rhythmOf(arrivals: readonly Arrival[], nowMs: number): number | null {
  const gapsMs = arrivals.slice(1).map(({ atMs }, at) => atMs - (arrivals[at]?.atMs ?? 0));
  const spanMs = gapsMs.reduce((sum, gapMs) => sum + gapMs, 0);
  if (arrivals.length < ARRIVALS_MIN || spanMs <= 0) return null;
  const periodMs = spanMs / gapsMs.length;
  const jitterMs = JITTER.ms + JITTER.ratio * periodMs;
  const isRegular = gapsMs.every((gapMs) => Math.abs(gapMs - periodMs) <= jitterMs);
  const hasStopped = nowMs - (arrivals.at(-1)?.atMs ?? 0) > periodMs + jitterMs;
  return isRegular && !hasStopped ? sumOf(arrivals.slice(1)) / spanMs : null;
}

type Test = {
  startMs: number;
  routes: Map<string, Route & { requests: number }>;
  /** The nodes whose taps have sampled or missed packets. */
  inexact: Set<string>;
};

export class ServedRequests {
  /** The latest arrivals outside a test, by route. */
  readonly #idle = new Map<string, Route & { arrivals: Arrival[] }>();
  /** The rates that were found before a test. A test interrupts their observation, so they hold until it has resumed. */
  #rhythms = new Map<string, Route & { perMs: number }>();
  #test: Test | null = null;
  #forgottenAtMs = 0;

  add(node: string, { flows, sampledOneIn, missed }: TapReport, nodeAt: AddressBook, nowMs: number): void {
    if (sampledOneIn > 1 || missed > 0) this.#test?.inexact.add(node);
    for (const flow of flows) {
      const from = nodeAt(flow.peer) ?? OUTSIDE;
      if (flow.direction !== 'in' || (flow.purpose ?? 'calls') !== 'calls' || from === node) continue;
      for (const { name, requests } of commandsOf(flow))
        this.#count({ from, to: node, command: name }, requests, nowMs);
    }
    if (nowMs - this.#forgottenAtMs < FORGOTTEN_AFTER_MS / 10) return;
    this.#forgottenAtMs = nowMs;
    for (const [key, { arrivals }] of this.#idle)
      if (nowMs - (arrivals.at(-1)?.atMs ?? 0) > FORGOTTEN_AFTER_MS) this.#idle.delete(key);
  }

  begin(nowMs: number): void {
    const earlier = this.#rhythms;
    this.#rhythms = new Map();
    for (const [key, { arrivals, ...route }] of this.#idle) {
      const perMs = arrivals.length < ARRIVALS_MIN ? earlier.get(key)?.perMs : rhythmOf(arrivals, nowMs);
      if (perMs) this.#rhythms.set(key, { ...route, perMs });
    }
    this.#idle.clear();
    this.#test = { startMs: nowMs, routes: new Map(), inexact: new Set() };
  }

  /** Ends the test. `entries` are the nodes to which the load was sent, and `serviceOf` names a node's service. */
  end(entries: readonly string[], serviceOf: (node: string) => string, nowMs: number): Map<string, ServedCount> {
    const test = this.#test;
    this.#test = null;
    if (test === null) return new Map();
    const routes = [...test.routes.values()];
    const sent = new Set(
      routes.flatMap(({ from, to, command }) => (from === OUTSIDE && entries.includes(to) ? command : [])),
    );
    const counts = new Map<string, ServedCount>();
    for (const ofService of Map.groupBy(routes, ({ to }) => serviceOf(to)).values()) {
      const forwarded = ofService.filter(({ command }) => sent.has(command));
      for (const route of forwarded.length > 0 && !sent.has('') ? forwarded : ofService) {
        const checks = (this.#rhythmOf(route, serviceOf) ?? 0) * (nowMs - test.startMs);
        // All of the route's requests are health checks, give or take the jitter.
        if (checks > 0 && route.requests <= 1.25 * checks + 2) continue;
        const { requests = 0, isEstimate = test.inexact.has(route.to) } = counts.get(route.to) ?? {};
        counts.set(route.to, {
          requests: requests + route.requests - Math.round(checks),
          isEstimate: isEstimate || checks > 0,
        });
      }
    }
    return counts;
  }

  /** A new replica is checked as the others of its service are. */
  #rhythmOf(route: Route, serviceOf: (node: string) => string): number | undefined {
    const isAlike = ({ from, to, command }: Route): boolean =>
      from === route.from && command === route.command && serviceOf(to) === serviceOf(route.to);
    return (this.#rhythms.get(keyOf(route)) ?? [...this.#rhythms.values()].find(isAlike))?.perMs;
  }

  #count(route: Route, requests: number, atMs: number): void {
    const key = keyOf(route);
    const routes = this.#test?.routes;
    if (routes === undefined) {
      const arrivals = [...(this.#idle.get(key)?.arrivals ?? []), { atMs, requests }].slice(-ARRIVALS_KEPT);
      this.#idle.set(key, { ...route, arrivals });
    } else routes.set(key, { ...route, requests: (routes.get(key)?.requests ?? 0) + requests });
  }
}
