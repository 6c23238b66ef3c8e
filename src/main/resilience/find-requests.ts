/** Finds a workload for a run in which the user has named no request. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '#contract/contract.ts';
import { mayBeStore, webPortsOf, type WebPort } from '#core/input/found-requests.ts';
import type { RequestSpec } from '#core/input/request-spec.ts';
import { REPORTED_WITHIN_MS } from '#core/resilience/facts/calls.ts';
import type { RequestCheck } from '#core/resilience/facts/preflight.ts';
import type { RecordedEvent } from '#core/resilience/recording/events.ts';
import { Recorder } from '#core/resilience/recording/recorder.ts';
import { replay } from '#core/resilience/report/build-report.ts';
import { isDown } from '#core/state/cluster-snapshot.ts';
import { findPages } from './find-pages.ts';
import { startTraffic } from './synthetic-traffic.ts';

const POLL_MS = 500;
/** A port has traffic of its own if its request count grows in `BUSY_POLLS` of `WATCH_POLLS` polls. */
const [WATCH_POLLS, BUSY_POLLS] = [8, 2];
/** Limit for the whole search, including the wait for an application that is still starting. */
const SEARCH_MS = 30_000;
const MAX_CANDIDATES = 10;
/** Each candidate is tried this often, unless that takes longer than `TRIAL_MS`. */
const TRIAL_RESPONSES = 8;
const TRIAL_MS = 15_000;
/** Beyond this count, a request is kept only if it reaches a service that the others do not. */
const ENOUGH_REQUESTS = 3;

/**
 * Returns GET requests that work and make one service call another, for the published ports that have no traffic yet.
 * Rejects if `signal` aborts.
 */
export async function findRequests(client: Client, signal: AbortSignal): Promise<RequestSpec[]> {
  const ports = await idleWebPorts(client, signal);
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(SEARCH_MS)]);
  const pages = new Map<WebPort, RequestSpec[]>();
  // A published port may never open, such as that of a debugger. So the wait ends when any port has pages.
  while (!deadline.aborted && pages.size < ports.length && [...pages.values()].flat().length === 0) {
    await delay(POLL_MS, undefined, { signal });
    const pending = ports.filter((port) => !pages.has(port));
    for (const [port, found] of await Promise.all(
      pending.map(async (one) => [one, await findPages(one.hostPort, deadline)] as const),
    ))
      if (found !== 'starting') pages.set(port, found);
  }
  signal.throwIfAborted();
  // Take the ports in turn, so that one site's links do not crowd out the others.
  const candidates = ports
    .flatMap((port) => (pages.get(port) ?? []).map((request, rank) => ({ request, rank })))
    .toSorted((a, b) => a.rank - b.rank)
    .slice(0, MAX_CANDIDATES)
    .map(({ request }) => request);
  return candidates.length === 0 ? [] : chooseRequests(candidates, await preflight(client, candidates, signal));
}

/** Keeps the requests that pass the preflight without a warning. `checks` has one entry for each candidate. */
export function chooseRequests<Request>(
  candidates: readonly Request[],
  checks: readonly Pick<RequestCheck, 'problem' | 'services'>[],
): Request[] {
  const reached = new Set<string>();
  let count = 0;
  return candidates.filter((_, index) => {
    const { problem, services } = checks[index] ?? {};
    if (problem !== null || !services) return false;
    if (count >= ENOUGH_REQUESTS && services.every((service) => reached.has(service))) return false;
    for (const service of services) reached.add(service);
    count += 1;
    return true;
  });
}

async function idleWebPorts(client: Client, signal: AbortSignal): Promise<WebPort[]> {
  const nodes = (await client.call('cluster.picture', undefined)).nodes.filter((node) => !isDown(node));
  const counts = new Map<string, Set<number>>();
  let idle: WebPort[] = [];
  for (let poll = 0; poll <= WATCH_POLLS; poll += 1) {
    const connections = await client.call('projects.connections', undefined);
    idle = webPortsOf(nodes, connections).filter(({ node, port }) => {
      const inbound = connections.filter((one) => one.to === node && one.port === port);
      const total = inbound.reduce((sum, { requests }) => sum + requests, 0);
      const seen = (counts.get(`${node}:${port}`) ?? new Set<number>()).add(total);
      counts.set(`${node}:${port}`, seen);
      return seen.size <= BUSY_POLLS;
    });
    if (idle.length === 0) return [];
    await delay(POLL_MS, undefined, { signal });
  }
  const ports: WebPort[] = [];
  for (const one of idle)
    if (!mayBeStore(one.port, (await client.call('projects.programs', { node: one.node }, { signal })).processes))
      ports.push(one);
  return ports;
}

/** Repeats the candidates as a run would, and evaluates them as its preflight would. */
async function preflight(
  client: Client,
  candidates: readonly RequestSpec[],
  signal: AbortSignal,
): Promise<RequestCheck[]> {
  const [sending, capturing, recorder] = [new AbortController(), new AbortController(), new Recorder()];
  const snapshot = () => client.call('cluster.picture', undefined);
  const startMs = Date.now();
  const events: RecordedEvent[] = recorder.snapshot(await snapshot(), startMs);
  const capture = async (): Promise<void> => {
    for await (const report of client.stream('projects.captures', undefined, capturing.signal))
      events.push(...recorder.capture(report, Date.now()));
  };
  try {
    // Without captures, no candidate is seen to reach a service, and none is kept.
    capture().catch(() => undefined);
    const { requests } = await startTraffic({ snapshot, closed: sending.signal }, candidates);
    recorder.targets = requests.map(({ target }) => target);
    const evidence = () => requests.map((request) => request.evidenceSince(startMs));
    while (Date.now() - startMs < TRIAL_MS && evidence().some(({ responses }) => responses.length < TRIAL_RESPONSES))
      await delay(POLL_MS, undefined, { signal });
    const atMs = Date.now();
    sending.abort();
    await delay(REPORTED_WITHIN_MS, undefined, { signal });
    events.push({ type: 'workload', atMs, requests: evidence(), warnings: [] }, { type: 'observed', atMs, startMs });
    return replay(events).requests ?? [];
  } finally {
    sending.abort();
    capturing.abort();
  }
}
